# yaml-language-server: $schema=../schema/scenario.schema.json
# Every node in zone b of region eu dies for 30 s. Replace the locality with one of your zones.
#
# Watch: how many nodes go down at once, and whether any range had two replicas there.
# Learn: if each range has its replicas in different zones, losing a zone is like losing a node.
title: Lose a zone

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: kill, select: {locality: "region=eu,zone=b", mode: all}, duration_s: 30}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  clients_back_within_s: 20
  healed_within_s: 120
