import { expect, test } from 'vitest';
import type { Snapshot } from '../src/stream/types';
import { figuresOf, kNoFigures } from '../src/view/numbers';
import { at, outage, sceneOf } from './scenes';

const numbers = (...snapshots: Snapshot[]) =>
  figuresOf(sceneOf(snapshots)).map(({ label, value, unit, note }) =>
    [`${label}: ${value} ${unit}`.trim(), note].filter(Boolean).join(', '),
  );

test('the four numbers keep their labels from the first moment through an outage', () => {
  expect(numbers(at(0))).toEqual([
    'Unavailable ranges: 0 of 65',
    'Under-replicated: 0 ranges',
    'Failed test writes: 0 %',
    'Can still lose: 1 node',
  ]);
  expect(numbers(outage(9))).toEqual([
    'Unavailable ranges: 0 of 65',
    'Under-replicated: 65 ranges',
    'Failed test writes: 20 %',
    'Can still lose: 0 nodes',
  ]);
  const labels = figuresOf(sceneOf([at(0)])).map(({ label }) => label);
  expect(kNoFigures.map(({ label }) => label)).toEqual(labels);
});

test('ranges without quorum are the first number, also as a lower bound', () => {
  const lost = (atLeast: boolean) =>
    outage(9, (it) => Object.assign(it.judgement, { ranges_without_quorum: 3, at_least: atLeast }));
  expect(numbers(lost(false))[0]).toBe('Unavailable ranges: 3 of 65');
  expect(numbers(lost(true))[0]).toBe('Unavailable ranges: 3+ of 65');
});

test('without the probe, the third number counts queries and says where it comes from', () => {
  const off = at(0, (it) => (it.judgement.clients.source = 'cluster'));
  expect(numbers(off)[2]).toBe('Failed queries: 0 %, node metrics');
});

test('what is not known is a dash, and not zero or the last value', () => {
  const unknown = at(1, (it) => {
    it.judgement.clients = { source: 'none', failed_share: null, rate: null, p99_ms: null };
    it.judgement.ranges_without_quorum = null;
    it.ranges_underreplicated = null;
    it.verdict.can_lose_nodes = null;
  });
  const values = figuresOf(sceneOf([at(0), unknown])).map(({ value }) => value);
  expect(values).toEqual(['–', '–', '–', '–']);
});

test('the margin is green only if it counts on nothing uncertain', () => {
  const tone = (snapshot: Snapshot) => figuresOf(sceneOf([snapshot]))[3]?.tone;
  const returned = at(0, (it) => Object.assign(it, { healing: { catch_up: { state: 'behind' } } }));
  expect([at(0), returned, outage(9)].map(tone)).toEqual(['good', 'none', 'risk']);
});
