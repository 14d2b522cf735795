import { expect, test } from 'vitest';
import type { ExperimentOrder } from '../src/api/chaos_api';
import type { Experiment } from '../src/stream/types';
import { barsOf } from '../src/view/bars';
import { checksOf } from '../src/view/expectations';
import type { Run } from '../src/view/run';
import { spanOf } from '../src/view/span';
import { at, kill, kZero, load, sceneOf } from './scenes';

const kDefinition: ExperimentOrder = {
  name: 'Two kills',
  steps: [
    { faults: [{ kind: 'kill', node_id: 1, duration_s: 20 }], wait_s: 20 },
    { faults: [{ kind: 'kill', node_id: 2, duration_s: 20 }] },
  ],
};

/** n1 is down from 0 to 20 s and n2 from 40 to 60 s. Half of the writes fail for `dipS` each time. */
function runAt(until: number, dipS = 5) {
  const snapshots = Array.from({ length: until + 11 }, (_, index) => index - 10).map((second) =>
    at(second, (it) => {
      if (second < 0) return;
      const starts = [0, 40].filter((from) => from <= second);
      it.faults = starts.map((from, index) => {
        const experiment = { id: 'e-1', run: 1, step: index + 1 };
        return { ...kill(index + 1, from, from + 20, second >= from + 20), experiment };
      });
      it.clients = load(second % 40 < dipS && second < 60 ? 50 : 0);
      it.ranges_underreplicated = second % 40 < 22 && second < 62 ? 65 : 0;
      const experiment: Experiment = {
        id: 'e-1',
        name: 'Two kills',
        state: second < 60 ? 'running' : 'done',
        reason: '',
        run: 1,
        step: starts.length,
        steps_total: 2,
        started_at_ms: kZero,
        ended_at_ms: second < 60 ? null : kZero + 60_000,
        expect: {
          ranges_without_quorum: 0,
          writes_lost: null,
          clients_back_within_s: 10,
          healed_within_s: 30,
        },
      };
      it.experiments = [experiment];
    }),
  );
  return sceneOf(snapshots, null, kDefinition);
}

const seconds = (time: number | null) => (time === null ? null : (time - kZero) / 1_000);
function checksAt(until: number, dipS?: number) {
  const scene = runAt(until, dipS);
  return checksOf(scene.run as Run, scene).map(({ state, due }) => [state, seconds(due)]);
}

test('the steps that are to come are on the axis, where they are expected', () => {
  const scene = runAt(3);
  const bars = barsOf(scene, spanOf(scene), () => 0);
  expect(
    bars.map(({ name, state, from, to }) => [name, state, seconds(from), seconds(to)]),
  ).toEqual([
    ['Kill n1', 'open', 0, 20],
    ['Kill n2', 'planned', 40, 60],
  ]);
});

test('a run is one incident, however long its pauses are', () => {
  expect(runAt(39).incident).toMatchObject({ start: kZero, end: null });
  expect(runAt(90).incident).toMatchObject({ start: kZero, end: kZero + 62_000 });
});

test('expectations say by when they are due, and whether they have held', () => {
  expect(checksAt(3)).toEqual([
    ['held', null],
    ['open', 10],
    ['open', 90],
  ]);
  expect(checksAt(70)).toEqual([
    ['held', null],
    ['held', 50],
    ['held', 90],
  ]);
});

test('clients must be back in time after each fault', () => {
  expect(checksAt(47, 9)[1]).toEqual(['open', 50]);
  expect(checksAt(30, 12)[1]).toEqual(['broken', 10]);
});
