# A release may change the buckets of a histogram: v23.2 ends at 10 s, and v26.4 at 300 s.
rule_files:
  - ../../prometheus/rules/cockroachdb.rules.yml

evaluation_interval: 1m

tests:
  - name: fast statements are not slow while the window has both layouts, and slow ones are later
    interval: 1m
    input_series:
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1",le="4e+06"}', values: '0+1000x9 stale'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1",le="1e+10"}', values: '0+1000x9 stale'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1",le="5e+06"}', values: '_x10 0+1000x9 9000x20'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1",le="3e+11"}', values: '_x10 0+1000x30'}
      - {series: 'sql_service_latency_bucket{cluster="prod",instance="n1",le="+Inf"}', values: '0+1000x9 0+1000x30'}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="CockroachStatementsSlow"}[19m])
        eval_time: 19m
        exp_samples: []
      - expr: count(ALERTS{alertname="CockroachStatementsSlow",alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{}', value: 1}
