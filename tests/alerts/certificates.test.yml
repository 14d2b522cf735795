# The certificate of the HTTP port, which may be a short one that is renewed late.
rule_files:
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 6h

tests:
  - name: 28 days, renewed after 26 on n1 and never on n2; 40 days on n3
    interval: 6h
    input_series:
      - {series: 'security_certificate_expiration_ui{cluster="prod",instance="n1"}', values: '2419200x104 4665600x60'}
      - {series: 'security_certificate_expiration_ui{cluster="prod",instance="n2"}', values: '2419200x164'}
      - {series: 'security_certificate_expiration_ui{cluster="prod",instance="n3"}', values: '3456000x164'}
      - {series: 'security_certificate_expiration_node{cluster="prod",instance="n1"}', values: '2419200x164'}
    promql_expr_test:
      - expr: group by (alertname, instance, certificate) (ALERTS{alertstate="firing",certificate!=""})
        eval_time: 26d
        exp_samples:
          - {labels: '{alertname="CockroachCertificateExpires",instance="n1",certificate="node"}', value: 1}
          - {labels: '{alertname="CockroachCertificateExpiresSoon",instance="n1",certificate="node"}', value: 1}
          - {labels: '{alertname="CockroachCertificateExpiresSoon",instance="n3",certificate="ui"}', value: 1}
      - expr: group by (instance) (ALERTS{alertname="CockroachCertificateExpires",alertstate="firing",certificate="ui"})
        eval_time: 27d18h
        exp_samples:
          - {labels: '{instance="n2"}', value: 1}
      # n3 was last seen with over 30 days left 28 days ago, which is longer than Prometheus keeps samples.
      - expr: group by (instance) (ALERTS{alertname="CockroachCertificateExpires",alertstate="firing",certificate="ui"})
        eval_time: 38d
        exp_samples:
          - {labels: '{instance="n2"}', value: 1}
          - {labels: '{instance="n3"}', value: 1}
