# yaml-language-server: $schema=../schema/scenario.schema.json
# The node with the most leases is drained and stopped for 30 s, then it returns.
#
# Watch: its leases move before it stops. When it is back, it catches up first, and gets leases again later.
# Learn: compare the errors with those of lose-one-node.yaml. The difference is what draining is worth.
title: Drain a node, then bring it back

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: stop, select: {role: most_leases, mode: one}, duration_s: 30, grace_s: 25}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  clients_back_within_s: 20
  healed_within_s: 120
