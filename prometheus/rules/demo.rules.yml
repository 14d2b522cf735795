# Generated from faultline.rules.yml by tools/checks/check_alerts --write: the same alerts, with seconds instead of minutes. Do not edit.
groups:
  - name: faultline-demo
    rules:
      - record: instance:faultline_snapshot_timestamp_seconds:stale
        expr: >-
          group by (cluster, job, instance) (
            timestamp(faultline_snapshot_timestamp_seconds) - faultline_snapshot_timestamp_seconds > 60
            or faultline_snapshot_timestamp_seconds == faultline_snapshot_timestamp_seconds offset 90s
            and count_over_time(faultline_snapshot_timestamp_seconds[90s]) > 0
          )

      - record: cluster:faultline_verdict:working
        expr: >-
          group by (cluster) (
            faultline_verdict{state=~"available|degraded"} == 1
            unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale
          )

      - record: cluster:faultline_verdict:unavailable
        expr: >-
          (
            max by (cluster) (faultline_verdict{state="unavailable"}) == 1
            or (max by (cluster) (faultline_verdict{state="unreachable"}) == 1 unless max by (cluster) (liveness_livenodes) > 0)
          )
          unless cluster:faultline_verdict:working

      - record: cluster:faultline_verdict:settling
        expr: >-
          max by (cluster) (faultline_verdict{state="settling"} unless ignoring (state) faultline_verdict_checking{state="stability"} == 1) == 1
          unless (cluster:faultline_verdict:working or cluster:faultline_verdict:unavailable)

      - alert: FaultlineClusterUnavailable
        expr: sum_over_time(cluster:faultline_verdict:unavailable[1m:5s]) >= 2
        keep_firing_for: 5s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: some or all data is unavailable.'
          description: >-
            Reads and writes hang on ranges that have no quorum or no leader.
            {{- with printf "max(faultline_ranges_without_quorum{cluster=%q}) > 0" $labels.cluster | query }} Ranges without quorum: {{ . | first | value | humanize }}.{{ end }}
            {{- with printf "max by (node_id, address) (faultline_node_info{cluster=%q}) and on (node_id) max by (node_id) (faultline_node_process{cluster=%q,state=~\"unreachable|unresponsive\"}) == 1" $labels.cluster $labels.cluster | query }} Nodes not responding:{{ range sortByLabel "node_id" . }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.{{ end }}
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineClusterUnavailable.md'

      - alert: FaultlineWritesLost
        expr: sum by (cluster) (max_over_time(faultline_probe_writes_lost_total[1d])) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: writes that the database acknowledged are missing.'
          description: '{{ $value | humanize }} test writes were acknowledged, but a later read did not find them. The alert keeps firing for a day.'
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineWritesLost.md'

      - alert: FaultlineNodesPartitioned
        expr: >-
          max by (cluster) (faultline_connectivity_cut_pairs) > 0
          unless cluster:faultline_verdict:unavailable
        for: 2s
        keep_firing_for: 5s
        labels:
          severity: critical
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: nodes that are up cannot connect to each other.'
          description: >-
            Clients get errors while the usual metrics look healthy. Node pairs that cannot connect: {{ $value | humanize }}.
            {{- with printf "max by (node_id, address) (faultline_node_info{cluster=%q}) and on (node_id) max by (node_id) (faultline_node_peers_lost{cluster=%q}) > 0" $labels.cluster $labels.cluster | query }} Affected nodes:{{ range sortByLabel "node_id" . }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.{{ end }}
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineNodesPartitioned.md'

      - alert: FaultlineClusterNotMonitored
        expr: >-
          (
            group by (cluster) (last_over_time(faultline_up{cluster!=""}[3d]))
            or group by (cluster) (last_over_time(faultline_up{cluster=""}[3d]) unless on (job, instance) faultline_up)
          )
          unless group by (cluster) (faultline_up)
        for: 5s
        keep_firing_for: 3s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: no faultline-exporter can be scraped for this cluster.'
          description: No other Faultline alert can fire for this cluster until an exporter can be scraped.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineClusterNotMonitored.md'

      - alert: FaultlineNodeDown
        expr: >-
          (
            max by (cluster, node_id) (faultline_node_liveness{state=~"suspect|dead"}) == 1
            unless (
              max by (cluster, node_id) (faultline_node_process{state="reachable"}) == 1
              and on (cluster) (cluster:faultline_verdict:unavailable or max by (cluster) (faultline_node_liveness{state="live"}) == 0)
            )
            or max by (cluster, node_id) (faultline_node_process{state=~"unreachable|unresponsive"}) == 1
            unless on (cluster) max by (cluster) (faultline_up) == 0
          )
          unless max by (cluster, node_id) (
            faultline_node_liveness{state=~"live|draining|decommissioning|decommissioned"}
            unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale
          ) == 1
        for: 5s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(faultline_node_info{cluster=%q,node_id=%q}[1h])" $labels.cluster $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is down.'
          description: >-
            {{ with printf "faultline_node_process{cluster=%q,node_id=%q,state=\"reachable\"} == 1" $labels.cluster $labels.node_id | query -}}
            Its process responds, but the cluster does not consider the node live. Check its disk, clock and network.
            {{- else -}}
            Its process does not respond. It is stopped, paused or unreachable.
            {{- end }}
            {{- with printf "max(faultline_verdict_can_lose_nodes{cluster=%q}) == 0 unless on () cluster:faultline_verdict:unavailable{cluster=%q}" $labels.cluster $labels.cluster | query }} If one more node fails, data becomes unavailable.{{ end }}
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineNodeDown.md'

      - alert: FaultlineNodeFlapping
        expr: >-
          max by (cluster, node_id) (changes(faultline_node_liveness{state="suspect"}[15m])) >= 6
          or max by (cluster, node_id) (changes(faultline_node_process{state="reachable"}[15m])) >= 6
          and max by (cluster, node_id) (max_over_time(faultline_node_liveness{state="suspect"}[15m])) == 1
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(faultline_node_info{cluster=%q,node_id=%q}[1h])" $labels.cluster $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} goes down and comes back repeatedly.'
          description: Its leases move each time, and clients get errors or wait.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineNodeFlapping.md'

      - alert: FaultlineNodeWritesFail
        expr: >-
          max by (cluster, node_id) (faultline_probe_success{operation="write"} unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale) == 0
          and max by (cluster, node_id) (faultline_node_liveness{state="live"}) == 1
          and max by (cluster, node_id) (faultline_node_process{state="reachable"}) == 1
          and on (cluster) faultline_probe_success{operation="write"} == 1
        for: 5s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: all test writes through n{{ $labels.node_id }}{{ with printf "last_over_time(faultline_node_info{cluster=%q,node_id=%q}[1h])" $labels.cluster $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} fail.'
          description: The node is live and responds, but test writes through it fail. Clients that are connected to it get errors.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineNodeWritesFail.md'

      - alert: FaultlineClusterUnsettled
        expr: sum_over_time(cluster:faultline_verdict:settling[1m:5s]) >= 7
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: it is still unknown whether all data is available.'
          description: Quorum depends on nodes that are not proven to be up or down. This may hide an outage, which would not trigger a paging alert.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineClusterUnsettled.md'

      - alert: FaultlineStoreMissing
        expr: max by (cluster, node_id) (faultline_node_stores_missing) > 0
        for: 10s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(faultline_node_info{cluster=%q,node_id=%q}[1h])" $labels.cluster $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is missing a store that holds replicas.'
          description: 'Stores missing: {{ $value | humanize }}. Their ranges are missing a replica.'
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineStoreMissing.md'

      - alert: FaultlineNodeDrained
        expr: max by (cluster, node_id) (faultline_node_liveness{state="draining"}) == 1
        for: 15s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(faultline_node_info{cluster=%q,node_id=%q}[1h])" $labels.cluster $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is still drained.'
          description: It accepts no clients or leases until it is restarted.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineNodeDrained.md'

      - alert: FaultlineQuorumAtRisk
        expr: >-
          max by (cluster) (faultline_verdict_can_lose_nodes unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale) == 0
          and max by (cluster) (faultline_cluster_nodes_expected) >= 3
          and max by (cluster) (faultline_cluster_nodes_up) >= max by (cluster) (faultline_cluster_nodes_expected)
          unless cluster:faultline_verdict:unavailable
        for: 15s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: all nodes are up, but losing one could make data unavailable.'
          description: At least one range has no replica to spare. Do not restart any node until this is resolved.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineQuorumAtRisk.md'

      - alert: FaultlineForecastMissing
        expr: >-
          group by (cluster) (ALERTS{alertname="FaultlineNodeDown",alertstate="firing"})
          unless max by (cluster) (faultline_verdict_can_lose_nodes unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale)
          unless cluster:faultline_verdict:unavailable
        for: 2s
        keep_firing_for: 3s
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: a node is down, and it is unknown whether the cluster can lose another.'
          description: The exporter does not know where the replicas are. Do not stop any other node.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineForecastMissing.md'

      - alert: FaultlineExporterDown
        expr: >-
          up == 0
          and on (cluster, job, instance) last_over_time(faultline_up[3d])
          and on (cluster) faultline_up
        for: 5s
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: one of several exporters, {{ $labels.instance }}, cannot be scraped.'
          description: The others still monitor the cluster.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineExporterDown.md'

      - alert: FaultlineExporterBlind
        expr: >-
          (
            min by (cluster, job, instance) (faultline_scrape_collector_success{collector!~"containers|probe"}) == 0
            or instance:faultline_snapshot_timestamp_seconds:stale
            or max by (cluster, job, instance) (faultline_verdict{state=~"unavailable|unreachable|unknown"}) == 1
            or max by (cluster, job, instance) (faultline_verdict{state="settling"} unless ignoring (state) faultline_verdict_checking{state="stability"} == 1) == 1 and on (cluster) cluster:faultline_verdict:working
          )
          unless on (cluster) cluster:faultline_verdict:unavailable
        for: 5s
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the exporter {{ $labels.instance }} is running but has an incomplete view of the cluster.'
          description: >-
            Metrics that it cannot read are absent, so alerts on them cannot fire.
            {{- with printf "faultline_scrape_collector_success{cluster=%q,job=%q,instance=%q} == 0" $labels.cluster $labels.job $labels.instance | query }} Failing sources:{{ range sortByLabel "collector" . }} {{ .Labels.collector }}{{ end }}.{{ end }}
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineExporterBlind.md'

      - alert: FaultlineReloadFailed
        expr: faultline_config_last_reload_successful == 0
        for: 10s
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.instance }} of the scrape job {{ $labels.job }} could not reload its files.'
          description: It is still using the previous targets and web config, and may fail to start with the new ones. Its log has the error.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineReloadFailed.md'

      - alert: FaultlineClusterLabelMissing
        expr: count by (job) (faultline_up{cluster=""}) > 0
        for: 5s
        labels:
          severity: warning
        annotations:
          summary: 'The scrape job {{ $labels.job }} does not set the cluster label.'
          description: The alerts need it to tell clusters apart. Add it to the job's labels.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineClusterLabelMissing.md'

      - alert: FaultlineReservationUnsafe
        expr: max by (cluster, node_id) (faultline_reservation_unsafe) > 0
        keep_firing_for: 3s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }} is reserved for maintenance, but not safe to stop any more.'
          description: Its holder may stop it at any moment, and cause an outage. `faultline status` shows who that is, and what has changed.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineReservationUnsafe.md'

      - alert: FaultlinePodWaitsTooLong
        expr: max by (cluster, waiting_pod) (faultline_gate_waiting_seconds) >= 600
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the gate has delayed pod {{ $labels.waiting_pod }} for 10 minutes or more.'
          description: A drain or a rollout is blocked, and may soon fail or be forced. `faultline status` shows what the pod is waiting for.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlinePodWaitsTooLong.md'

      - alert: FaultlineGateDoesNotProtect
        expr: max by (cluster, kind) (faultline_gate_problems) > 0
        for: 10s
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the gate for drains and rollouts reports the problem {{ $labels.kind }}.'
          description: Pods may be stopped unchecked, or blocked unnecessarily. `faultline doctor` names the cause.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineGateDoesNotProtect.md'

      - alert: FaultlineGateUnreachable
        expr: >-
          group by (cluster, job) (
            increase(apiserver_admission_webhook_fail_open_count{name="evictions.gate.faultline.io"}[10m]) > 0
            or increase(apiserver_admission_webhook_rejection_count{name=~"(evictions|deletions).gate.faultline.io",error_type="calling_webhook_error"}[10m]) > 0
            or (
              apiserver_admission_webhook_fail_open_count{name="evictions.gate.faultline.io"} > 0
              unless apiserver_admission_webhook_fail_open_count offset 10m
              or apiserver_admission_webhook_rejection_count{name=~"(evictions|deletions).gate.faultline.io",error_type="calling_webhook_error"} > 0
              unless apiserver_admission_webhook_rejection_count offset 10m
            ) and on (cluster, job, instance) up offset 10m == 1
          )
        labels:
          severity: warning
        annotations:
          summary: 'Kubernetes (scrape job {{ $labels.job }}) could not call the gate about a database pod.'
          description: If the gate enforces, the database's pods cannot be evicted or deleted until it is reachable.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineGateUnreachable.md'

      - alert: FaultlineFaultOverdue
        expr: max by (cluster, target) (faultline_fault_overdue) == 1
        for: 2s
        keep_firing_for: 3s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: the fault on {{ $labels.target }} is past its deadline and has not been reverted.'
          description: chaosd is still retrying, or is not responding. Revert the fault manually if necessary.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineFaultOverdue.md'

      - alert: FaultlineChaosdSilent
        expr: >-
          max by (cluster) (faultline_scrape_collector_success{collector="containers"}) == 0
          and sum by (cluster) (faultline_faults{state=~"queued|injecting|active|reverting|revert_failed"}) > 0
        for: 2s
        keep_firing_for: 3s
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: chaosd is not responding while a fault is active.'
          description: Until chaosd is back, no fault can be reverted early, and it is unknown whether its faults have ended.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineChaosdSilent.md'

      - alert: FaultlineFaultActive
        expr: max by (cluster, node_id) (faultline_fault_active unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale) == 1
        keep_firing_for: 10s
        labels:
          severity: info
        annotations:
          summary: '{{ $labels.cluster }}: {{ if $labels.node_id }}n{{ $labels.node_id }}{{ else }}a target that is not a known node{{ end }} has a fault that was injected on purpose.'
          description: Alerts that the fault explains are muted until 10 minutes after it ends.
          runbook_url: '{{ $externalLabels.runbooks }}/FaultlineFaultActive.md'
