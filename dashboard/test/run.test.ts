import { expect, test } from 'vitest';
import type { ExperimentOrder } from '../src/api/chaos_api';
import type { Experiment } from '../src/stream/types';
import { barsOf } from '../src/view/bars';
import { plannedRows } from '../src/view/scenario_rows';
import { spanOf } from '../src/view/span';
import { at, incident, kill, kZero, sceneOf } from './scenes';

const kDefinition: ExperimentOrder = {
  name: 'Two kills',
  steps: [
    { faults: [{ kind: 'kill', node_id: 1, duration_s: 20 }], wait_s: 20 },
    { faults: [{ kind: 'kill', node_id: 2, duration_s: 20 }] },
  ],
};

/** n1 is down from 0 to 20 s and n2 from 40 to 60 s. */
function runAt(until: number, definition = kDefinition) {
  const snapshots = Array.from({ length: until + 11 }, (_, index) => index - 10).map((second) =>
    at(second, (it) => {
      if (second < 0) return;
      const starts = [0, 40].filter((from) => from <= second);
      it.faults = starts.map((from, index) => {
        const experiment = { id: 'e-1', run: 1, step: index + 1 };
        return { ...kill(index + 1, from, from + 20, second >= from + 20), experiment };
      });
      it.judgement.incident = incident({ id: 'e-1.1' });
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
  return sceneOf(snapshots, null, definition);
}

const seconds = (time: number | null) => (time === null ? null : (time - kZero) / 1_000);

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

test('a run that is over is shown with its incident', () => {
  expect(runAt(70).run?.experiment.state).toBe('done');
});

test('a step that only waits is listed, and has no bar', () => {
  const steps = [...kDefinition.steps.slice(0, 1), { wait_s: 30, until: 'healed' as const }];
  const scene = runAt(3, { ...kDefinition, steps });
  expect(scene.run?.steps.map(({ name, state }) => [name, state])).toEqual([
    ['Kill n1', 'open'],
    ['Wait 30 s, then until healed', 'planned'],
  ]);
  expect(barsOf(scene, spanOf(scene), () => 0)).toHaveLength(1);
});

const kStaggered: ExperimentOrder = {
  name: 'Three in a row',
  steps: [
    {
      faults: [
        { kind: 'kill', node_id: 1, duration_s: 20 },
        { kind: 'pause', node_id: 2, duration_s: 20, after_s: 10 },
        { kind: 'kill', select: { mode: 'random', count: 2 }, duration_s: 5, after_s: 30 },
      ],
    },
  ],
};

test('a step names its staggered faults before it begins, and until the last has begun', () => {
  expect(plannedRows(kStaggered, runAt(0).snapshot)[0]?.text).toBe(
    'Kill n1 for 20 s. Pause n2 for 20 s, starting 10 s into the step. ' +
      'Kill 2 nodes for 5 s, starting 30 s into the step',
  );
  // At 25 s the only fault that has begun is over, and the step is not.
  for (const second of [3, 25]) {
    const step = runAt(second, kStaggered).run?.steps[0];
    expect([step?.name, step?.state, seconds(step?.to ?? null)]).toEqual([
      'Kill n1, Pause n2 and Kill 2 nodes',
      'open',
      35,
    ]);
  }
});
