# Prometheus alerting rules. Each alert is actionable; docs/runbook.md describes the response.
groups:
  - name: contact-exports
    rules:
      - alert: ExportsNotScraped
        expr: up{job="contact-exports"} == 0 or absent(exports_database_up)
        for: 5m
        labels: {severity: page}
        annotations: {summary: "A process cannot be scraped.", runbook: docs/runbook.md#exportsnotscraped}
      - alert: ExportsDatabaseDown
        expr: exports_database_up == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "The web process cannot read the database, or finds it read-only.", runbook: docs/runbook.md#exportsdatabasedown}
      - alert: ExportsDatabaseRewound
        expr: exports_holds{cause="Rewound"} > 0
        labels: {severity: page}
        annotations: {summary: "The database was restored or failed over. All exports are frozen until it is reviewed.", runbook: docs/runbook.md#exportsdatabaserewound}
      - alert: ExportsBrokerDown
        expr: exports_broker_up == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "The broker is unreachable, full or read-only, or rejects the credentials.", runbook: docs/runbook.md#exportsbrokerdown}
      - alert: ExportsComponentDown
        expr: exports_component_down > 0
        for: 30s
        labels: {severity: page}
        annotations: {summary: "The component {{ $labels.component }} is down.", runbook: docs/runbook.md#exportscomponentdown}
      - alert: ExportsWorkStalled
        expr: exports_stalled_seconds{cause!~"hold|busy|partner|failed|missed"} > 120
        for: 15s
        labels: {severity: page}
        annotations: {summary: "Due {{ $labels.work }} have not moved for two minutes. Cause: {{ $labels.cause }}.", runbook: docs/runbook.md#exportsworkstalled}
      - alert: ExportsWorkDelayed
        # The installation itself works, so nobody needs to be woken. Work on hold was stopped on purpose.
        expr: exports_stalled_seconds{work!="backups",cause=~"busy|partner|failed|missed"} > 120
        for: 15s
        labels: {severity: ticket}
        annotations: {summary: "Due {{ $labels.work }} have not moved for two minutes. Cause: {{ $labels.cause }}.", runbook: docs/runbook.md#exportsworkdelayed}
      - alert: ExportsBackupOverdue
        expr: exports_stalled_seconds{work="backups"} > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "No backup has succeeded for more than a day.", runbook: docs/runbook.md#exportsbackupoverdue}
      - alert: ExportsWorkerIdle
        # Even with a hundred workers, each receives a task from beat within an hour.
        expr: time() - exports_last_task_timestamp_seconds > 3600 unless on() exports_heartbeat_age_seconds{component="beat"} > 45 unless on() exports_broker_up == 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} receives no tasks from {{ $labels.queue }}.", runbook: docs/runbook.md#exportsworkeridle}
      - alert: ExportsQueuedTooLong
        expr: exports_oldest_age_seconds{status="Queued"} > 3600
        labels: {severity: ticket}
        annotations: {summary: "An export has been queued for over an hour.", runbook: docs/runbook.md#exportsqueuedtoolong}
      - alert: ExportsWakeUpsLost
        expr: increase(exports_swept_repeatedly_total[30m]) > 0
        labels: {severity: page}
        annotations: {summary: "Wake-ups of queued exports are being lost.", runbook: docs/runbook.md#exportswakeupslost}
      - alert: ExportsNeedReview
        expr: exports_jobs{status="OutcomeUnknown"} > 0 or exports_holds{cause=~"Guard|Frozen"} > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "Exports are waiting for an operator.", runbook: docs/runbook.md#exportsneedreview}
      - alert: ExportsPartnerUnreachable
        # max_over_time bridges the gaps between the holds of a flapping partner.
        expr: max_over_time(exports_holds{cause="Unreachable"}[5m]) > 0
        for: 30m
        labels: {severity: ticket}
        annotations: {summary: "A partner has been unreachable for 30 minutes.", runbook: docs/runbook.md#exportspartnerunreachable}
      - alert: ExportsPartnerRefusesFiles
        expr: exports_partner_errors{cause="Refused"} > 0
        for: 2m
        labels: {severity: ticket}
        annotations: {summary: "Partner {{ $labels.destination }}: {{ $labels.error }}", runbook: docs/runbook.md#exportspartnerrefusesfiles}
      - alert: ExportsLeaseRenewalsFailing
        expr: increase(exports_renewals_failed_total{reason="lost"}[30m]) > 0 or increase(exports_renewals_failed_total[10m]) > 5
        labels: {severity: ticket}
        annotations: {summary: "Lease renewals are failing.", runbook: docs/runbook.md#exportsleaserenewalsfailing}
      - alert: ExportsBuildsFailing
        expr: sum(increase(exports_terminal_writes_total{status="Failed",reason="BuildFailed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Files could not be built.", runbook: docs/runbook.md#exportsbuildsfailing}
      - alert: ExportsTakeovers
        expr: sum(increase(exports_takeovers_total{result=~"requeued|exhausted|outcome_unknown"}[1h])) > 10 or sum(increase(exports_takeovers_total{result="failed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Workers are crashing during exports, or takeovers are failing.", runbook: docs/runbook.md#exportstakeovers}
