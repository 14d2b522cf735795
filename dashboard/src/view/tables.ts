import type { CheckedTable, Range, Ranges, Snapshot, TableRanges } from '../stream/types';
import { count, plural } from './format';
import { placesOf } from './places';
import { withSharedRange } from './shared_range';

/** Describes how a table is shown in the row above the map. */
export interface TableLook {
  name: string;
  /** The name without the database, if all tables are in the same database. */
  short: string;
  state: 'available' | 'degraded' | 'one_side' | 'unavailable' | 'unknown';
  sign: string;
  meaning: string;
}

const kTableLooks: Record<TableLook['state'], Pick<TableLook, 'sign' | 'meaning'>> = {
  available: { sign: '✓', meaning: 'available' },
  degraded: { sign: '!', meaning: 'under-replicated' },
  one_side: { sign: '◐', meaning: 'available on one side' },
  unavailable: { sign: '✕', meaning: 'unavailable' },
  unknown: { sign: '?', meaning: 'not known' },
};
const kWorstFirst: Range['state'][] = ['unavailable', 'underreplicated', 'moving', 'healthy'];
const kProbe = 'faultline_probe.';
/** The table that the clients on the sides of a cut use. */
export const kCounterTable = `${kProbe}counter`;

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

/** Returns the tables that were asked and have not answered for longer than a pause. */
export function silentTables({ table_checks: checks }: Snapshot): CheckedTable[] {
  return checks?.tables.filter(({ state }) => state === 'silent') ?? [];
}

/** Returns the worst state that the exporter reports for the table, in `ranges` or `snapshot`. */
function stateOf(table: TableRanges, snapshot: Snapshot, ranges: Ranges): TableLook['state'] {
  if (table.unavailable > 0 || snapshot.outage?.tables.includes(table.name)) return 'unavailable';
  if (silentTables(snapshot).some(({ name }) => name === table.name)) return 'unavailable';
  const judged = (ranges.reason === '' && snapshot.judgement?.tables_with_quorum) || 'unknown';
  return judged === 'available' && table.underreplicated > 0 ? 'degraded' : judged;
}

/** Returns how each table is shown in the row above the map. */
export function looksOf(
  snapshot: Snapshot,
  ranges: Ranges | null,
  tables = tablesOf(ranges),
): TableLook[] {
  if (!ranges) return [];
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
 * a table that lies in one range, because the map shows only one. Then it prefers a table with one
 * replica in the smallest region, because its writes cross regions. A table that was rebuilt keeps
 * its rank, so that the map does not jump to the next table as each one heals.
 */
export function tellingTable(snapshot: Snapshot, ranges: Ranges | null): string | null {
  const [smallest] = placesOf(snapshot.nodes).regions.sort(
    (a, b) => a.nodes.length - b.nodes.length,
  );
  const rebuilt = new Set(
    ranges?.ranges.flatMap((one) => (one.rebuilt_on?.length ? one.table : [])),
  );
  const rank = (table: TableRanges) => {
    const { name, unavailable, underreplicated, replicas, shared_range: shared } = table;
    const isHit = underreplicated > 0 || rebuilt.has(name) || Boolean(shared?.rebuilt_on?.length);
    const there = smallest?.nodes.reduce((sum, id) => sum + (replicas[id] ?? 0), 0);
    return (
      (unavailable > 0 ? 0 : isHit ? 4 : 8) + (table.ranges === 1 ? 0 : 2) + (there === 1 ? 0 : 1)
    );
  };
  return [...tablesOf(ranges)].sort((a, b) => rank(a) - rank(b))[0]?.name ?? null;
}

/** Counts the tables that are unavailable, and those that are known to work. */
export function tallyOf(looks: TableLook[]): { stopped: number; working: number } {
  const having = (...states: TableLook['state'][]) =>
    looks.filter(({ state }) => states.includes(state)).length;
  return { stopped: having('unavailable'), working: having('available', 'degraded', 'one_side') };
}

/** Sums up the tables in one line. `stopped` lists those that do not work. */
export function summaryOf(
  looks: TableLook[],
  { judgement, table_checks: checks }: Snapshot,
): { text: string; tone: 'good' | 'risk' | 'hurt' | 'plain'; stopped: TableLook[] } {
  const stopped = looks.filter(({ state }) => state === 'unavailable');
  const isOne = looks.length === 1;
  const all = isOne ? 'The table' : `All ${count(looks.length)} tables`;
  if (stopped.length > 0)
    return {
      text: `${count(stopped.length)} of ${plural(looks.length, 'table')} unavailable`,
      tone: 'hurt',
      stopped,
    };
  if (checks?.tables_paused)
    return { text: `${plural(checks.tables_paused, 'table')} paused`, tone: 'risk', stopped };
  if (looks.some(({ state }) => state === 'unknown'))
    return { text: 'Cannot tell which tables are available', tone: 'plain', stopped };
  if (!looks.some(({ state }) => state === 'one_side')) {
    const isMeasured = checks?.tables_measured === looks.length;
    const [one, many] = isMeasured ? ['responds', 'respond'] : ['is available', 'available'];
    return { text: `${all} ${isOne ? one : many}`, tone: 'good', stopped };
  }
  const large = judgement?.partition?.sides[0]?.name;
  const where = large?.startsWith('region ') ? `in ${large}` : 'on the larger side';
  return { text: `${all} ${isOne ? 'works' : 'work'} ${where} only`, tone: 'risk', stopped };
}

/** Lists the unavailable tables by name, each with what its checks have shown, if it has any. */
export interface UnavailableTables {
  listed: { name: string; check: CheckedTable | undefined }[];
  /** How many more tables are unavailable than are listed. */
  more: number;
}

const kComputedListedMax = 50;

/** Returns the unavailable tables, or null if there are none. */
export function unavailableOf(looks: TableLook[], snapshot: Snapshot): UnavailableTables | null {
  const { outage, table_checks: checks } = snapshot;
  const measured = silentTables(snapshot);
  const stopped = looks.flatMap(({ name, state }) => (state === 'unavailable' ? name : []));
  const names = new Set([...(outage?.tables ?? []), ...stopped]);
  for (const { name } of measured) names.delete(name);
  const total = Math.max(outage?.tables_unavailable ?? 0, measured.length + names.size);
  if (total === 0) return null;
  const computed = [...names].sort().slice(0, kComputedListedMax);
  const listed = [...new Set([...measured.map(({ name }) => name), ...computed])]
    .sort()
    .map((name) => ({ name, check: checks?.tables.find((one) => one.name === name) }));
  return { listed, more: total - listed.length };
}
