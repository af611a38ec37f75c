site_name: Contact exports
use_directory_urls: false

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.sections]

validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
  - toc:
      permalink: true

nav:
  - Home: index.md
  - Tutorial: tutorial.md
  - How-to guides:
      - operating.md
      - contacts.md
      - fetching-files.md
      - reading-files.md
      - partners.md
      - partner-files.md
      - mailings.md
      - buckets.md
      - downloads.md
      - names-and-deltas.md
      - unattended.md
      - privacy.md
      - lists.md
      - team.md
      - integrating.md
  - Deployment:
      - running.md
      - backups.md
      - runbook.md
  - Reference:
      - matching.md
      - settings.md
      - commands.md
      - compatibility.md
      - statuses.md
      - metrics.md
      - glossary.md
  - Internals:
      - design.md
      - conformance.md
      - architecture.md
      - security.md
      - performance.md
      - first-change.md
