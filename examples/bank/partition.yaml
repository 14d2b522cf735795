# yaml-language-server: $schema=../../schema/scenario.schema.json
# Money is moved while the node that serves the accounts is partitioned from the others for 30 s.
title: Transfers during a partition

steady-state:
  can_lose_nodes: 1

workload: {command: [./transfers.sh]}

method:
  - faults:
      - {kind: net.isolate, select: {role: leaseholder, table: bank.accounts, mode: one}, duration_s: 30}

checks:
  - name: money adds up
    sql: SELECT sum(balance) FROM bank.accounts
    equals: 1000000
    when: [before, during, after]
    max_gap_s: 30

expect:
  ranges_without_quorum: 0
  healed_within_s: 120
