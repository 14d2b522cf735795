rule_files: [../../prometheus/rules/faultline.rules.yml]
evaluation_interval: 1m
tests:
  - name: a pod that waits for ten minutes is a ticket until it has gone, and a shorter wait is none
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'faultline_gate_waiting_seconds{cluster="prod",waiting_pod="crdb/cockroachdb-1"}', values: '0+60x12 stale'}
      - {series: 'faultline_gate_waiting_seconds{cluster="test",waiting_pod="crdb/cockroachdb-1"}', values: '0+60x9 stale 0+60x9'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FaultlinePodWaitsTooLong, exp_alerts: []}
      - eval_time: 10m
        alertname: FaultlinePodWaitsTooLong
        exp_alerts:
          - exp_labels: {cluster: prod, waiting_pod: crdb/cockroachdb-1, severity: warning}
            exp_annotations:
              summary: 'prod: the gate has delayed pod crdb/cockroachdb-1 for 10 minutes or more.'
              description: A drain or a rollout is blocked, and may soon fail or be forced. `faultline status` shows what the pod is waiting for.
              runbook_url: /runbooks/FaultlinePodWaitsTooLong.md
      - {eval_time: 17m, alertname: FaultlinePodWaitsTooLong, exp_alerts: []}

  - name: a long rollout in which no pod waits for long is silent
    interval: 1m
    input_series:
      - {series: 'faultline_gate_waiting_seconds{cluster="prod",waiting_pod="crdb/cockroachdb-1"}', values: '0+60x8 stale'}
      - {series: 'faultline_gate_waiting_seconds{cluster="prod",waiting_pod="crdb/cockroachdb-0"}', values: '_x8 0+60x8'}
    alert_rule_test:
      - {eval_time: 16m, alertname: FaultlinePodWaitsTooLong, exp_alerts: []}

  - name: a problem of the gate is a ticket if it lasts
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'faultline_gate_problems{cluster="prod",kind="unseen_pods"}', values: '1x12'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FaultlineGateDoesNotProtect, exp_alerts: []}
      - eval_time: 11m
        alertname: FaultlineGateDoesNotProtect
        exp_alerts:
          - exp_labels: {cluster: prod, kind: unseen_pods, severity: warning}
            exp_annotations:
              summary: 'prod: the gate for drains and rollouts reports the problem unseen_pods.'
              description: Pods may be stopped unchecked, or blocked unnecessarily. `faultline doctor` names the cause.
              runbook_url: /runbooks/FaultlineGateDoesNotProtect.md

  - name: a replica of the gate that moves is silent
    interval: 1m
    input_series:
      - {series: 'faultline_gate_problems{cluster="prod",kind="one_replica"}', values: '0x4 1x6 0x2'}
    alert_rule_test:
      - {eval_time: 11m, alertname: FaultlineGateDoesNotProtect, exp_alerts: []}

  - name: the first unchecked eviction is a ticket, and so is a later one
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'up{job="apiserver",instance="a"}', values: '1x50'}
      - {series: 'apiserver_admission_webhook_fail_open_count{job="apiserver",instance="a",name="evictions.gate.faultline.io"}', values: '_x15 1x20 2x10'}
    alert_rule_test:
      - eval_time: 16m
        alertname: FaultlineGateUnreachable
        exp_alerts: &unreachable
          - exp_labels: {job: apiserver, severity: warning}
            exp_annotations:
              summary: Kubernetes (scrape job apiserver) could not call the gate about a database pod.
              description: If the gate enforces, the database's pods cannot be evicted or deleted until it is reachable.
              runbook_url: /runbooks/FaultlineGateUnreachable.md
      - {eval_time: 30m, alertname: FaultlineGateUnreachable, exp_alerts: []}
      - {eval_time: 40m, alertname: FaultlineGateUnreachable, exp_alerts: *unreachable}

  - name: so is a request that was refused because the gate did not respond, but not a denial
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'up{job="apiserver",instance="a"}', values: '1x50'}
      - {series: 'apiserver_admission_webhook_rejection_count{job="apiserver",instance="a",name="deletions.gate.faultline.io",error_type="calling_webhook_error"}', values: '_x15 1x20 2x10'}
      - {series: 'apiserver_admission_webhook_rejection_count{job="apiserver",instance="a",name="deletions.gate.faultline.io",error_type="no_error"}', values: '1+1x50'}
    alert_rule_test:
      - {eval_time: 16m, alertname: FaultlineGateUnreachable, exp_alerts: *unreachable}
      - {eval_time: 30m, alertname: FaultlineGateUnreachable, exp_alerts: []}
      - {eval_time: 40m, alertname: FaultlineGateUnreachable, exp_alerts: *unreachable}

  - name: other webhooks, and failures from before the first scrape, are silent
    interval: 1m
    input_series:
      - {series: 'up{job="apiserver",instance="a"}', values: '1x20'}
      - {series: 'apiserver_admission_webhook_fail_open_count{job="apiserver",instance="a",name="evictions.gate.faultline.io"}', values: '7x20'}
      - {series: 'apiserver_admission_webhook_fail_open_count{job="apiserver",instance="a",name="other.example.com"}', values: '1+1x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: FaultlineGateUnreachable, exp_alerts: []}
      - {eval_time: 15m, alertname: FaultlineGateUnreachable, exp_alerts: []}

  - name: a reservation pages as soon as it is unsafe
    interval: 1m
    external_labels: {runbooks: /runbooks}
    input_series:
      - {series: 'faultline_reservation_unsafe{cluster="prod",node_id="3"}', values: '0 0 1 stale'}
    alert_rule_test:
      - {eval_time: 1m, alertname: FaultlineReservationUnsafe, exp_alerts: []}
      - eval_time: 2m
        alertname: FaultlineReservationUnsafe
        exp_alerts:
          - exp_labels: {cluster: prod, node_id: "3", severity: critical}
            exp_annotations:
              summary: 'prod: n3 is reserved for maintenance, but not safe to stop any more.'
              description: Its holder may stop it at any moment, and cause an outage. `faultline status` shows who that is, and what has changed.
              runbook_url: /runbooks/FaultlineReservationUnsafe.md
      - {eval_time: 8m, alertname: FaultlineReservationUnsafe, exp_alerts: []}

  - name: a reservation that stays safe is silent
    interval: 1m
    input_series:
      - {series: 'faultline_reservation_unsafe{cluster="prod",node_id="3"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 8m, alertname: FaultlineReservationUnsafe, exp_alerts: []}
