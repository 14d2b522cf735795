# What people on call meet, and what must reach them. Each case asks for every alert that has fired in it, so that one too many fails too.
# A case has only the series that it is about, so it ignores the two alerts about missing metrics.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 15s

tests:
  - name: a rolling restart, 75 s a node and back to back, is silent
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="e:8095",job="faultline"}'
        values: '1x99'
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x99'
      - series: 'faultline_cluster_nodes_expected{cluster="prod",instance="e:8095",job="faultline"}'
        values: '30x99'
      - series: 'faultline_cluster_nodes_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '29x99'
      # From v23.1 on a node is suspect for 30 s after its return. It is not ready either, so that its probe fails.
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x4 0x150'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="reachable",instance="e:8095",job="faultline"}'
        values: '1x4 0x4 1x150'
      - series: 'faultline_node_liveness{cluster="prod",node_id="1",state="suspect",instance="e:8095",job="faultline"}'
        values: '0x4 1x6 0x148'
      - series: 'faultline_node_liveness{cluster="prod",node_id="1",state="live",instance="e:8095",job="faultline"}'
        values: '1x4 0x6 1x148'
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="e:8095",job="faultline"}'
        values: '1x4 0x6 1x148'
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x9 1x4 0x145'
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="reachable",instance="e:8095",job="faultline"}'
        values: '1x9 0x4 1x145'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect",instance="e:8095",job="faultline"}'
        values: '0x9 1x6 0x143'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1x9 0x6 1x143'
    promql_expr_test: &nothing_fired
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineFaultActive|FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 20m
        exp_samples: []

  - name: a node that needs 45 s to start after a fault of 2 minutes is silent
    interval: 15s
    input_series:
      - series: 'faultline_fault_active{cluster="staging",kind="kill",target="crdb-2",node_id="2",instance="e:8095",job="faultline"}'
        values: '_x3 1x7 _x150'
      - series: 'faultline_node_process{cluster="staging",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x3 1x10 0x147'
      - series: 'faultline_node_liveness{cluster="staging",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1x3 0x10 1x147'
    promql_expr_test: *nothing_fired

  - name: and after a fault of 20 minutes, whatever fires is muted
    interval: 15s
    input_series:
      - series: 'faultline_fault_active{cluster="staging",kind="kill",target="crdb-2",node_id="2",instance="e:8095",job="faultline"}'
        values: '_x3 1x79 _x150'
      - series: 'faultline_node_process{cluster="staging",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x3 1x82 0x147'
      - series: 'faultline_node_liveness{cluster="staging",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1x3 0x82 1x147'
    promql_expr_test:
      - expr: count by (alertname) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="FaultlineFaultActive"}', value: 1}
          - {labels: '{alertname="FaultlineNodeDown"}', value: 1}
          - {labels: '{alertname="FaultlineForecastMissing"}', value: 1}
      # What alertmanager.yml mutes; tests/alerts/alertmanager.py checks that it does.
      - expr: >-
          last_over_time((ALERTS{alertstate="firing",chaos_expected="node"}
          unless on (cluster, node_id) ALERTS{alertname="FaultlineFaultActive",alertstate="firing"})[40m:15s])
        eval_time: 40m
        exp_samples: []
      - expr: >-
          last_over_time((ALERTS{alertstate="firing",chaos_expected="cluster"}
          unless on (cluster) ALERTS{alertname="FaultlineFaultActive",alertstate="firing"})[40m:15s])
        eval_time: 40m
        exp_samples: []

  - name: a node that flaps every 20 s is one ticket
    interval: 15s
    input_series:
      # 20 s down and 20 s up, seen every 15 s; the liveness record expires 7 s after the node's death.
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="reachable",instance="e:8095",job="faultline"}'
        values: &up_and_down 0 0 1 0 1 1 0 1 0 0 1 0 1 1 0 1 0 0 1 0 1 1 0 1 0 0 1 0 1 1 0 1 0 0 1 0 1 1 0 1
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect",instance="e:8095",job="faultline"}'
        values: &suspect_at_times 0 1 0 0 1 0 1 0 0 1 0 0 1 0 1 0 0 1 0 0 1 0 1 0 0 1 0 0 1 0 1 0 0 1 0 0 1 0 1 0
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: 1 0 1 1 0 1 0 1 1 0 1 1 0 1 0 1 1 0 1 1 0 1 0 1 1 0 1 1 0 1 0 1 1 0 1 1 0 1 0 1
    promql_expr_test: &one_ticket_for_flapping
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 10m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineNodeFlapping",severity="warning"}', value: 1}

  - name: also where the cluster calls it suspect all the time, as from v23.1 on
    interval: 15s
    input_series:
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="reachable",instance="e:8095",job="faultline"}'
        values: *up_and_down
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect",instance="e:8095",job="faultline"}'
        values: '0 1x38'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1 0x38'
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x39'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"} unless on (cluster, node_id) ALERTS{alertname="FaultlineNodeFlapping",alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="FaultlineNodeFlapping"}', value: 1}

  - name: two nodes that cannot see each other are a page
    interval: 15s
    input_series:
      - series: 'faultline_connectivity_cut_pairs{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x4 1x40'
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="e:8095",job="faultline"}'
        values: '0x4 1x40'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 10m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineNodesPartitioned",severity="critical"}', value: 1}

  - name: all writes through one node fail, a ticket
    interval: 15s
    input_series:
      - series: 'faultline_probe_success{cluster="prod",node_id="2",operation="write",instance="e:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="e:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="reachable",instance="e:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="e:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="e:8095",job="faultline"}'
        values: '1x64'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineNodeWritesFail",severity="warning"}', value: 1}

  - name: unavailable for 30 s of every minute is one page that stays
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unavailable",instance="e:8095",job="faultline"}'
        values: 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="e:8095",job="faultline"}'
        values: 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1 0 0 1 1
    promql_expr_test: &one_page_that_stays
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineClusterUnavailable",severity="critical"}', value: 1}
      - expr: min_over_time((count(ALERTS{alertname="FaultlineClusterUnavailable",alertstate="firing"}) or vector(0))[11m:15s])
        eval_time: 15m
        exp_samples:
          - {labels: '{}', value: 1}

  - name: so is unavailable in turn each minute
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unavailable",instance="e:8095",job="faultline"}'
        values: 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="e:8095",job="faultline"}'
        values: 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0 1 1 1 1 0 0 0 0
    promql_expr_test: *one_page_that_stays

  - name: an exporter that restarts in the middle of an outage does not end the page
    interval: 15s
    input_series:
      # Away for a minute, then it needs another minute to be sure.
      - series: 'faultline_verdict{cluster="prod",state="unavailable",instance="e:8095",job="faultline"}'
        values: '1x24 stale _x3 0x3 1x40'
      - series: 'faultline_verdict{cluster="prod",state="unknown",instance="e:8095",job="faultline"}'
        values: '0x24 stale _x3 1x3 0x40'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x24 stale _x3 1x43'
      - series: 'up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x24 0x4 1x43'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '0x72'
    promql_expr_test: *one_page_that_stays

  - name: lost writes stay a page when the exporter restarts
    interval: 15s
    input_series:
      - series: 'faultline_probe_writes_lost_total{cluster="prod",instance="e:8095",job="faultline"}'
        values: '0x4 3x8 stale _x3 0x400'
    promql_expr_test:
      - expr: ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}
        eval_time: 30m
        exp_samples:
          - {labels: '{__name__="ALERTS",cluster="prod",alertname="FaultlineWritesLost",alertstate="firing",severity="critical"}', value: 1}
      - expr: ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}
        eval_time: 1m
        exp_samples: []

  - name: one of two exporters is away, a ticket
    interval: 15s
    input_series:
      - series: 'up{cluster="prod",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_up{cluster="prod",instance="a:8095",job="faultline"}'
        values: '1x4 stale _x59'
      - series: 'up{cluster="prod",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_up{cluster="prod",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x64'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineExporterDown",severity="warning"}', value: 1}

  - name: one of two exporters is cut off from the nodes, a ticket
    interval: 15s
    input_series:
      - &a_has_the_id
        series: 'faultline_cluster_info{cluster="prod",cluster_id="p",instance="a:8095",job="faultline"}'
        values: '1x64'
      - &b_has_the_id
        series: 'faultline_cluster_info{cluster="prod",cluster_id="p",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="a:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="b:8095",job="faultline"}'
        values: '0x64'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="gossip",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="gossip",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="unreachable",instance="a:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'faultline_node_liveness{cluster="prod",node_id="1",state="live",instance="b:8095",job="faultline"}'
        values: '1x64'
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_probe_success{cluster="prod",node_id="1",operation="write",instance="b:8095",job="faultline"}'
        values: '1x64'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineExporterBlind",severity="warning"}', value: 1}

  - name: the only exporter is cut off, while Prometheus reaches the nodes, a ticket
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="e:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x64'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineExporterBlind",severity="warning"}', value: 1}

  - name: nobody reaches a node, a page
    interval: 60s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x2 1x20'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '1x2 0x20'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x2 1x20'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x2 stale _x19'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineClusterUnavailable",severity="critical"}', value: 1}

  - name: a real outage that two exporters see is one page
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - series: 'faultline_verdict{cluster="prod",state="unavailable",instance="a:8095",job="faultline"}'
        values: '0x4 1x60'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="b:8095",job="faultline"}'
        values: '0x5 1x59'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="b:8095",job="faultline"}'
        values: '1x5 0x59'
      - series: 'faultline_ranges_without_quorum{cluster="prod",instance="a:8095",job="faultline"}'
        values: '0x4 40x60'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="gossip",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="gossip",instance="b:8095",job="faultline"}'
        values: '1x4 0x60'
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="a:8095",job="faultline"}'
        values: '1x4 0x60'
    promql_expr_test: *one_page_that_stays

  - name: one of several clusters cannot be scraped through /probe, a page for that one
    interval: 15s
    input_series:
      - series: 'up{cluster="prod",instance="prod",job="clusters"}'
        values: '1x4 0x60'
      - series: 'faultline_up{cluster="prod",instance="prod",job="clusters"}'
        values: '1x4 stale _x59'
      - series: 'up{cluster="test",instance="test",job="clusters"}'
        values: '1x64'
      - series: 'faultline_up{cluster="test",instance="test",job="clusters"}'
        values: '1x64'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x64'
      - series: 'liveness_livenodes{cluster="test",instance="t1:8080",job="cockroachdb"}'
        values: '3x64'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineClusterNotMonitored",severity="critical"}', value: 1}

  - name: one of several clusters is down, a page for that one
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="prod",job="clusters"}'
        values: '1x60'
      - series: 'faultline_verdict{cluster="test",state="available",instance="test",job="clusters"}'
        values: '1x60'
    promql_expr_test: *one_page_that_stays

  - name: a fault in staging mutes nothing in production
    interval: 15s
    input_series:
      - series: 'faultline_fault_active{cluster="staging",kind="kill",target="crdb-2",node_id="2",instance="staging",job="clusters"}'
        values: '1x60'
      - series: 'faultline_node_process{cluster="staging",node_id="2",state="unreachable",instance="staging",job="clusters"}'
        values: '1x60'
      - series: 'faultline_node_process{cluster="prod",node_id="2",state="unreachable",instance="prod",job="clusters"}'
        values: '1x60'
      - series: 'faultline_verdict_can_lose_nodes{cluster="staging",instance="staging",job="clusters"}'
        values: '0x60'
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="prod",job="clusters"}'
        values: '0x60'
    promql_expr_test:
      - expr: >-
          ALERTS{alertstate="firing",chaos_expected="node"}
          unless on (cluster, node_id) ALERTS{alertname="FaultlineFaultActive",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: '{__name__="ALERTS",alertname="FaultlineNodeDown",alertstate="firing",chaos_expected="node",cluster="prod",node_id="2",severity="warning"}'
            value: 1

  - name: the scrape job may have any name
    interval: 15s
    input_series:
      - series: 'up{cluster="prod",instance="e:8095",job="my-crdb-watch"}'
        values: '1x80'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="my-crdb-watch"}'
        values: '1x80'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="e:8095",job="my-crdb-watch"}'
        values: '1x80'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="databases"}'
        values: '3x80'
    promql_expr_test: *nothing_fired

  - name: the missing label cluster is a ticket, and adding it is no page
    interval: 15s
    input_series:
      - series: 'faultline_up{instance="e:8095",job="faultline"}'
        values: '1x40 stale'
      - series: 'faultline_verdict{state="available",instance="e:8095",job="faultline"}'
        values: '1x40 stale'
      - series: 'faultline_up{cluster="prod",instance="e:8095",job="faultline"}'
        values: '_x41 1x60'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x101'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterLabelMissing",severity="warning"}', value: 1}

  - name: an exporter without the label that goes away is a page all the same
    interval: 15s
    input_series:
      - series: 'faultline_up{instance="e:8095",job="faultline"}'
        values: '1x8 stale'
      - series: 'faultline_up{cluster="prod",instance="f:8095",job="faultline"}'
        values: '1x101'
      - series: 'liveness_livenodes{cluster="prod",instance="n1:8080",job="cockroachdb"}'
        values: '3x101'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterNotMonitored",severity="critical"}', value: 1}

  - name: one bad sample at a scrape interval of 60 s is silent
    interval: 60s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="unreachable",instance="e:8095",job="any"}'
        values: '0x5 1 0x20'
      - series: 'faultline_verdict{cluster="prod",state="available",instance="e:8095",job="any"}'
        values: '1x5 0 1x20'
      - series: 'faultline_connectivity_cut_pairs{cluster="prod",instance="e:8095",job="any"}'
        values: '0x5 3 0x20'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="unreachable",instance="e:8095",job="any"}'
        values: '0x5 1 0x20'
      - series: 'faultline_node_process{cluster="prod",node_id="1",state="reachable",instance="e:8095",job="any"}'
        values: '1x5 0 1x20'
      - series: 'faultline_scrape_collector_success{cluster="prod",collector="gossip",instance="e:8095",job="any"}'
        values: '1x5 0 1x20'
      - series: 'faultline_fault_overdue{cluster="prod",kind="kill",target="crdb-1",instance="e:8095",job="any"}'
        values: '_x5 1 stale _x19'
      - series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="e:8095",job="any"}'
        values: '0+60x26'
    promql_expr_test: *nothing_fired

  - name: it is unknown whether a node can be lost, and one dies, two tickets
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="e:8095",job="faultline"}'
        values: '0x4 1x80'
      - series: 'faultline_node_process{cluster="prod",node_id="17",state="unreachable",instance="e:8095",job="faultline"}'
        values: '0x4 1x80'
      - series: 'faultline_node_liveness{cluster="prod",node_id="17",state="suspect",instance="e:8095",job="faultline"}'
        values: '0x4 1x20 0x60'
      - series: 'faultline_node_liveness{cluster="prod",node_id="17",state="dead",instance="e:8095",job="faultline"}'
        values: '0x24 1x60'
    promql_expr_test:
      - expr: count by (cluster, alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!~"FaultlineMetricsMissing|CockroachMetricsIncomplete"}[2h]))
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="prod",alertname="FaultlineNodeDown",severity="warning"}', value: 1}
          - {labels: '{cluster="prod",alertname="FaultlineForecastMissing",severity="warning"}', value: 1}

  - name: a node that responds is not down while no node is live, but it is beside a live one
    interval: 15s
    input_series:
      - {series: 'faultline_node_liveness{cluster="none",node_id="1",state="live"}', values: '0x40'}
      - {series: 'faultline_node_liveness{cluster="none",node_id="1",state="dead"}', values: '1x40'}
      - {series: 'faultline_node_process{cluster="none",node_id="1",state="reachable"}', values: '1x40'}
      - {series: 'faultline_node_liveness{cluster="some",node_id="1",state="live"}', values: '0x40'}
      - {series: 'faultline_node_liveness{cluster="some",node_id="1",state="dead"}', values: '1x40'}
      - {series: 'faultline_node_process{cluster="some",node_id="1",state="reachable"}', values: '1x40'}
      - {series: 'faultline_node_liveness{cluster="some",node_id="2",state="live"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (cluster, node_id) (ALERTS{alertname="FaultlineNodeDown"})
        eval_time: 9m
        exp_samples:
          - {labels: '{cluster="some",node_id="1"}', value: 1}
