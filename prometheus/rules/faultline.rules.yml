# Alerts about the cluster as faultline-exporter sees it. docs/PRODUCTION.md explains how to use them.
# Every scrape job sets the label `cluster`; no rule depends on the name of a job. Severity: critical is a page, warning a ticket.
# chaos_expected marks what a running fault explains: `node` on the fault's own node, `cluster` anywhere in its cluster.
# The rules hold at scrape and evaluation intervals of up to 2 minutes. Their order matters: each reads what those above it record.
# Where they count exporters or clusters, they add up ones: an alert drill takes `count(…) > 1` for a number of nodes.
# rules/demo.rules.yml is made from this file (tools/checks/check_alerts --write): seconds instead of minutes.
groups:
  - name: faultline
    rules:
      # ---- Which cluster does a target show?
      # Two clusters may have the same label, so a cluster is its label together with the id that CockroachDB reports.

      # Prometheus renames the exporter's label if the target has one of that name.
      - record: instance:faultline_cluster_info:timestamp
        expr: >-
          max by (cluster, job, instance, cluster_id) (
            label_replace(timestamp(faultline_cluster_info{cluster_id!=""}), "cluster_id", "$1", "exported_cluster_id", "(.+)")
          )

      # Each exporter has one series, with the id that it reported last: after a restart in an outage, it cannot read one.
      # There is no id if it never reported one, or if these three labels do not tell it from another exporter.
      - record: instance:faultline_cluster_info:id
        expr: >-
          group by (cluster, job, instance, cluster_id) (
            topk by (cluster, job, instance) (1, last_over_time(instance:faultline_cluster_info:timestamp[3d]))
            unless on (cluster, job, instance) count by (cluster, job, instance) (faultline_up) > 1
          )
          or on (cluster, job, instance) group by (cluster, job, instance) ({__name__=~"faultline_.+"})

      # An exporter that is stuck repeats its last snapshot. The second test needs no common clock.
      - record: instance:faultline_snapshot_timestamp_seconds:stale
        expr: >-
          group by (cluster, job, instance) (
            timestamp(faultline_snapshot_timestamp_seconds) - faultline_snapshot_timestamp_seconds > 60
            or faultline_snapshot_timestamp_seconds == faultline_snapshot_timestamp_seconds offset 90s
            and idelta(faultline_snapshot_timestamp_seconds[5m]) == 0
          )

      # Bad news is joined with the ids above, and good news with these. Good news is no evidence if it is old, or if it comes from
      # an exporter without an id, beside others: it may be about another cluster.
      - record: instance:faultline_cluster_info:trusted
        expr: >-
          instance:faultline_cluster_info:id
          unless on (cluster, job, instance) instance:faultline_snapshot_timestamp_seconds:stale
          unless (instance:faultline_cluster_info:id{cluster_id=""} and on (cluster) sum by (cluster) (group without (state) (faultline_verdict)) > 1)

      - record: cluster:faultline_cluster_info:watched
        expr: group by (cluster, cluster_id) (instance:faultline_cluster_info:id and on (cluster, job, instance) {__name__=~"faultline_(up|verdict)"})

      # The nodes that Prometheus scrapes itself. They report their id and address, but not the id of their cluster.
      - record: node:node_id:scraped
        expr: >-
          count_values by (cluster, address) ("node_id", label_replace(node_id{advertise_addr!=""} > 0, "address", "$1", "advertise_addr", "(.+)"))

      # The number of clusters under one label. Two nodes with the same id also show a cluster that has no exporter.
      - record: cluster:faultline_cluster_info:shared
        expr: >-
          sum by (cluster) (group by (cluster, cluster_id) (instance:faultline_cluster_info:timestamp)) > 1
          or max by (cluster) (count by (cluster, node_id) (node:node_id:scraped)) > 1

      # A target may be down, or gone from the configuration or the discovery. A cluster that has got another label is neither.
      # A new id under a label that was never shared is a cluster that has replaced the old one.
      - record: cluster:faultline_cluster_info:unwatched
        expr: >-
          group by (cluster, cluster_id) (last_over_time(instance:faultline_cluster_info:timestamp[3d]))
          and on (cluster) last_over_time(cluster:faultline_cluster_info:shared[3d])
          unless on (cluster_id) (cluster:faultline_cluster_info:watched or instance:faultline_cluster_info:timestamp)
          or on (cluster) (
            group by (cluster) (last_over_time(faultline_up{cluster!=""}[3d]))
            or group by (cluster) (last_over_time(faultline_up{cluster=""}[3d]) unless on (job, instance) faultline_up)
          )
          unless on (cluster) faultline_up
          unless on (cluster) (last_over_time(faultline_cluster_info{cluster_id!=""}[3d]) and on (cluster_id) cluster:faultline_cluster_info:watched)

      # ---- What do the exporters of a cluster say?

      - record: cluster:faultline_up:max
        expr: max by (cluster, cluster_id) (faultline_up * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id)

      - record: cluster:faultline_verdict:max
        expr: max by (cluster, cluster_id, state) (faultline_verdict * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id)

      - record: cluster:faultline_verdict_can_lose_nodes:trusted
        expr: max by (cluster, cluster_id) (faultline_verdict_can_lose_nodes * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted)

      - record: node:faultline_node_info:group
        expr: >-
          group by (cluster, cluster_id, node_id, address, locality_region, locality_zone) (
            faultline_node_info * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id
          )

      - record: node:faultline_node_process:max
        expr: max by (cluster, cluster_id, node_id, state) (faultline_node_process * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id)

      - record: node:faultline_node_liveness:max
        expr: max by (cluster, cluster_id, node_id, state) (faultline_node_liveness * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id)

      - record: node:faultline_node_liveness:trusted
        expr: max by (cluster, cluster_id, node_id, state) (faultline_node_liveness * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted)

      - record: node:faultline_node_reserved:trusted
        expr: group by (cluster, cluster_id, node_id, holder) (faultline_node_reserved * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted)

      # ---- Is data available?

      # "Settling" means that the exporter cannot tell yet.
      - record: cluster:faultline_verdict:working
        expr: >-
          group by (cluster, cluster_id) (
            faultline_verdict{state=~"available|degraded"} * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted == 1
          )

      # Prometheus itself reaches a node that sees live nodes. That node may be of another cluster if the label is or was shared,
      # or if none of the scraped nodes has an address that the exporter lists.
      - record: cluster:liveness_livenodes:working
        expr: >-
          cluster:faultline_cluster_info:watched and on (cluster) liveness_livenodes > 0
          unless on (cluster) sum by (cluster) (cluster:faultline_cluster_info:watched) > 1
          unless on (cluster) last_over_time(cluster:faultline_cluster_info:shared[3d])
          unless on (cluster, cluster_id) (
            node:faultline_node_info:group and on (cluster) node:node_id:scraped
            unless on (cluster, cluster_id) (node:faultline_node_info:group and on (cluster, address) node:node_id:scraped)
          )

      # An exporter that is cut off from the nodes sees an outage that does not exist. So whoever sees the same cluster work is
      # believed: another exporter, or Prometheus itself.
      - record: cluster:faultline_verdict:unavailable
        expr: >-
          group by (cluster, cluster_id) (
            cluster:faultline_verdict:max{state="unavailable"} == 1
            or cluster:faultline_verdict:max{state="unreachable"} == 1 unless on (cluster, cluster_id) cluster:liveness_livenodes:working
          )
          unless cluster:faultline_verdict:working

      # A node that failed repeatedly is not relied on for 10 minutes, though it is up. FaultlineNodeFlapping reports that.
      - record: cluster:faultline_verdict:settling
        expr: >-
          max by (cluster, cluster_id) (
            (faultline_verdict{state="settling"} unless ignoring (state) faultline_verdict_checking{state="stability"} == 1)
            * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id
          ) == 1
          unless (cluster:faultline_verdict:working or cluster:faultline_verdict:unavailable)

      # ---- Which nodes, zones and regions are down?

      # Who reaches no node at all cannot tell which one is down. In an outage the surviving nodes cannot renew their liveness either.
      - record: node:faultline_node_liveness:down
        expr: >-
          group by (cluster, cluster_id, node_id) (
            node:faultline_node_liveness:max{state=~"suspect|dead"} == 1
            unless on (cluster, cluster_id, node_id) (
              node:faultline_node_process:max{state="reachable"} == 1
              and on (cluster, cluster_id) (
                cluster:faultline_verdict:unavailable or max by (cluster, cluster_id) (node:faultline_node_liveness:max{state="live"}) == 0
              )
            )
            or node:faultline_node_process:max{state=~"unreachable|unresponsive"} == 1
            unless on (cluster, cluster_id) cluster:faultline_up:max == 0
          )
          unless on (cluster, cluster_id, node_id) node:faultline_node_liveness:trusted{state=~"live|draining|decommissioning|decommissioned"} == 1

      # Each node has a series for its region and one for its zone, unless it has left the cluster or has stopped on its way out.
      - record: node:faultline_node_info:locality
        expr: >-
          group by (cluster, cluster_id, node_id, level, locality) (
            label_replace(label_replace(node:faultline_node_info:group, "locality", "$1", "locality_region", "(.+)"), "level", "region", "", "")
            or label_replace(label_replace(node:faultline_node_info:group, "locality", "$1", "locality_zone", "(.+)"), "level", "zone", "", "")
          )
          unless on (cluster, cluster_id, node_id) (
            node:faultline_node_liveness:max{state="decommissioned"} == 1
            or node:faultline_node_liveness:max{state="decommissioning"} == 1
            unless on (cluster, cluster_id, node_id) node:faultline_node_process:max{state="reachable"} == 1
          )

      # As in `faultline status`, a locality is named if all of its nodes are down, they are several, and they are not the whole cluster.
      - record: node:faultline_node_liveness:in_down_locality
        expr: >-
          node:faultline_node_info:locality unless node:faultline_node_info:locality{locality=""}
          and ignoring (node_id) sum without (node_id) (node:faultline_node_info:locality) > 1
          unless ignoring (node_id) (node:faultline_node_info:locality unless on (cluster, cluster_id, node_id) node:faultline_node_liveness:down)
          and on (cluster, cluster_id) (node:faultline_node_info:locality unless on (cluster, cluster_id, node_id) node:faultline_node_liveness:down)

      # A region stands for its zones. It is under maintenance if all of its nodes are reserved.
      - record: locality:faultline_node_liveness:down
        expr: >-
          (
            label_replace(count without (node_id) (node:faultline_node_liveness:in_down_locality), "maintenance", "true", "", "")
            unless ignoring (node_id, maintenance) (
              node:faultline_node_liveness:in_down_locality unless on (cluster, cluster_id, node_id) node:faultline_node_reserved:trusted
            )
            or ignoring (maintenance) count without (node_id) (node:faultline_node_liveness:in_down_locality)
          )
          unless ignoring (node_id, maintenance) (
            node:faultline_node_liveness:in_down_locality{level="zone"}
            and on (cluster, cluster_id, node_id) node:faultline_node_liveness:in_down_locality{level="region"}
          )

      # ---- When do the exporter's certificates expire?

      - record: instance:faultline_certificate_expiry_timestamp_seconds:min
        expr: >-
          min by (cluster, job, instance, certificate) (
            faultline_certificate_expiry_timestamp_seconds
            or label_replace(faultline_web_certificate_expiry_timestamp_seconds, "certificate", "web", "", "")
          )

      - record: instance:faultline_certificate_lifetime_seconds:max
        expr: >-
          max by (cluster, job, instance, certificate) (
            faultline_certificate_lifetime_seconds or label_replace(faultline_web_certificate_lifetime_seconds, "certificate", "web", "", "")
          )

      # ---- Alerts

      # 90 s within 5 minutes, in one piece or not. A long interval stretches one bad sample to that, so an exporter must also have
      # reported the outage in two scrapes, and for that long by its own samples.
      - alert: FaultlineClusterUnavailable
        expr: >-
          sum_over_time(cluster:faultline_verdict:unavailable[5m:15s]) >= 6
          and on (cluster, cluster_id) (
            instance:faultline_cluster_info:id
            and on (cluster, job, instance) sum without (state) (sum_over_time(faultline_verdict{state=~"unavailable|unreachable"}[5m])) >= 2
            and on (cluster, job, instance) sum_over_time(sum without (state) (faultline_verdict{state=~"unavailable|unreachable"})[5m:15s]) >= 6
          )
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: some or all data is unavailable.'
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            {{ with printf "cluster:faultline_up:max{%s} == 0" $cluster | query -}}
            No node responds to the exporter, and nothing else shows that the cluster works.
            {{- else -}}
            Reads and writes hang on ranges that have no quorum or no leader.
            {{- end }}
            {{- with printf "max(faultline_ranges_without_quorum and on (cluster, job, instance) instance:faultline_cluster_info:id{%s}) > 0" $cluster | query }} Ranges without quorum: {{ . | first | value | humanize }}.{{ end }}
            {{- range printf "locality:faultline_node_liveness:down{%s}" $cluster | query | sortByLabel "locality" }} {{ .Labels.level | title }} {{ .Labels.locality }} is down.{{ end }}
            {{- with printf "node:faultline_node_info:group{%s} and on (node_id) node:faultline_node_process:max{%s,state=~\"unreachable|unresponsive\"} == 1" $cluster $cluster | query }} Nodes not responding:{{ range sortByLabel "node_id" . }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.{{ end }}
            {{- with printf "group by (node_id) (node:faultline_node_reserved:trusted{%s})" $cluster | query }} Reserved for maintenance:{{ range sortByLabel "node_id" . }} n{{ .Labels.node_id }}{{ end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterUnavailable.md'

      # The exporter is stuck, or has never read the cluster, as when it starts during an outage and cannot log in. No other alert
      # could then page. It is only a ticket, FaultlineExporterBlind, while nodes are seen to be live and to count no unavailable range.
      - alert: FaultlineClusterStateUnknown
        expr: >-
          cluster:faultline_up:max
          unless on (cluster, cluster_id) cluster:faultline_verdict:max{state!="unknown"} == 1
          unless on (cluster, cluster_id) faultline_cluster_nodes_expected * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted
          unless on (cluster, cluster_id) (
            (cluster:liveness_livenodes:working or faultline_node_ready * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted == 1)
            unless on (cluster) (ranges_unavailable > 0 or faultline_ranges_unavailable > 0)
          )
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: the exporter cannot read the cluster, and nothing else shows that it works.'
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            The cluster may be unavailable, or the exporter may be stuck or unable to log in.
            {{- with printf "instance:faultline_cluster_info:id{%s} and on (cluster, job, instance) faultline_up" $cluster | query }} Exporters:{{ range sortByLabel "instance" . }} {{ .Labels.instance }}{{ end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterStateUnknown.md'

      # The counter starts at 0 again with the exporter; the loss remains.
      - alert: FaultlineWritesLost
        expr: sum by (cluster) (max_over_time(faultline_probe_writes_lost_total[1d])) > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: writes that the database acknowledged are missing.'
          description: '{{ $value | humanize }} test writes were acknowledged, but a later read did not find them. The alert keeps firing for a day.'
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineWritesLost.md'

      # One sample can count for 2 minutes, so no `for` in this file is shorter than 3.
      - alert: FaultlineNodesPartitioned
        expr: >-
          max by (cluster, cluster_id) (faultline_connectivity_cut_pairs * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id) > 0
          unless cluster:faultline_verdict:unavailable
        for: 3m
        keep_firing_for: 5m
        labels:
          severity: critical
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: nodes that are up cannot connect to each other.'
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            Clients get errors while the usual metrics look healthy. Node pairs that cannot connect: {{ $value | humanize }}.
            {{- with printf "node:faultline_node_info:group{%s} and on (node_id) (faultline_node_peers_lost > 0 and on (cluster, job, instance) instance:faultline_cluster_info:id{%s})" $cluster $cluster | query }} Affected nodes:{{ range sortByLabel "node_id" . }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineNodesPartitioned.md'

      # An outage of this cluster would go unnoticed.
      - alert: FaultlineClusterNotMonitored
        expr: cluster:faultline_cluster_info:unwatched == 1
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: no faultline-exporter can be scraped for this cluster.'
          description: No other Faultline alert can fire for this cluster until an exporter can be scraped.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterNotMonitored.md'

      # The next three alerts are one: the first that fires stands for those below it. The first two have a shorter `for`, so
      # that they fire before the nodes' own alerts. A margin that is not known is no good news.
      - alert: FaultlineRedundancyLost
        expr: >-
          locality:faultline_node_liveness:down unless locality:faultline_node_liveness:down{maintenance="true"}
          unless on (cluster, cluster_id) (cluster:faultline_verdict_can_lose_nodes:trusted > 0 or cluster:faultline_verdict:unavailable)
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: critical
          chaos_expected: cluster
        annotations:
          summary: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            {{ $labels.cluster }}: {{ $labels.level }} {{ $labels.locality }} is down, and
            {{ if printf "cluster:faultline_verdict_can_lose_nodes:trusted{%s} == 0" $cluster | query }}no redundancy is left{{ else }}it is unknown whether any redundancy is left{{ end }}.
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            If one more node fails, data may become unavailable. Nodes that are down:
            {{- range printf "node:faultline_node_info:group{%s,locality_%s=%q} and on (cluster, cluster_id, node_id) node:faultline_node_liveness:down" $cluster $labels.level $labels.locality | query | sortByLabel "node_id" }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineRedundancyLost.md'

      - alert: FaultlineLocalityDown
        expr: >-
          locality:faultline_node_liveness:down
          unless on (cluster, cluster_id, level, locality) ALERTS{alertname="FaultlineRedundancyLost",alertstate="firing"}
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.level }} {{ $labels.locality }} is down{{ if $labels.maintenance }} for planned maintenance{{ end }}.'
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            Nodes that are down:
            {{- range printf "node:faultline_node_info:group{%s,locality_%s=%q} and on (cluster, cluster_id, node_id) node:faultline_node_liveness:down" $cluster $labels.level $labels.locality | query | sortByLabel "node_id" }} n{{ .Labels.node_id }} ({{ .Labels.address }}){{ end }}.
            {{- with printf "cluster:faultline_verdict_can_lose_nodes:trusted{%s}" $cluster | query }} Further nodes that may fail: {{ . | first | value }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineLocalityDown.md'

      # A rolling restart takes a node away for a minute or two, so a node that is down is a ticket after 5 minutes.
      - alert: FaultlineNodeDown
        expr: >-
          (
            label_replace(node:faultline_node_liveness:down and on (cluster, cluster_id, node_id) node:faultline_node_reserved:trusted, "maintenance", "true", "", "")
            or ignoring (maintenance) node:faultline_node_liveness:down
          )
          unless on (cluster, cluster_id, node_id) (
            node:faultline_node_liveness:in_down_locality
            and on (cluster, cluster_id, level, locality) ALERTS{alertname=~"FaultlineRedundancyLost|FaultlineLocalityDown",alertstate="firing"}
          )
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(node:faultline_node_info:group{cluster=%q,cluster_id=%q,node_id=%q}[1h])" $labels.cluster $labels.cluster_id $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is down{{ if $labels.maintenance }} for planned maintenance{{ end }}.'
          description: >-
            {{- $cluster := printf "cluster=%q,cluster_id=%q" $labels.cluster $labels.cluster_id -}}
            {{ with printf "node:faultline_node_process:max{%s,node_id=%q,state=\"reachable\"} == 1" $cluster $labels.node_id | query -}}
            Its process responds, but the cluster does not consider the node live. Check its disk, clock and network.
            {{- else -}}
            Its process does not respond. It is stopped, paused or unreachable.
            {{- end }}
            {{- range printf "node:faultline_node_reserved:trusted{%s,node_id=%q}" $cluster $labels.node_id | query }} It is reserved by {{ .Labels.holder }}.{{ end }}
            {{- with printf "node:faultline_node_info:locality{%s,node_id=%q,locality!=\"\"} and ignoring (node_id) count without (node_id) (node:faultline_node_info:locality) == 1" $cluster $labels.node_id | query | sortByLabel "level" }} It is the only node in {{ . | first | label "level" }} {{ . | first | label "locality" }}.{{ end }}
            {{- with printf "cluster:faultline_verdict_can_lose_nodes:trusted{%s} == 0 unless cluster:faultline_verdict:unavailable" $cluster | query }} If one more node fails, data becomes unavailable.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineNodeDown.md'

      # Three times down and up. From v23.1 on, a node that came back stays suspect for 30 s, so only its process shows that it flaps.
      # With less than one sample a minute, 15 minutes have too few to show that.
      - alert: FaultlineNodeFlapping
        expr: >-
          max by (cluster, cluster_id, node_id) (
            (
              changes({__name__=~"faultline_node_(liveness|process)",state=~"suspect|reachable"}[15m]) >= 6
              or changes({__name__=~"faultline_node_(liveness|process)",state=~"suspect|reachable"}[30m]) >= 6
              and ignoring (state) count_over_time(faultline_node_liveness{state="suspect"}[15m]) < 14
            )
            * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id
            and on (cluster, job, instance, node_id) max_over_time(faultline_node_liveness{state="suspect"}[15m]) == 1
          )
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(node:faultline_node_info:group{cluster=%q,cluster_id=%q,node_id=%q}[1h])" $labels.cluster $labels.cluster_id $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} goes down and comes back repeatedly.'
          description: Its leases move each time, and clients get errors or wait.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineNodeFlapping.md'

      # Through one node: while leases move, writes through all of them may fail.
      - alert: FaultlineNodeWritesFail
        expr: >-
          min by (cluster, cluster_id, node_id) (
            faultline_probe_success{operation="write"} * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id == 0
            and on (cluster, job, instance) faultline_probe_success{operation="write"} == 1
          )
          and ignoring (state) node:faultline_node_liveness:max{state="live"} == 1
          and ignoring (state) node:faultline_node_process:max{state="reachable"} == 1
          unless on (cluster, cluster_id, node_id)
          faultline_probe_success{operation="write"} * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted == 1
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: all test writes through n{{ $labels.node_id }}{{ with printf "last_over_time(node:faultline_node_info:group{cluster=%q,cluster_id=%q,node_id=%q}[1h])" $labels.cluster $labels.cluster_id $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} fail.'
          description: The node is live and responds, but test writes through it fail. Clients that are connected to it get errors.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineNodeWritesFail.md'

      # 6 minutes within 10, in one piece or not. A node that dies or returns unsettles the cluster for some seconds.
      - alert: FaultlineClusterUnsettled
        expr: sum_over_time(cluster:faultline_verdict:settling[10m:15s]) >= 24
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: it is still unknown whether all data is available.'
          description: Quorum depends on nodes that are not proven to be up or down. This may hide an outage, which would not trigger a paging alert.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterUnsettled.md'

      - alert: FaultlineStoreMissing
        expr: max by (cluster, cluster_id, node_id) (faultline_node_stores_missing * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id) > 0
        for: 10m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(node:faultline_node_info:group{cluster=%q,cluster_id=%q,node_id=%q}[1h])" $labels.cluster $labels.cluster_id $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is missing a store that holds replicas.'
          description: 'Stores missing: {{ $value | humanize }}. Their ranges are missing a replica.'
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineStoreMissing.md'

      # A drain takes some minutes, and a restart follows it.
      - alert: FaultlineNodeDrained
        expr: >-
          max without (state) (
            label_replace(
              node:faultline_node_liveness:max{state="draining"} and on (cluster, cluster_id, node_id) node:faultline_node_reserved:trusted,
              "maintenance", "true", "", ""
            )
            or ignoring (maintenance) node:faultline_node_liveness:max{state="draining"}
          ) == 1
        for: 15m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: node
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }}{{ with printf "last_over_time(node:faultline_node_info:group{cluster=%q,cluster_id=%q,node_id=%q}[1h])" $labels.cluster $labels.cluster_id $labels.node_id | query }} ({{ . | first | label "address" }}){{ end }} is still drained{{ if $labels.maintenance }} for planned maintenance{{ end }}.'
          description: It accepts no clients or leases until it is restarted.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineNodeDrained.md'

      # While a node is down, FaultlineNodeDown says it. This is what no missing node explains.
      - alert: FaultlineQuorumAtRisk
        expr: >-
          min by (cluster, cluster_id) (
            faultline_verdict_can_lose_nodes * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id == 0
            and on (cluster, job, instance) faultline_cluster_nodes_up >= faultline_cluster_nodes_expected
            and on (cluster, job, instance) faultline_cluster_nodes_expected >= 3
          )
          unless (cluster:faultline_verdict_can_lose_nodes:trusted > 0 or cluster:faultline_verdict:unavailable)
        for: 15m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: all nodes are up, but losing one could make data unavailable.'
          description: At least one range has no replica to spare. Do not restart any node until this is resolved.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineQuorumAtRisk.md'

      - alert: FaultlineForecastMissing
        expr: >-
          group by (cluster, cluster_id) (ALERTS{alertname=~"FaultlineNodeDown|FaultlineLocalityDown",alertstate="firing"})
          unless (cluster:faultline_verdict_can_lose_nodes:trusted or cluster:faultline_verdict:unavailable)
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: warning
          chaos_expected: cluster
        annotations:
          summary: '{{ $labels.cluster }}: a node is down, and it is unknown whether the cluster can lose another.'
          description: The exporter cannot tell which ranges would lose quorum, and `faultline status` says why. Do not stop any other node.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineForecastMissing.md'

      - alert: FaultlineExporterDown
        expr: >-
          up == 0
          and on (cluster, job, instance) last_over_time(faultline_up[3d])
          unless on (cluster) cluster:faultline_cluster_info:unwatched
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: one of several exporters, {{ $labels.instance }}, cannot be scraped.'
          description: The others still monitor the cluster.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineExporterDown.md'

      # During an outage no exporter can read everything, and the page says enough. A failed probe is about the cluster, not the exporter.
      - alert: FaultlineExporterBlind
        expr: >-
          (
            min by (cluster, job, instance) (faultline_scrape_collector_success{collector!~"containers|probe"}) == 0
            or instance:faultline_snapshot_timestamp_seconds:stale
            or max by (cluster, job, instance) (faultline_verdict{state=~"unavailable|unreachable|unknown"}) == 1
            or max by (cluster, job, instance) (faultline_verdict{state="settling"} unless ignoring (state) faultline_verdict_checking{state="stability"} == 1) == 1
            and ignoring (cluster_id) (instance:faultline_cluster_info:id and on (cluster, cluster_id) cluster:faultline_verdict:working)
          )
          unless ignoring (cluster_id) (instance:faultline_cluster_info:id and on (cluster, cluster_id) cluster:faultline_verdict:unavailable)
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the exporter {{ $labels.instance }} is running but has an incomplete view of the cluster.'
          description: >-
            Metrics that it cannot read are absent, so alerts on them cannot fire.
            {{- with printf "faultline_scrape_collector_success{cluster=%q,job=%q,instance=%q} == 0" $labels.cluster $labels.job $labels.instance | query }} Failing sources:{{ range sortByLabel "collector" . }} {{ .Labels.collector }}{{ end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineExporterBlind.md'

      # An exporter that sees its cluster work always has these metrics. If no exporter was ever scraped, there is no job to name.
      - alert: FaultlineMetricsMissing
        expr: >-
          count by (cluster, job, instance) (group by (cluster, job, instance, __name__) (
            {__name__=~"faultline_(up|snapshot_timestamp_seconds|scrape_collector_success|verdict|cluster_info|cluster_nodes_expected|cluster_nodes_up|node_info|node_liveness|node_process|connectivity_valid|reservation_unsafe)"}
          )) < 12
          unless on (cluster, job, instance) (faultline_verdict{state!~"available|degraded"} == 1 or instance:faultline_snapshot_timestamp_seconds:stale)
          or on () absent(faultline_up) unless on () cluster:faultline_cluster_info:unwatched
        for: 15m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.instance -}}
            {{ $labels.cluster }}: the scrape job {{ $labels.job }} lacks metrics of the exporter {{ $labels.instance }}
            {{- else -}}
            Prometheus has Faultline's rules, but no metrics from any faultline-exporter
            {{- end }}.
          description: >-
            Alerts cannot fire without these metrics:
            {{- range args "faultline_up" "faultline_snapshot_timestamp_seconds" "faultline_scrape_collector_success" "faultline_verdict" "faultline_cluster_info" "faultline_cluster_nodes_expected" "faultline_cluster_nodes_up" "faultline_node_info" "faultline_node_liveness" "faultline_node_process" "faultline_connectivity_valid" "faultline_reservation_unsafe" }}
            {{- if not (printf "%s{cluster=%q,job=%q,instance=%q}" . $labels.cluster $labels.job $labels.instance | query) }} {{ . }}{{ end }}
            {{- end }}.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineMetricsMissing.md'

      # Certificates for a month or less are usually renewed by a program, and late: CockroachDB's charts issue them for 28 days and
      # renew them after 26. So such a certificate, or a shorter one that was seen to be renewed, is left alone until its last 28th.
      - alert: FaultlineCertificateExpires
        expr: >-
          instance:faultline_certificate_expiry_timestamp_seconds:min - time() < 21 * 86400
          unless (
            instance:faultline_certificate_lifetime_seconds:max <= 31 * 86400
            and instance:faultline_certificate_expiry_timestamp_seconds:min - time() > instance:faultline_certificate_lifetime_seconds:max / 28
            and (
              instance:faultline_certificate_lifetime_seconds:max >= 27 * 86400
              or instance:faultline_certificate_lifetime_seconds:max
              and on (cluster, certificate) changes(max by (cluster, certificate) (instance:faultline_certificate_expiry_timestamp_seconds:min)[14d:1h]) > 0
            )
          )
        for: 5m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the {{ $labels.certificate }} certificate of the exporter {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.'
          description: Without it, {{ if eq $labels.certificate "web" }}Prometheus cannot scrape the exporter{{ else }}the exporter cannot connect to the nodes{{ end }}. The exporter reads a new file without a restart.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineCertificateExpires.md'

      - alert: FaultlineReloadFailed
        expr: faultline_config_last_reload_successful == 0
        for: 10m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.instance }} of the scrape job {{ $labels.job }} could not reload its files.'
          description: It is still using the previous targets and web config, and may fail to start with the new ones. Its log has the error.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineReloadFailed.md'

      # Without the label, no alert can name its cluster, and the metrics of the nodes belong to none.
      - alert: FaultlineClusterLabelMissing
        expr: count by (job) (faultline_up{cluster=""}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The scrape job {{ $labels.job }} does not set the cluster label.'
          description: The alerts need it to tell clusters apart. Add it to the job's labels.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterLabelMissing.md'

      - alert: FaultlineClusterLabelShared
        expr: cluster:faultline_cluster_info:shared > 1 unless cluster:faultline_cluster_info:shared{cluster=""}
        for: 10m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: {{ $value }} clusters have this value of the label cluster.'
          description: >-
            Alerts on the nodes' own metrics mix them up. Give each cluster its own value.
            {{- range printf "instance:faultline_cluster_info:timestamp{cluster=%q}" $labels.cluster | query | sortByLabel "cluster_id" }} The exporter {{ .Labels.instance }} of the job {{ .Labels.job }} watches {{ .Labels.cluster_id }}.{{ end }}
            {{- with printf "node:node_id:scraped{cluster=%q} and on (node_id) topk(1, count by (node_id) (node:node_id:scraped{cluster=%q}) > 1)" $labels.cluster $labels.cluster | query }} These nodes have the same id:{{ range sortByLabel "address" . }} {{ .Labels.address }}{{ end }}.{{ end }}
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineClusterLabelShared.md'

      # The node may stop at any moment, so there is no `for`.
      - alert: FaultlineReservationUnsafe
        expr: max by (cluster, cluster_id, node_id) (faultline_reservation_unsafe * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id) > 0
        keep_firing_for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: n{{ $labels.node_id }} is reserved for maintenance, but not safe to stop any more.'
          description: Its holder may stop it at any moment, and cause an outage. `faultline status` shows who that is, and what has changed.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineReservationUnsafe.md'

      # EKS fails an upgrade after 15 minutes. The metric is a duration already, so there is no `for`.
      - alert: FaultlinePodWaitsTooLong
        expr: max by (cluster, waiting_pod) (faultline_gate_waiting_seconds) >= 600
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the gate has delayed pod {{ $labels.waiting_pod }} for 10 minutes or more.'
          description: A drain or a rollout is blocked, and may soon fail or be forced. `faultline status` shows what the pod is waiting for.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlinePodWaitsTooLong.md'

      - alert: FaultlineGateDoesNotProtect
        expr: max by (cluster, kind) (faultline_gate_problems) > 0
        for: 10m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: the gate for drains and rollouts reports the problem {{ $labels.kind }}.'
          description: Pods may be stopped unchecked, or blocked unnecessarily. `faultline doctor` names the cause.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineGateDoesNotProtect.md'

      # Only Kubernetes' API server knows this, and it cannot name the database. Its counter appears with the first failure.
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
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineGateUnreachable.md'

      - alert: FaultlineFaultOverdue
        expr: max by (cluster, target) (faultline_fault_overdue) == 1
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.cluster }}: the fault on {{ $labels.target }} is past its deadline and has not been reverted.'
          description: chaosd is still retrying, or is not responding. Revert the fault manually if necessary.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineFaultOverdue.md'

      - alert: FaultlineChaosdSilent
        expr: >-
          min by (cluster, cluster_id) (
            faultline_scrape_collector_success{collector="containers"} * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:id == 0
            and on (cluster, job, instance) faultline_faults{state=~"queued|injecting|active|reverting|revert_failed"} > 0
          )
          unless on (cluster, cluster_id)
          faultline_scrape_collector_success{collector="containers"} * on (cluster, job, instance) group_left (cluster_id) instance:faultline_cluster_info:trusted == 1
        for: 3m
        keep_firing_for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.cluster }}: chaosd is not responding while a fault is active.'
          description: Until chaosd is back, no fault can be reverted early, and it is unknown whether its faults have ended.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineChaosdSilent.md'

      # Alertmanager mutes what a fault explains while this fires. A node needs some time after its fault to start,
      # so this fires longer than keep_firing_for of what it mutes. Under a shared label it would mute the other cluster too.
      - alert: FaultlineFaultActive
        expr: >-
          max by (cluster, node_id) (faultline_fault_active and on (cluster, job, instance) instance:faultline_cluster_info:trusted) == 1
          unless on (cluster) cluster:faultline_cluster_info:shared
        keep_firing_for: 10m
        labels:
          severity: info
        annotations:
          summary: '{{ $labels.cluster }}: {{ if $labels.node_id }}n{{ $labels.node_id }}{{ else }}a target that is not a known node{{ end }} has a fault that was injected on purpose.'
          description: Alerts that the fault explains are muted until 10 minutes after it ends.
          runbook_url: '{{ or $externalLabels.runbooks "http://localhost:8088/runbooks" }}/FaultlineFaultActive.md'
