import { readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { describe, expect, test } from 'vitest';
import { fieldProblem, kFaults, orderOf, type Draft } from '../src/view/catalogue';
import { kStartView, readAddress, writeAddress } from '../src/view/address';
import { shortened } from '../src/components/cluster/grid_paint';
import { countsOf, gridOf, rowsOf } from '../src/view/grid';
import { kNoMarks } from '../src/view/marks';
import { placeNames, placesOf, toggled } from '../src/view/places';
import type { Node } from '../src/stream/types';
import { fixtureSnapshot } from './fixtures';
import { at, down, rangesOn } from './scenes';

function nodes(count: number, zones: string[]): Node[] {
  const [template] = fixtureSnapshot().nodes as [Node];
  return Array.from({ length: count }, (_, index) => {
    const [region, zone] = (zones[index % zones.length] ?? '').split('-');
    return { ...template, node_id: index + 1, locality: `region=${region},zone=${zone}` };
  });
}

describe('the rows', () => {
  const kZones = ['eu-a', 'eu-b', 'us-a'];
  test('are nodes, in large clusters zones, and with many zones regions', () => {
    expect(rowsOf(nodes(5, kZones)).map((row) => row.name)).toEqual(['n1', 'n2', 'n4', 'n5', 'n3']);
    expect(rowsOf(nodes(60, kZones)).map((row) => [row.name, row.nodes.length])).toEqual([
      ['eu-a', 20],
      ['eu-b', 20],
      ['us-a', 20],
    ]);
    const many = Array.from({ length: 40 }, (_, index) => `r${index % 4}-z${index}`);
    expect(rowsOf(nodes(200, many))).toHaveLength(4);
  });

  test('are groups of nodes without localities', () => {
    const all = nodes(200, ['-']).map((node) => ({ ...node, locality: '' }));
    expect(rowsOf(all).map((row) => row.name)).toContain('n1–n20');
  });
});

describe('the grid', () => {
  const snapshot = at(0, (it) => down(it, 2));
  const rows = rowsOf(snapshot.nodes);
  const none = kNoMarks;

  test('has a column for each range while there is room', () => {
    const grid = gridOf(
      snapshot,
      rangesOn('123', '13'),
      rows,
      100,
      new Map([[2, 'bank.accounts']]),
    );
    const [first, second] = grid.tables[0]?.columns ?? [];
    expect(first?.cells.map((cell) => [cell.replicas, cell.live, cell.leases])).toEqual([
      [1, 1, 1],
      [1, 0, 0],
      [1, 1, 0],
    ]);
    expect([first?.marked, second?.marked]).toEqual([false, true]);
  });

  test('tells the replicas that do not vote from the others', () => {
    const ranges = rangesOn('123');
    ranges.ranges[0]!.voters = [1, 2];
    const cells = gridOf(snapshot, ranges, rows, 100, none).tables[0]?.columns[0]?.cells;
    expect(cells?.map((cell) => cell.nonVoters ?? 0)).toEqual([0, 0, 1]);
  });

  test('does not show the leases that a node had before it was restarted', () => {
    const restarted = at(9, (it) => (it.nodes[0]!.started_at_ms = it.timestamp));
    const grid = gridOf(restarted, rangesOn('123'), rows, 100, none);
    expect(grid.tables[0]?.columns[0]?.cells[0]).toMatchObject({ live: 1, leases: 0 });
  });

  test('says to screen readers what is unknown', () => {
    const settling = at(0, (it) => (it.judgement.ranges_without_quorum = null));
    expect(countsOf(at(0), rangesOn('123'))).toEqual([['bank.accounts', ['1', '0', '0']]]);
    expect(countsOf(settling, rangesOn('123'))[0]?.[1]).toEqual(['1', '0', 'unknown']);
  });

  test('cuts the names of tables that have no room', () => {
    const short = (room: number) => shortened('bank.accounts', room, (text) => text.length);
    expect([13, 9, 6, 3].map(short)).toEqual(['bank.accounts', 'accounts', 'accou…', '']);
  });

  test('one lost range among thousands still shows', () => {
    const ranges = rangesOn(...Array<string>(1_000).fill('123'));
    ranges.ranges[500]!.state = 'unavailable';
    const grid = gridOf(snapshot, ranges, rows, 100, none);
    expect([grid.columns, grid.per]).toEqual([100, 10]);
    const red = (list = grid) => list.tables[0]?.columns.filter((column) => column.unavailable);
    expect(red()).toHaveLength(1);
    const [table] = ranges.tables;
    const sums = { ...ranges, ranges: [], tables: [{ ...table!, ranges: 1e6, unavailable: 1 }] };
    expect(red(gridOf(snapshot, sums, rows, 100, none))).toHaveLength(1);
    const planned = gridOf(snapshot, sums, rows, 100, new Map([[7, 'bank.accounts']]));
    expect(planned.tables[0]?.columns.filter((column) => column.marked)).toHaveLength(1);
  });
});

describe('a fault that is being put together', () => {
  const draft: Draft = {
    kind: 'kill',
    nodes: [2],
    role: null,
    peers: [],
    fields: {},
    durationS: 60,
  };
  const all = [1, 2, 3];

  test('becomes an order for chaosd', () => {
    expect(orderOf(draft, all)).toEqual({ kind: 'kill', node_id: 2, duration_s: 60 });
    expect(orderOf({ ...draft, nodes: [1, 2] }, all)).toMatchObject({
      select: { node_ids: [1, 2], mode: 'all' },
    });
    expect(orderOf({ ...draft, kind: 'net.partition' }, all)).toMatchObject({ peers: [1, 3] });
    expect(orderOf({ ...draft, kind: 'net.loss', fields: { percent: 5 } }, all)).toMatchObject({
      percent: 5,
    });
    expect(orderOf({ ...draft, nodes: [] }, all)).toBeNull();
    const role = { role: 'leaseholder', table: 'bank.accounts' } as const;
    const fields = { jitter_ms: null, path: 'sql' };
    expect(orderOf({ ...draft, kind: 'net.latency', nodes: [], role, fields }, all)).toEqual({
      kind: 'net.latency',
      select: { ...role, mode: 'one' },
      duration_s: 60,
      latency_ms: 100,
      path: 'sql',
    });
  });

  test('names the parameter that is out of its limits', () => {
    const loss: Draft = { ...draft, kind: 'net.loss', fields: { percent: 101 } };
    expect(fieldProblem(loss)).toBe('Loss must be an integer, 1 to 100 %.');
    for (const { kind } of kFaults) expect(fieldProblem({ ...draft, kind })).toBeNull();
  });

  test('can have every parameter of chaosd, within its limits', () => {
    type Property = { minimum?: number; maximum?: number; enum?: unknown[] };
    const api = load(readFileSync('../schema/chaos-api.yaml', 'utf8')) as {
      components: { schemas: { FaultRequest: { properties: Record<string, Property> } } };
    };
    const { properties } = api.components.schemas.FaultRequest;
    const fields = kFaults.flatMap((entry) => entry.fields);
    const choices = kFaults.flatMap((entry) => entry.choices);
    // The form orders no steps, which alone have after_s.
    const own = ['kind', 'target', 'node_id', 'select', 'duration_s', 'peers', 'after_s'];
    expect(new Set([...own, ...[...fields, ...choices].map((one) => one.name)])).toEqual(
      new Set(Object.keys(properties)),
    );
    for (const { name, min, max } of fields) {
      const { minimum, maximum = max } = properties[name] as Property;
      // Kinds that share a parameter may begin at different values. The schema has the lowest.
      const lowest = Math.min(
        min,
        ...fields.filter((one) => one.name === name).map((one) => one.min),
      );
      expect([name, lowest, max]).toEqual([name, minimum, maximum]);
    }
    for (const { name, options } of choices)
      expect(new Set([...Object.keys(options), null])).toEqual(new Set(properties[name]?.enum));
  });

  test('zones and regions add all their nodes, or take them away', () => {
    const { zones, regions } = placesOf(nodes(6, ['eu-a', 'eu-b', 'us-a']));
    expect(zones.map((zone) => zone.name)).toEqual(['eu-a', 'eu-b', 'us-a']);
    expect(toggled([6], regions[0]!)).toEqual([1, 2, 4, 5, 6]);
    expect(toggled([1, 2, 4, 5, 6], regions[0]!)).toEqual([6]);
  });
});

test('many nodes are named by their zones', () => {
  const all = nodes(15, ['eu-a', 'eu-b', 'us-a']);
  const [zone] = placesOf(all).zones;
  expect(placeNames(all, [5, 1])).toBe('n1 and n5');
  expect(placeNames(all, [3, ...(zone?.nodes ?? [])])).toBe('zone eu-a and n3');
});

test('the address keeps the view, and ignores what makes no sense', () => {
  const view = {
    tab: 'operate' as const,
    panel: 'node' as const,
    nodes: [3],
    fault: 'net.loss' as const,
    pane: 'manual' as const,
    scenario: 'Lose a zone, twice',
    reports: ['f-1', 'f-2'],
    at: 1_795_423_340_000,
    span: { from: 1, to: 2 },
    wall: true,
    grid: true,
    follow: 'bank."a & b"',
  };
  expect(readAddress(writeAddress(view, ''))).toEqual(view);
  expect(writeAddress(kStartView, '?theme=x')).toBe('?theme=x');
  expect(readAddress('?tab=x&panel=node&at=x&from=5&to=3')).toEqual(kStartView);
});
