# yaml-language-server: $schema=../schema/scenario.schema.json
# Every node is drained, stopped and started again, one after the other, as in an upgrade.
#
# Watch: leases leave a node before it stops, so clients of the other nodes notice nothing.
# Learn: a restart is safe if the node drains first, and if the next one waits until all ranges are fully replicated again.
title: Rolling restart

steady-state:
  can_lose_nodes: 1

method:
  - for_each: node
    faults:
      - {kind: stop, duration_s: 20, grace_s: 15}
    until: healed

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  clients_back_within_s: 20
  healed_within_s: 120
