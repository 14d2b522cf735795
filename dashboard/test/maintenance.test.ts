import { expect, test } from 'vitest';
import type { Maintenance, MaintenanceNode, NodeStage, Snapshot } from '../src/stream/types';
import { restartBarsOf } from '../src/view/maintenance';
import { stateOf, versionsDiffer } from '../src/view/node_state';
import { sceneOf as sceneAt, type Scene } from '../src/view/scene';
import { spanOf, ticksOf } from '../src/view/span';
import { countOf, hopsOf, writesOf } from '../src/view/write';
import { node } from './fixtures';
import { accounts, five } from './map_scenes';
import { at, incident, kZero, sceneOf } from './scenes';

/** `seconds`: when it was reserved, down, back and caught up. */
function turn(id: number, ...seconds: number[]): MaintenanceNode {
  const [began_at_ms = null, down_at_ms = null, back_at_ms = null, caught_up_at_ms = null] =
    seconds.map((one) => kZero + one * 1_000);
  const times = { began_at_ms, down_at_ms, back_at_ms, caught_up_at_ms };
  return { node_id: id, stage: 'none', text: '', ...times };
}

function during(seconds: number, nodes: MaintenanceNode[], more: Partial<Maintenance> = {}) {
  return at(seconds, ({ judgement }) => {
    const words = { title: '', text: '', is_main_story: true };
    judgement.maintenance = { started_at_ms: kZero, ended_at_ms: null, nodes, ...words, ...more };
    judgement.incident = incident({ started_at_ms: kZero + (seconds - 5) * 1_000 });
  });
}

function barsIn(scene: Scene) {
  return restartBarsOf(scene, spanOf(scene), 0).map(({ name, row, from, back, to }) => [
    name,
    row,
    ...[from, back, to].map((time) => (time - kZero) / 1_000),
  ]);
}

function withStage(stage: NodeStage, ...ids: number[]): Snapshot {
  return five((it) => {
    for (const id of ids)
      node(it, id).status = { code: 'live', gone: false, unsure: false, ours: false, stage };
  });
}

test('one snapshot is enough for an axis over the whole maintenance, even after an hour', () => {
  const scene = sceneOf([during(3_600, [turn(1, 0, 2, 6, 20), turn(2, 3_590, 3_595), turn(3)])]);
  expect(ticksOf(spanOf(scene), scene, 8)[0]).toEqual({ at: kZero, name: '0:00' });
  expect(barsIn(scene)).toEqual([
    ['n1', 0, 2, 6, 20],
    ['n2', 0, 3_595, 3_600, 3_600],
  ]);
});

test('an incident that is the main story keeps the axis', () => {
  const scene = sceneOf([during(3_600, [turn(1, 0, 2, 6, 20)], { is_main_story: false })]);
  expect(spanOf(scene).from).toBeGreaterThan(kZero + 3_500_000);
  expect(barsIn(scene)).toEqual([]);
});

test('nodes that restart together get a row each, and a large batch one bar', () => {
  const large = [3, 4, 5, 6].map((id) => turn(id, 20, 20 + id, 30, 40));
  const nodes = [turn(1, 0, 1, 5, 15), turn(2, 0, 2, 6, 15), ...large];
  expect(barsIn(sceneOf([during(50, nodes)]))).toEqual([
    ['n1', 0, 1, 5, 15],
    ['n2', 1, 2, 6, 15],
    ['n3, n4, n5 and n6', 0, 23, 30, 40],
  ]);
});

test('a replay also shows the restarts after its moment', () => {
  const snapshot = during(5, [turn(1, 0, 2), turn(2)]);
  const last = during(200, [turn(1, 0, 2, 6, 20), turn(2, 90, 92, 96, 110)]);
  const { history } = sceneOf([snapshot, last]);
  const scene = sceneAt({ snapshot, history, ranges: null, now: snapshot.timestamp, past: true });
  expect(barsIn(scene).at(-1)).toEqual(['n2', 0, 92, 96, 110]);
});

test('a card shows the stage only while its node serves', () => {
  const one = node(withStage('waiting', 2), 2);
  expect(stateOf(one).word).toBe('Waiting');
  Object.assign(one.status ?? {}, { code: 'down' });
  expect(stateOf(one).word).toBe('Down');
});

test('a version that is not known is no other version', () => {
  expect(versionsDiffer(five((it) => (node(it, 2).version = '')))).toBe(false);
  expect(versionsDiffer(five((it) => (node(it, 2).version = 'v99.1.0')))).toBe(true);
});

test('a follower that catches up is not counted as answering', () => {
  const ranges = accounts();
  const writes = (...ids: number[]) =>
    ranges.ranges.flatMap((range) =>
      writesOf(withStage('catching_up', ...ids), ranges, range, [1, 2, 3, 4, 5]),
    );
  const counts = (...ids: number[]) => writes(...ids).map((write) => countOf(write, 'accounts'));
  expect(counts(3)).toMatchObject([
    {
      title: '2 of 3 replicas respond',
      text: 'a write to accounts commits; n3 may still be behind',
      tone: 'risk',
    },
  ]);
  const hops = writes(3).flatMap((write) => hopsOf(write, [], five()));
  expect(hops.map((hop) => hop.text)).toEqual(['forwards', 'may lag', 'replicates']);
  expect(counts(3, 4)[0]?.text).toContain('n3 and n4 may still be behind');
  expect(counts(5)[0]?.title).toBe('3 of 3 replicas respond');
});
