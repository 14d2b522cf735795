# The exporter's own certificates. The values are seconds since the epoch, at which these tests begin.
rule_files:
  - ../../prometheus/rules/faultline.rules.yml

evaluation_interval: 1h

tests:
  - name: a certificate for a year is announced 3 weeks before its end
    interval: 1h
    input_series:
      # 22 days are left, and 20 for the exporter's own port.
      - {series: 'faultline_certificate_expiry_timestamp_seconds{cluster="prod",instance="e",certificate="client"}', values: '1900800x30'}
      - {series: 'faultline_certificate_lifetime_seconds{cluster="prod",instance="e",certificate="client"}', values: '31536000x30'}
      - {series: 'faultline_web_certificate_expiry_timestamp_seconds{cluster="prod",instance="e"}', values: '1728000x30'}
      - {series: 'faultline_web_certificate_lifetime_seconds{cluster="prod",instance="e"}', values: '31536000x30'}
    promql_expr_test:
      - expr: &announced group by (cluster, certificate) (ALERTS{alertname="FaultlineCertificateExpires",alertstate="firing"})
        eval_time: 27h
        exp_samples:
          - {labels: '{cluster="prod",certificate="client"}', value: 1}
          - {labels: '{cluster="prod",certificate="web"}', value: 1}
    alert_rule_test:
      - eval_time: 2h
        alertname: FaultlineCertificateExpires
        exp_alerts:
          - exp_labels: {cluster: prod, instance: e, certificate: web, severity: warning}
            exp_annotations:
              summary: 'prod: the web certificate of the exporter e expires in 19d 22h 0m 0s.'
              description: Without it, Prometheus cannot scrape the exporter. The exporter reads a new file without a restart.
              runbook_url: http://localhost:8088/runbooks/FaultlineCertificateExpires.md

  - name: one that a program renews is announced only when that has failed
    interval: 1h
    input_series:
      # For 28 days, of which 2 are left.
      - {series: 'faultline_certificate_expiry_timestamp_seconds{cluster="chart",certificate="client"}', values: '172800x30'}
      - {series: 'faultline_certificate_lifetime_seconds{cluster="chart",certificate="client"}', values: '2419200x30'}
      # For a day, renewed after 8 hours.
      - {series: 'faultline_certificate_expiry_timestamp_seconds{cluster="daily",certificate="client"}', values: '86400x7 115200x7 144000x7 172800x7'}
      - {series: 'faultline_certificate_lifetime_seconds{cluster="daily",certificate="client"}', values: '86400x31'}
      # For 5 days, and never seen to be renewed.
      - {series: 'faultline_certificate_expiry_timestamp_seconds{cluster="once",certificate="client"}', values: '432000x30'}
      - {series: 'faultline_certificate_lifetime_seconds{cluster="once",certificate="client"}', values: '432000x30'}
    promql_expr_test:
      - expr: *announced
        eval_time: 20h
        exp_samples:
          - {labels: '{cluster="once",certificate="client"}', value: 1}
      - expr: *announced
        eval_time: 27h
        exp_samples:
          - {labels: '{cluster="once",certificate="client"}', value: 1}
          - {labels: '{cluster="chart",certificate="client"}', value: 1}
    alert_rule_test:
      - {eval_time: 0h, alertname: FaultlineCertificateExpires, exp_alerts: []}
