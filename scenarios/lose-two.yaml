# yaml-language-server: $schema=../schema/scenario.schema.json
# Two nodes die at the same time, for 30 s.
#
# Watch: ranges with two of their three replicas on these nodes have no quorum. Their reads and writes wait until a node is back.
# Learn: three replicas survive one failure at a time, not two. With five replicas, any two nodes may fail. Another `seed` selects other nodes.
# Here it may fail safely: nothing that was acknowledged is lost.
title: Lose two nodes at once

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: kill, select: {mode: random, count: 2}, duration_s: 30}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  tables_back_within_s: 120
  healed_within_s: 120
