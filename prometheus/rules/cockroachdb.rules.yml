# Cockroach Labs' essential alerts, on the metrics of the nodes themselves (/_status/vars). prometheus/README.md says which of theirs are
# left out, and why. `instance` is the node's HTTP address. Thresholds are theirs where they give one.
#
# With child metrics a series has children by database, application or virtual cluster, and a total unless
# server.child_metrics.include_aggregate.enabled is off. `TOTAL or ignoring (LABELS) ALL` is the total if there is one, else the children.
groups:
  - name: cockroachdb
    rules:
      # A large disk that other programs fill is no emergency while the store has room to double, and 10 GiB.
      - alert: CockroachDiskFull
        expr: >-
          capacity_available{store!=""} / capacity{store!=""} < 0.1
          unless capacity_available{store!=""} > capacity_used{store!=""} > 10 * 1024 ^ 3
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left (store {{ $labels.store }}).'
          description: When the disk is full, the node exits.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachDiskFull.md'

      - alert: CockroachDiskSpaceLow
        expr: capacity_available{store!=""} / capacity{store!=""} < 0.3
        for: 1d
        keep_firing_for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left (store {{ $labels.store }}).'
          description: It has been below 30 % for a day. When a node fails, the others need room for its replicas.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachDiskSpaceLow.md'

      - alert: CockroachWriteStalls
        expr: increase(storage_write_stalls[5m]) >= 5
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} is stalling writes (store {{ $labels.store }}).'
          description: 'The storage engine stalled writes {{ $value | humanize }} times in 5 minutes, because the disk cannot keep up.'
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachWriteStalls.md'

      - alert: CockroachDiskSlow
        expr: increase(storage_disk_slow[10m]) > 0
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: the disk of {{ $labels.instance }} is stalling (store {{ $labels.store }}).'
          description: Disk operations took several seconds. If one takes 20 s, the node exits.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachDiskSlow.md'

      # 0: there is no such certificate. Those that clients present are left out: they may be made to last for hours.
      # With the CockroachDB operator, the HTTP port's certificate (ui) lasts 28 days and is renewed 2 days before
      # its end. So these two alerts leave it alone until its last day, unless it was seen with over 30 days left.
      - alert: CockroachCertificateExpires
        expr: >-
          label_replace({__name__=~"security_certificate_expiration_.+",__name__!="security_certificate_expiration_client"} > 0,
          "certificate", "$1", "__name__", "security_certificate_expiration_(.+)") - time() < 3 * 86400
          unless (
            label_replace(security_certificate_expiration_ui - time() > 86400, "certificate", "ui", "", "")
            unless ignoring (certificate) max_over_time((security_certificate_expiration_ui - time())[30d:6h]) > 30 * 86400
          )
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: the {{ $labels.certificate }} certificate of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.'
          description: Once it expires, nodes and clients cannot connect. Certificates that were issued together expire together.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachCertificateExpires.md'

      - alert: CockroachCertificateExpiresSoon
        expr: >-
          label_replace({__name__=~"security_certificate_expiration_.+",__name__!="security_certificate_expiration_client"} > 0,
          "certificate", "$1", "__name__", "security_certificate_expiration_(.+)") - time() < 21 * 86400
          unless (
            label_replace(security_certificate_expiration_ui - time() > 86400, "certificate", "ui", "", "")
            unless ignoring (certificate) max_over_time((security_certificate_expiration_ui - time())[30d:6h]) > 30 * 86400
          )
        for: 1h
        keep_firing_for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 3 weeks.'
          description: Replace it now. Nodes read new certificates on SIGHUP, without a restart.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachCertificateExpiresSoon.md'

      # 0: there is no licence. Negative: it has expired.
      - alert: CockroachLicenseExpires
        expr: min by (cluster) (seconds_until_enterprise_license_expiry != 0) < 21 * 86400
        for: 1h
        keep_firing_for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the licence {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.'
          description: From v24.3 on, a cluster without a valid licence may be limited to 5 open transactions.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachLicenseExpires.md'

      # The average: the buckets of older releases appear only with their first value.
      - alert: CockroachHeartbeatsSlow
        expr: rate(liveness_heartbeatlatency_sum[5m]) / rate(liveness_heartbeatlatency_count[5m]) / 1e9 > 0.5
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: liveness heartbeats of {{ $labels.instance }} take {{ $value | humanizeDuration }}.'
          description: When they take several seconds, the node loses liveness and gets no new replicas or leases. Before v25.2 it also loses its leases.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachHeartbeatsSlow.md'

      - alert: CockroachBreakersTripped
        expr: sum by (cluster, instance) (kv_replica_circuit_breaker_num_tripped_replicas) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: replicas on {{ $labels.instance }} are rejecting requests: {{ $value | humanize }}.'
          description: Their circuit breakers have tripped, because they could not replicate writes for a minute or more.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachBreakersTripped.md'

      - alert: CockroachRequestsStuck
        expr: sum by (cluster, instance) (requests_slow_raft) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: requests are stuck in replication on {{ $labels.instance }}: {{ $value | humanize }}.'
          description: A range or a replica is unavailable, or its leader and its leaseholder are different nodes.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachRequestsStuck.md'

      - alert: CockroachRangesUnderreplicated
        expr: sum by (cluster) (ranges_underreplicated) > 0
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: ranges have been under-replicated for an hour: {{ $value | humanize }}.'
          description: The cluster has not been able to re-replicate them.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachRangesUnderreplicated.md'

      - alert: CockroachClockOffset
        expr: abs(clock_offset_meannanos) / 1e9 > 0.2
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off.'
          description: A node exits when its offset reaches 80 % of --max-offset (400 ms by default).
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachClockOffset.md'

      - alert: CockroachCPUHigh
        expr: sys_cpu_combined_percent_normalized > 0.8
        for: 4h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its CPU for hours.'
          description: An overloaded node slows down the entire cluster, and may lose its leases.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachCPUHigh.md'

      - alert: CockroachReadAmplification
        expr: rocksdb_read_amplification > 50
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} reads {{ $value | humanize }} files for one key (store {{ $labels.store }}).'
          description: A healthy store reads fewer than 10. The disk or the CPU is too slow for compactions.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachReadAmplification.md'

      - alert: CockroachFileDescriptors
        expr: sys_fd_open / sys_fd_softlimit > 0.8
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: When they run out, the node cannot accept connections or open files.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachFileDescriptors.md'

      - alert: CockroachVersionsDiffer
        expr: count by (cluster) (group by (cluster, tag) (build_timestamp)) > 1
        for: 4h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: its nodes have run {{ $value | humanize }} different versions for 4 hours.'
          description: An upgrade has not reached all nodes.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachVersionsDiffer.md'

      # Clusters with little traffic do not count: one failed statement of ten is 10 %.
      - alert: CockroachStatementsFail
        expr: >-
          sum by (cluster) (rate(sql_failure_count{database="",application_name=""}[5m])
          or ignoring (database, application_name) rate(sql_failure_count[5m]))
          / sum by (cluster) (rate(sql_query_count[5m])) > 0.05
          and sum by (cluster) (rate(sql_query_count[5m])) > 1
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: {{ $value | humanizePercentage }} of SQL statements are failing.'
          description: The threshold of 5 % is a default. Adjust it to the error rate that your applications tolerate.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachStatementsFail.md'

      # 1 % of fewer than 100 statements is less than one. An upgrade may change the buckets, and the
      # quantile is wrong for as long as the window has buckets that the node no longer exports.
      - alert: CockroachStatementsSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, instance, le) (rate(sql_service_latency_bucket{database="",application_name=""}[5m])
          or ignoring (database, application_name) rate(sql_service_latency_bucket[5m]))) / 1e9 > 1
          and sum by (cluster, instance) (increase(sql_service_latency_bucket{le="+Inf",database="",application_name=""}[5m])
          or ignoring (database, application_name) increase(sql_service_latency_bucket{le="+Inf"}[5m])) > 100
          unless on (cluster, instance) (last_over_time(sql_service_latency_bucket[5m])
          unless on (cluster, instance, le) sql_service_latency_bucket)
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: 1 % of the SQL statements through {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}.'
          description: The threshold of 1 s is a default. Adjust it to the latency that your applications tolerate.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachStatementsSlow.md'

      - alert: CockroachIntentBuildup
        expr: sum by (cluster, instance) (intentcount{tenant_id=""} or ignoring (tenant_id) intentcount) > 1e7
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} holds {{ $value | humanize }} write intents.'
          description: A very large transaction has locked many rows, and blocks other transactions.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachIntentBuildup.md'

      - alert: CockroachBackupFailed
        expr: sum by (cluster) (increase(schedules_BACKUP_failed[6h])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: a scheduled backup has failed.'
          description: The alert keeps firing for 6 hours after the last failure. Check that a later backup has succeeded.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachBackupFailed.md'

      - alert: CockroachChangefeedFailed
        expr: sum by (cluster) (increase(changefeed_failures[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: a changefeed has failed and will not restart by itself.'
          description: Recreate it before the changes are garbage-collected, or its consumers will miss them.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachChangefeedFailed.md'

      - alert: CockroachChangefeedBehind
        expr: max by (cluster) (changefeed_max_behind_nanos) / 1e9 > 600
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: a changefeed is {{ $value | humanizeDuration }} behind.'
          description: Its consumers see stale data.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachChangefeedBehind.md'

      - alert: CockroachChangefeedPaused
        expr: sum by (cluster) (jobs_changefeed_currently_paused) > 0
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: changefeeds have been paused for an hour: {{ $value | humanize }}.'
          description: A paused changefeed prevents garbage collection of old row versions.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachChangefeedPaused.md'

      # Without these metrics none of the alerts above can fire.
      - alert: CockroachMetricsMissing
        expr: >-
          group by (cluster) (faultline_up)
          unless (group by (cluster) (liveness_livenodes) or cluster:faultline_verdict:unavailable)
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: Prometheus has no metrics from the nodes themselves.'
          description: Alerts on disks, certificates, backups and SQL do not fire. Check the scrape job of the nodes.
          runbook_url: '{{ $externalLabels.runbooks }}/CockroachMetricsMissing.md'
