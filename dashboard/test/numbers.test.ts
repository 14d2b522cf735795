import { expect, test } from 'vitest';
import type { Snapshot } from '../src/stream/types';
import { figuresOf, kNoFigures } from '../src/view/numbers';
import { at, outage, sceneOf } from './scenes';

const numbers = (...snapshots: Snapshot[]) =>
  figuresOf(sceneOf(snapshots)).map(({ label, value, unit, note }) =>
    [`${label}: ${value} ${unit}`.trim(), note].filter(Boolean).join(', '),
  );

/** Returns a snapshot for each second, in which these shares of all writes fail. */
const failing = (...shares: number[]) =>
  shares.map((share, second) =>
    at(second, ({ judgement }) => {
      judgement.all_clients = { failed_share: share, where: '' };
    }),
  );

test('the four numbers keep their labels from the first moment through an outage', () => {
  expect(numbers(at(0))).toEqual([
    'Failed writes: 0 %',
    'Latency, p99: 21 ms',
    'Under-replicated: 0 of 65',
    'Can still lose: 1 node',
  ]);
  expect(numbers(outage(9))).toEqual([
    'Failed writes: 20 %',
    'Latency, p99: 48 ms',
    'Under-replicated: 65 of 65',
    'Can still lose: 0 nodes',
  ]);
  const labels = figuresOf(sceneOf([at(0)])).map(({ label }) => label);
  expect(kNoFigures.map(({ label }) => label)).toEqual(labels);
});

test('ranges without quorum stand under the under-replicated ones, also as a lower bound', () => {
  const lost = (atLeast: boolean) =>
    outage(9, (it) => Object.assign(it.judgement, { ranges_without_quorum: 3, at_least: atLeast }));
  expect(numbers(lost(false))[2]).toBe('Under-replicated: 65 of 65, 3 without quorum');
  expect(numbers(lost(true))[2]).toBe('Under-replicated: 65 of 65, 3+ without quorum');
});

test('the first failed writes show at once, and one good second does not hide an outage', () => {
  expect(numbers(...failing(0, 0, 0, 0, 0.4))[0]).toBe('Failed writes: 40 %');
  expect(numbers(...failing(0.5, 0, 0.5, 0.5, 0))[0]).toBe('Failed writes: 30 %');
  expect(numbers(...failing(0.5, 0.5, 0.5, 0, 0))[0]).toBe('Failed writes: 0 %');
});

test('the latency is the worst of the last five seconds', () => {
  const slow = (...values: number[]) =>
    values.map((ms, second) => at(second, (it) => (it.judgement.clients.p99_ms = ms)));
  expect(numbers(...slow(9, 900, 9, 9))[1]).toBe('Latency, p99: 900 ms');
  expect(numbers(...slow(900, 9, 9, 9, 9, 9, 9))[1]).toBe('Latency, p99: 9 ms');
});

test('without the probe, the first number counts queries and says where it comes from', () => {
  const off = at(0, (it) => (it.judgement.clients.source = 'cluster'));
  expect(numbers(off)[0]).toBe('Failed queries: 0 %, node metrics');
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
