# Python packages are updated by workflows/update-dependencies.yml, which keeps the pins valid on every platform.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /deploy
    schedule:
      interval: monthly
