# One cluster's good news never silences another's bad news, whatever the labels are. In each case production (id p) and staging
# (id s) have the label cluster="k8s".
rule_files:
  - ../../prometheus/rules/faultline.rules.yml

evaluation_interval: 30s

tests:
  - name: a healthy cluster does not hide the outage of the other, and the label is a ticket
    interval: 30s
    input_series:
      - &prod_id {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="prod",cluster_id="p"}', values: '1x40'}
      - &prod_is_out {series: 'faultline_verdict{cluster="k8s",job="j",instance="prod",state="unavailable"}', values: '0x2 1x37'}
      - &staging_id {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="staging",cluster_id="s"}', values: '1x40'}
      - &staging_works {series: 'faultline_verdict{cluster="k8s",job="j",instance="staging",state="available"}', values: '1x40'}
    promql_expr_test: &prod_pages
      - expr: &pages group by (alertname, cluster_id) (last_over_time(ALERTS{alertstate="firing",severity="critical"}[1h]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterUnavailable",cluster_id="p"}', value: 1}
    alert_rule_test:
      - eval_time: 11m
        alertname: FaultlineClusterLabelShared
        exp_alerts:
          - exp_labels: {cluster: k8s, severity: warning}
            exp_annotations:
              summary: 'k8s: 2 clusters have this value of the label cluster.'
              description: >-
                Alerts on the nodes' own metrics mix them up. Give each cluster its own value.
                The exporter prod of the job j watches p. The exporter staging of the job j watches s.
              runbook_url: http://localhost:8088/runbooks/FaultlineClusterLabelShared.md

  - name: two exporters of one cluster share no label
    interval: 30s
    input_series:
      - *prod_id
      - {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="second",cluster_id="p"}', values: '1x40'}
      - {series: 'node_id{cluster="k8s",job="nodes",instance="p1:8080",advertise_addr="p1:26257"}', values: '1x40'}
      - {series: 'node_id{cluster="k8s",job="again",instance="p1:8080",advertise_addr="p1:26257"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 20m, alertname: FaultlineClusterLabelShared, exp_alerts: []}

  - name: nor if production's exporter restarts in the outage, and cannot read the id again
    interval: 30s
    input_series:
      - {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="prod",cluster_id="p"}', values: '1x3 stale'}
      - *prod_is_out
      - *staging_id
      - *staging_works
    promql_expr_test: *prod_pages

  - name: nor if the targets have a label cluster_id of their own
    interval: 30s
    input_series:
      - {series: 'faultline_cluster_info{cluster="k8s",cluster_id="c-1",job="j",instance="prod",exported_cluster_id="p"}', values: '1x40'}
      - {series: 'faultline_verdict{cluster="k8s",cluster_id="c-1",job="j",instance="prod",state="unavailable"}', values: '1x40'}
      - {series: 'faultline_cluster_info{cluster="k8s",cluster_id="c-1",job="j",instance="staging",exported_cluster_id="s"}', values: '1x40'}
      - {series: 'faultline_verdict{cluster="k8s",cluster_id="c-1",job="j",instance="staging",state="available"}', values: '1x40'}
    promql_expr_test: *prod_pages

  - name: nor if production's exporter has never read an id
    interval: 30s
    input_series: [*prod_is_out, *staging_id, *staging_works]
    promql_expr_test: &a_page_without_id
      - expr: *pages
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterUnavailable"}', value: 1}

  - name: nor if the job drops both ids
    interval: 30s
    input_series: [*prod_is_out, *staging_works]
    promql_expr_test: *a_page_without_id

  - name: nor if only a label that the rules do not know tells the exporters apart
    interval: 30s
    input_series:
      - {series: 'faultline_up{cluster="k8s",job="j",instance="localhost",site="prod"}', values: '1x40'}
      - {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="localhost",site="prod",cluster_id="p"}', values: '1x40'}
      - {series: 'faultline_verdict{cluster="k8s",job="j",instance="localhost",site="prod",state="unavailable"}', values: '1x40'}
      - {series: 'faultline_up{cluster="k8s",job="j",instance="localhost",site="staging"}', values: '1x40'}
      - {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="localhost",site="staging",cluster_id="s"}', values: '1x40'}
      - {series: 'faultline_verdict{cluster="k8s",job="j",instance="localhost",site="staging",state="available"}', values: '1x40'}
    promql_expr_test: *a_page_without_id

  - name: staging's live nodes do not hide that no node of production responds
    interval: 30s
    input_series:
      - *prod_id
      - &prod_is_unreachable {series: 'faultline_verdict{cluster="k8s",job="j",instance="prod",state="unreachable"}', values: '0x2 1x37'}
      - *staging_id
      - *staging_works
      - &staging_is_live {series: 'liveness_livenodes{cluster="k8s",job="nodes",instance="s1:8080"}', values: '3x40'}
    promql_expr_test: *prod_pages

  - name: nor if staging has no exporter, and production's nodes were never scraped
    interval: 30s
    input_series:
      - *prod_id
      - *prod_is_unreachable
      - &prod_lists_its_node {series: 'faultline_node_info{cluster="k8s",job="j",instance="prod",node_id="1",address="p1:26257"}', values: '1x40'}
      - *staging_is_live
      - &staging_node {series: 'node_id{cluster="k8s",job="nodes",instance="s1:8080",advertise_addr="s1:26257"}', values: '1x40'}
    promql_expr_test: *prod_pages

  - name: nor if staging has no exporter, and production's has forgotten its nodes
    interval: 30s
    input_series:
      - *prod_id
      - *prod_is_unreachable
      - {series: 'node_id{cluster="k8s",job="nodes",instance="p1:8080",advertise_addr="p1:26257"}', values: '1x2 stale'}
      - *staging_is_live
      - *staging_node
    promql_expr_test: *prod_pages

  - name: but production's own live node shows that only its exporter is cut off
    interval: 30s
    input_series:
      - *prod_id
      - *prod_is_unreachable
      - *prod_lists_its_node
      - &prod_node {series: 'node_id{cluster="k8s",job="nodes",instance="p1:8080",advertise_addr="p1:26257"}', values: '1x40'}
      - {series: 'liveness_livenodes{cluster="k8s",job="nodes",instance="p1:8080"}', values: '3x40'}
    promql_expr_test: &no_page
      - {expr: *pages, eval_time: 20m, exp_samples: []}

  - name: two nodes with one id show a second cluster that has no exporter
    interval: 30s
    input_series: [*prod_id, *prod_node, *staging_node]
    alert_rule_test:
      - eval_time: 11m
        alertname: FaultlineClusterLabelShared
        exp_alerts:
          - exp_labels: {cluster: k8s, severity: warning}
            exp_annotations:
              summary: 'k8s: 2 clusters have this value of the label cluster.'
              description: >-
                Alerts on the nodes' own metrics mix them up. Give each cluster its own value.
                The exporter prod of the job j watches p. These nodes have the same id: p1:26257 s1:26257.
              runbook_url: http://localhost:8088/runbooks/FaultlineClusterLabelShared.md

  - name: staging's n2, its margin, its test writes, its reservation and its fault say nothing about production
    interval: 30s
    input_series:
      - *prod_id
      - {series: 'faultline_node_liveness{cluster="k8s",job="j",instance="prod",node_id="2",state="dead"}', values: '1x40'}
      - {series: 'faultline_node_liveness{cluster="k8s",job="j",instance="prod",node_id="3",state="live"}', values: '1x40'}
      - {series: 'faultline_node_process{cluster="k8s",job="j",instance="prod",node_id="3",state="reachable"}', values: '1x40'}
      - {series: 'faultline_probe_success{cluster="k8s",job="j",instance="prod",node_id="1",operation="write"}', values: '1x40'}
      - {series: 'faultline_probe_success{cluster="k8s",job="j",instance="prod",node_id="3",operation="write"}', values: '0x40'}
      - *staging_id
      - {series: 'faultline_node_liveness{cluster="k8s",job="j",instance="staging",node_id="2",state="live"}', values: '1x40'}
      - {series: 'faultline_verdict_can_lose_nodes{cluster="k8s",job="j",instance="staging"}', values: '1x40'}
      - {series: 'faultline_probe_success{cluster="k8s",job="j",instance="staging",node_id="3",operation="write"}', values: '1x40'}
      - {series: 'faultline_node_reserved{cluster="k8s",job="j",instance="staging",node_id="2",holder="ops"}', values: '1x40'}
      - {series: 'faultline_fault_active{cluster="k8s",job="j",instance="staging",node_id="2"}', values: '1x40'}
    promql_expr_test:
      - expr: group by (alertname, cluster_id, node_id, maintenance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="FaultlineNodeDown",cluster_id="p",node_id="2"}', value: 1}
          - {labels: '{alertname="FaultlineNodeWritesFail",cluster_id="p",node_id="3"}', value: 1}
          - {labels: '{alertname="FaultlineForecastMissing",cluster_id="p"}', value: 1}
          - {labels: '{alertname="FaultlineClusterLabelShared"}', value: 1}

  - name: staging's exporter does not hide that production's is gone
    interval: 30s
    input_series:
      - &prod_id_ends {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="prod",cluster_id="p"}', values: '1x4 stale'}
      - &prod_ends {series: 'faultline_up{cluster="k8s",job="j",instance="prod"}', values: '1x4 stale'}
      - *staging_id
      - *staging_works
      - &staging_is_up {series: 'faultline_up{cluster="k8s",job="j",instance="staging"}', values: '1x40'}
    promql_expr_test:
      - expr: *pages
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FaultlineClusterNotMonitored",cluster_id="p"}', value: 1}

  - name: a cluster that gets its own label is still monitored
    interval: 30s
    input_series:
      - *prod_id_ends
      - *prod_ends
      - &moved_id {series: 'faultline_cluster_info{cluster="prod",job="j",instance="prod",cluster_id="p"}', values: '_x5 1x35'}
      - &moved {series: 'faultline_verdict{cluster="prod",job="j",instance="prod",state="available"}', values: '_x5 1x35'}
      - *staging_id
      - *staging_works
      - *staging_is_up
    promql_expr_test: *no_page

  - name: so is one that leaves its old label unused
    interval: 30s
    input_series: [*prod_id_ends, *prod_ends, *moved_id, *moved]
    promql_expr_test: *no_page

  - name: and a new cluster in the place of an old one is not a second cluster
    interval: 30s
    input_series:
      - *prod_id_ends
      - *prod_ends
      - {series: 'faultline_cluster_info{cluster="k8s",job="j",instance="new",cluster_id="n"}', values: '_x6 1x34'}
      - {series: 'faultline_up{cluster="k8s",job="j",instance="new"}', values: '_x6 1x34'}
      - {series: 'faultline_verdict{cluster="k8s",job="j",instance="new",state="available"}', values: '_x6 1x34'}
    promql_expr_test: *no_page
    alert_rule_test:
      - {eval_time: 20m, alertname: FaultlineClusterLabelShared, exp_alerts: []}
