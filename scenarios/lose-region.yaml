# yaml-language-server: $schema=../schema/scenario.schema.json
# Every node in region us dies for 30 s. Replace the locality with one of your regions.
#
# Watch: ranges with most of their replicas in the lost region stop. The demo has none in us; on five nodes, try region=eu.
# Learn: a database survives the loss of any region only with three regions and SURVIVE REGION FAILURE.
title: Lose a region

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: kill, select: {locality: region=us, mode: all}, duration_s: 30}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  healed_within_s: 180
