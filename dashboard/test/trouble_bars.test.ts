import { expect, test } from 'vitest';
import { History } from '../src/stream/history';
import type { Snapshot, StoryLine } from '../src/stream/types';
import { sceneOf } from '../src/view/scene';
import { absencesOf } from '../src/view/trouble_bars';
import { node } from './fixtures';
import { at, incident, kZero } from './scenes';

/** Returns a snapshot of an exporter that has seen n2 gone since `from`, and back since `to`. */
function lost(second: number, from: number, to?: number): Snapshot {
  const line = (code: StoryLine['code'], when: number): StoryLine => {
    const rest = { sentence: '', faults: [], count: null };
    return { code, at_ms: kZero + when * 1_000, nodes: [2], tone: 'hurt', ...rest };
  };
  const story = [line('node_gone', from), ...(to ? [line('node_back', to)] : [])];
  return at(second, (it) => {
    it.judgement.incident = { ...incident(), id: `i-${from}`, closed_at_ms: null, story };
    const status = { code: 'down', gone: true, unsure: false, ours: false } as const;
    if (!to) node(it, 2).status = { ...status, gone_since_ms: kZero + from * 1_000 };
  });
}

function barsAfter(...snapshots: Snapshot[]): string[] {
  const history = new History();
  for (const one of snapshots) history.add(one);
  const snapshot = snapshots.at(-1) as Snapshot;
  const now = snapshot.timestamp;
  const scene = sceneOf({ snapshot, history, now, ranges: null, past: false });
  return absencesOf(scene, { from: kZero, to: now }).map(
    ({ name, from, to }) => `${name}: ${(from - kZero) / 1_000} to ${(to - kZero) / 1_000}`,
  );
}

test('a restart of the exporter neither splits an absence, nor begins it anew', () => {
  const before = [lost(2, 2), lost(10, 2), lost(60, 60)];
  expect(barsAfter(...before, lost(62, 60))).toEqual(['n2 down for 1:00: 2 to 62']);
  expect(barsAfter(...before, lost(70, 60, 65))).toEqual(['Loss of n2: 2 to 65']);
});

test('a node that returns while no exporter runs is lost until it was last seen so', () => {
  const before = [lost(2, 2), lost(10, 2), at(60)];
  expect(barsAfter(...before)).toEqual(['Loss of n2: 2 to 10']);
  expect(barsAfter(...before, lost(200, 200))).toEqual([
    'Loss of n2: 2 to 10',
    'n2 down for 0:00: 200 to 200',
  ]);
});
