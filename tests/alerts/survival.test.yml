rule_files: [../../prometheus/rules/survival.rules.yml]
evaluation_interval: 1m
tests:
  - name: a placement that misses the goal for an hour is a ticket
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'faultline_database_survives{cluster="prod",database="shop",level="zone"}', values: '0x90'}
      - {series: 'faultline_database_survives{cluster="prod",database="bank",level="zone"}', values: '1x90'}
      - {series: 'faultline_database_survives{cluster="prod",database="bank",level="region"}', values: '0x90'}
      # Another cluster with the same label has a database of the same name.
      - {series: 'faultline_database_survives{cluster="prod",instance="staging",database="shop",level="zone"}', values: '1x90'}
      - {series: 'faultline_cluster_nodes_up{cluster="prod"}', values: '9x90'}
      - {series: 'faultline_cluster_nodes_expected{cluster="prod"}', values: '9x90'}
    alert_rule_test:
      - {eval_time: 59m, alertname: FaultlineSurvivalGoalMissed, exp_alerts: []}
      - eval_time: 61m
        alertname: FaultlineSurvivalGoalMissed
        exp_alerts:
          - exp_labels: {cluster: prod, database: shop, level: zone, severity: warning}
            exp_annotations:
              summary: Database shop of prod would not survive the loss of one zone.
              description: All nodes are up, and some ranges have had too many voters in one failure domain for an hour. `faultline survival` lists them.
              runbook_url: /runbooks/FaultlineSurvivalGoalMissed.md

  - name: a long rolling restart is silent
    interval: 1m
    input_series:
      - {series: 'faultline_database_survives{cluster="prod",database="shop",level="zone"}', values: '0x120'}
      - {series: 'faultline_cluster_nodes_up{cluster="prod"}', values: '9x30 8x1 9x30 8x1 9x30 8x1 9x25'}
      - {series: 'faultline_cluster_nodes_expected{cluster="prod"}', values: '9x120'}
    alert_rule_test:
      - {eval_time: 120m, alertname: FaultlineSurvivalGoalMissed, exp_alerts: []}
