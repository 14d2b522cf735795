import type { Range, Ranges, Snapshot, TableRanges } from '../stream/types';
import { placesOf } from './places';
import { withSharedRange } from './shared_range';
import type { Tone } from './words';

/** Describes how a table is shown in the strip above the map. */
export interface TableLook {
  name: string;
  /** The name without the database, if all tables are in the same database. */
  short: string;
  state: 'available' | 'degraded' | 'one_side' | 'unavailable' | 'unknown';
  sign: string;
  word: string;
  meaning: string;
  tone: Tone;
}

export const kTableLooks: Record<
  TableLook['state'],
  Pick<TableLook, 'sign' | 'word' | 'meaning' | 'tone'>
> = {
  available: { sign: '✓', word: 'available', meaning: 'available', tone: 'none' },
  degraded: {
    sign: '!',
    word: 'available',
    meaning: 'available, but a copy is missing',
    tone: 'risk',
  },
  one_side: {
    sign: '◐',
    word: 'on one side',
    meaning: 'available only on the larger side of a partition',
    tone: 'risk',
  },
  unavailable: {
    sign: '✕',
    word: 'unavailable',
    meaning: 'unavailable, because a range has no quorum',
    tone: 'hurt',
  },
  unknown: { sign: '?', word: 'not known', meaning: 'not known', tone: 'none' },
};
const kWorstFirst: Range['state'][] = ['unavailable', 'underreplicated', 'moving', 'healthy'];
const kProbe = 'faultline_probe.';

/** Returns the tables with rows in `range`. The table in which the range begins comes first. */
export function tablesIn(ranges: Ranges | null, range: Range): string[] {
  const sharing = ranges?.tables.filter((table) => table.shared_range?.id === range.id) ?? [];
  return [range.table, ...sharing.map(({ name }) => name)];
}

/** Returns the user's tables; if there are none, the probe's, or else the system ranges. */
function tablesOf(ranges: Ranges | null): TableRanges[] {
  const all = ranges?.tables.map(withSharedRange).filter((table) => table.ranges > 0) ?? [];
  const named = all.filter(({ name }) => name.includes('.'));
  const own = named.filter(({ name }) => !name.startsWith(kProbe));
  return [own, named].find((some) => some.length > 0) ?? all;
}

/** Returns the worst state that the exporter reports for the table, in `ranges` or `snapshot`. */
function stateOf(table: TableRanges, snapshot: Snapshot, ranges: Ranges): TableLook['state'] {
  if (table.unavailable > 0 || snapshot.outage?.tables.includes(table.name)) return 'unavailable';
  const judged = (ranges.reason === '' && snapshot.judgement?.tables_with_quorum) || 'unknown';
  return judged === 'available' && table.underreplicated > 0 ? 'degraded' : judged;
}

/** Returns how each table is shown in the strip above the map. */
export function looksOf(snapshot: Snapshot, ranges: Ranges | null): TableLook[] {
  if (!ranges) return [];
  const tables = tablesOf(ranges);
  const databases = new Set(tables.map(({ name }) => name.split('.')[0]));
  return tables.map((table) => {
    const { name } = table;
    const short = databases.size === 1 ? name.slice(name.indexOf('.') + 1) : name;
    const state = stateOf(table, snapshot, ranges);
    return { name, short, state, ...kTableLooks[state] };
  });
}

/** Returns the table's range in the worst state, or null if single ranges are not listed. */
export function worstRange(ranges: Ranges | null, table: string): Range | null {
  const own = ranges?.ranges.filter((range) => range.table === table) ?? [];
  const entry = ranges?.tables.find(({ name }) => name === table);
  if (entry?.shared_range && own.length >= entry.ranges) own.push({ ...entry.shared_range, table });
  const rank = (range: Range) => kWorstFirst.indexOf(range.state);
  return own.sort((a, b) => rank(a) - rank(b))[0] ?? null;
}

export function votersOf(range: Range): number[] {
  return range.voters ?? range.replicas;
}

/**
 * Returns the most instructive table to follow: the one in the worst state. Among equals it prefers
 * a table with one replica in the smallest region, because its writes cross regions.
 */
export function tellingTable(snapshot: Snapshot, ranges: Ranges | null): string | null {
  const [smallest] = placesOf(snapshot.nodes).regions.sort(
    (a, b) => a.nodes.length - b.nodes.length,
  );
  const rank = ({ unavailable, underreplicated, replicas }: TableRanges) => {
    const there = smallest?.nodes.reduce((sum, id) => sum + (replicas[id] ?? 0), 0);
    return (unavailable > 0 ? 0 : underreplicated > 0 ? 2 : 4) + (there === 1 ? 0 : 1);
  };
  return [...tablesOf(ranges)].sort((a, b) => rank(a) - rank(b))[0]?.name ?? null;
}

/** Keeps at most `most` tables, in order. It prefers the followed one, then unavailable ones. */
export function someOf(looks: TableLook[], followed: string | null, most: number): TableLook[] {
  const rank = ({ name, state }: TableLook) =>
    name === followed ? 0 : state === 'unavailable' ? 1 : 2;
  const kept = new Set([...looks].sort((a, b) => rank(a) - rank(b)).slice(0, most));
  return looks.filter((look) => kept.has(look));
}

/** Counts the tables that are unavailable, and those that are known to work. */
export function tallyOf(looks: TableLook[]): { stopped: number; working: number } {
  const having = (...states: TableLook['state'][]) =>
    looks.filter(({ state }) => states.includes(state)).length;
  return { stopped: having('unavailable'), working: having('available', 'degraded', 'one_side') };
}
