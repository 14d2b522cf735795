import { describe, expect, test } from 'vitest';
import { barsOf, namePlaces } from '../src/view/bars';
import { headlineOf, pastHeadline } from '../src/view/headline';
import { figuresOf } from '../src/view/numbers';
import { expectedOf, forecast, wouldLose } from '../src/view/quorum';
import { node } from './fixtures';
import { at, down, kill, kZero, load, outage, rangesOn, sceneOf } from './scenes';

const numbers = (scene: Parameters<typeof figuresOf>[0]) =>
  figuresOf(scene).map(({ label, value, unit, note }) =>
    [`${label}: ${value} ${unit}`.trim(), note].filter(Boolean).join(', '),
  );

describe('the headline', () => {
  const cases: [string, Parameters<typeof sceneOf>[0], string, string][] = [
    [
      'all is well',
      [at(0)],
      'All is well: any one node can fail',
      'All 65 ranges have all their replicas.',
    ],
    [
      'the proof that nothing was lost',
      [at(0, (it) => (it.ledger = { ...kLedger, acknowledged: 18_300, read_back: 18_204 }))],
      'All is well: any one node can fail',
      'No acknowledged write was lost: 18,204 of 18,204 read back.',
    ],
    [
      'lost writes are worse than everything else',
      [at(0, (it) => (it.ledger = { ...kLedger, acknowledged: 9, lost: 1 }))],
      '1 acknowledged write was lost',
      'The database confirmed them, and a later read did not find them.',
    ],
    [
      'one node is down and clients do not notice',
      outage(20),
      'n2 is down, clients are fine',
      'One more node lost would take quorum from 65 ranges. n2 starts again in 40 s.',
    ],
    [
      'ranges without quorum, with the planned end',
      [
        at(14, (it) => {
          it.faults = [kill(2, 0, 60), kill(3, 6, 30)];
          it.faults.forEach((fault) => down(it, fault.node_id as number));
          it.clients = load(7);
          it.ranges_unavailable = 4;
          it.verdict.state = 'unavailable';
        }),
      ],
      '4 of 65 ranges have lost quorum',
      'n2 and n3 are down: 7 % of writes fail until n3 starts again, in 16 s.',
    ],
    [
      'nodes whose old gauges still count ranges that have quorum again',
      [
        at(32, (it) => {
          it.faults = [kill(2, 0, 30, true), kill(3, 6, 40)];
          down(it, 3);
          it.ranges_unavailable = 1;
          it.ranges_underreplicated = 61;
          it.verdict.state = 'settling';
          it.verdict.sentence = 'Settling: nodes report 1 range without quorum';
        }),
      ],
      'n3 is down, checking quorum',
      'Nodes report 1 range without quorum. n3 starts again in 8 s.',
    ],
    [
      'faults that end together, for clients that have errors without a node being down',
      [
        at(1, (it) => {
          it.faults = [2, 3].map((id) => ({ ...kill(id, 0, 60), kind: 'net.latency' }));
          it.clients = load(20);
        }),
      ],
      '20 % of writes fail: latency on n2 and n3',
      'Every range has quorum. n2 and n3 are back to normal in 59 s.',
    ],
    [
      'a paused node that the cluster still calls live',
      [
        at(1, (it) => {
          it.faults = [{ ...kill(3, 0, 60), kind: 'pause' }];
          const n3 = node(it, 3);
          n3.container.state = 'paused';
          n3.liveness.expires_at_ms = it.timestamp + 3_000;
          it.clients = load(20);
        }),
      ],
      'n3 is paused: 20 % of writes fail',
      'The other nodes take over its ranges in 3 s.',
    ],
    [
      'too many silent nodes for the others to take over',
      [
        at(1, (it) => {
          it.faults = [2, 3].map((id) => ({ ...kill(id, 0, 60), kind: 'pause' }));
          for (const id of [2, 3]) node(it, id).container.state = 'paused';
          it.clients = load(100);
        }),
      ],
      'n2 and n3 are paused: 100 % of writes fail',
      'Their ranges wait until they answer. n2 and n3 run again in 59 s.',
    ],
    [
      'a node whose fault has ended, and that does not answer yet',
      [
        at(61, (it) => {
          it.faults = [kill(2, 0, 60, true)];
          down(it, 2);
          Object.assign(node(it, 2).container, { state: 'running', since_ms: it.timestamp - 900 });
          it.ranges_underreplicated = 65;
          it.healing = {
            state: 'waiting',
            sentence: 'n2 is starting',
            ranges: 65,
            done_at_ms: it.timestamp + 4_000,
          };
          it.verdict.state = 'degraded';
          it.verdict.sentence =
            'Available, but one more node lost would take quorum from 65 ranges';
        }),
      ],
      'n2 is starting, clients are fine',
      'One more node lost would take quorum from 65 ranges.',
    ],
    [
      'a node that is back, and suspect for a while as since v23.1',
      [
        at(0, (it) =>
          Object.assign(node(it, 2).liveness, { state: 'suspect', next_state: 'live' }),
        ),
      ],
      'All is well: any one node can fail',
      'All 65 ranges have all their replicas.',
    ],
    [
      'a fault that has had no effect so far',
      [at(1, (it) => (it.faults = [{ ...kill(2, 0, 60), kind: 'net.latency' }]))],
      'Latency on n2: no errors so far',
      'n2 is back to normal in 59 s.',
    ],
    [
      'ranges whose majority is cut off',
      [
        at(9, (it) => {
          it.faults = [{ ...kill(2, 0, 60), kind: 'net.isolate' }];
          node(it, 2).liveness.state = 'suspect';
          it.clients = load(9);
          it.ranges_unavailable = 5;
        }),
      ],
      'n2 is cut off from the rest',
      '5 of 65 ranges have most replicas there: 9 % of writes fail for 51 s more.',
    ],
    [
      'an experiment that clients do not notice',
      [at(1, (it) => (it.experiments = [kRun]))],
      'Rolling restart, step 3 of 4',
      'Waiting for the next step. No client has errors.',
    ],
  ];
  test.each(cases)('%s', (_name, snapshots, title, text) => {
    const headline = headlineOf(sceneOf(snapshots, kRanges));
    expect([headline.title, headline.text]).toEqual([title, text]);
  });

  test('never says that all is well while a number below it does not', () => {
    for (const change of [
      { ranges_unavailable: 1 },
      { ranges_underreplicated: 1 },
      { ranges_unavailable: null },
      { clients: load(1) },
    ])
      expect(headlineOf(sceneOf([at(0, (it) => Object.assign(it, change))])).title).not.toMatch(
        /all is well/i,
      );
  });

  test('a replay says which moment it shows', () => {
    const scene = { ...sceneOf(outage(20)), past: true };
    expect(pastHeadline(scene).title).toBe('At +20 s: n2 is down, clients are fine');
  });
});

describe('the five numbers', () => {
  test('a range without quorum is not known while the exporter settles', () => {
    const settling = at(0, (it) => {
      it.ranges_unavailable = 1;
      it.verdict.state = 'settling';
    });
    expect(numbers(sceneOf([settling]))[2]).toBe('Ranges without quorum: –, not known now');
  });

  test('when all is well', () => {
    expect(numbers(sceneOf([at(0), at(1)]))).toEqual([
      'Writes: 100 per second',
      'Slow writes (p99): 21 ms',
      'Ranges without quorum: 0 of 65',
      'Clients had errors for: 0 s',
      'Can still lose: 1 node',
    ]);
  });

  test('during an outage they are compared with the time before', () => {
    expect(numbers(sceneOf(outage(3)))).toEqual([
      'Writes that fail: 20 %, was 0 %',
      'Slow writes (p99): 48 ms, was 21',
      'Under-replicated ranges: 65 of 65',
      'Clients had errors for: 3 s',
      'Can still lose: 0 nodes',
    ]);
  });

  test('an earlier outage is not what they are compared with', () => {
    const second = (time: number) =>
      at(time, (it) => {
        const isOutage = (time >= 10 && time < 70) || time >= 90;
        if (time >= 90) it.faults = [kill(2, 90, 150)];
        it.clients = isOutage ? load(50, 900) : load(0);
        it.ranges_unavailable = isOutage ? 4 : 0;
      });
    const [clients, speed] = numbers(
      sceneOf(Array.from({ length: 92 }, (_, time) => second(time))),
    );
    expect([clients, speed]).toEqual([
      'Writes that fail: 50 %, was 0 %',
      'Slow writes (p99): 900 ms, was 21',
    ]);
  });

  test('without the probe they say where they come from', () => {
    const off = at(0, (it) => {
      it.clients = { ...load(0), valid: false };
      it.traffic = load(0);
    });
    expect(numbers(sceneOf([off]))[0]).toBe('Statements: 100 per second, by the nodes’ metrics');
  });

  test('what is not known is a dash and not zero', () => {
    const unknown = at(0, (it) => {
      it.clients = { ...load(0), valid: false, reason: 'the probe is off' };
      it.ranges_unavailable = null;
      it.verdict.can_lose_nodes = null;
    });
    const figures = figuresOf(sceneOf([unknown]));
    expect(figures.map((figure) => figure.value)).toEqual(['–', '–', '–', '–', '–']);
    expect(figures[0]?.note).toBe('the probe is off');
  });
});

describe('the bars of the faults', () => {
  const span = { from: kZero, to: kZero + 300_000 };
  const barsOfKills = (...starts: number[]) => {
    const faults = starts.map((from, index) => kill(index + 1, from, from + 5, true));
    return barsOf(sceneOf([at(200, (it) => (it.faults = faults))]), span, () => 60_000);
  };

  test('have rows of their own while their names need them, but not many', () => {
    expect(barsOfKills(0, 100).map((bar) => bar.row)).toEqual([0, 0]);
    expect(barsOfKills(0, 10, 20, 30, 40).map((bar) => bar.row)).toEqual([0, 1, 2, 0, 0]);
  });

  test('do not say which step of a scenario they are', () => {
    const fault = { ...kill(2, 0, 5), experiment: { id: 'e-1', run: 1, step: 1 } };
    const scene = sceneOf([at(1, (it) => (it.faults = [fault]))]);
    expect(barsOf(scene, span, () => 0)[0]?.name).toBe('Kill n2');
  });

  test('have their names where nothing else is, or none', () => {
    const box = (left: number, end: number, name: number, row = 0) => ({ row, left, end, name });
    const places = (...boxes: ReturnType<typeof box>[]) => namePlaces(boxes, 500, 600);
    expect(places(box(0, 100, 80))).toEqual(['inside']);
    expect(places(box(0, 10, 80), box(95, 100, 80))).toEqual(['after', 'after']);
    expect(places(box(0, 10, 80), box(50, 60, 80), box(80, 90, 80))).toEqual([
      'none',
      'none',
      'after',
    ]);
    // Not over the line of now, and not over the name before it.
    expect(places(box(440, 450, 80))).toEqual(['before']);
    expect(places(box(300, 310, 80), box(440, 450, 80))).toEqual(['after', 'none']);
  });
});

describe('the forecast', () => {
  const snapshot = at(10, (it) => {
    it.faults = [kill(2, 0, 60), kill(3, 6, 30)];
    down(it, 2);
    down(it, 3);
  });

  test('says when the planned end of a fault gives quorum back', () => {
    const steps = forecast(snapshot, kRanges)?.map(({ fault, unavailable, underreplicated }) => [
      fault.node_id,
      unavailable,
      underreplicated,
    ]);
    expect(steps).toEqual([
      [3, 0, 2],
      [2, 0, 0],
    ]);
  });

  test('expects the survivors back that are only suspect because the majority is down', () => {
    const suspect = structuredClone(snapshot);
    Object.assign(node(suspect, 1).liveness, { state: 'suspect' });
    expect(forecast(suspect, kRanges)?.at(-1)).toMatchObject({
      unavailable: 0,
      underreplicated: 0,
    });
  });

  test('lets the missing replicas come one after another while they are copied', () => {
    const copied = at(10, (it) => {
      it.faults = [kill(2, 0, 60)];
      down(it, 2);
      it.healing = { state: 'copying', sentence: '', ranges: 2, done_at_ms: kZero + 40_000 };
    });
    const scene = { ...sceneOf([copied]), ranges: kRanges };
    expect(expectedOf(scene)).toEqual([
      { at: kZero + 40_000, values: { underreplicated: 0 }, gradual: true },
      { at: kZero + 60_000, values: { unavailable: 0, underreplicated: 0 } },
    ]);
  });

  test('marks the ranges that would lose their quorum, without those that already have', () => {
    expect(wouldLose(rangesOn('123', '145', '1'), at(0), [1])).toMatchObject([{ id: 3 }]);
    expect(wouldLose(rangesOn('123', '124'), snapshot, [1])).toMatchObject([{ id: 2 }]);
  });

  test('is unknown without the ranges', () => {
    expect(forecast(snapshot, null)).toBeNull();
  });
});

const kRanges = rangesOn('123', '124', '134');
const kLedger = {
  on: true,
  acknowledged: 0,
  refused: 0,
  ambiguous: 0,
  landed: 0,
  absent: 0,
  unresolved: 0,
  lost: 0,
  phantom: 0,
};
const kRun = {
  id: 'e-1',
  name: 'Rolling restart',
  state: 'running' as const,
  reason: '',
  run: 1,
  step: 3,
  steps_total: 4,
  started_at_ms: kZero,
  ended_at_ms: null,
  expect: {
    ranges_without_quorum: 0,
    writes_lost: 0,
    clients_back_within_s: null,
    healed_within_s: null,
  },
};
