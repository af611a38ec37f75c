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
  - For marketers and operators:
      - guides/send-a-household-mailing.md
      - guides/cancel-an-export.md
      - guides/release-a-held-export.md
  - For privacy officers:
      - guides/handle-a-privacy-letter.md
  - For reconciliation staff and approvers:
      - guides/reconcile-an-unknown-outcome.md
      - guides/correct-a-record.md
      - guides/replace-a-failed-export.md
  - For contact managers:
      - guides/import-a-file.md
      - guides/fetch-a-nightly-file.md
      - guides/leave-out-a-register.md
  - For partner administrators:
      - guides/add-an-sftp-partner.md
      - guides/deliver-to-a-bucket.md
      - guides/schedule-an-export.md
      - guides/send-only-changes.md
      - guides/invite-a-colleague.md
  - For integrators:
      - guides/connect-your-crm.md
      - guides/stop-calling-me.md
      - guides/one-row-per-vehicle.md
      - guides/call-the-api.md
      - guides/receive-events.md
      - reference/api.md
  - For system administrators:
      - guides/install.md
      - guides/install-with-your-own-servers.md
      - guides/kubernetes.md
      - guides/back-up.md
      - guides/restore-a-backup.md
      - guides/upgrade.md
      - upgrade-notes.md
      - guides/monitor.md
      - guides/rotate-secrets.md
      - runbook.md
      - reference/installation.md
      - reference/backups.md
  - Console reference:
      - reference/exports.md
      - reference/contacts.md
      - reference/fetching-files.md
      - reference/reading-files.md
      - reference/partners.md
      - reference/partner-files.md
      - reference/mailings.md
      - reference/buckets.md
      - reference/downloads.md
      - reference/names-and-deltas.md
      - reference/unattended.md
      - reference/privacy.md
      - reference/lists.md
      - reference/team.md
  - Technical reference:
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
