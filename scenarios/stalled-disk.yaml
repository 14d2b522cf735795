# yaml-language-server: $schema=../schema/scenario.schema.json
# The disk of a node stops responding: for 3 s, for 10 s, and for 25 s.
#
# Watch: after 3 s nothing has changed. After 10 s other nodes hold its leases. After 20 s the node has exited.
# Learn: CockroachDB tolerates a short stall, and prefers a dead node to one with a disk that hangs.
# In Docker, the store needs a disk of its own: see docs/FAULTS.md.
title: A disk that stalls for 3, 10 and 25 seconds

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      # A stall of 2 s would end before chaosd has verified its effect.
      - {kind: disk.stall, select: {mode: random, count: 1}, duration_s: 3}
    wait_s: 30
  - faults:
      - {kind: disk.stall, select: {mode: random, count: 1}, duration_s: 10}
    wait_s: 30
  - faults:
      - {kind: disk.stall, select: {mode: random, count: 1}, duration_s: 25}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  healed_within_s: 180
