# The loss of a zone or region, and planned maintenance. Region ap has n1 and n2 in zone ap-a, and n3 in zone ap-b. Region eu has n4.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml

evaluation_interval: 30s

tests:
  - name: a region whose loss leaves no redundancy is one page
    interval: 30s
    input_series:
      - &n1 {series: 'faultline_node_info{cluster="prod",node_id="1",address="db1",locality_region="ap",locality_zone="ap-a"}', values: '1x30'}
      - &n2 {series: 'faultline_node_info{cluster="prod",node_id="2",address="db2",locality_region="ap",locality_zone="ap-a"}', values: '1x30'}
      - &n3 {series: 'faultline_node_info{cluster="prod",node_id="3",address="db3",locality_region="ap",locality_zone="ap-b"}', values: '1x30'}
      - &n4 {series: 'faultline_node_info{cluster="prod",node_id="4",address="db4",locality_region="eu",locality_zone="eu-a"}', values: '1x30'}
      - &n1_dies {series: 'faultline_node_liveness{cluster="prod",node_id="1",state="suspect"}', values: '0 1x29'}
      - &n2_dies {series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect"}', values: '0 1x29'}
      - &n3_dies {series: 'faultline_node_liveness{cluster="prod",node_id="3",state="suspect"}', values: '0x2 1x27'}
      - &no_margin {series: 'faultline_verdict_can_lose_nodes{cluster="prod"}', values: '1 0x29'}
    promql_expr_test: &only_the_page
      - expr: &fired group by (alertname, locality, node_id, maintenance) (last_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FaultlineRedundancyLost",locality="ap"}', value: 1}
    alert_rule_test:
      - eval_time: 5m
        alertname: FaultlineRedundancyLost
        exp_alerts:
          - exp_labels: &page {cluster: prod, level: region, locality: ap, severity: critical, chaos_expected: cluster}
            exp_annotations:
              summary: 'prod: region ap is down, and no redundancy is left.'
              description: &three_nodes 'If one more node fails, data may become unavailable. Nodes that are down: n1 (db1) n2 (db2) n3 (db3).'
              runbook_url: http://localhost:8088/runbooks/FaultlineRedundancyLost.md

  - name: it also pages if the margin is not known
    interval: 30s
    input_series: [*n1, *n2, *n3, *n4, *n1_dies, *n2_dies, *n3_dies]
    promql_expr_test: *only_the_page
    alert_rule_test:
      - eval_time: 5m
        alertname: FaultlineRedundancyLost
        exp_alerts:
          - exp_labels: *page
            exp_annotations:
              summary: 'prod: region ap is down, and it is unknown whether any redundancy is left.'
              description: *three_nodes
              runbook_url: http://localhost:8088/runbooks/FaultlineRedundancyLost.md

  - name: and if only some of its nodes are reserved, or one has left the cluster
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n4
      - *n1_dies
      - *n2_dies
      - *no_margin
      - {series: 'faultline_node_liveness{cluster="prod",node_id="3",state="decommissioned"}', values: '1x30'}
      - &n1_is_reserved {series: 'faultline_node_reserved{cluster="prod",node_id="1",holder="ops"}', values: '1x30'}
    promql_expr_test: *only_the_page

  - name: a zone whose loss leaves a node to spare is one ticket
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n4
      - *n1_dies
      - *n2_dies
      - {series: 'faultline_verdict_can_lose_nodes{cluster="prod"}', values: '2 1x29'}
    promql_expr_test:
      - expr: *fired
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FaultlineLocalityDown",locality="ap-a"}', value: 1}
    alert_rule_test:
      - eval_time: 5m
        alertname: FaultlineLocalityDown
        exp_alerts:
          - exp_labels: {cluster: prod, level: zone, locality: ap-a, severity: warning, chaos_expected: cluster}
            exp_annotations:
              summary: 'prod: zone ap-a is down.'
              description: 'Nodes that are down: n1 (db1) n2 (db2). Further nodes that may fail: 1.'
              runbook_url: http://localhost:8088/runbooks/FaultlineLocalityDown.md

  - name: a zone under maintenance is a ticket that says so, until its reservation ends
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n4
      - *n1_dies
      - *n2_dies
      - *no_margin
      - *n1_is_reserved
      - {series: 'faultline_node_reserved{cluster="prod",node_id="2",holder="ops"}', values: '1x16 stale'}
    promql_expr_test:
      - expr: *fired
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="FaultlineLocalityDown",locality="ap-a",maintenance="true"}', value: 1}
      - expr: group by (alertname, locality) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="FaultlineRedundancyLost",locality="ap-a"}', value: 1}
    alert_rule_test:
      - eval_time: 5m
        alertname: FaultlineLocalityDown
        exp_alerts:
          - exp_labels: {cluster: prod, level: zone, locality: ap-a, maintenance: "true", severity: warning, chaos_expected: cluster}
            exp_annotations:
              summary: 'prod: zone ap-a is down for planned maintenance.'
              description: 'Nodes that are down: n1 (db1) n2 (db2). Further nodes that may fail: 0.'
              runbook_url: http://localhost:8088/runbooks/FaultlineLocalityDown.md

  - name: single nodes keep their own tickets, which say who has reserved them, and what they were alone in
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n4
      - *n1_dies
      - *n1_is_reserved
      - {series: 'faultline_node_liveness{cluster="prod",node_id="4",state="dead"}', values: '1x30'}
      - {series: 'faultline_node_liveness{cluster="prod",node_id="2",state="draining"}', values: '1x40'}
      - {series: 'faultline_node_reserved{cluster="prod",node_id="2",holder="ops"}', values: '1x40'}
      - *no_margin
    promql_expr_test:
      - expr: group by (node_id, maintenance) (ALERTS{alertname="FaultlineNodeDrained",alertstate="firing"})
        eval_time: 16m
        exp_samples: [{labels: '{node_id="2",maintenance="true"}', value: 1}]
    alert_rule_test:
      - {eval_time: 7m, alertname: FaultlineRedundancyLost, exp_alerts: []}
      - {eval_time: 7m, alertname: FaultlineLocalityDown, exp_alerts: []}
      - eval_time: 7m
        alertname: FaultlineNodeDown
        exp_alerts:
          - exp_labels: {cluster: prod, node_id: "1", maintenance: "true", severity: warning, chaos_expected: node}
            exp_annotations:
              summary: 'prod: n1 (db1) is down for planned maintenance.'
              description: >-
                Its process does not respond. It is stopped, paused or unreachable. It is reserved by ops.
                If one more node fails, data becomes unavailable.
              runbook_url: http://localhost:8088/runbooks/FaultlineNodeDown.md
          - exp_labels: {cluster: prod, node_id: "4", severity: warning, chaos_expected: node}
            exp_annotations:
              summary: 'prod: n4 (db4) is down.'
              description: >-
                Its process does not respond. It is stopped, paused or unreachable. It is the only node in region eu.
                If one more node fails, data becomes unavailable.
              runbook_url: http://localhost:8088/runbooks/FaultlineNodeDown.md

  - name: a neighbour that comes and goes does not hide a node that stays down
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n1_dies
      - *no_margin
      - {series: 'faultline_node_liveness{cluster="prod",node_id="2",state="suspect"}', values: '1x4 0 1x4 0 1x4 0'}
    promql_expr_test:
      - expr: *fired
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="FaultlineNodeDown",node_id="1"}', value: 1}

  - name: the page for an outage names the region and the maintenance
    interval: 30s
    input_series:
      - *n1
      - *n2
      - *n3
      - *n4
      - *n1_dies
      - *n2_dies
      - *n3_dies
      - *n1_is_reserved
      - {series: 'faultline_verdict{cluster="prod",state="unavailable"}', values: '0 1x29'}
    alert_rule_test:
      - {eval_time: 7m, alertname: FaultlineRedundancyLost, exp_alerts: []}
      - eval_time: 7m
        alertname: FaultlineClusterUnavailable
        exp_alerts:
          - exp_labels: {cluster: prod, severity: critical}
            exp_annotations:
              summary: 'prod: some or all data is unavailable.'
              description: 'Reads and writes hang on ranges that have no quorum or no leader. Region ap is down. Reserved for maintenance: n1.'
              runbook_url: http://localhost:8088/runbooks/FaultlineClusterUnavailable.md
