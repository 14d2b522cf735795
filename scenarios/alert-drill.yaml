# yaml-language-server: $schema=../schema/scenario.schema.json
# One node dies, which must page nobody. Then two die and data is unavailable, which must page.
#
# Watch: how long data is unavailable before the first alert fires. Try it with `faultline demo --alert-rules demo`.
# Learn: a rule can look right and miss a real outage. Here an alert pages if its severity is critical or page.
title: Alert drill
accept: [quorum_loss, majority_of_nodes]

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: kill, node_id: 3, duration_s: 20}
    until: healed
  - faults:
      - {kind: kill, select: {node_ids: [2, 3], mode: all}, duration_s: 40}

expect:
  alerts:
    - {match: {severity: critical|page}, step: 1, silent: true}
    - {match: {severity: critical|page}, step: 2, fires_within_s: 40, resolves_within_s: 120}
