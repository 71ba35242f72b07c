# Prometheus alert rules for Marquee. List this file under rule_files, and name the scrape job marquee.
# Each runbook annotation is a section of the manual, which the package installs in /usr/share/doc/marquee.
groups:
  - name: marquee-page
    rules:
      - alert: MarqueeNodeDown
        expr: up{job="marquee"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook: runbook.md#restart-a-node-that-was-down
      - alert: MarqueeNodeUnreachable
        expr: marquee_cluster_members_up < marquee_cluster_members
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} sees another node as down."
          runbook: runbook.md#restart-a-node-that-was-down
      - alert: MarqueeCanaryFailing
        expr: increase(marquee_canary_failures_total[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "The probe {{ $labels.probe }} fails on {{ $labels.instance }}."
          runbook: monitoring.md#the-canary
      - alert: MarqueeRequestsUnavailable
        expr: rate(marquee_request_unavailables_total[2m]) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} rejects requests because too few replicas are up."
          runbook: runbook.md#requests-fail-or-time-out
      - alert: MarqueeRequestsTimingOut
        expr: rate(marquee_request_timeouts_total[2m]) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Requests to {{ $labels.instance }} time out."
          runbook: runbook.md#requests-fail-or-time-out
      - alert: MarqueeRowsQuarantined
        expr: marquee_storage_quarantined == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} refuses some rows until it has rebuilt them."
          runbook: runbook.md#damaged-data-files
      - alert: MarqueeCommitsFailing
        expr: increase(marquee_storage_failed_commits_total[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or failing."
          runbook: runbook.md#a-full-disk
      - alert: MarqueeClockSkew
        expr: abs(marquee_clock_skew_seconds) > 0.5
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The clock of {{ $labels.member }} is more than half a second off."
          runbook: runbook.md#clock-skew
      - alert: MarqueeNodeUnwell
        expr: max by (job, cause) (marquee_unwell_nodes) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "A node is unwell: {{ $labels.cause }}. marquee status names it."
          runbook: outages.md#a-node-is-unwell
      - alert: MarqueeMediaLost
        expr: marquee_media_unmended_titles > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has found no good copy of a damaged media file."
          runbook: runbook.md#damaged-media-files
      - alert: MarqueeBackupBehind
        expr: time() - (max by (job) (marquee_backup_restorable_timestamp_seconds) > 0) > 300
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The newest restorable second is {{ $value | humanizeDuration }} old."
          runbook: backup.md#backups-fall-behind
      - alert: MarqueePaymentProviderFailing
        expr: sum by (job) (increase(marquee_billing_provider_failures_total[15m])) > 0
        for: 20m
        labels: {severity: page}
        annotations:
          summary: "Calls to the payment provider keep failing, so customers watch without paying."
          runbook: stripe.md#when-a-payment-fails
      - alert: MarqueeBackupTestFailed
        expr: marquee_backup_test_failed == 1
        labels: {severity: page}
        annotations:
          summary: "The last restore test of a backup failed on {{ $labels.instance }}."
          runbook: backup.md#a-backup-test-fails
  - name: marquee-ticket
    rules:
      - alert: MarqueeDiskFilling
        expr: marquee_storage_free_bytes < 1e9 or predict_linear(marquee_storage_free_bytes[6h], 86400) < 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be within a day."
          runbook: runbook.md#a-full-disk
      - alert: MarqueeReplicaBehind
        expr: marquee_replica_behind == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has missed writes that hints and repair have not delivered."
          runbook: repair.md#a-node-is-behind
      - alert: MarqueeRepairOverdue
        expr: marquee_repair_oldest_unrepaired_seconds > 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "A range of {{ $labels.instance }} has not been repaired for a day."
          runbook: repair.md#purging-is-held-up
      - alert: MarqueeDataRolledBack
        expr: marquee_rollbacks_total > 0
        labels: {severity: ticket}
        annotations:
          summary: "The data directory of {{ $labels.instance }} went back in time."
          runbook: repair.md#restore-a-node-from-a-copy
      - alert: MarqueeWritesExpiring
        expr: rate(marquee_expired_writes_total[5m]) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing writes that are older than its purge limit."
          runbook: runbook.md#clock-skew
      - alert: MarqueeDataFileDamaged
        expr: increase(marquee_storage_damaged_tables_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged SSTable."
          runbook: runbook.md#damaged-data-files
      - alert: MarqueeMediaFileDamaged
        expr: increase(marquee_media_damaged_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged media file."
          runbook: runbook.md#damaged-media-files
      - alert: MarqueeMetadataLogLost
        expr: marquee_metadata_log_lost == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has no vote until its metadata log is restored."
          runbook: runbook.md#damaged-data-files
      - alert: MarqueeEdgeDown
        expr: max by (job, state) (marquee_edges{state=~"down|unhealthy"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "An edge cache is {{ $labels.state }}."
          runbook: delivery.md#what-can-go-wrong
      - alert: MarqueeOverloaded
        expr: rate(marquee_cql_overloaded_total[5m]) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting requests as overloaded."
          runbook: topology.md#add-nodes
      - alert: MarqueeErrorBudgetSpent
        expr: marquee_canary_error_budget_left < 0
        labels: {severity: ticket}
        annotations:
          summary: "The probe {{ $labels.probe }} on {{ $labels.instance }} misses its availability objective."
          runbook: monitoring.md#the-canary
      - alert: MarqueeDeadData
        expr: marquee_table_dead_bytes > marquee_table_size_bytes / 2 and marquee_table_dead_bytes > 1e9
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: "Most of {{ $labels.keyspace }}.{{ $labels.table }} on {{ $labels.instance }} is dead data."
          runbook: repair.md#disk-space-does-not-come-back
      - alert: MarqueeTombstoneReads
        expr: rate(marquee_table_tombstones_read_total[10m]) / rate(marquee_table_local_reads_total[10m]) > 100
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "Reads of {{ $labels.keyspace }}.{{ $labels.table }} scan many tombstones."
          runbook: repair.md#purging-is-held-up
      - alert: MarqueeJobFailing
        expr: increase(marquee_background_job_failures_total[15m]) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The background job {{ $labels.name }} keeps failing on {{ $labels.instance }}."
          runbook: runbook.md#background-job-failures
      - alert: MarqueeBillingPaused
        expr: marquee_billing_paused == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "Billing is still paused after a restore or a long stop."
          runbook: billing.md#after-a-restore
      - alert: MarqueeBillingLate
        expr: marquee_billing_late_seconds > 900
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "Renewals or billing events are overdue on {{ $labels.instance }}."
          runbook: billing.md#send-events-to-other-systems
      - alert: MarqueeBillingDifferences
        expr: marquee_billing_differences > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "A payment needs a person's decision."
          runbook: stripe.md#differences
      - alert: MarqueeBillingNotCompared
        expr: marquee_billing_comparison_age_seconds > 3600
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The ledger has not been compared with Stripe for an hour."
          runbook: stripe.md#changes-made-at-stripe
      - alert: MarqueePaymentsDeclined
        expr: >-
          sum by (job) (increase(marquee_billing_payments_total{outcome="failed"}[6h])) > 10
          > sum by (job) (increase(marquee_billing_payments_total{outcome="succeeded"}[6h]))
        labels: {severity: ticket}
        annotations:
          summary: "More payments have failed than succeeded in the last six hours."
          runbook: stripe.md#when-a-payment-fails
      - alert: MarqueeCertificateExpiring
        expr: marquee_certificate_expiry_seconds < 21 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: deploying.md#add-hosts-or-renew-certificates
      - alert: MarqueeStrayCharge
        expr: increase(marquee_billing_webhooks_total{outcome="stray"}[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "The payment provider reported a charge that is not in the ledger."
          runbook: billing.md#the-ledger
      - alert: MarqueeCrashed
        expr: time() - (marquee_last_crash_timestamp_seconds > 0) < 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} crashed {{ $value | humanizeDuration }} ago."
          runbook: crashes.md#a-node-has-crashed
      - alert: MarqueeBackupMissing
        expr: max by (job) (marquee_backup_restorable_timestamp_seconds) == 0 and max by (job) (marquee_backup_continuous) == 1
        for: 6h
        labels: {severity: ticket}
        annotations:
          summary: "Continuous backup is configured, but nothing is restorable."
          runbook: backup.md#backups-fall-behind
      - alert: MarqueeBackupSpoolLarge
        expr: marquee_backup_spool_bytes > 256e6
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of writes that are not backed up."
          runbook: backup.md#backups-fall-behind
      - alert: MarqueeBackupTestOverdue
        expr: time() - (max by (job) (marquee_backup_test_timestamp_seconds) > 0) > 2 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "No backup has been tested for {{ $value | humanizeDuration }}."
          runbook: backup.md#a-backup-test-fails
