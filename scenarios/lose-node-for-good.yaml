# yaml-language-server: $schema=../schema/scenario.schema.json
# The node with the most leases dies, and stays down until its data is re-replicated to the other nodes.
#
# Watch: nothing is re-replicated until the cluster declares the node dead, after 5 minutes by default and 45 s in the demo. Then the
# under-replicated ranges fall to zero while the node is still down.
# Learn: a cluster repairs itself only if each replica has another node to move to. The system ranges have five replicas, so five nodes are too few.
title: Lose a node permanently

steady-state:
  can_lose_nodes: 1
  ranges_underreplicated: 0

method:
  - faults:
      - {kind: kill, select: {role: most_leases, mode: one}, duration_s: 1800}
    revert_when: rebuilt

expect:
  ranges_without_quorum: 0
  writes_lost: 0
  # 5 minutes until the node is dead, two passes of the replica scanner of up to 10 minutes each, and the last snapshots.
  rebuilt_within_s: 1740
  healed_within_s: 180
