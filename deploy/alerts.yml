# Prometheus rules: each names something that an operator can mend, and docs/runbook.md says how.
groups:
  - name: contact-exports
    rules:
      - alert: ExportsNotScraped
        expr: up{job="contact-exports"} == 0 or absent(exports_database_up)
        for: 5m
        labels: {severity: page}
        annotations: {summary: "A process answers no scrapes.", runbook: docs/runbook.md#exportsnotscraped}
      - alert: ExportsDatabaseDown
        expr: exports_database_up == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "The web process cannot read the database.", runbook: docs/runbook.md#exportsdatabasedown}
      - alert: ExportsDatabaseRewound
        expr: exports_holds{cause="Rewound"} > 0
        labels: {severity: page}
        annotations: {summary: "The database was restored or failed over. All exports are frozen until it is reviewed.", runbook: docs/runbook.md#exportsdatabaserewound}
      - alert: ExportsBrokerDown
        expr: exports_broker_up == 0
        for: 1m
        labels: {severity: page}
        annotations: {summary: "The broker does not answer, or refuses the login.", runbook: docs/runbook.md#exportsbrokerdown}
      - alert: ExportsComponentDown
        expr: exports_heartbeat_age_seconds{component=~"worker|dispatcher|beat|exports|maintenance|bulk|imports"} > 45 unless on() exports_broker_up == 0
        for: 30s
        labels: {severity: page}
        annotations: {summary: "Not seen any more: {{ $labels.component }}.", runbook: docs/runbook.md#exportscomponentdown}
      - alert: ExportsWorkerIdle
        # Beat's tasks reach each of a hundred workers within an hour.
        expr: time() - exports_last_task_timestamp_seconds > 3600 unless on() exports_heartbeat_age_seconds{component="beat"} > 45 unless on() exports_broker_up == 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} takes no tasks from {{ $labels.queue }}.", runbook: docs/runbook.md#exportsworkeridle}
      - alert: ExportsPartnerPollStopped
        expr: exports_heartbeat_age_seconds{component="worker"} < 60 unless on() exports_heartbeat_age_seconds{component="partner_poll"} < 60
        for: 3m
        labels: {severity: ticket}
        annotations: {summary: "Nobody visits partners.", runbook: docs/runbook.md#exportspartnerpollstopped}
      - alert: ExportsQueuedTooLong
        expr: exports_oldest_age_seconds{status="Queued"} > 3600
        labels: {severity: ticket}
        annotations: {summary: "An export has waited for an hour.", runbook: docs/runbook.md#exportsqueuedtoolong}
      - alert: ExportsWakeUpsLost
        expr: increase(exports_swept_repeatedly_total[30m]) > 0
        labels: {severity: page}
        annotations: {summary: "Wake-ups of queued exports get lost.", runbook: docs/runbook.md#exportswakeupslost}
      - alert: ExportsExpiredLeases
        expr: exports_expired_leases > 0
        for: 20m
        labels: {severity: page}
        annotations: {summary: "Recovery does not take over expired attempts.", runbook: docs/runbook.md#exportsexpiredleases}
      - alert: ExportsNeedReview
        expr: exports_jobs{status="OutcomeUnknown"} > 0 or exports_holds{cause=~"Guard|Frozen"} > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "Exports wait for a person to decide.", runbook: docs/runbook.md#exportsneedreview}
      - alert: ExportsPartnerUnreachable
        # The partner may let us in and turn us away again: one hold ends, and the next begins a little later.
        expr: max_over_time(exports_holds{cause="Unreachable"}[5m]) > 0
        for: 30m
        labels: {severity: ticket}
        annotations: {summary: "A partner has not been reached for half an hour.", runbook: docs/runbook.md#exportspartnerunreachable}
      - alert: ExportsPartnerRefusesFiles
        expr: exports_partner_errors{cause="Refused"} > 0
        for: 2m
        labels: {severity: ticket}
        annotations: {summary: "Partner {{ $labels.destination }}: {{ $labels.error }}", runbook: docs/runbook.md#exportspartnerrefusesfiles}
      - alert: ExportsLeaseRenewalsFailing
        expr: increase(exports_renewals_failed_total{reason="lost"}[30m]) > 0 or increase(exports_renewals_failed_total[10m]) > 5
        labels: {severity: ticket}
        annotations: {summary: "Leases are not renewed in time.", runbook: docs/runbook.md#exportsleaserenewalsfailing}
      - alert: ExportsSpoolUnavailable
        expr: increase(exports_spool_unavailable_total[10m]) > 0
        labels: {severity: page}
        annotations: {summary: "A worker cannot store files and takes no exports.", runbook: docs/runbook.md#exportsspoolunavailable}
      - alert: ExportsBuildsFailing
        expr: sum(increase(exports_terminal_writes_total{status="Failed",reason="BuildFailed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Files could not be built.", runbook: docs/runbook.md#exportsbuildsfailing}
      - alert: ExportsTakeovers
        expr: sum(increase(exports_takeovers_total{result=~"requeued|exhausted|outcome_unknown"}[1h])) > 10 or sum(increase(exports_takeovers_total{result="failed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Workers die in the middle of exports, or cannot be replaced.", runbook: docs/runbook.md#exportstakeovers}
