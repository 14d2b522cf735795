# yaml-language-server: $schema=../schema/scenario.schema.json
# A node dies for 8 s, returns for 8 s, and dies again, four times.
#
# Watch: its leases leave each time, and come back only when it has been up for a while.
# Learn: a node that keeps coming back costs clients more than one that stays down. Stop such a node and repair it.
title: A node that keeps crashing

steady-state:
  can_lose_nodes: 1

method:  # The same seed, 0 by default, selects the same node in every step.
  - faults:
      - {kind: kill, select: {mode: random, count: 1}, duration_s: 8}
    wait_s: 8
  - faults:
      - {kind: kill, select: {mode: random, count: 1}, duration_s: 8}
    wait_s: 8
  - faults:
      - {kind: kill, select: {mode: random, count: 1}, duration_s: 8}
    wait_s: 8
  - faults:
      - {kind: kill, select: {mode: random, count: 1}, duration_s: 8}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  healed_within_s: 120
