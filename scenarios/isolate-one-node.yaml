# yaml-language-server: $schema=../schema/scenario.schema.json
# The node with the most leases keeps running, but no other node can reach it for 30 s.
#
# Watch: its process and its container are running, but the cluster reports it as suspect. It cannot serve anything without the others.
# Learn: an isolated node is as unavailable as one that is down, but it returns without a restart.
title: Isolate one node

steady-state:
  can_lose_nodes: 1

method:
  - faults:
      - {kind: net.isolate, select: {role: most_leases, mode: one}, duration_s: 30}

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  clients_back_within_s: 20
  healed_within_s: 120
