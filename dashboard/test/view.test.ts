import { describe, expect, test } from 'vitest';
import { barsOf, namePlaces } from '../src/view/bars';
import { headlineOf } from '../src/view/headline';
import { expectedOf } from '../src/view/lanes';
import { figuresOf } from '../src/view/numbers';
import { sceneOf as sceneAt } from '../src/view/scene';
import { storyOf } from '../src/view/story';
import { at, incident, kill, kZero, line, outage, sceneOf } from './scenes';

const numbers = (scene: Parameters<typeof figuresOf>[0]) =>
  figuresOf(scene).map(({ label, least, value, unit, note }) =>
    [`${label}: ${least ? 'at least ' : ''}${value} ${unit}`.trim(), note]
      .filter(Boolean)
      .join(', '),
  );

/** A replay of second 3, in which n2 is known to be back at second 60. */
function replayed() {
  const story = [line(0, 'fault_began', 'Kill n2'), line(60, 'node_back', 'n2 is back')];
  const end = at(70, (it) => (it.judgement.incident = incident({ story })));
  const { history } = sceneOf([outage(3), end]);
  return sceneAt({ snapshot: outage(3), ranges: null, history, now: kZero + 3_000, past: true });
}

describe('the headline', () => {
  test('is the judge’s, whatever the numbers say', () => {
    const scene = sceneOf([at(0, (it) => (it.ranges_unavailable = 4))]);
    expect(headlineOf(scene)).toMatchObject({ title: 'All is well', sign: '✓' });
  });

  test('of a replay says which moment it shows', () => {
    expect(headlineOf(replayed()).title).toBe('At +3.0 s · n2 is down');
  });

  test('without a judgement is not good news', () => {
    const { judgement, ...old } = at(0);
    expect(judgement).toBeDefined();
    expect(headlineOf(sceneOf([old]))).toMatchObject({ sign: '?', unsure: true });
  });
});

describe('the story', () => {
  const told = (scene: Parameters<typeof storyOf>[0]) =>
    storyOf(scene).map(({ sentence, next, open }) => [sentence, next, open.length]);

  test('ends with what is expected, and knows which faults can be ended', () => {
    expect(told(sceneOf([outage(3)]))).toEqual([
      ['Kill n2', false, 1],
      ['n2 starts again', true, 0],
    ]);
  });

  test('of a replay ends with what came later', () => {
    expect(told(replayed())).toEqual([
      ['Kill n2', false, 0],
      ['n2 is back', true, 0],
    ]);
  });
});

describe('the five numbers', () => {
  test('when all is well', () => {
    expect(numbers(sceneOf([at(0)]))).toEqual([
      'Probe writes: 100 per second',
      'Slow probe writes (p99): 21 ms',
      'Ranges without quorum: 0 of 65',
      'Probe writes failed for: –, no incident so far',
      'Can still lose: 1 node',
    ]);
  });

  test('during an outage', () => {
    expect(numbers(sceneOf([outage(9)]))).toEqual([
      'Probe writes that fail: 20 %',
      'Slow probe writes (p99): 48 ms, was 21',
      'Under-replicated ranges: 65 of 65',
      'Probe writes failed for: 5 s',
      'Can still lose: 0 nodes',
    ]);
  });

  test('a lower bound reads "at least", and the user’s table is named', () => {
    const snapshot = outage(9, (it) => {
      Object.assign(it.judgement, { ranges_without_quorum: 1, at_least: true });
      it.judgement.incident = incident({ at_least: true });
      it.outage = {
        tables_total: 15,
        tables_unavailable: 1,
        tables: ['bank.accounts'],
        system: [],
        probe_table: false,
      };
    });
    expect(numbers(sceneOf([snapshot])).slice(2, 4)).toEqual([
      'Ranges without quorum: at least 1 of 65, in bank.accounts',
      'Probe writes failed for: at least 5 s',
    ]);
  });

  test('after a partition the duration is that of each side', () => {
    const sides = [
      { nodes: [3], where: 'in region us', affected_ms: 28_000 },
      { nodes: [1, 2], where: 'in region eu', affected_ms: 5_000 },
    ];
    const scene = sceneOf([at(0)]);
    Object.assign(scene, { incident: { started_at_ms: kZero, all_clients: { sides } } });
    expect(numbers(scene)[3]).toBe('Probe writes failed for: 28 s in region us, 5 s in region eu');
  });

  test('without the probe they say where they come from', () => {
    const off = at(0, (it) => (it.judgement.clients.source = 'cluster'));
    expect(numbers(sceneOf([off]))[0]).toBe('Statements: 100 per second, by the nodes’ metrics');
  });

  test('what is not known is a dash and not zero', () => {
    const unknown = at(0, (it) => {
      it.judgement.clients = { source: 'none', failed_share: null, rate: null, p99_ms: null };
      it.judgement.ranges_without_quorum = null;
      it.verdict.can_lose_nodes = null;
    });
    expect(figuresOf(sceneOf([unknown])).map(({ value }) => value)).toEqual([
      '–',
      '–',
      '–',
      '–',
      '–',
    ]);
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

test('on the axis, the missing replicas come one after another while they are copied', () => {
  const copied = outage(10, (it) => {
    it.outlook = [
      { at_ms: kZero + 60_000, faults: [], ranges_unavailable: 0, ranges_underreplicated: 2 },
    ];
    it.healing = { state: 'copying', sentence: '', ranges: 2, done_at_ms: kZero + 40_000 };
  });
  expect(expectedOf(sceneOf([copied]))).toEqual([
    { at: kZero + 40_000, values: { underreplicated: 0 }, gradual: true },
    { at: kZero + 60_000, values: { unavailable: 0, underreplicated: 0 } },
  ]);
});
