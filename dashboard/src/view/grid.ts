import type { Node, Ranges, Snapshot, TableRanges } from '../stream/types';
import { count } from './format';
import { countByTable, type Marks } from './marks';
import { placeOf } from './locality';
import { goneNodes, membersOf, stateOf } from './node_state';
import { withSharedRange } from './shared_range';

/** A row of the grid: a node, or in large clusters a zone or a region. */
export interface Row {
  key: string;
  name: string;
  nodes: number[];
  /** Rows of one region stand together. */
  region: string;
  /** Of a single node, as "eu-a"; otherwise the name says it. */
  place: string;
}

/** More nodes than this are shown by zone, and more zones by region. */
const kRowsMax = 12;
const kZonesMax = 18;

export function rowsOf(nodes: Node[]): Row[] {
  const sorted = membersOf(nodes)
    .map((node) => ({ id: node.node_id, ...placeOf(node.locality) }))
    .sort((a, b) => compare(a.region, b.region) || a.id - b.id);
  if (sorted.length <= kRowsMax)
    return sorted.map(({ id, region, zone }) => ({
      key: `n${id}`,
      name: `n${id}`,
      nodes: [id],
      region,
      place: zone || region,
    }));
  const zones = grouped(sorted, ({ region, zone }) => zone || region);
  if (zones.length > 1 && zones.length <= kZonesMax) return zones;
  const regions = grouped(sorted, ({ region }) => region);
  if (regions.length > 1 && regions.length <= kZonesMax) return regions;
  // Without useful localities, as many nodes in each row.
  const each = Math.ceil(sorted.length / 10);
  return Array.from({ length: Math.ceil(sorted.length / each) }, (_, index) => {
    const ids = sorted.slice(index * each, (index + 1) * each).map((one) => one.id);
    const name = `n${ids[0]}–n${ids.at(-1)}`;
    return { key: name, name, nodes: ids, region: '', place: '' };
  });
}

function grouped<Placed extends { id: number; region: string }>(
  nodes: Placed[],
  nameOf: (node: Placed) => string,
): Row[] {
  const rows = new Map<string, Row>();
  for (const node of nodes) {
    const name = nameOf(node);
    const row = rows.get(name) ?? { key: name, name, nodes: [], region: node.region, place: '' };
    row.nodes.push(node.id);
    rows.set(name, row);
  }
  return [...rows.values()].sort((a, b) => compare(a.name, b.name));
}

/** Numbers by their value: z2 comes before z10. */
function compare(a = '', b = ''): number {
  const [x, y] = [a, b].map((name) => name.replace(/\d+/g, (digits) => digits.padStart(9, '0')));
  return x === y ? 0 : (x as string) < (y as string) ? -1 : 1;
}

interface Label {
  sign: string;
  word: string;
  ours: boolean;
  nodes: { id: number; gone: boolean }[];
}

/** The status of each row's node, or how many of its nodes are gone. */
export function labelsOf(rows: Row[], snapshot: Snapshot): Label[] {
  const byId = new Map(snapshot.nodes.map((node) => [node.node_id, stateOf(node)]));
  return rows.map((row) => {
    const nodes = row.nodes.map((id) => ({ id, gone: byId.get(id)?.gone ?? false }));
    const own = byId.get(row.nodes[0] ?? 0);
    if (row.nodes.length === 1 && own) return { ...own, nodes };
    const down = nodes.filter((node) => node.gone).length;
    const ours = row.nodes.some((id) => byId.get(id)?.ours);
    if (down === nodes.length) return { sign: '✕', word: 'All down', ours, nodes };
    if (down > 0) return { sign: '✕', word: `${down} of ${nodes.length} down`, ours, nodes };
    const unsure = row.nodes.some((id) => byId.get(id)?.unsure);
    const isBehind = row.nodes.some((id) => byId.get(id)?.stage === 'catching_up');
    return { sign: '', word: unsure ? 'Uncertain' : isBehind ? 'Catching up' : 'Live', ours, nodes };
  });
}

/** The grid for screen readers: each table with its ranges, under-replicated and without quorum. */
export function countsOf(snapshot: Snapshot, ranges: Ranges | null): [string, string[]][] {
  const known = (total: number | null, part: number) => (total === null ? 'unknown' : count(part));
  return (ranges?.tables ?? [])
    .map(withSharedRange)
    .map((table) => [
      table.name,
      [
        count(table.ranges),
        known(snapshot.ranges_underreplicated, table.underreplicated),
        known(snapshot.judgement?.ranges_without_quorum ?? null, table.unavailable),
      ],
    ]);
}

/** What one row has of one column. */
export interface Cell {
  replicas: number;
  /** Of these, how many do not count for quorum. */
  nonVoters?: number;
  /** On nodes that are up. */
  live: number;
  leases: number;
  /** On a node that does not answer while the cluster still calls it live. */
  unsure: boolean;
}

/** A range, or in large clusters a run of ranges in key order. */
export interface Column {
  size: number;
  /** The range, if it is only one. */
  id: number | null;
  unavailable: boolean;
  moving: boolean;
  /** Would lose its quorum if what is being planned happened. */
  marked: boolean;
  cells: Cell[];
}

export interface Table {
  name: string;
  columns: Column[];
}

export interface Grid {
  tables: Table[];
  columns: number;
  /** Ranges in a column. */
  per: number;
}

/** `columnsMax`: how many fit. */
export function gridOf(
  snapshot: Snapshot,
  ranges: Ranges | null,
  rows: Row[],
  columnsMax: number,
  marked: Marks,
): Grid {
  const known = ranges !== null && ranges.tables.length > 0;
  const tables = !known
    ? countsOnly(snapshot, rows, columnsMax)
    : ranges.ranges.length > 0
      ? oneByOne(ranges, snapshot, rows, columnsMax, marked)
      : inSums(ranges.tables, snapshot, rows, columnsMax, marked);
  const columns = tables.reduce((sum, table) => sum + table.columns.length, 0);
  return { tables, columns, per: Math.max(1, ...tables.map((one) => one.columns[0]?.size ?? 1)) };
}

/** While it is not known where the ranges are: how many replicas and leases each row has, as a bar. */
function countsOnly(snapshot: Snapshot, rows: Row[], columnsMax: number): Table[] {
  const total = snapshot.ranges_total ?? 0;
  if (total === 0) return [];
  const gone = goneNodes(snapshot);
  const count = Math.min(total, columnsMax);
  const bars = rows.map((row) => {
    const own = snapshot.nodes.filter((node) => row.nodes.includes(node.node_id));
    const sum = (value: (node: Node) => number | null) =>
      (count * own.reduce((all, node) => all + (value(node) ?? 0), 0)) / total / own.length;
    return {
      replicas: sum((node) => node.ranges),
      leases: sum((node) => node.leader_ranges),
      live: own.some((node) => !gone.has(node.node_id)),
    };
  });
  const columns = Array.from({ length: count }, (_, index): Column => {
    const cells = bars.map((bar) => {
      const replicas = index < bar.replicas ? 1 : 0;
      return {
        replicas,
        live: bar.live ? replicas : 0,
        leases: index < bar.leases ? 1 : 0,
        unsure: false,
      };
    });
    return { size: 1, id: null, unavailable: false, moving: false, marked: false, cells };
  });
  return [{ name: 'counts only: the location of each range is not known', columns }];
}

function oneByOne(
  { tables, ranges, leases_read_at_ms: leasesRead }: Ranges,
  snapshot: Snapshot,
  rows: Row[],
  columnsMax: number,
  marked: Marks,
): Table[] {
  const gone = goneNodes(snapshot);
  const unsure = new Set(
    snapshot.nodes.filter((node) => stateOf(node).unsure).map((node) => node.node_id),
  );
  // What a node held before it was restarted says nothing about now.
  const restarted = new Set(
    snapshot.nodes
      .filter((node) => (node.started_at_ms ?? 0) > (leasesRead ?? 0))
      .map((node) => node.node_id),
  );
  const rowOf = new Map(rows.flatMap((row, index) => row.nodes.map((id) => [id, index] as const)));
  const per = Math.max(1, Math.ceil(ranges.length / columnsMax));
  const drawn = tables.filter((table) => table.ranges > 0 || !table.shared_range);
  return drawn.map(({ name }) => {
    const own = ranges.filter((range) => range.table === name);
    const columns: Column[] = [];
    for (let first = 0; first < own.length; first += per) {
      const run = own.slice(first, first + per);
      const cells: Cell[] = rows.map(() => ({ replicas: 0, live: 0, leases: 0, unsure: false }));
      for (const range of run)
        for (const id of range.replicas) {
          const cell = cells[rowOf.get(id) ?? -1];
          if (!cell) continue;
          cell.replicas += 1;
          if (range.voters?.includes(id) === false) cell.nonVoters = (cell.nonVoters ?? 0) + 1;
          if (!gone.has(id)) cell.live += 1;
          if (unsure.has(id)) cell.unsure = true;
          if (range.leaseholder === id && !restarted.has(id)) cell.leases += 1;
        }
      columns.push({
        size: run.length,
        id: run.length === 1 ? (run[0]?.id ?? null) : null,
        unavailable: run.some((range) => range.state === 'unavailable'),
        moving: run.some((range) => range.state === 'moving'),
        marked: run.some((range) => marked.has(range.id)),
        cells,
      });
    }
    return { name, columns };
  });
}

/** Above 2,000 ranges only sums are known: the share of a table that has lost its quorum is red. */
function inSums(
  tables: TableRanges[],
  snapshot: Snapshot,
  rows: Row[],
  columnsMax: number,
  marked: Marks,
): Table[] {
  const gone = goneNodes(snapshot);
  const marks = countByTable(marked);
  const total = tables.reduce((sum, table) => sum + table.ranges, 0);
  const room = Math.min(columnsMax, 120);
  return tables
    .filter((table) => table.ranges > 0)
    .map((table) => {
      const count = Math.max(1, Math.round((room * table.ranges) / total));
      const lost = Math.ceil((count * table.unavailable) / table.ranges);
      const planned = Math.ceil((count * (marks.get(table.name) ?? 0)) / table.ranges);
      const cells = rows.map((row) => {
        const sum = (of: Record<string, number> | null, ids: number[]) =>
          ids.reduce((all, id) => all + (of?.[id] ?? 0), 0) / count;
        const up = row.nodes.filter((id) => !gone.has(id));
        return {
          replicas: sum(table.replicas, row.nodes),
          live: sum(table.replicas, up),
          leases: sum(table.leases, up),
          unsure: false,
        };
      });
      const column = (index: number): Column => ({
        size: table.ranges / count,
        id: null,
        unavailable: index < lost,
        moving: false,
        marked: index >= lost && index < lost + planned,
        cells,
      });
      return {
        name: table.name,
        columns: Array.from({ length: count }, (_, index) => column(index)),
      };
    });
}
