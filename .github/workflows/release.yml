name: Release

on:
  push:
    tags: ["[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: |
          if ! grep -Fq "__version__ = \"${GITHUB_REF_NAME#v}\"" exports/__init__.py; then
            echo "::error::The tag $GITHUB_REF_NAME is not the version in exports/__init__.py."
            exit 1
          fi

  # The files are attached to the run, and go to no package index.
  package:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: make test dist ARGS=tests/integration/config/test_distributions.py
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: dist/
          if-no-files-found: error

  image:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ vars.IMAGE }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check the image's name
        run: |
          if [[ "$IMAGE" != */* ]]; then
            echo "::error::Set the repository variable IMAGE to the image's full name, as in REGISTRY/OWNER/NAME."
            exit 1
          fi
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: make test-image
        env:
          REQUIRE_SERVERS: "1"
      - name: Push the image that was tested
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          # Without REGISTRY_USER, the registry is taken for GitHub's, which accepts the workflow's token.
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || (!vars.REGISTRY_USER && github.token) || '' }}
        run: |
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          docker tag contact-exports:test "$IMAGE:${GITHUB_REF_NAME#v}"
          docker push "$IMAGE:${GITHUB_REF_NAME#v}"
