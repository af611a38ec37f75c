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
      - alert: ExportsPartMissing
        expr: exports_seen_seconds{part=~"worker|dispatcher|beat|exports|maintenance|bulk|imports"} > 45 unless on() exports_broker_up == 0
        for: 30s
        labels: {severity: page}
        annotations: {summary: "Not seen any more: {{ $labels.part }}.", runbook: docs/runbook.md#exportspartmissing}
      - alert: ExportsWorkerIdle
        # Beat's tasks reach each of a hundred workers within an hour.
        expr: time() - exports_last_task_timestamp_seconds > 3600 unless on() exports_seen_seconds{part="beat"} > 45 unless on() exports_broker_up == 0
        labels: {severity: ticket}
        annotations: {summary: "{{ $labels.instance }} takes no tasks from {{ $labels.queue }}.", runbook: docs/runbook.md#exportsworkeridle}
      - alert: ExportsPartnersNotVisited
        expr: exports_seen_seconds{part="worker"} < 60 unless on() exports_seen_seconds{part="visits"} < 60
        for: 3m
        labels: {severity: ticket}
        annotations: {summary: "Nobody visits partners.", runbook: docs/runbook.md#exportspartnersnotvisited}
      - alert: ExportsWaitingLong
        expr: exports_oldest_seconds{status="Queued"} > 3600
        labels: {severity: ticket}
        annotations: {summary: "An export has waited for an hour.", runbook: docs/runbook.md#exportswaitinglong}
      - alert: ExportsSweptOften
        expr: increase(exports_swept_often_total[30m]) > 0
        labels: {severity: page}
        annotations: {summary: "Wake-ups of queued exports get lost.", runbook: docs/runbook.md#exportssweptoften}
      - alert: ExportsExpiredLeases
        expr: exports_expired_leases > 0
        for: 20m
        labels: {severity: page}
        annotations: {summary: "Recovery does not take over expired attempts.", runbook: docs/runbook.md#exportsexpiredleases}
      - alert: ExportsNeedPerson
        expr: exports_jobs{status="OutcomeUnknown"} > 0 or exports_holds{cause=~"Guard|Frozen"} > 0
        for: 15m
        labels: {severity: ticket}
        annotations: {summary: "Exports wait for a person to decide.", runbook: docs/runbook.md#exportsneedperson}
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
      - alert: ExportsRenewalsFail
        expr: increase(exports_renewals_failed_total{why="lost"}[30m]) > 0 or increase(exports_renewals_failed_total[10m]) > 5
        labels: {severity: ticket}
        annotations: {summary: "Leases are not renewed in time.", runbook: docs/runbook.md#exportsrenewalsfail}
      - alert: ExportsSpoolRefused
        expr: increase(exports_spool_refused_total[10m]) > 0
        labels: {severity: page}
        annotations: {summary: "A worker cannot store files and takes no exports.", runbook: docs/runbook.md#exportsspoolrefused}
      - alert: ExportsBuildsFail
        expr: sum(increase(exports_terminal_writes_total{to="Failed",reason="BuildFailed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Files could not be built.", runbook: docs/runbook.md#exportsbuildsfail}
      - alert: ExportsTakeovers
        expr: sum(increase(exports_takeovers_total{case=~"requeued|exhausted|outcome_unknown"}[1h])) > 10 or sum(increase(exports_takeovers_total{case="failed"}[30m])) > 0
        labels: {severity: ticket}
        annotations: {summary: "Workers die in the middle of exports, or cannot be replaced.", runbook: docs/runbook.md#exportstakeovers}
