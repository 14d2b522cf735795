# What a page or a ticket says: each Faultline alert once, in a cluster of its own.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml

evaluation_interval: 15s

tests:
  - name: each alert names the cluster, the node and its address
    interval: 15s
    external_labels: {runbooks: https://runbooks.example}
    input_series:
      - {series: 'faultline_verdict{cluster="out",state="unavailable",instance="e"}', values: '1x99'}
      - {series: 'faultline_ranges_without_quorum{cluster="out",instance="e"}', values: '40x99'}
      - {series: 'faultline_node_info{cluster="out",node_id="1",address="crdb-1:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="out",node_id="2",address="crdb-2:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="out",node_id="3",address="crdb-3:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_verdict_can_lose_nodes{cluster="out",instance="e"}', values: '0x99'}
      - {series: 'faultline_node_liveness{cluster="out",node_id="1",state="suspect",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_process{cluster="out",node_id="1",state="reachable",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_process{cluster="out",node_id="2",state="unreachable",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_process{cluster="out",node_id="3",state="unresponsive",instance="e"}', values: '1x99'}

      - {series: 'faultline_probe_writes_lost_total{cluster="lost",instance="e"}', values: '3x99'}

      - {series: 'faultline_connectivity_cut_pairs{cluster="cut",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_peers_lost{cluster="cut",node_id="1",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_peers_lost{cluster="cut",node_id="2",instance="e"}', values: '0x99'}
      - {series: 'faultline_node_peers_lost{cluster="cut",node_id="3",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="cut",node_id="1",address="crdb-1:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="cut",node_id="2",address="crdb-2:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="cut",node_id="3",address="crdb-3:26257",instance="e"}', values: '1x99'}

      - {series: 'faultline_up{cluster="gone",instance="e"}', values: '1x9 stale _x89'}

      - {series: 'faultline_node_process{cluster="down",node_id="2",state="unreachable",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="down",node_id="2",address="crdb-2:26257",instance="e"}', values: '1x99'}
      - {series: 'faultline_verdict_can_lose_nodes{cluster="down",instance="e"}', values: '0x99'}

      - {series: 'faultline_node_liveness{cluster="stalled",node_id="4",state="suspect",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_process{cluster="stalled",node_id="4",state="reachable",instance="e"}', values: '1x99'}

      - {series: 'faultline_node_liveness{cluster="flaps",node_id="2",state="suspect",instance="e"}', values: '0x60 1 0 1 0 1 0 1 0x30'}
      - {series: 'faultline_node_info{cluster="flaps",node_id="2",address="crdb-2:26257",instance="e"}', values: '1x99'}

      - {series: 'faultline_probe_success{cluster="writes",node_id="1",operation="write",instance="e"}', values: '1x99'}
      - {series: 'faultline_probe_success{cluster="writes",node_id="2",operation="write",instance="e"}', values: '0x99'}
      - {series: 'faultline_node_liveness{cluster="writes",node_id="2",state="live",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_process{cluster="writes",node_id="2",state="reachable",instance="e"}', values: '1x99'}
      - {series: 'faultline_node_info{cluster="writes",node_id="2",address="crdb-2:26257",instance="e"}', values: '1x99'}

      - {series: 'faultline_verdict_can_lose_nodes{cluster="thin",instance="e"}', values: '0x99'}
      - {series: 'faultline_cluster_nodes_expected{cluster="thin",instance="e"}', values: '5x99'}
      - {series: 'faultline_cluster_nodes_up{cluster="thin",instance="e"}', values: '5x99'}

      - {series: 'up{cluster="pair",instance="a:8095",job="faultline"}', values: '1x9 0x90'}
      - {series: 'faultline_up{cluster="pair",instance="a:8095",job="faultline"}', values: '1x9 stale _x89'}
      - {series: 'faultline_up{cluster="pair",instance="b:8095",job="faultline"}', values: '1x99'}
      - {series: 'faultline_scrape_collector_success{cluster="pair",collector="gossip",instance="b:8095",job="faultline"}', values: '0x99'}
      - {series: 'faultline_scrape_collector_success{cluster="pair",collector="placement",instance="b:8095",job="faultline"}', values: '0x99'}

      - {series: 'faultline_snapshot_timestamp_seconds{cluster="frozen",instance="c:8095",job="faultline"}', values: '0x99'}

      - {series: 'faultline_up{instance="e:8095",job="crdb"}', values: '1x99'}

      - {series: 'faultline_fault_overdue{cluster="lab",kind="kill",target="crdb-2",instance="e"}', values: '1x99'}
      - {series: 'faultline_fault_active{cluster="lab",kind="pause",target="crdb-3",node_id="3",instance="e"}', values: '1x99'}
      - {series: 'faultline_scrape_collector_success{cluster="lab",collector="containers",instance="e"}', values: '0x99'}
      - {series: 'faultline_faults{cluster="lab",state="active",instance="e"}', values: '2x99'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FaultlineClusterUnavailable
        exp_alerts:
          - exp_labels: {cluster: "out", severity: "critical"}
            exp_annotations:
              description: 'Reads and writes hang on ranges that have no quorum or no leader. Ranges without quorum: 40. Nodes not responding: n2 (crdb-2:26257) n3 (crdb-3:26257).'
              runbook_url: 'https://runbooks.example/FaultlineClusterUnavailable.md'
              summary: 'out: some or all data is unavailable.'
      - eval_time: 20m
        alertname: FaultlineWritesLost
        exp_alerts:
          - exp_labels: {cluster: "lost", severity: "critical"}
            exp_annotations:
              description: '3 test writes were acknowledged, but a later read did not find them. The alert keeps firing for a day.'
              runbook_url: 'https://runbooks.example/FaultlineWritesLost.md'
              summary: 'lost: writes that the database acknowledged are missing.'
      - eval_time: 20m
        alertname: FaultlineNodesPartitioned
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "cut", severity: "critical"}
            exp_annotations:
              description: 'Clients get errors while the usual metrics look healthy. Node pairs that cannot connect: 1. Affected nodes: n1 (crdb-1:26257) n3 (crdb-3:26257).'
              runbook_url: 'https://runbooks.example/FaultlineNodesPartitioned.md'
              summary: 'cut: nodes that are up cannot connect to each other.'
      - eval_time: 20m
        alertname: FaultlineClusterNotMonitored
        exp_alerts:
          - exp_labels: {cluster: "gone", severity: "critical"}
            exp_annotations:
              description: 'No other Faultline alert can fire for this cluster until an exporter can be scraped.'
              runbook_url: 'https://runbooks.example/FaultlineClusterNotMonitored.md'
              summary: 'gone: no faultline-exporter can be scraped for this cluster.'
      - eval_time: 20m
        alertname: FaultlineNodeDown
        exp_alerts:
          - exp_labels: {chaos_expected: "node", cluster: "down", node_id: "2", severity: "warning"}
            exp_annotations:
              description: 'Its process does not respond. It is stopped, paused or unreachable. If one more node fails, data becomes unavailable.'
              runbook_url: 'https://runbooks.example/FaultlineNodeDown.md'
              summary: 'down: n2 (crdb-2:26257) is down.'
          - exp_labels: {chaos_expected: "node", cluster: "out", node_id: "2", severity: "warning"}
            exp_annotations:
              description: 'Its process does not respond. It is stopped, paused or unreachable.'
              runbook_url: 'https://runbooks.example/FaultlineNodeDown.md'
              summary: 'out: n2 (crdb-2:26257) is down.'
          - exp_labels: {chaos_expected: "node", cluster: "out", node_id: "3", severity: "warning"}
            exp_annotations:
              description: 'Its process does not respond. It is stopped, paused or unreachable.'
              runbook_url: 'https://runbooks.example/FaultlineNodeDown.md'
              summary: 'out: n3 (crdb-3:26257) is down.'
          - exp_labels: {chaos_expected: "node", cluster: "stalled", node_id: "4", severity: "warning"}
            exp_annotations:
              description: 'Its process responds, but the cluster does not consider the node live. Check its disk, clock and network.'
              runbook_url: 'https://runbooks.example/FaultlineNodeDown.md'
              summary: 'stalled: n4 is down.'
      - eval_time: 20m
        alertname: FaultlineNodeFlapping
        exp_alerts:
          - exp_labels: {chaos_expected: "node", cluster: "flaps", node_id: "2", severity: "warning"}
            exp_annotations:
              description: 'Its leases move each time, and clients get errors or wait.'
              runbook_url: 'https://runbooks.example/FaultlineNodeFlapping.md'
              summary: 'flaps: n2 (crdb-2:26257) goes down and comes back repeatedly.'
      - eval_time: 20m
        alertname: FaultlineNodeWritesFail
        exp_alerts:
          - exp_labels: {chaos_expected: "node", cluster: "writes", node_id: "2", severity: "warning"}
            exp_annotations:
              description: 'The node is live and responds, but test writes through it fail. Clients that are connected to it get errors.'
              runbook_url: 'https://runbooks.example/FaultlineNodeWritesFail.md'
              summary: 'writes: all test writes through n2 (crdb-2:26257) fail.'
      - eval_time: 20m
        alertname: FaultlineQuorumAtRisk
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "thin", severity: "warning"}
            exp_annotations:
              description: 'At least one range has no replica to spare. Do not restart any node until this is resolved.'
              runbook_url: 'https://runbooks.example/FaultlineQuorumAtRisk.md'
              summary: 'thin: all nodes are up, but losing one could make data unavailable.'
      - eval_time: 20m
        alertname: FaultlineForecastMissing
        exp_alerts:
          - exp_labels: {chaos_expected: "cluster", cluster: "stalled", severity: "warning"}
            exp_annotations:
              description: 'The exporter cannot tell which ranges would lose quorum, and `faultline status` says why. Do not stop any other node.'
              runbook_url: 'https://runbooks.example/FaultlineForecastMissing.md'
              summary: 'stalled: a node is down, and it is unknown whether the cluster can lose another.'
      - eval_time: 20m
        alertname: FaultlineExporterDown
        exp_alerts:
          - exp_labels: {cluster: "pair", instance: "a:8095", job: "faultline", severity: "warning"}
            exp_annotations:
              description: 'The others still monitor the cluster.'
              runbook_url: 'https://runbooks.example/FaultlineExporterDown.md'
              summary: 'pair: one of several exporters, a:8095, cannot be scraped.'
      - eval_time: 20m
        alertname: FaultlineExporterBlind
        exp_alerts:
          - exp_labels: {cluster: "frozen", instance: "c:8095", job: "faultline", severity: "warning"}
            exp_annotations:
              description: 'Metrics that it cannot read are absent, so alerts on them cannot fire.'
              runbook_url: 'https://runbooks.example/FaultlineExporterBlind.md'
              summary: 'frozen: the exporter c:8095 is running but has an incomplete view of the cluster.'
          - exp_labels: {cluster: "pair", instance: "b:8095", job: "faultline", severity: "warning"}
            exp_annotations:
              description: 'Metrics that it cannot read are absent, so alerts on them cannot fire. Failing sources: gossip placement.'
              runbook_url: 'https://runbooks.example/FaultlineExporterBlind.md'
              summary: 'pair: the exporter b:8095 is running but has an incomplete view of the cluster.'
      - eval_time: 20m
        alertname: FaultlineClusterLabelMissing
        exp_alerts:
          - exp_labels: {job: "crdb", severity: "warning"}
            exp_annotations:
              description: 'The alerts need it to tell clusters apart. Add it to the job''s labels.'
              runbook_url: 'https://runbooks.example/FaultlineClusterLabelMissing.md'
              summary: 'The scrape job crdb does not set the cluster label.'
      - eval_time: 20m
        alertname: FaultlineFaultOverdue
        exp_alerts:
          - exp_labels: {cluster: "lab", severity: "critical", target: "crdb-2"}
            exp_annotations:
              description: 'chaosd is still retrying, or is not responding. Revert the fault manually if necessary.'
              runbook_url: 'https://runbooks.example/FaultlineFaultOverdue.md'
              summary: 'lab: the fault on crdb-2 is past its deadline and has not been reverted.'
      - eval_time: 20m
        alertname: FaultlineChaosdSilent
        exp_alerts:
          - exp_labels: {cluster: "lab", severity: "warning"}
            exp_annotations:
              description: 'Until chaosd is back, no fault can be reverted early, and it is unknown whether its faults have ended.'
              runbook_url: 'https://runbooks.example/FaultlineChaosdSilent.md'
              summary: 'lab: chaosd is not responding while a fault is active.'
      - eval_time: 20m
        alertname: FaultlineFaultActive
        exp_alerts:
          - exp_labels: {cluster: "lab", node_id: "3", severity: "info"}
            exp_annotations:
              description: 'Alerts that the fault explains are muted until 10 minutes after it ends.'
              runbook_url: 'https://runbooks.example/FaultlineFaultActive.md'
              summary: 'lab: n3 has a fault that was injected on purpose.'
