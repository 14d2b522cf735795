# Cockroach Labs' essential alerts, on the metrics of the nodes themselves (/_status/vars). docs/reference/alert-rules.md says which
# of theirs are left out, and why. `instance` is the node's HTTP address. Thresholds are theirs where they give one.
# The last alerts read what faultline.rules.yml records, so load both files.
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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachDiskFull.md'

      - alert: CockroachDiskSpaceLow
        expr: capacity_available{store!=""} / capacity{store!=""} < 0.3
        for: 1d
        keep_firing_for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left (store {{ $labels.store }}).'
          description: It has been below 30 % for a day. When a node fails, the others need room for its replicas.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachDiskSpaceLow.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachWriteStalls.md'

      - alert: CockroachDiskSlow
        expr: increase(storage_disk_slow[10m]) > 0
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: the disk of {{ $labels.instance }} is stalling (store {{ $labels.store }}).'
          description: Disk operations took several seconds. If one takes 20 s, the node exits.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachDiskSlow.md'

      # 0: there is no such certificate. Those that clients present are left out: they may be made to last for hours.
      # The second form is that of the nodes' /metrics.
      - record: instance:security_certificate_expiration:timestamp
        expr: >-
          label_replace({__name__=~"security_certificate_expiration_.+",__name__!="security_certificate_expiration_client"} > 0,
          "certificate", "$1", "__name__", "security_certificate_expiration_(.+)")
          or label_replace(security_certificate_expiration{certificate_type!="client"} > 0, "certificate", "$1", "certificate_type", "(.+)")

      # With the CockroachDB operator, the HTTP port's certificate (ui) lasts 28 days and is renewed 2 days before its end. This rule
      # records the others: those that were seen with over 30 days left. It reads itself, because Prometheus keeps only 15 days.
      - record: instance:security_certificate_expiration:long_lived
        expr: >-
          instance:security_certificate_expiration:timestamp > time() + 30 * 86400
          or instance:security_certificate_expiration:timestamp == last_over_time(instance:security_certificate_expiration:long_lived[1d])
          or instance:security_certificate_expiration:timestamp
          and ignoring (certificate) max_over_time((security_certificate_expiration_ui - time())[14d:6h]) > 30 * 86400

      # A ui certificate that may be the operator's counts only on its last day.
      - record: instance:security_certificate_expiration:seconds_left
        expr: >-
          instance:security_certificate_expiration:timestamp - time()
          unless (
            instance:security_certificate_expiration:timestamp{certificate="ui"} > time() + 86400
            unless instance:security_certificate_expiration:long_lived
          )

      - alert: CockroachCertificateExpires
        expr: instance:security_certificate_expiration:seconds_left < 3 * 86400
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: the {{ $labels.certificate }} certificate of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.'
          description: Once it expires, nodes and clients cannot connect. Certificates that were issued together expire together.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachCertificateExpires.md'

      - alert: CockroachCertificateExpiresSoon
        expr: instance:security_certificate_expiration:seconds_left < 21 * 86400
        for: 1h
        keep_firing_for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 3 weeks.'
          description: Replace it now. Nodes read new certificates on SIGHUP, without a restart.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachCertificateExpiresSoon.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachLicenseExpires.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachHeartbeatsSlow.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachBreakersTripped.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachRequestsStuck.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachRangesUnderreplicated.md'

      - alert: CockroachClockOffset
        expr: abs(clock_offset_meannanos) / 1e9 > 0.2
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off.'
          description: A node exits when its offset reaches 80 % of --max-offset (400 ms by default).
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachClockOffset.md'

      - alert: CockroachCPUHigh
        expr: sys_cpu_combined_percent_normalized > 0.8
        for: 4h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its CPU for hours.'
          description: An overloaded node slows down the entire cluster, and may lose its leases.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachCPUHigh.md'

      - alert: CockroachReadAmplification
        expr: rocksdb_read_amplification > 50
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} reads {{ $value | humanize }} files for one key (store {{ $labels.store }}).'
          description: A healthy store reads fewer than 10. The disk or the CPU is too slow for compactions.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachReadAmplification.md'

      - alert: CockroachFileDescriptors
        expr: sys_fd_open / sys_fd_softlimit > 0.8
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: When they run out, the node cannot accept connections or open files.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachFileDescriptors.md'

      - alert: CockroachVersionsDiffer
        expr: count by (cluster) (group by (cluster, tag) (build_timestamp)) > 1
        for: 4h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: its nodes have run {{ $value | humanize }} different versions for 4 hours.'
          description: An upgrade has not reached all nodes.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachVersionsDiffer.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachStatementsFail.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachStatementsSlow.md'

      - alert: CockroachIntentBuildup
        expr: sum by (cluster, instance) (intentcount{tenant_id=""} or ignoring (tenant_id) intentcount) > 1e7
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} holds {{ $value | humanize }} write intents.'
          description: A very large transaction has locked many rows, and blocks other transactions.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachIntentBuildup.md'

      - alert: CockroachBackupFailed
        expr: sum by (cluster) (increase(schedules_BACKUP_failed[6h])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: a scheduled backup has failed.'
          description: The alert keeps firing for 6 hours after the last failure. Check that a later backup has succeeded.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachBackupFailed.md'

      - alert: CockroachChangefeedFailed
        expr: sum by (cluster) (increase(changefeed_failures[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: a changefeed has failed and will not restart by itself.'
          description: Recreate it before the changes are garbage-collected, or its consumers will miss them.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachChangefeedFailed.md'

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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachChangefeedBehind.md'

      - alert: CockroachChangefeedPaused
        expr: sum by (cluster) (jobs_changefeed_currently_paused) > 0
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: changefeeds have been paused for an hour: {{ $value | humanize }}.'
          description: A paused changefeed prevents garbage collection of old row versions.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachChangefeedPaused.md'

      # Without these metrics none of the alerts above can fire.
      - alert: CockroachMetricsMissing
        expr: >-
          group by (cluster) (faultline_up)
          unless on (cluster) (liveness_livenodes or cluster:faultline_verdict:unavailable)
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: Prometheus has no metrics from the nodes themselves.'
          description: Alerts on disks, certificates, backups and SQL do not fire. Check the scrape job of the nodes.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachMetricsMissing.md'

      # A node that is live is matched by its address. Its id will do unless the label is shared, because with
      # --locality-advertise-addr the exporter knows another address. Without the metric node_id, only the target can be named.
      - alert: CockroachNodeNotScraped
        expr: >-
          group by (cluster, cluster_id, node_id, address, locality_region) (node:faultline_node_info:group)
          and on (cluster, cluster_id, node_id) node:faultline_node_liveness:trusted{state="live"} == 1
          and on (cluster) node:node_id:scraped
          unless on (cluster, node_id, address) node:node_id:scraped
          unless on (cluster, node_id) (node:node_id:scraped unless on (cluster) last_over_time(cluster:faultline_cluster_info:shared[3d]))
          or up == 0 and on (cluster, job) liveness_livenodes
          and on (cluster) count by (cluster) (liveness_livenodes) < max by (cluster) (faultline_cluster_nodes_up)
          unless on (cluster) node:node_id:scraped
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: Prometheus has no metrics from {{ if $labels.address }}n{{ $labels.node_id }} ({{ $labels.address }}), which is live{{ else }}the node {{ $labels.instance }}{{ end }}.'
          description: Alerts on its disks, certificates and clock cannot fire. Check that it is a target of the nodes' scrape job, and the error of that target.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachNodeNotScraped.md'

      # How many of the metrics that the rules read a node has. Those that some healthy nodes lack are left out: the certificates, the
      # licence and paused changefeeds. tests/alerts/coverage.py checks this list and the one below.
      - record: instance:cockroachdb_metrics:count
        expr: >-
          count by (cluster, job, instance) (group by (cluster, job, instance, __name__) (
            {__name__=~"build_timestamp|capacity|capacity_available|capacity_used|changefeed_failures|changefeed_max_behind_nanos|clock_offset_meannanos|intentcount|kv_replica_circuit_breaker_num_tripped_replicas|liveness_heartbeatlatency_count|liveness_heartbeatlatency_sum|liveness_livenodes|node_id|ranges_unavailable|ranges_underreplicated|requests_slow_raft|rocksdb_read_amplification|schedules_BACKUP_failed|sql_failure_count|sql_query_count|sql_service_latency_bucket|storage_disk_slow|storage_write_stalls|sys_cpu_combined_percent_normalized|sys_fd_open|sys_fd_softlimit"}
          ))
          and on (cluster, job, instance) {__name__=~"liveness_livenodes|ranges_underreplicated"}

      - alert: CockroachMetricsIncomplete
        expr: min by (cluster, job) (instance:cockroachdb_metrics:count) < 26
        for: 15m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the scrape job {{ $labels.job }} lacks metrics of the nodes that alerts need.'
          description: >-
            The job must scrape /_status/vars, and keep these metrics.
            {{- with printf "bottomk(1, instance:cockroachdb_metrics:count{cluster=%q,job=%q})" $labels.cluster $labels.job | query }}
            {{- $instance := . | first | label "instance" }} Missing from {{ $instance }}:
            {{- range args "build_timestamp" "capacity" "capacity_available" "capacity_used" "changefeed_failures" "changefeed_max_behind_nanos" "clock_offset_meannanos" "intentcount" "kv_replica_circuit_breaker_num_tripped_replicas" "liveness_heartbeatlatency_count" "liveness_heartbeatlatency_sum" "liveness_livenodes" "node_id" "ranges_unavailable" "ranges_underreplicated" "requests_slow_raft" "rocksdb_read_amplification" "schedules_BACKUP_failed" "sql_failure_count" "sql_query_count" "sql_service_latency_bucket" "storage_disk_slow" "storage_write_stalls" "sys_cpu_combined_percent_normalized" "sys_fd_open" "sys_fd_softlimit" }}
            {{- if not (printf "%s{cluster=%q,job=%q,instance=%q}" . $labels.cluster $labels.job $instance | query) }} {{ . }}{{ end }}
            {{- end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/CockroachMetricsIncomplete.md'
