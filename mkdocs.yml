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
  - glossary.md
  - Guides:
      - guides/import-a-file.md
      - guides/connect-your-crm.md
      - guides/add-a-partner.md
      - guides/send-a-mailing.md
      - guides/schedule-an-export.md
      - guides/work-with-a-data-bureau.md
      - guides/cancel-an-export.md
      - guides/reconcile-and-correct.md
      - guides/replace-and-release.md
      - guides/handle-a-privacy-letter.md
      - guides/call-the-api.md
      - guides/export-from-a-script.md
  - Reference:
      - reference/exports.md
      - reference/schedules.md
      - reference/contacts.md
      - reference/feeds.md
      - reference/reading-files.md
      - reference/lists.md
      - reference/campaigns.md
      - reference/partners.md
      - reference/links.md
      - reference/partner-files.md
      - reference/names-and-deltas.md
      - reference/privacy.md
      - reference/purposes.md
      - matching.md
      - reference/team.md
      - reference/reports.md
      - reference/api.md
  - Operation:
      - guides/install.md
      - guides/kubernetes.md
      - guides/back-up-and-restore.md
      - guides/upgrade.md
      - reference/installation.md
      - settings.md
      - commands.md
      - runbook.md
  - Internals:
      - design.md
      - limits.md
      - architecture.md
      - security.md
      - performance.md
      - conformance.md
      - first-change.md
