# The rules notice when they cannot fire, and announce what will keep them from it.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 1m

tests:
  - name: an exporter that cannot read the cluster pages, unless live nodes without unavailable ranges are seen
    interval: 1m
    input_series:
      # One node of three is back after a power cut, and no login works.
      - {series: 'faultline_up{cluster="power",instance="e"}', values: '1x10'}
      - {series: 'faultline_verdict{cluster="power",instance="e",state="unknown"}', values: '1x10'}
      - {series: 'liveness_livenodes{cluster="power",instance="db1"}', values: '0x10'}
      # The exporter is stuck, and has no state at all.
      - {series: 'faultline_up{cluster="stuck",instance="e"}', values: '0x10'}
      # Nodes are live, but the range that logins need has no quorum.
      - {series: 'faultline_up{cluster="partial",instance="e"}', values: '1x10'}
      - {series: 'liveness_livenodes{cluster="partial",instance="db1"}', values: '3x10'}
      - {series: 'ranges_unavailable{cluster="partial",instance="db1"}', values: '4x10'}
      # The password is wrong, and Prometheus or the exporter sees live nodes.
      - {series: 'faultline_up{cluster="scraped",instance="e"}', values: '1x10'}
      - {series: 'liveness_livenodes{cluster="scraped",instance="db1"}', values: '3x10'}
      - {series: 'faultline_up{cluster="ready",instance="e"}', values: '1x10'}
      - {series: 'faultline_node_ready{cluster="ready",instance="e",node_id="1"}', values: '1x10'}
      # The nodes are known, and only the ranges are not.
      - {series: 'faultline_up{cluster="listed",instance="e"}', values: '1x10'}
      - {series: 'faultline_verdict{cluster="listed",instance="e",state="unknown"}', values: '1x10'}
      - {series: 'faultline_cluster_nodes_expected{cluster="listed",instance="e"}', values: '3x10'}
    promql_expr_test:
      - expr: group by (alertname, cluster) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterStateUnknown",cluster="power"}', value: 1}
          - {labels: '{alertname="FaultlineClusterStateUnknown",cluster="stuck"}', value: 1}
          - {labels: '{alertname="FaultlineClusterStateUnknown",cluster="partial"}', value: 1}

  - name: that page names the exporter
    interval: 1m
    input_series:
      - {series: 'faultline_up{cluster="prod",job="j",instance="e:8095"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: FaultlineClusterStateUnknown
        exp_alerts:
          - exp_labels: {cluster: prod, severity: critical}
            exp_annotations:
              summary: 'prod: the exporter cannot read the cluster, and nothing else shows that it works.'
              description: 'The cluster may be unavailable, or the exporter may be stuck or unable to log in. Exporters: e:8095.'
              runbook_url: http://localhost:8088/runbooks/FaultlineClusterStateUnknown.md

  - name: a live node that is not scraped is a ticket. n2 is not, n3 is down, and the exporter knows n4 by another address
    interval: 1m
    input_series:
      - {series: 'faultline_node_info{cluster="prod",node_id="1",address="db1:26257"}', values: '1x15'}
      - {series: 'faultline_node_liveness{cluster="prod",node_id="1",state="live"}', values: '1x15'}
      - {series: 'faultline_node_info{cluster="prod",node_id="2",address="db2:26257"}', values: '1x15'}
      - {series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live"}', values: '1x15'}
      - {series: 'faultline_node_info{cluster="prod",node_id="3",address="db3:26257"}', values: '1x15'}
      - {series: 'faultline_node_liveness{cluster="prod",node_id="3",state="live"}', values: '0x15'}
      - {series: 'faultline_node_info{cluster="prod",node_id="4",address="db4:26257"}', values: '1x15'}
      - {series: 'faultline_node_liveness{cluster="prod",node_id="4",state="live"}', values: '1x15'}
      - {series: 'node_id{cluster="prod",job="nodes",instance="db1:8080",advertise_addr="db1:26257"}', values: '1x15'}
      - {series: 'node_id{cluster="prod",job="nodes",instance="db4:8080",advertise_addr="public4:26257"}', values: '4x15'}
    alert_rule_test:
      - {eval_time: 9m, alertname: CockroachNodeNotScraped, exp_alerts: []}
      - eval_time: 11m
        alertname: CockroachNodeNotScraped
        exp_alerts:
          - exp_labels: {cluster: prod, node_id: "2", address: "db2:26257", severity: warning, chaos_expected: node}
            exp_annotations:
              summary: 'prod: Prometheus has no metrics from n2 (db2:26257), which is live.'
              description: &check_the_target >-
                Alerts on its disks, certificates and clock cannot fire. Check that it is a target of the nodes' scrape job, and the
                error of that target.
              runbook_url: http://localhost:8088/runbooks/CockroachNodeNotScraped.md

  - name: without the nodes' ids, the target that is down is named
    interval: 1m
    input_series:
      - {series: 'faultline_cluster_nodes_up{cluster="prod"}', values: '2x15'}
      - {series: 'liveness_livenodes{cluster="prod",job="nodes",instance="db1:8080"}', values: '2x15'}
      - {series: 'up{cluster="prod",job="nodes",instance="db2:8080"}', values: '0x15'}
      - {series: 'up{cluster="prod",job="machines",instance="db2:9100"}', values: '0x15'}
    alert_rule_test:
      - eval_time: 11m
        alertname: CockroachNodeNotScraped
        exp_alerts:
          - exp_labels: {cluster: prod, job: nodes, instance: "db2:8080", severity: warning, chaos_expected: node}
            exp_annotations:
              summary: 'prod: Prometheus has no metrics from the node db2:8080.'
              description: *check_the_target
              runbook_url: http://localhost:8088/runbooks/CockroachNodeNotScraped.md

  - name: a job that lacks metrics of the nodes is a ticket that names them, until it has all
    interval: 1m
    input_series:
      - {series: 'build_timestamp{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'capacity{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'capacity_used{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'changefeed_failures{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'changefeed_max_behind_nanos{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'clock_offset_meannanos{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'intentcount{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'kv_replica_circuit_breaker_num_tripped_replicas{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'liveness_heartbeatlatency_count{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'liveness_heartbeatlatency_sum{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'liveness_livenodes{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'node_id{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'ranges_unavailable{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'ranges_underreplicated{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'requests_slow_raft{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'rocksdb_read_amplification{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sql_failure_count{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sql_query_count{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sql_service_latency_bucket{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'storage_disk_slow{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'storage_write_stalls{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sys_cpu_combined_percent_normalized{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sys_fd_open{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'sys_fd_softlimit{cluster="prod",job="nodes",instance="db1:8080"}', values: '1x25'}
      - {series: 'capacity_available{cluster="prod",job="nodes",instance="db1:8080"}', values: '_x17 1x8'}
      - {series: 'schedules_BACKUP_failed{cluster="prod",job="nodes",instance="db1:8080"}', values: '_x17 1x8'}
    alert_rule_test:
      - eval_time: 16m
        alertname: CockroachMetricsIncomplete
        exp_alerts:
          - exp_labels: {cluster: prod, job: nodes, severity: warning}
            exp_annotations:
              summary: 'prod: the scrape job nodes lacks metrics of the nodes that alerts need.'
              description: 'The job must scrape /_status/vars, and keep these metrics. Missing from db1:8080: schedules_BACKUP_failed capacity_available.'
              runbook_url: http://localhost:8088/runbooks/CockroachMetricsIncomplete.md
      - {eval_time: 25m, alertname: CockroachMetricsIncomplete, exp_alerts: []}

  - name: so is a job that lacks metrics of the exporter
    interval: 1m
    input_series:
      - {series: 'faultline_up{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_snapshot_timestamp_seconds{cluster="prod",job="j",instance="e"}', values: '0+60x25'}
      - {series: 'faultline_scrape_collector_success{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_verdict{cluster="prod",job="j",instance="e",state="available"}', values: '1x25'}
      - {series: 'faultline_cluster_info{cluster="prod",job="j",instance="e",cluster_id="p"}', values: '1x25'}
      - {series: 'faultline_cluster_nodes_expected{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_cluster_nodes_up{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_node_info{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_connectivity_valid{cluster="prod",job="j",instance="e"}', values: '1x25'}
      - {series: 'faultline_reservation_unsafe{cluster="prod",job="j",instance="e"}', values: '0x25'}
      - {series: 'faultline_node_liveness{cluster="prod",job="j",instance="e",node_id="1",state="live"}', values: '_x17 1x8'}
      - {series: 'faultline_node_process{cluster="prod",job="j",instance="e"}', values: '_x17 1x8'}
    alert_rule_test:
      - eval_time: 16m
        alertname: FaultlineMetricsMissing
        exp_alerts:
          - exp_labels: {cluster: prod, job: j, instance: e, severity: warning}
            exp_annotations:
              summary: 'prod: the scrape job j lacks metrics of the exporter e.'
              description: 'Alerts cannot fire without these metrics: faultline_node_liveness faultline_node_process.'
              runbook_url: http://localhost:8088/runbooks/FaultlineMetricsMissing.md
      - {eval_time: 25m, alertname: FaultlineMetricsMissing, exp_alerts: []}

  - name: and an exporter that was never scraped
    interval: 1m
    input_series:
      - {series: 'up{cluster="prod",job="j",instance="e"}', values: '0x20'}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples: [{labels: '{alertname="FaultlineMetricsMissing"}', value: 1}]

  - name: nodes that are scraped at /metrics keep their certificate alerts
    interval: 1m
    input_series:
      - {series: 'security_certificate_expiration{cluster="prod",instance="db1:8080",certificate_type="node"}', values: '86400x10'}
      - {series: 'security_certificate_expiration{cluster="prod",instance="db1:8080",certificate_type="client"}', values: '3600x10'}
      - {series: 'security_certificate_expiration{cluster="prod",instance="db1:8080",certificate_type="ui"}', values: '0x10'}
    promql_expr_test:
      - expr: group by (alertname, certificate) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 6m
        exp_samples: [{labels: '{alertname="CockroachCertificateExpires",certificate="node"}', value: 1}]
