# The alerts on the nodes' own metrics: every one with its metric just past the threshold, and none with it just below.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 5m

tests:
  - name: just past the thresholds
    interval: 1m
    external_labels: {runbooks: https://runbooks.example}
    input_series:
      - {series: 'capacity{cluster="prod",instance="n1:8080",store="1"}', values: '100x1600'}
      - {series: 'capacity_available{cluster="prod",instance="n1:8080",store="1"}', values: '9x1600'}
      - {series: 'storage_write_stalls{cluster="prod",instance="n1:8080",store="1"}', values: '0+1.2x1600'}
      - {series: 'storage_disk_slow{cluster="prod",instance="n1:8080",store="1"}', values: '0x1494 1x100'}
      # Seconds since the epoch, at which these tests begin: 3.3 days at the end.
      - {series: 'security_certificate_expiration_node{cluster="prod",instance="n1:8080"}', values: '345000x1600'}
      - {series: 'security_certificate_expiration_ca{cluster="prod",instance="n1:8080"}', values: '1900000x1600'}
      - {series: 'seconds_until_enterprise_license_expiry{cluster="prod",instance="n1:8080"}', values: '1814000x1600'}
      - {series: 'seconds_until_enterprise_license_expiry{cluster="expired",instance="n1:8080"}', values: '-60x1600'}
      - {series: 'liveness_heartbeatlatency_sum{cluster="prod",instance="n1:8080"}', values: '0+6000000000x1600'}
      - {series: 'liveness_heartbeatlatency_count{cluster="prod",instance="n1:8080"}', values: '0+10x1600'}
      - {series: 'kv_replica_circuit_breaker_num_tripped_replicas{cluster="prod",instance="n1:8080",store="1"}', values: '1x1600'}
      - {series: 'requests_slow_raft{cluster="prod",instance="n1:8080",store="1"}', values: '1x1600'}
      - {series: 'ranges_underreplicated{cluster="prod",instance="n1:8080",store="1"}', values: '7x1600'}
      - {series: 'clock_offset_meannanos{cluster="prod",instance="n1:8080"}', values: '-250000000x1600'}
      - {series: 'sys_cpu_combined_percent_normalized{cluster="prod",instance="n1:8080"}', values: '0.81x1600'}
      - {series: 'rocksdb_read_amplification{cluster="prod",instance="n1:8080",store="1"}', values: '51x1600'}
      - {series: 'sys_fd_open{cluster="prod",instance="n1:8080"}', values: '81x1600'}
      - {series: 'sys_fd_softlimit{cluster="prod",instance="n1:8080"}', values: '100x1600'}
      - {series: 'build_timestamp{cluster="prod",instance="n1:8080",tag="v25.4.1"}', values: '0x1600'}
      - {series: 'build_timestamp{cluster="prod",instance="n2:8080",tag="v25.4.2"}', values: '0x1600'}
      - {series: 'sql_failure_count{cluster="prod",instance="n1:8080"}', values: '0+12x1600'}
      - {series: 'sql_query_count{cluster="prod",instance="n1:8080"}', values: '0+200x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="5e+08"}', values: '0+980x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="2e+09"}', values: '0+1000x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="+Inf"}', values: '0+1000x1600'}
      - {series: 'intentcount{cluster="prod",instance="n1:8080",store="1"}', values: '10000001x1600'}
      - {series: 'schedules_BACKUP_failed{cluster="prod",instance="n1:8080"}', values: '0x1400 1x200'}
      - {series: 'changefeed_failures{cluster="prod",instance="n1:8080"}', values: '0x1480 1x120'}
      - {series: 'changefeed_max_behind_nanos{cluster="prod",instance="n1:8080"}', values: '601000000000x1600'}
      - {series: 'jobs_changefeed_currently_paused{cluster="prod",instance="n1:8080"}', values: '1x1600'}
      - {series: 'faultline_up{cluster="bare",instance="e"}', values: '1x1600'}
    alert_rule_test:
      - eval_time: 25h
        alertname: CockroachDiskFull
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "critical", store: "1"}
            exp_annotations:
              description: 'When the disk is full, the node exits.'
              runbook_url: 'https://runbooks.example/CockroachDiskFull.md'
              summary: 'prod: n1:8080 has 9% of its disk left (store 1).'
      - eval_time: 25h
        alertname: CockroachDiskSpaceLow
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning", store: "1"}
            exp_annotations:
              description: 'It has been below 30 % for a day. When a node fails, the others need room for its replicas.'
              runbook_url: 'https://runbooks.example/CockroachDiskSpaceLow.md'
              summary: 'prod: n1:8080 has 9% of its disk left (store 1).'
      - eval_time: 25h
        alertname: CockroachWriteStalls
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning", store: "1"}
            exp_annotations:
              description: 'The storage engine stalled writes 6 times in 5 minutes, because the disk cannot keep up.'
              runbook_url: 'https://runbooks.example/CockroachWriteStalls.md'
              summary: 'prod: n1:8080 is stalling writes (store 1).'
      - eval_time: 25h
        alertname: CockroachDiskSlow
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning", store: "1"}
            exp_annotations:
              description: 'Disk operations took several seconds. If one takes 20 s, the node exits.'
              runbook_url: 'https://runbooks.example/CockroachDiskSlow.md'
              summary: 'prod: the disk of n1:8080 is stalling (store 1).'
      - eval_time: 25h
        alertname: CockroachCertificateExpires
        exp_alerts:
          - exp_labels: {certificate: "node", cluster: "prod", instance: "n1:8080", severity: "critical"}
            exp_annotations:
              description: 'Once it expires, nodes and clients cannot connect. Certificates that were issued together expire together.'
              runbook_url: 'https://runbooks.example/CockroachCertificateExpires.md'
              summary: 'prod: the node certificate of n1:8080 expires in 2d 22h 50m 0s.'
      - eval_time: 25h
        alertname: CockroachCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {certificate: "ca", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'Replace it now. Nodes read new certificates on SIGHUP, without a restart.'
              runbook_url: 'https://runbooks.example/CockroachCertificateExpiresSoon.md'
              summary: 'prod: the ca certificate of n1:8080 expires within 3 weeks.'
          - exp_labels: {certificate: "node", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'Replace it now. Nodes read new certificates on SIGHUP, without a restart.'
              runbook_url: 'https://runbooks.example/CockroachCertificateExpiresSoon.md'
              summary: 'prod: the node certificate of n1:8080 expires within 3 weeks.'
      - eval_time: 25h
        alertname: CockroachLicenseExpires
        exp_alerts:
          - exp_labels: {cluster: "expired", severity: "warning"}
            exp_annotations:
              description: 'From v24.3 on, a cluster without a valid licence may be limited to 5 open transactions.'
              runbook_url: 'https://runbooks.example/CockroachLicenseExpires.md'
              summary: 'expired: the licence has expired.'
          - exp_labels: {cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'From v24.3 on, a cluster without a valid licence may be limited to 5 open transactions.'
              runbook_url: 'https://runbooks.example/CockroachLicenseExpires.md'
              summary: 'prod: the licence expires in 20d 23h 53m 20s.'
      - eval_time: 25h
        alertname: CockroachHeartbeatsSlow
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'When they take several seconds, the node loses liveness and gets no new replicas or leases. Before v25.2 it also loses its leases.'
              runbook_url: 'https://runbooks.example/CockroachHeartbeatsSlow.md'
              summary: 'prod: liveness heartbeats of n1:8080 take 600ms.'
      - eval_time: 25h
        alertname: CockroachBreakersTripped
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'Their circuit breakers have tripped, because they could not replicate writes for a minute or more.'
              runbook_url: 'https://runbooks.example/CockroachBreakersTripped.md'
              summary: 'prod: replicas on n1:8080 are rejecting requests: 1.'
      - eval_time: 25h
        alertname: CockroachRequestsStuck
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'A range or a replica is unavailable, or its leader and its leaseholder are different nodes.'
              runbook_url: 'https://runbooks.example/CockroachRequestsStuck.md'
              summary: 'prod: requests are stuck in replication on n1:8080: 1.'
      - eval_time: 25h
        alertname: CockroachRangesUnderreplicated
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'The cluster has not been able to re-replicate them.'
              runbook_url: 'https://runbooks.example/CockroachRangesUnderreplicated.md'
              summary: 'prod: ranges have been under-replicated for an hour: 7.'
      - eval_time: 25h
        alertname: CockroachClockOffset
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'A node exits when its offset reaches 80 % of --max-offset (400 ms by default).'
              runbook_url: 'https://runbooks.example/CockroachClockOffset.md'
              summary: 'prod: the clock of n1:8080 is 250ms off.'
      - eval_time: 25h
        alertname: CockroachCPUHigh
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'An overloaded node slows down the entire cluster, and may lose its leases.'
              runbook_url: 'https://runbooks.example/CockroachCPUHigh.md'
              summary: 'prod: n1:8080 has used 81% of its CPU for hours.'
      - eval_time: 25h
        alertname: CockroachReadAmplification
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning", store: "1"}
            exp_annotations:
              description: 'A healthy store reads fewer than 10. The disk or the CPU is too slow for compactions.'
              runbook_url: 'https://runbooks.example/CockroachReadAmplification.md'
              summary: 'prod: n1:8080 reads 51 files for one key (store 1).'
      - eval_time: 25h
        alertname: CockroachFileDescriptors
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'When they run out, the node cannot accept connections or open files.'
              runbook_url: 'https://runbooks.example/CockroachFileDescriptors.md'
              summary: 'prod: n1:8080 uses 81% of its file descriptors.'
      - eval_time: 25h
        alertname: CockroachVersionsDiffer
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'An upgrade has not reached all nodes.'
              runbook_url: 'https://runbooks.example/CockroachVersionsDiffer.md'
              summary: 'prod: its nodes have run 2 different versions for 4 hours.'
      - eval_time: 25h
        alertname: CockroachStatementsFail
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'The threshold of 5 % is a default. Adjust it to the error rate that your applications tolerate.'
              runbook_url: 'https://runbooks.example/CockroachStatementsFail.md'
              summary: 'prod: 6% of SQL statements are failing.'
      - eval_time: 25h
        alertname: CockroachStatementsSlow
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'The threshold of 1 s is a default. Adjust it to the latency that your applications tolerate.'
              runbook_url: 'https://runbooks.example/CockroachStatementsSlow.md'
              summary: 'prod: 1 % of the SQL statements through n1:8080 take longer than 1.25s.'
      - eval_time: 25h
        alertname: CockroachIntentBuildup
        exp_alerts:
          - exp_labels: {cluster: "prod", instance: "n1:8080", severity: "warning"}
            exp_annotations:
              description: 'A very large transaction has locked many rows, and blocks other transactions.'
              runbook_url: 'https://runbooks.example/CockroachIntentBuildup.md'
              summary: 'prod: n1:8080 holds 10M write intents.'
      - eval_time: 25h
        alertname: CockroachBackupFailed
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'The alert keeps firing for 6 hours after the last failure. Check that a later backup has succeeded.'
              runbook_url: 'https://runbooks.example/CockroachBackupFailed.md'
              summary: 'prod: a scheduled backup has failed.'
      - eval_time: 25h
        alertname: CockroachChangefeedFailed
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'Recreate it before the changes are garbage-collected, or its consumers will miss them.'
              runbook_url: 'https://runbooks.example/CockroachChangefeedFailed.md'
              summary: 'prod: a changefeed has failed and will not restart by itself.'
      - eval_time: 25h
        alertname: CockroachChangefeedBehind
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'Its consumers see stale data.'
              runbook_url: 'https://runbooks.example/CockroachChangefeedBehind.md'
              summary: 'prod: a changefeed is 10m 1s behind.'
      - eval_time: 25h
        alertname: CockroachChangefeedPaused
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: "warning"}
            exp_annotations:
              description: 'A paused changefeed prevents garbage collection of old row versions.'
              runbook_url: 'https://runbooks.example/CockroachChangefeedPaused.md'
              summary: 'prod: changefeeds have been paused for an hour: 1.'
      - eval_time: 25h
        alertname: CockroachMetricsMissing
        exp_alerts:
          - exp_labels: {cluster: "bare", severity: "warning"}
            exp_annotations:
              description: 'Alerts on disks, certificates, backups and SQL do not fire. Check the scrape job of the nodes.'
              runbook_url: 'https://runbooks.example/CockroachMetricsMissing.md'
              summary: 'bare: Prometheus has no metrics from the nodes themselves.'

  - name: just below the thresholds
    interval: 1m
    input_series:
      - {series: 'capacity{cluster="prod",instance="n1:8080",store="1"}', values: '100x1600'}
      - {series: 'capacity_available{cluster="prod",instance="n1:8080",store="1"}', values: '30x1600'}
      - {series: 'storage_write_stalls{cluster="prod",instance="n1:8080",store="1"}', values: '0+0.8x1600'}
      - {series: 'storage_disk_slow{cluster="prod",instance="n1:8080",store="1"}', values: '4x1600'}
      - {series: 'security_certificate_expiration_node{cluster="prod",instance="n1:8080"}', values: '1920000x1600'}
      - {series: 'security_certificate_expiration_ui{cluster="prod",instance="n1:8080"}', values: '0x1600'}
      # A client whose certificate lasts for a day.
      - {series: 'security_certificate_expiration_client{cluster="prod",instance="n1:8080",sql_user="app"}', values: '100000x1600'}
      - {series: 'seconds_until_enterprise_license_expiry{cluster="prod",instance="n1:8080"}', values: '1815000x1600'}
      - {series: 'seconds_until_enterprise_license_expiry{cluster="none",instance="n1:8080"}', values: '0x1600'}
      - {series: 'liveness_heartbeatlatency_sum{cluster="prod",instance="n1:8080"}', values: '0+4900000000x1600'}
      - {series: 'liveness_heartbeatlatency_count{cluster="prod",instance="n1:8080"}', values: '0+10x1600'}
      - {series: 'kv_replica_circuit_breaker_num_tripped_replicas{cluster="prod",instance="n1:8080",store="1"}', values: '0x100 1x8 0x1490'}
      - {series: 'requests_slow_raft{cluster="prod",instance="n1:8080",store="1"}', values: '0x100 1x8 0x1490'}
      - {series: 'ranges_underreplicated{cluster="prod",instance="n1:8080",store="1"}', values: '0x100 7x55 0x1443'}
      - {series: 'clock_offset_meannanos{cluster="prod",instance="n1:8080"}', values: '-190000000x1600'}
      - {series: 'sys_cpu_combined_percent_normalized{cluster="prod",instance="n1:8080"}', values: '0.8x1600'}
      - {series: 'rocksdb_read_amplification{cluster="prod",instance="n1:8080",store="1"}', values: '50x1600'}
      - {series: 'sys_fd_open{cluster="prod",instance="n1:8080"}', values: '80x1600'}
      - {series: 'sys_fd_softlimit{cluster="prod",instance="n1:8080"}', values: '100x1600'}
      # An upgrade of 3 hours, and two clusters of different versions.
      - {series: 'build_timestamp{cluster="prod",instance="n1:8080",tag="v25.4.1"}', values: '0x180 _x1420'}
      - {series: 'build_timestamp{cluster="prod",instance="n2:8080",tag="v25.4.2"}', values: '0x1600'}
      - {series: 'build_timestamp{cluster="none",instance="n1:8080",tag="v24.3.9"}', values: '0x1600'}
      # Few statements: one failure in ten says nothing.
      - {series: 'sql_failure_count{cluster="prod",instance="n1:8080"}', values: '0+8x1600'}
      - {series: 'sql_query_count{cluster="prod",instance="n1:8080"}', values: '0+200x1600'}
      - {series: 'sql_failure_count{cluster="none",instance="n1:8080"}', values: '0+1x1600'}
      - {series: 'sql_query_count{cluster="none",instance="n1:8080"}', values: '0+10x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="5e+08"}', values: '0+991x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="2e+09"}', values: '0+1000x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="+Inf"}', values: '0+1000x1600'}
      # One slow report a minute, on a node with little else to do.
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",le="5e+08"}', values: '0+9x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",le="6e+10"}', values: '0+10x1600'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",le="+Inf"}', values: '0+10x1600'}
      - {series: 'intentcount{cluster="prod",instance="n1:8080",store="1"}', values: '10000000x1600'}
      - {series: 'schedules_BACKUP_failed{cluster="prod",instance="n1:8080"}', values: '1x1600'}
      - {series: 'changefeed_failures{cluster="prod",instance="n1:8080"}', values: '1x1600'}
      - {series: 'changefeed_max_behind_nanos{cluster="prod",instance="n1:8080"}', values: '599000000000x1600'}
      - {series: 'jobs_changefeed_currently_paused{cluster="prod",instance="n1:8080"}', values: '0x100 1x55 0x1443'}
      - {series: 'faultline_up{cluster="prod",instance="e"}', values: '1x1600'}
      - {series: 'liveness_livenodes{cluster="prod",instance="n1:8080"}', values: '3x1600'}
    promql_expr_test:
      # These two are about the series that this case leaves out.
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[30h]))
        eval_time: 26h
        exp_samples: []

  - name: a large shared disk is full only when the store itself runs short
    interval: 1m
    input_series:
      - {series: 'capacity{cluster="prod",instance="n1:8080",store="1"}', values: '1800e9x30'}
      - {series: 'capacity_available{cluster="prod",instance="n1:8080",store="1"}', values: '65e9x30'}
      - {series: 'capacity_used{cluster="prod",instance="n1:8080",store="1"}', values: '1e9x30'}
      - {series: 'capacity{cluster="prod",instance="n1:8080",store="2"}', values: '1800e9x30'}
      - {series: 'capacity_available{cluster="prod",instance="n1:8080",store="2"}', values: '65e9x30'}
      - {series: 'capacity_used{cluster="prod",instance="n1:8080",store="2"}', values: '900e9x30'}
      - {series: 'capacity{cluster="prod",instance="n1:8080",store="3"}', values: '1800e9x30'}
      - {series: 'capacity_available{cluster="prod",instance="n1:8080",store="3"}', values: '5e9x30'}
      - {series: 'capacity_used{cluster="prod",instance="n1:8080",store="3"}', values: '1e9x30'}
    promql_expr_test:
      - expr: count by (store) (ALERTS{alertname="CockroachDiskFull",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{store="2"}', value: 1}
          - {labels: '{store="3"}', value: 1}
