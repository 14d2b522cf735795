import { expect, test } from 'vitest';
import type { Rebuild, Replacement, Snapshot } from '../src/stream/types';
import { deathsOf, forecastOf } from '../src/view/forecast';
import { spanOf } from '../src/view/span';
import { incident, kZero, line, outage, sceneOf } from './scenes';

const time = (second: number) => kZero + second * 1_000;

/** n2 is down from 0 to 300 s and is declared dead at 50 s. 65 ranges lack a replica. */
function leftDead(second: number, rebuild: Partial<Rebuild>, counts: Partial<Replacement> = {}) {
  return outage(second, (it) => {
    it.outlook = [
      { at_ms: time(300), faults: [], ranges_unavailable: 0, ranges_underreplicated: 0 },
    ];
    const words = { outlook: '', advice: '', evidence: '' };
    const known = { nodes: [2], stays_down: true, dead_at_ms: time(50) };
    it.judgement.rebuild = { stage: 'waiting', ...known, ...words, ...rebuild };
    const stuck = { without_free_node: 0, without_quorum: 0, not_taken: 0, nodes_needed: 0 };
    const none = { lost: [], gained: [], total: 65, rebuilt: 0, done_at_ms: null };
    const replacement = { counted_by: 'descriptors' as const, ...stuck, ...none, ...counts };
    // The earlier estimate, which was not measured, must not be drawn.
    it.healing = { state: 'copying', sentence: '', ranges: 65, done_at_ms: time(99), replacement };
  });
}

/** Returns the forecast for the first 120 s as "second:ranges". */
const drawn = (snapshot: Snapshot) =>
  forecastOf(sceneOf([snapshot]), 'underreplicated', time(120))
    .map(([at, value]) => `${(at - kZero) / 1_000}:${value}`)
    .join(' ');

test('before the death, the line is flat and ends there', () => {
  expect(drawn(leftDead(10, {}))).toBe('10:65 50:65');
  expect(drawn(leftDead(10, { dead_at_ms: null }))).toBe('');
});

test('the line falls only once a rate was measured', () => {
  expect(drawn(leftDead(55, { stage: 'copying' }))).toBe('');
  expect(drawn(leftDead(55, { stage: 'copying' }, { done_at_ms: time(80) }))).toBe('55:65 80:0');
});

test('replicas without a free node stay until the fault ends', () => {
  const some = { done_at_ms: time(80), without_free_node: 44 };
  expect(drawn(leftDead(55, { stage: 'copying' }, some))).toBe('55:65 80:44 300:44 300:0');
  expect(drawn(leftDead(55, { stage: 'nowhere' }))).toBe('55:65 300:65 300:0');
  expect(drawn({ ...leftDead(55, { stage: 'nowhere' }), outlook: [] })).toBe('55:65 120:65');
});

test('a node that returns in time has no death on the axis', () => {
  const snapshot = leftDead(10, { stays_down: false });
  expect(deathsOf(sceneOf([snapshot]))).toEqual([]);
  expect(drawn(snapshot)).toBe('10:65 300:65 300:0');
});

test('a death is on the axis before it happens, and only once after the story has told it', () => {
  const before = sceneOf([leftDead(1, { dead_at_ms: time(305) })]);
  expect(deathsOf(before)).toEqual([time(305)]);
  expect(spanOf(before).to).toBeGreaterThan(time(305));

  const after = leftDead(60, { stage: 'copying' });
  const story = [line(50.2, 'node_dead', 'n2 is declared dead')];
  Object.assign(after.judgement ?? {}, { incident: incident({ story }) });
  expect(deathsOf(sceneOf([after]))).toEqual([time(50.2)]);
});
