// @vitest-environment node
import { expect, test } from 'vitest';
import { readScenario } from '../scripts/scenarios.mjs';
import { sizeOf } from '../src/view/expectations';
import { yamlOf } from '../src/view/scenario_file';
import { expectedRows } from '../src/view/scenario_rows';
import { kScenarios, whyNotHere } from '../src/view/scenarios';

const text = `# The node with the most leases dies for 30 s.
#
# Watch: its leases move to other nodes within seconds.
# Learn: three replicas
# survive one failure.
title: Lose one node
accept: [quorum_loss]
steady-state:
  can_lose_nodes: 1
method:
  - faults:
      - {kind: kill, node_id: 2, duration_s: 30}
    wait_s: 30
expect:
  ranges_without_quorum: 0
  clients_back_within_s: 20
`;

test('a scenario of `faultline run` becomes an experiment with what it teaches', () => {
  const { title, teaches, order } = readScenario(text);
  expect([title, teaches]).toEqual(['Lose one node', 'Three replicas survive one failure.']);
  expect(order).toEqual({
    name: 'Lose one node',
    steps: [{ faults: [{ kind: 'kill', node_id: 2, duration_s: 30 }], wait_s: 30 }],
    steady_state: { can_lose_nodes: 1 },
    expect: { ranges_without_quorum: 0, clients_back_within_s: 20 },
  });
  expect(sizeOf(order.steps)).toBe('1 step, 1 min');
  expect(expectedRows(order).map((row) => row.text)).toEqual(['No range loses quorum', 'Clients back within 20 s']);
});

test('a scenario with a workload or checks is left to the command line', () => {
  expect(whyNotHere(readScenario(text), null)).toBeNull();
  for (const more of ['workload: {command: [./load.sh]}', 'checks: [{name: x, sql: SELECT 1}]']) {
    expect(whyNotHere(readScenario(text + more), null)).toContain('only on the command line');
  }
});

test.each(kScenarios)('the file that is shown of $title reads as the same scenario', (one) => {
  for (const name of [one.title, 'null', '12', 'a: "b", #c\n']) {
    const order = { ...one.order, name };
    const read = readScenario(yamlOf({ ...one, order }));
    expect([read.order, read.accept]).toEqual([order, one.accept]);
  }
});

test('no length is promised where it depends on the cluster', () => {
  expect(sizeOf([{ wait_s: 30 }])).toBe('1 step, 30 s');
  expect(sizeOf([{ wait_s: 30 }, { until: 'healed' }])).toBe('2 steps, until it has healed');
  expect(sizeOf([{ revert_when: 'rebuilt' }])).toBe('1 step, until re-replication is complete');
  expect(sizeOf([{ revert_when: 'alerts_decided' }])).toBe('1 step, until the alerts are decided');
  expect(sizeOf([{ for_each: 'zone', faults: [] }])).toBe('one zone after the other');
});
