# For compose/ (profile observability). docs/PRODUCTION.md has the configuration for a Prometheus of your own.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
  external_labels:
    # Every alert links to its runbook there. compose/ sets the variable, which needs Prometheus 3. Do not copy this to another
    # Prometheus: an external label is added to every series that it sends out.
    runbooks: ${FAULTLINE_RUNBOOKS_URL}

rule_files:
  - rules/demo.rules.yml
  - rules/cockroachdb.rules.yml

alerting:
  # The alerts contain the link by now.
  alert_relabel_configs:
    - {regex: runbooks, action: labeldrop}
  alertmanagers:
    - static_configs:
        - targets: [alertmanager:9093]

scrape_configs:
  - job_name: faultline
    static_configs:
      - targets: [exporter:8095]
        labels: {cluster: demo}

  # CockroachDB's own metrics come from the nodes themselves; the exporter does not repeat them. But it lists the nodes: three, or
  # more with other profiles.
  - job_name: cockroachdb
    # A virtualised cluster shows its stores only in `system`, and from v26.3 a setting can hide metrics. Others ignore both.
    params: {cluster: [system], visibility: [all]}
    http_sd_configs:
      - {url: "http://exporter:8095/sd", refresh_interval: 5s}
    relabel_configs:
      - {target_label: cluster, replacement: demo}
