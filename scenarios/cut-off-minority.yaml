# yaml-language-server: $schema=../schema/scenario.schema.json
# The nodes of region us lose the connection to all other nodes for 30 s. Replace the locality with that of a minority of your nodes.
#
# Watch: both sides keep running. The large side keeps every table, unless a range has most of its replicas on the small one. No read returns stale data.
# Learn: in a partition, only the side with the majority of the nodes keeps serving. Clients must be able to reach that side.
title: Partition a minority of the nodes

steady-state:
  nodes_up: 5
  can_lose_nodes: 1

method:
  - faults:
      - {kind: net.partition, select: {locality: region=us, mode: all}, duration_s: 30}

expect:
  writes_lost: 0
  stale_reads: 0
  healed_within_s: 180
