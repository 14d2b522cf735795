import { describe, expect, test } from 'vitest';
import type { ClientLoad, Fault, Ranges, Snapshot } from '../src/stream/types';
import { clientsAt, cracksOf, regionsOf } from '../src/view/map';
import { figuresOf } from '../src/view/numbers';
import { briefOf, type Line } from '../src/view/story';
import { looksOf, summaryOf, tellingTable, worstRange } from '../src/view/tables';
import { wiresOf } from '../src/view/wires';
import { countOf, hopsOf, writesOf, type Write } from '../src/view/write';
import { node } from './fixtures';
import { accounts, five, side, split } from './map_scenes';
import { down, incident, kill, line, rangesOn, sceneOf } from './scenes';

const kOrder = [1, 2, 3, 4, 5];

function writes(snapshot: Snapshot, ranges: Ranges): Write[] {
  const range = worstRange(ranges, 'bank.accounts');
  return range ? writesOf(snapshot, ranges, range, kOrder) : [];
}
const counts = (snapshot: Snapshot, ranges: Ranges) =>
  writes(snapshot, ranges).map((write) => {
    const { title, text } = countOf(write, 'accounts');
    return `${title}: ${text}`;
  });
const path = (snapshot: Snapshot, ranges: Ranges, beyond: number[] = []) =>
  writes(snapshot, ranges).map((write) =>
    hopsOf(write, beyond, snapshot)
      .map(({ from, text, delay, to }) => `${from} ${text}${delay && ` ${delay}`} ${to ?? 'cut'}`)
      .join(', '),
  );
const unsure = () =>
  five(({ judgement }) => {
    Object.assign(judgement?.writes?.[0] ?? {}, { with_quorum: 'unsure' });
    Object.assign(judgement ?? {}, { tables_with_quorum: 'unknown' });
  });
const without = (...ids: number[]) => five((it) => ids.forEach((id) => down(it, id)));

describe('the large number of writes that fail', () => {
  const shown = (snapshot: Snapshot) => {
    Object.assign(snapshot.judgement ?? {}, { incident: incident() });
    const [, , clients] = figuresOf(sceneOf([snapshot]));
    return [`${clients?.value} ${clients?.unit}`, clients?.note];
  };

  test('is that of all clients, with where they fail', () => {
    const snapshot = five(split);
    const all_clients = { failed_share: 0.4, where: 'all in region us' };
    Object.assign(snapshot.judgement ?? {}, { all_clients });
    expect(shown(snapshot)).toEqual(['40 %', 'all in region us']);
    expect(sceneOf([snapshot]).history.column('failing').at(-1)).toBe(40);
  });
});

describe('a write', () => {
  test('goes from a node without a copy to the leaseholder, and on to the others', () => {
    expect(path(five(), accounts())).toEqual(['1 forwards 2, 2 replicates 3, 2 replicates 4']);
    expect(counts(five(), accounts())).toEqual([
      '3 of 3 replicas respond: a write to accounts commits',
    ]);
  });

  test('is not called committed until the new leaseholder is known', () => {
    const ranges = accounts({ state: 'underreplicated', leaseholder: 2 });
    expect(counts(without(2), ranges)).toEqual([
      '2 of 3 replicas respond: the leaseholder is not known',
    ]);
  });

  test('waits without quorum, and has no leaseholder', () => {
    const ranges = accounts({ state: 'unavailable', leaseholder: 4 });
    expect(counts(without(2, 3), ranges)).toEqual([
      '1 of 3 replicas responds: a write to accounts waits',
    ]);
    expect(writes(without(2, 3), ranges)[0]?.leaseholder).toBeNull();
    expect(path(without(2, 3), ranges)).toEqual(['1 forwards 4']);
  });

  test.each<[string, Snapshot, Ranges]>([
    ['the ranges are behind the snapshot', without(3), accounts()],
    ['the exporter doubts the ranges', five(), { ...accounts(), reason: 'they are old' }],
    ['the judge is not sure', unsure(), accounts()],
    ['the judge says nothing', five((it) => delete it.judgement?.writes), accounts()],
  ])('is no good news while %s', (_, snapshot, ranges) => {
    expect(writes(snapshot, ranges)[0]?.outcome).toBe('unsure');
  });

  test('has a path and a count on each side of a partition', () => {
    const ranges = accounts({ state: 'underreplicated' });
    expect(counts(five(split), ranges)).toEqual([
      '2 of 3 replicas respond: the write commits',
      '1 of 3 replicas responds: the write waits',
    ]);
    expect(path(five(split), ranges, kOrder)).toEqual([
      '1 forwards 2, 2 replicates 3, 2 no response cut',
      '5 forwards 4',
    ]);
    const apart = writes(five(split), ranges).map((write) => countOf(write, 'accounts', true).text);
    expect(apart).toEqual([
      'the write through the majority side commits',
      'the write through region us waits',
    ]);
  });

  test('waits on a small side that still serves other ranges, if the large side commits', () => {
    const partly = five((it) => split(it, 'partly'));
    const outcomes = (ranges: Ranges) => writes(partly, ranges).map((write) => write.outcome);
    expect(outcomes(accounts({ state: 'underreplicated' }))).toEqual(['commits', 'waits']);
    const theirs = accounts({ replicas: [3, 4, 5], state: 'unavailable' });
    expect(outcomes(theirs)).toEqual(['waits', 'unsure']);
  });

  test('names the delay on the arrows that a fault slows, and on no others', () => {
    const slowed = (more: Partial<Fault>) => {
      const fault: Fault = { ...kill(2, 0, 60), kind: 'net.latency', delay_ms: 100, ...more };
      const snapshot = five((it) => {
        it.faults = [fault];
        for (const one of it.nodes) one.container.name = `crdb-${one.node_id}`;
      });
      return path(snapshot, accounts())[0];
    };
    expect(slowed({ node_id: 4 })).toBe('1 forwards 2, 2 replicates 3, 2 replicates +100 ms 4');
    expect(slowed({ peers: ['crdb-3'] })).toBe(
      '1 forwards 2, 2 replicates +100 ms 3, 2 replicates 4',
    );
    expect(slowed({ delay_ms: 0 })).not.toContain('ms');
    expect(slowed({ state: 'reverted' })).not.toContain('ms');
  });

  test('with two replicas on the small side waits on both', () => {
    const ranges = accounts({ replicas: [3, 4, 5], state: 'unavailable' });
    expect(writes(five(split), ranges).map((write) => write.outcome)).toEqual(['waits', 'waits']);
  });

  test('counts voters only, of the range that is worst off', () => {
    const ranges = rangesOn('123', '2345');
    Object.assign(ranges.ranges[1] ?? {}, { voters: [2, 3, 4], state: 'moving' });
    expect(writes(five(), ranges)[0]?.voters).toEqual([2, 3, 4]);
  });
});

describe('the map', () => {
  test('sorts nodes by region and zone, also those without a locality', () => {
    const { nodes } = five((it) => {
      node(it, 1).locality = 'region=us,zone=us-b';
      node(it, 3).locality = '';
    });
    const zones = regionsOf(nodes).flatMap((region) => region.zones);
    expect(zones.map((zone) => `${zone.name} ${zone.nodes}`)).toEqual([
      'us-a 4',
      'us-b 1,5',
      'eu-b 2',
      ' 3',
    ]);
  });

  test('has a fault line on both sides of a node that is cut off alone', () => {
    const sides = [side('', [1, 3, 5], 'serves'), side('n2', [2], 'refuses')];
    expect(cracksOf(kOrder, sides).join(' ')).toBe('1,2 2,3');
  });

  test('runs a long hop around a short one', () => {
    const ground = {
      middle: (id: number) => id * 150,
      cardWidth: 140,
      top: 30,
      floor: 80,
      cut: 0,
      em: 13,
    };
    const hops = writes(five(), accounts()).flatMap((write) => hopsOf(write, [], five()));
    const heights = wiresOf(hops, ground).map(({ label }) => label.y);
    const [toLeader, toNear, toFar] = heights as [number, number, number];
    expect(toLeader).toBe(toNear);
    expect(toFar).toBeGreaterThan(toNear);
    expect(toFar).toBeLessThanOrEqual(ground.floor);
  });

  test("lists the user's tables, and calls none available that is not judged", () => {
    const ranges = accounts();
    for (const name of ['system', 'faultline_probe.ledger'])
      ranges.tables.push(...accounts().tables.map((table) => ({ ...table, name })));
    const states = (all: Ranges) => looksOf(five(), all).map((one) => `${one.short} ${one.state}`);
    expect(states(ranges)).toEqual(['accounts available']);
    expect(states({ ...ranges, reason: 'old' })).toEqual(['accounts unknown']);
    expect(looksOf(unsure(), ranges)[0]?.state).toBe('unknown');
    expect(looksOf(five(split), ranges)[0]?.state).toBe('one_side');
  });

  test('calls all tables available only if the judge does, and else lists those that stopped', () => {
    const summary = (snapshot: Snapshot, ranges = accounts()) =>
      summaryOf(looksOf(snapshot, ranges), snapshot);
    expect(summary(five())).toMatchObject({ text: 'The table is available', tone: 'good' });
    expect(summary(unsure())).toMatchObject({ text: 'Cannot tell which tables are available' });
    expect(summary(five(split)).text).toBe('The table works in region eu only');
    expect(summary(without(2, 3), accounts({ state: 'unavailable' }))).toMatchObject({
      text: '1 of 1 table unavailable',
      stopped: [{ name: 'bank.accounts' }],
    });
  });

  test('stays with a table that was rebuilt, while others still lack a copy', () => {
    const ranges = accounts({ rebuilt_on: [4] });
    const { tables } = accounts({ state: 'underreplicated' });
    ranges.tables.push(...tables.map((table) => ({ ...table, name: 'bank.cards' })));
    expect(tellingTable(five(), ranges)).toBe('bank.accounts');
  });

  test("shows the judge's word for the clients of a node, whatever the last second was", () => {
    const snapshot = five((it) => {
      node(it, 1).clients = { valid: true, rate: 4, errors: 0, p50_ms: 2 } as ClientLoad;
      const clients = { code: 'some_fail', failed_share: 0.667, left_out: false };
      Object.assign(node(it, 1).status ?? {}, { clients });
      delete node(it, 2).status;
    });
    expect(clientsAt(node(snapshot, 1), snapshot).text).toBe('67 % fail');
    expect(clientsAt(node(snapshot, 2), snapshot).text).toBe('not measured');
  });

  test('shows a fault of clients at the clients of its node, with what it has hit', () => {
    const snapshot = five((it) => {
      const hits = { connections: 2, commits: 3 };
      it.faults = [
        { ...kill(1, 0, 60), kind: 'client.ambiguous', hits },
        { ...kill(2, 0, 60), kind: 'client.reset' },
      ];
    });
    const texts = [1, 2].map((id) => clientsAt(node(snapshot, id), snapshot).text);
    expect(texts).toEqual(['3 replies lost', 'none hit yet']);
    expect(clientsAt(node(snapshot, 3), snapshot).state).not.toBe('did');
  });
});

describe('the brief story', () => {
  const told = (...codes: Line['code'][]): Line[] =>
    codes.map((code, second) => ({ ...line(second, code, ''), next: false, open: [] }));
  const kKill: Line['code'][] = [
    'fault_began',
    'node_gone',
    'replicas_missing',
    'quorum_lost',
    'clients_fail',
    'clients_fail',
    'fault_ended',
    'node_back',
    'quorum_back',
    'clients_back',
    'replicas_back',
  ];

  test('has at most 8 lines, and one result for an earlier cause', () => {
    const brief = briefOf(told(...kKill, ...kKill)).map((one) => one.code);
    expect(brief.join(' ')).toBe(
      'fault_began quorum_lost fault_began quorum_lost clients_fail quorum_back clients_back replicas_back',
    );
  });

  test('keeps a node that is gone without a fault', () => {
    const lines = told(...kKill, ...kKill).map((one) => ({
      ...one,
      nodes: one.code === 'node_gone' ? [1] : [2],
    }));
    expect(briefOf(lines).map((one) => one.code)).toContain('node_gone');
  });

  test('never leaves out a lost write, however long ago', () => {
    const lines = told('fault_began', 'writes_lost', ...Array(9).fill(kKill).flat());
    expect(briefOf(lines).map((one) => one.code)).toContain('writes_lost');
    expect(briefOf(lines)).toHaveLength(8);
  });
});
