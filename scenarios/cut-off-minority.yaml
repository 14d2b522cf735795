# yaml-language-server: $schema=../schema/scenario.schema.json
# Nodes 4 and 5 lose the connection to all other nodes for 30 s.
#
# Watch: both sides run. Ranges with two replicas on the small side (the demo of five nodes has none) stop for the clients of the large one. No read returns old data.
# Learn: after a split only the side with the majority of the nodes goes on. Clients must be able to reach that side.
title: Cut off a minority of the nodes
accept: [quorum_loss]

steady-state:
  nodes_up: 5
  can_lose_nodes: 1

method:
  - faults:
      - {kind: net.partition, select: {node_ids: [4, 5], mode: all}, duration_s: 30}

expect:
  writes_lost: 0
  stale_reads: 0
  healed_within_s: 180
