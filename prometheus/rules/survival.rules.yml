# Optional: see docs/MAINTENANCE.md. Set `level` to your goal: node, zone or region. For goals by
# database, copy the rule and add database="NAME".
groups:
  - name: faultline-survival
    rules:
      - alert: FaultlineSurvivalGoalMissed
        expr: >-
          min by (cluster, database, level) (
            faultline_database_survives{level="zone"} == 0
            and on (cluster, job, instance) faultline_cluster_nodes_up >= faultline_cluster_nodes_expected
          )
        for: 1h
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Database {{ $labels.database }} of {{ $labels.cluster }} would not survive the loss of one {{ $labels.level }}."
          description: All nodes are up, and some ranges have had too many voters in one failure domain for an hour. `faultline survival` lists them.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineSurvivalGoalMissed.md'
