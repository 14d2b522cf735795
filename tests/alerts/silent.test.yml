# What looks like a problem and is none. tests/alerts/situations.test.yml has more of both.
# A case has only the series that it is about, so it ignores the two alerts about missing metrics.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 15s

tests:
  - name: a node that was decommissioned and stopped, and its record, which stays for ever
    interval: 15s
    input_series:
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x80'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="decommissioned",instance="e:8095",job="faultline"}'
        values: '0x2 1x82'
    promql_expr_test: &nothing_fired
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 20m
        exp_samples: []

  - name: a node that only the exporter cannot connect to
    interval: 15s
    input_series:
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_probe_success{cluster="prod",node_id="2",operation="write",instance="e:8095",job="faultline"}'
        values: '0x80'
    promql_expr_test: *nothing_fired

  - name: writes through all nodes fail, which is no matter of one node or of the exporter
    interval: 15s
    input_series:
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="e:8095",job="faultline"}'
        values: '0x80'
      - series: 'faultline_probe_success{cluster="prod",node_id="2",operation="write",instance="e:8095",job="faultline"}'
        values: '0x80'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="reachable",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_node_liveness{cluster="prod",node_id="1",state="live",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="probe",instance="e:8095",job="faultline"}'
        values: '0x80'
    promql_expr_test: *nothing_fired

  - name: an exporter whose own connection comes and goes, while the cluster is fine
    interval: 15s
    input_series:
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="reachable",instance="e:8095",job="faultline"}'
        values: 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect",instance="e:8095",job="faultline"}'
        values: '0x40'
    promql_expr_test: *nothing_fired

  - name: a single node, and three nodes of which one may fail
    interval: 15s
    input_series:
      - series: 'faultline_verdict_can_lose_nodes{cluster="one",instance="e:8095",job="faultline"}'
        values: '0x80'
      - series: 'faultline_cluster_nodes_expected{cluster="one",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_cluster_nodes_up{cluster="one",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_verdict_can_lose_nodes{cluster="three",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_cluster_nodes_expected{cluster="three",instance="e:8095",job="faultline"}'
        values: '3x80'
      - series: 'faultline_cluster_nodes_up{cluster="three",instance="e:8095",job="faultline"}'
        values: '3x80'
    promql_expr_test: *nothing_fired

  - name: new ranges that are being copied for 10 minutes
    interval: 15s
    input_series:
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 0x40 1x36'
      - series: 'faultline_cluster_nodes_expected{cluster="prod",instance="e:8095",job="faultline"}'
        values: '5x80'
      - series: 'faultline_cluster_nodes_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '5x80'
    promql_expr_test: *nothing_fired

  - name: nodes that need a minute to connect again, and no lost writes
    interval: 15s
    input_series:
      - series: 'faultline_connectivity_cut_pairs{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x4 2x3 0x73'
      - series: 'faultline_probe_writes_lost_total{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x80'
    promql_expr_test: *nothing_fired

  - name: an exporter that restarts
    interval: 15s
    input_series:
      - series: 'up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 0x3 1x73'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 stale _x3 1x72'
      - series: 'up{cluster="prod",instance="f:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_up{cluster="prod",instance="f:8095",job="faultline"}'
        values: '1x80'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x80'
    promql_expr_test: *nothing_fired

  - name: a CockroachDB node that cannot be scraped, but is not known to be live
    interval: 15s
    input_series:
      - series: 'up{cluster="prod",instance="n2:8080",job="cockroachdb"}'
        values: '1x4 0x76'
      - series: 'up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x80'
    promql_expr_test: *nothing_fired

  - name: chaosd is away and no fault is open, and a fault that is reverted a minute late
    interval: 15s
    input_series:
      - series: 'faultline_scrape_collector_success{cluster="lab",collector="containers",instance="e:8095",job="faultline"}'
        values: '0x80'
      - series: 'faultline_scrape_collector_success{cluster="lab",collector="gossip",instance="e:8095",job="faultline"}'
        values: '1x80'
      - series: 'faultline_faults{cluster="lab",state="active",instance="e:8095",job="faultline"}'
        values: '0x80'
      - series: 'faultline_fault_overdue{cluster="lab",kind="kill",target="crdb-2",instance="e:8095",job="faultline"}'
        values: '_x4 1x4 stale _x70'
      - series: 'faultline_fault_active{cluster="lab",kind="kill",target="crdb-2",node_id="2",instance="e:8095",job="faultline"}'
        values: '0x80'
    promql_expr_test: *nothing_fired

  - name: three nodes, of which one is drained for 10 minutes and one is decommissioned for an hour
    interval: 15s
    input_series:
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x240'
      - series: 'faultline_cluster_nodes_expected{cluster="prod",instance="e:8095",job="faultline"}'
        values: '4x240'
      - series: 'faultline_cluster_nodes_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '4x240'
      - series: 'faultline_node_liveness{cluster="prod",node_id="1",state="draining",instance="e:8095",job="faultline"}'
        values: '0x4 1x40 0x196'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="decommissioning",instance="e:8095",job="faultline"}'
        values: '0x4 1x236'
      # Neither accepts clients.
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="e:8095",job="faultline"}'
        values: '1x4 0x40 1x196'
      - series: 'faultline_probe_success{cluster="prod",node_id="2",operation="write",instance="e:8095",job="faultline"}'
        values: '1x4 0x236'
      - series: 'faultline_probe_success{cluster="prod",node_id="3",operation="write",instance="e:8095",job="faultline"}'
        values: '1x240'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 60m
        exp_samples: []

  - name: an exporter that is upgraded in 2 minutes, at a scrape interval of 60 s, with a clock that is 20 s late
    interval: 60s
    input_series:
      - series: 'up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 0x1 1x20'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 stale _ 1x20'
      - series: 'faultline_verdict{cluster="prod",state="unknown",instance="e:8095",job="faultline"}'
        values: '0x4 stale _ 1 0x19'
      - series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="e:8095",job="faultline"}'
        values: '-20+60x4 stale _ 400+60x19'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x26'
    promql_expr_test: *nothing_fired
