# With server.child_metrics.enabled a node exports children beside a total, or without one if
# server.child_metrics.include_aggregate.enabled is off. Nothing may be counted twice, or not at all.
rule_files:
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 1m

tests:
  - name: a total beside its children counts once
    interval: 1m
    input_series:
      - series: 'sql_query_count{cluster="prod",instance="n1:8080"}'
        values: "0+200x30"
      - series: 'sql_failure_count{cluster="prod",instance="n1:8080"}'
        values: "0+8x30"
      - series: 'sql_failure_count{cluster="prod",instance="n1:8080",database="shop"}'
        values: "0+4x30"
      - series: 'sql_failure_count{cluster="prod",instance="n1:8080",application_name="cart"}'
        values: "0+4x30"
      # 60 statements in 5 minutes are too few for a 99th percentile.
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="2e+09"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",le="+Inf"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",database="shop",le="2e+09"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n1:8080",database="shop",le="+Inf"}'
        values: "0+12x30"
      - series: 'intentcount{cluster="prod",instance="n1:8080",store="1"}'
        values: "6000000x30"
      - series: 'intentcount{cluster="prod",instance="n1:8080",store="1",tenant_id="3"}'
        values: "6000000x30"
    alert_rule_test:
      - { eval_time: 30m, alertname: CockroachStatementsFail }
      - { eval_time: 30m, alertname: CockroachStatementsSlow }
      - { eval_time: 30m, alertname: CockroachIntentBuildup }

  - name: children without a total are summed, node by node and virtual cluster by virtual cluster
    interval: 1m
    external_labels: { runbooks: https://runbooks.example }
    input_series:
      - series: 'sql_query_count{cluster="prod",instance="n1:8080"}'
        values: "0+100x30"
      - series: 'sql_failure_count{cluster="prod",instance="n1:8080"}'
        values: "0+4x30"
      - series: 'sql_failure_count{cluster="prod",instance="n1:8080",database="shop"}'
        values: "0+3x30"
      - series: 'sql_query_count{cluster="prod",instance="n2:8080",tenant="system"}'
        values: "0+10x30"
      - series: 'sql_failure_count{cluster="prod",instance="n2:8080",tenant="system"}'
        values: "0+2x30"
      - series: 'sql_query_count{cluster="prod",instance="n2:8080",tenant="main"}'
        values: "0+90x30"
      - series: 'sql_failure_count{cluster="prod",instance="n2:8080",tenant="main",database="shop"}'
        values: "0+5x30"
      - series: 'sql_failure_count{cluster="prod",instance="n2:8080",tenant="main",database="bank"}'
        values: "0+5x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",database="shop",le="2e+09"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",database="shop",le="+Inf"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",database="bank",le="2e+09"}'
        values: "0+12x30"
      - series: 'sql_service_latency_bucket{cluster="prod",instance="n2:8080",database="bank",le="+Inf"}'
        values: "0+12x30"
      - series: 'intentcount{cluster="prod",instance="n2:8080",store="2",tenant_id="system"}'
        values: "6000000x30"
      - series: 'intentcount{cluster="prod",instance="n2:8080",store="2",tenant_id="3"}'
        values: "6000000x30"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="CockroachStatementsFail"}', value: 1 }
          - { labels: '{alertname="CockroachStatementsSlow"}', value: 1 }
          - { labels: '{alertname="CockroachIntentBuildup"}', value: 1 }
    alert_rule_test:
      - eval_time: 30m
        alertname: CockroachStatementsFail
        exp_alerts:
          - exp_labels: { chaos_expected: cluster, cluster: prod, severity: warning }
            exp_annotations:
              summary: "prod: 8% of SQL statements are failing."
              description: The threshold of 5 % is a default. Adjust it to the error rate that your applications tolerate.
              runbook_url: https://runbooks.example/CockroachStatementsFail.md
