# yaml-language-server: $schema=../../schema/scenario.schema.json
# Orders are paid while one commit in ten loses its reply, and then while open connections stop responding.
title: Payments with an idempotency key and timeouts

workload: {command: [./careful.py]}

method:
  - faults:
      - {kind: client.ambiguous, select: {mode: all}, percent: 10, duration_s: 10}
    wait_s: 1
  - faults:
      - {kind: client.silence, select: {mode: all}, duration_s: 12}

checks:
  - {name: the table is empty, command: [./shop.py, prepare], when: [before]}
  - {name: payments continue, command: [./shop.py, recent], when: [during], max_gap_s: 8}
  - {name: no order is paid twice, command: [./shop.py, audit], when: [after]}
