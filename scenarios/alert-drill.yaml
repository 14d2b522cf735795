# yaml-language-server: $schema=../schema/scenario.schema.json
# One node is down for two minutes, which must page nobody. Then quorum is lost, which must page within two minutes.
#
# Watch: how long data is unavailable before the first paging alert. Try it with `faultline demo --alert-rules demo`.
# Learn: a rule can look right, and yet page for a restart or miss a real outage.
title: Alert drill

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: kill, select: {role: most_leases, mode: one}, duration_s: 120}
    revert_when: alerts_decided
    until: healed
  - faults:
      - {kind: kill, select: {role: quorum, mode: all}, duration_s: 120}
    revert_when: alerts_decided

expect:
  alerts:
    - {pages: true, step: 1, silent: true}
    - {pages: true, step: 2, fires_within_s: 120}
