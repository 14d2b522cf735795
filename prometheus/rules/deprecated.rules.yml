# Deprecated and optional: the alerts of release 27fda5a with their meaning, labels and texts, for
# those who route by them. Load it in place of faultline.rules.yml, or beside it: prometheus/README.md.
groups:
  - name: faultline-deprecated
    rules:
      - alert: FaultlineClusterUnavailable
        expr: max without (state) (faultline_verdict{state=~"unavailable|unreachable"}) == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The cluster cannot serve some or all of its data.
          description: Reads and writes on ranges without quorum hang until enough of their replicas are back. FaultlineRangesUnavailable says how many, when that can be known.
          runbook_url: docs/runbooks/FaultlineClusterUnavailable.md

      - alert: FaultlineRangesUnavailable
        expr: faultline_ranges_without_quorum > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Ranges have lost their quorum.
          description: "{{ $value | humanize }} ranges cannot be read or written. The native gauge ranges_unavailable may well read 0 at the same time."
          runbook_url: docs/runbooks/FaultlineRangesUnavailable.md

      - alert: FaultlineWritesLost
        expr: faultline_probe_writes_lost_total > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: Writes that the database acknowledged are not there any more.
          description: "{{ $value | humanize }} of the probe's writes were acknowledged and then not found by a later read. A healthy CockroachDB never does that."
          runbook_url: docs/runbooks/FaultlineWritesLost.md

      - alert: FaultlineQuorumAtRisk
        expr: >-
          faultline_verdict_can_lose_nodes == 0
          and on (job, instance) faultline_cluster_nodes_expected >= 3
          unless on (job, instance) max without (state) (faultline_verdict{state=~"unavailable|unreachable"}) == 1
        for: 5m
        labels:
          severity: warning
          chaos_expected: "true"
        annotations:
          summary: One more lost node makes data unavailable.
          description: At least one range has no replica to spare. Bring back what is missing before touching anything else.
          runbook_url: docs/runbooks/FaultlineQuorumAtRisk.md

      - alert: FaultlineNodeDown
        expr: >-
          max without (state) (faultline_node_process{state=~"unreachable|unresponsive"}) == 1
          unless max without (state) (faultline_node_liveness{state="decommissioned"}) == 1
        for: 1m
        labels:
          severity: warning
          chaos_expected: "true"
        annotations:
          summary: The process of a CockroachDB node does not answer.
          description: "Node {{ $labels.node_id }} does not answer on its SQL and HTTP ports: it is gone, paused or cut off."
          runbook_url: docs/runbooks/FaultlineNodeDown.md

      - alert: FaultlineNodeNotLive
        expr: max without (state) (faultline_node_liveness{state=~"suspect|dead"}) == 1
        for: 2m
        labels:
          severity: warning
          chaos_expected: "true"
        annotations:
          summary: The cluster does not count on a node any more.
          description: "Node {{ $labels.node_id }} is suspect or dead in the eyes of the other nodes: its leases have moved away, and after 5 minutes its replicas are replaced."
          runbook_url: docs/runbooks/FaultlineNodeNotLive.md

      - alert: FaultlineExporterDown
        expr: up{job="faultline-exporter"} == 0 or absent(up{job="faultline-exporter"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: faultline-exporter cannot be scraped.
          description: Nobody watches the cluster; every other Faultline alert is silent for want of data.
          runbook_url: docs/runbooks/FaultlineExporterDown.md

      - alert: FaultlineExporterBlind
        expr: min without (collector) (faultline_scrape_collector_success{collector!="containers"}) == 0 or time() - faultline_snapshot_timestamp_seconds > 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: faultline-exporter runs but cannot see the cluster.
          description: At least one of its sources has not been read for minutes, so its part of the picture has left the metrics.
          runbook_url: docs/runbooks/FaultlineExporterBlind.md

      - alert: FaultlineFaultOverdue
        expr: max without (kind) (faultline_fault_overdue) == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: A fault is past its deadline and has not been undone.
          description: "chaosd has not managed to undo its fault on {{ $labels.target }}; it keeps trying. Undo it by hand if it hurts."
          runbook_url: docs/runbooks/FaultlineFaultOverdue.md

      - alert: FaultlineFaultActive
        expr: max without (kind, target) (faultline_fault_active) == 1
        labels:
          severity: info
        annotations:
          summary: A fault is being injected on purpose.
          description: "{{ if $labels.node_id }}Node {{ $labels.node_id }} is broken on purpose.{{ else }}A target that matches no node is broken on purpose.{{ end }} Expected alerts are muted meanwhile."
          runbook_url: docs/runbooks/FaultlineFaultActive.md
