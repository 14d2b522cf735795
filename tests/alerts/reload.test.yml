rule_files: [../../prometheus/rules/faultline.rules.yml]
evaluation_interval: 1m
tests:
  - name: a failed reload is a ticket until one works, unless that happens within ten minutes
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'faultline_config_last_reload_successful{job="faultline",instance="a:8095"}', values: '1 0x14 1x10'}
      - {series: 'faultline_config_last_reload_successful{job="faultline",instance="b:8095"}', values: '1 0x8 1x16'}
    alert_rule_test:
      - {eval_time: 10m, alertname: FaultlineReloadFailed, exp_alerts: []}
      - eval_time: 11m
        alertname: FaultlineReloadFailed
        exp_alerts:
          - exp_labels: {job: faultline, instance: "a:8095", severity: warning}
            exp_annotations:
              summary: The exporter a:8095 of the scrape job faultline could not reload its files.
              description: It is still using the previous targets and web config, and may fail to start with the new ones. Its log has the error.
              runbook_url: /runbooks/FaultlineReloadFailed.md
      - {eval_time: 20m, alertname: FaultlineReloadFailed, exp_alerts: []}

  - name: reloads that work are silent
    interval: 1m
    input_series:
      - {series: 'faultline_config_last_reload_successful{job="faultline",instance="a:8095"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 30m, alertname: FaultlineReloadFailed, exp_alerts: []}
