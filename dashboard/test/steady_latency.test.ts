import { expect, test } from 'vitest';
import type { ClientLoad } from '../src/stream/types';
import { SteadyLatency } from '../src/view/steady_latency';
import { node } from './fixtures';
import { five } from './map_scenes';

/** Returns the latency that is shown for n1 after each of these readings. */
function shown(...readings: [second: number, ms: number | null][]): (number | undefined)[] {
  const steady = new SteadyLatency();
  return readings.map(([second, ms]) => {
    const load = { valid: true, p50_ms: ms } as ClientLoad;
    return steady.follow(five((it) => (node(it, 1).clients = load), second)).get(1);
  });
}

test('the latency ignores noise, and follows a real change', () => {
  const times = [4, 5, 3, 4, 5, 4, 3, 5, 104, 105, 103, 104, 106];
  expect([...new Set(shown(...times.entries()))]).toEqual([4, 103]);
});

test('a jump in a replay forgets what was shown before', () => {
  expect(shown([60, 90], [10, 4], [59, 80])).toEqual([90, 4, 80]);
});

test('a latency that is no longer measured goes away', () => {
  expect(shown([0, 4], [1, null], [6, null])).toEqual([4, 4, undefined]);
});
