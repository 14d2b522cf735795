# Good news needs evidence: only an exporter with a new snapshot and a settled verdict contradicts
# another. Each case asks for every alert that has fired in it, except the one about the metrics that
# these cases leave out.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml

evaluation_interval: 15s

tests:
  - name: a second exporter that is stuck on an old snapshot does not silence the page
    interval: 15s
    input_series:
      - &a_has_the_id
        series: 'faultline_cluster_info{cluster="prod",cluster_id="p",instance="a",job="j"}'
        values: "1x130"
      - &b_has_the_id
        series: 'faultline_cluster_info{cluster="prod",cluster_id="p",instance="b",job="j"}'
        values: "1x130"
      - &a_sees_an_outage
        series: 'faultline_verdict{cluster="prod",state="unavailable",instance="a",job="j"}'
        values: "0x8 1x80"
      - &a_is_new
        series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="a",job="j"}'
        values: "0+15x130"
      - &b_says_available
        series: 'faultline_verdict{cluster="prod",state="available",instance="b",job="j"}'
        values: "1x130"
      - &b_is_stuck
        series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="b",job="j"}'
        values: "0+15x4 60x125"
    promql_expr_test: &one_page
      - expr: &fired count by (alertname, severity) (last_over_time(ALERTS{alertstate="firing",alertname!="FaultlineMetricsMissing"}[2h]))
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="FaultlineClusterUnavailable",severity="critical"}', value: 1 }

  - name: nor does its fault mute alerts for ever
    interval: 15s
    input_series:
      - *b_is_stuck
      - series: 'faultline_fault_active{cluster="prod",node_id="2",instance="b",job="j"}'
        values: "1x130"
    promql_expr_test:
      - expr: &muting count(ALERTS{alertname="FaultlineFaultActive"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: *muting
        eval_time: 20m
        exp_samples: []

  - name: the page also comes if its clock is an hour ahead
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - *a_sees_an_outage
      - *a_is_new
      - *b_says_available
      - series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="b",job="j"}'
        values: "3600+15x4 3660x125"
    promql_expr_test: *one_page

  - name: nor does one that is only settling
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - *a_sees_an_outage
      - *a_is_new
      - &b_is_settling
        series: 'faultline_verdict{cluster="prod",state="settling",instance="b",job="j"}'
        values: "1x130"
      - &b_is_new
        series: 'faultline_snapshot_timestamp_seconds{cluster="prod",instance="b",job="j"}'
        values: "0+15x130"
    promql_expr_test: *one_page

  - name: one with a new snapshot does, and the first is a ticket
    interval: 15s
    input_series: [*a_has_the_id, *b_has_the_id, *a_sees_an_outage, *a_is_new, *b_says_available, *b_is_new]
    promql_expr_test: &one_blind_exporter
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="FaultlineExporterBlind",severity="warning"}', value: 1 }

  - name: a stuck exporter does not hide a node that is down, nor that the forecast is missing
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - *a_is_new
      - *b_is_stuck
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="dead",instance="a",job="j"}'
        values: "0x8 1x80"
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="live",instance="b",job="j"}'
        values: "1x90"
      - &b_can_lose_one
        series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="b",job="j"}'
        values: "1x90"
    promql_expr_test:
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="FaultlineExporterBlind",severity="warning"}', value: 1 }
          - { labels: '{alertname="FaultlineNodeDown",severity="warning"}', value: 1 }
          - { labels: '{alertname="FaultlineForecastMissing",severity="warning"}', value: 1 }

  - name: nor that no node can be lost
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - *a_is_new
      - *b_is_stuck
      - *b_can_lose_one
      - series: 'faultline_verdict_can_lose_nodes{cluster="prod",instance="a",job="j"}'
        values: "1x8 0x80"
      - series: 'faultline_cluster_nodes_expected{cluster="prod",instance="a",job="j"}'
        values: "3x90"
      - series: 'faultline_cluster_nodes_up{cluster="prod",instance="a",job="j"}'
        values: "3x90"
    promql_expr_test:
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="FaultlineExporterBlind",severity="warning"}', value: 1 }
          - { labels: '{alertname="FaultlineQuorumAtRisk",severity="warning"}', value: 1 }

  - name: a cluster that stays unsettled is a ticket
    interval: 15s
    input_series: [*b_is_settling, *b_is_new]
    promql_expr_test: &unsettled
      - expr: *fired
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="FaultlineClusterUnsettled",severity="warning"}', value: 1 }

  - name: but not if it only waits to see whether a node that is up stays up
    interval: 15s
    input_series:
      - *b_is_settling
      - *b_is_new
      - series: 'faultline_verdict_checking{cluster="prod",state="stability",instance="b",job="j"}'
        values: "1x44 0x86"
    promql_expr_test:
      - { expr: *fired, eval_time: 15m, exp_samples: [] }
      - expr: *fired
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="FaultlineClusterUnsettled",severity="warning"}', value: 1 }

  - name: also if it settles for a moment every 2 minutes
    interval: 60s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="settling",instance="a",job="j"}'
        values: 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1
      - series: 'faultline_verdict{cluster="prod",state="degraded",instance="a",job="j"}'
        values: 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0
    promql_expr_test: *unsettled

  - name: an exporter that stays unsettled while another sees the cluster work is the ticket
    interval: 15s
    input_series:
      - *a_has_the_id
      - *b_has_the_id
      - *b_is_settling
      - series: 'faultline_verdict{cluster="prod",state="available",instance="a",job="j"}'
        values: "1x90"
    promql_expr_test: *one_blind_exporter

  - name: a rolling restart, which settles, drains and misses a store for moments, is silent
    interval: 15s
    input_series:
      - series: 'faultline_verdict{cluster="prod",state="settling",instance="a",job="j"}'
        values: 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x3 1 0x30
      - series: 'faultline_node_stores_missing{cluster="prod",node_id="2",instance="a",job="j"}'
        values: "0x4 1x8 0x80"
      - series: 'faultline_node_liveness{cluster="prod",node_id="2",state="draining",instance="a",job="j"}'
        values: "1x20 0x70"
    promql_expr_test:
      - { expr: *fired, eval_time: 20m, exp_samples: [] }

  - name: a cluster that stays one store or one drained node short is a ticket
    interval: 15s
    external_labels: { runbooks: "https://runbooks.example" }
    input_series:
      - series: 'faultline_node_stores_missing{cluster="prod",node_id="2",instance="a",job="j"}'
        values: "0x4 1x90"
      - series: 'faultline_node_liveness{cluster="prod",node_id="3",state="draining",instance="a",job="j"}'
        values: "0x4 1x90"
      - series: 'faultline_node_info{cluster="prod",node_id="3",address="db3:26257",instance="a",job="j"}'
        values: "1x95"
    alert_rule_test:
      - alertname: FaultlineStoreMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { cluster: prod, node_id: "2", severity: warning, chaos_expected: node }
            exp_annotations:
              summary: "prod: n2 is missing a store that holds replicas."
              description: "Stores missing: 1. Their ranges are missing a replica."
              runbook_url: https://runbooks.example/FaultlineStoreMissing.md
      - alertname: FaultlineNodeDrained
        eval_time: 20m
        exp_alerts:
          - exp_labels: { cluster: prod, node_id: "3", severity: warning, chaos_expected: node }
            exp_annotations:
              summary: "prod: n3 (db3:26257) is still drained."
              description: It accepts no clients or leases until it is restarted.
              runbook_url: https://runbooks.example/FaultlineNodeDrained.md
