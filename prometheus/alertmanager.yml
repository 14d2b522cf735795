# Routes critical alerts to a pager and warnings to tickets. The demo's receivers do nothing, so see Alertmanager's UI for what fires, and
# replace them with yours (PagerDuty, Slack, …). Every rule compares `cluster`, so a fault in staging never mutes production.
# Faultline's alerts also have `cluster_id`, which keeps two clusters apart that have the same label.
route:
  receiver: ticket
  group_by: [cluster, cluster_id, alertname]
  group_wait: 5s
  group_interval: 30s
  repeat_interval: 4h
  routes:
    - matchers: [severity = critical]
      receiver: page
    - matchers: [severity = info]
      receiver: none

receivers:
  - name: page
  - name: ticket
  - name: none

inhibit_rules:
  # While a cluster is unavailable, alerts about its nodes add nothing.
  - source_matchers: [alertname = FaultlineClusterUnavailable]
    target_matchers: [chaos_expected =~ "node|cluster"]
    equal: [cluster, cluster_id]
  # The nodes' own metrics have no cluster_id.
  - source_matchers: [alertname = FaultlineClusterUnavailable]
    target_matchers: [chaos_expected =~ "node|cluster", alertname =~ "Cockroach.+", cluster_id = ""]
    equal: [cluster]

  # A fault explains alerts about its own node, and those about its cluster. Loss of availability is never muted.
  - source_matchers: [alertname = FaultlineFaultActive]
    target_matchers: [chaos_expected = node]
    equal: [cluster, node_id]
  - source_matchers: [alertname = FaultlineFaultActive]
    target_matchers: [chaos_expected = cluster]
    equal: [cluster]

  # A flapping node may also count as down.
  - source_matchers: [alertname = FaultlineNodeFlapping]
    target_matchers: [alertname = FaultlineNodeDown]
    equal: [cluster, cluster_id, node_id]
