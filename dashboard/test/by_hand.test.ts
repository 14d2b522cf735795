import { expect, test } from 'vitest';
import type { Report, ReportedFault, ReportEntry } from '../src/api/exporter_api';
import { draftOf } from '../src/state/scenario_draft';
import { expectationsOf, seriesOf, stepsOf } from '../src/view/by_hand';
import { deskWith, healthySnapshot, json } from './fixtures';

function fault(kind: string, id: number, fromS: number, toS: number, more = {}): ReportedFault {
  const times = {
    started_at_ms: fromS * 1_000,
    active_at_ms: fromS * 1_000,
    ended_at_ms: toS * 1_000,
    planned_end_ms: (fromS + 300) * 1_000,
  };
  return { kind, node_id: id, target: `db${id}`, ...times, ...more } as ReportedFault;
}

const seen: Report = {
  healed_at_ms: 50_000,
  closed_at_ms: 60_000,
  unseen: [],
  times: { clients_back_ms: 6_000 },
  ranges: { without_quorum_max: 0 },
  writes: { acknowledged: 9, lost: 0, read_back: true },
  faults: [fault('kill', 1, 0, 20, { id: 'f-1' })],
};

test('faults keep their order, their overlap, their parameters and the time that they lasted', () => {
  const parameters = { latency_ms: 100 };
  const faults = [
    fault('restart', 1, 90, 95),
    fault('stop', 1, 0, 20, { parameters: { grace_s: 30 } }),
    fault('net.latency', 2, 8, 40, { parameters }),
    fault('net.latency', 3, 8, 40, { parameters }),
    fault('kill', 2, 50, 51, { active_at_ms: undefined }),
  ];
  expect(stepsOf(faults, healthySnapshot())).toEqual([
    {
      faults: [
        { kind: 'stop', node_id: 1, duration_s: 20, grace_s: 19 },
        {
          kind: 'net.latency',
          select: { node_ids: [2, 3], mode: 'all' },
          after_s: 8,
          duration_s: 32,
          latency_ms: 100,
        },
      ],
      until: 'healed',
    },
    { faults: [{ kind: 'restart', node_id: 1, duration_s: 300 }] },
  ]);
});

test('what was met is expected, with a margin', () => {
  expect(expectationsOf([{ ...seen, healed_at_ms: null }, seen], [], false)).toEqual({
    ranges_without_quorum: 0,
    writes_lost: 0,
    clients_back_within_s: 40,
    healed_within_s: 120,
  });
});

test('what one report did not meet, or did not see, is not expected', () => {
  const unmet = {
    ...seen,
    healed_at_ms: null,
    writes: null,
    times: { clients_back_ms: null },
    ranges: { without_quorum_max: 3 },
  };
  const unseen: Report = {
    ...seen,
    unseen: [{ what: 'everything', from_ms: 0, to_ms: 9, sentence: '' }],
  };
  for (const other of [unmet, unseen]) expect(expectationsOf([seen, other], [], false)).toEqual({});
});

test('a run of a scenario or a long pause ends a series of faults', () => {
  const at = (minute: number, experiment?: string) =>
    ({ started_at_ms: minute * 60_000, ended_at_ms: minute * 60_000, experiment }) as ReportEntry;
  expect(seriesOf([at(50, 'run'), at(40), at(30), at(5)])).toEqual([at(30), at(40)]);
  expect(seriesOf([at(40), at(39, 'run'), at(38)])).toEqual([at(40)]);
});

test('a fault without an effect is left out, with a note', async () => {
  const idle = {
    ...seen.faults[0],
    id: 'f-2',
    kind: 'client.reset',
    doubt: 'no client was connected',
  };
  const answers: Record<string, unknown> = {
    'reports/r-1': { ...seen, faults: [...seen.faults, idle] },
    'experiment-plans': { steps: [] },
  };
  const fetcher = async (url: string) =>
    json(200, answers[/v1\/([^?]*)/.exec(url)?.[1] ?? ''] ?? {});
  const { desk, controls } = deskWith(null, fetcher as typeof fetch);
  expect(await draftOf(desk, controls.api, ['r-1'], healthySnapshot())).toMatchObject({
    scenario: { title: 'Kill n1' },
    warnings: ['A fault that had no effect is left out: no client was connected.'],
  });
});

test('a saved scenario gives no consent, whatever the plan needs', async () => {
  const risks = [{ kind: 'quorum_loss', needs_acceptance: true }];
  const answers: Record<string, unknown> = {
    'reports/r-1': { ...seen, closed_at_ms: 1 },
    'experiment-plans': { steps: [{ plan: { risks } }] },
  };
  const fetcher = async (url: string) =>
    json(200, answers[/v1\/([^?]*)/.exec(url)?.[1] ?? ''] ?? fault('kill', 1, 0, 20));
  const { desk, controls } = deskWith(null, fetcher as typeof fetch);
  const draft = await draftOf(desk, controls.api, ['r-1'], healthySnapshot());
  expect(draft).toMatchObject({ isComplete: true });
  expect(draft).not.toHaveProperty('scenario.accept');
});
