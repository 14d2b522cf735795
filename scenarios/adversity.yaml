# yaml-language-server: $schema=../schema/scenario.schema.json
# Cockroach Labs' "Performance under Adversity" on your own cluster: one run with faults of increasing severity.
#
# State 1, the baseline, is the time before the first step. State 2, load from inside (backups, changefeeds, schema changes), is no
# fault: start a backup yourself if you want it. States 3 to 7 are the steps below.
#
# Watch: the report's chart has a band for each state. Compare how far the rate falls, and how long it stays there.
# The demo declares a node dead after 45 s, so there the cluster also begins re-replication in states 4, 6 and 7.
# Learn: which state is the first one that your clients notice.
title: Performance under adversity

steady-state:
  can_lose_nodes: 1

method:
  - faults:  # 3: a disk stalls.
      - {kind: disk.stall, select: {mode: random, count: 1, seed: 2}, duration_s: 10}
    wait_s: 60
  - faults:  # 4: a node is cut off.
      - {kind: net.isolate, select: {mode: random, count: 1, seed: 3}, duration_s: 60}
    wait_s: 60
  - faults:  # 5: a node restarts.
      - {kind: restart, select: {mode: random, count: 1, seed: 1}, duration_s: 60}
    wait_s: 60
  - faults:  # 6: a zone is down.
      - {kind: kill, select: {locality: "region=eu,zone=b", mode: all}, duration_s: 60}
    wait_s: 60
  - faults:  # 7: a region is down.
      - {kind: kill, select: {locality: region=us, mode: all}, duration_s: 60}

expect:
  writes_lost: 0
  healed_within_s: 300
