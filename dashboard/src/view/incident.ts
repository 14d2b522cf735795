import type { History } from '../stream/history';
import type { Fault } from '../stream/types';
import { startOf } from './words';

/** A time in which something was wrong: faults, and what followed from them. */
export interface Incident {
  start: number;
  /** null: it is not over. */
  end: number | null;
  /** Its end, if nothing else goes wrong. */
  lastWrong: number;
  /** By their start. */
  faults: Fault[];
}

/** An incident is over after this time in which nothing was wrong. */
const kQuietMs = 15_000;
const kNoticedMs = 2_000;
/** Shorter errors of clients are no incident of their own. */
const kBriefMs = 3_000;
/** A shorter break between two errors is no recovery. */
const kBridgeMs = 2_000;

interface Spell {
  from: number;
  to: number;
  /** The data ends here: it is not known how it went on. */
  cut?: boolean;
}

/** All incidents that began until `until`, oldest first. */
export function incidentsOf(history: History, until: number): Incident[] {
  const first = history.from ?? until;
  const faults = [...history.faults.values()]
    .filter((fault) => startOf(fault) <= until && (fault.ended_at_ms ?? until) >= first)
    .sort((a, b) => startOf(a) - startOf(b));
  const effects = (columns: string[], kind: 'ranges' | 'clients') =>
    spellsOf(history, columns, -Infinity, until).map((spell) => ({ ...spell, kind }));
  const spells = [
    ...faults.map((fault) => {
      // The pauses between the steps of a run are part of it.
      const { id, run } = fault.experiment ?? {};
      const { ended_at_ms: end } = history.experiments.get(`${id}.${run}`) ?? fault;
      const to = Math.max(fault.ended_at_ms ?? until, end ?? until);
      return { from: startOf(fault), to, kind: 'fault' as const };
    }),
    ...effects(['unavailable', 'underreplicated'], 'ranges'),
    ...effects(['failing'], 'clients').filter((spell) => spell.to - spell.from >= kBriefMs),
  ].sort((a, b) => a.from - b.from);
  const merged: typeof spells = [];
  for (const spell of spells) {
    const last = merged.at(-1);
    // Effects may come late. A fault that begins when all is well again is a new cause.
    const near = last && spell.from - last.to < (spell.kind === 'fault' ? 1 : kQuietMs);
    if (near && (spell.kind === 'clients' || last.kind !== 'clients'))
      last.to = Math.max(last.to, spell.to);
    else {
      // Some errors of clients before are no part of it: it begins with its cause.
      if (last) last.to = Math.min(last.to, spell.from);
      merged.push({ ...spell });
    }
  }
  return merged.map(({ from, to }, index) => {
    const own = faults.filter((fault) => startOf(fault) >= from && startOf(fault) <= to);
    // The exporter may see the effect of a fault before it hears of the fault.
    const cause = own[0] && startOf(own[0]) - from < kNoticedMs ? startOf(own[0]) : from;
    const goesOn = index === merged.length - 1 && until - to < kQuietMs;
    return { start: cause, end: goesOn ? null : to, lastWrong: to, faults: own };
  });
}

/** The incident that a moment belongs to: the current one, or else the last one before. */
export function incidentAt(incidents: Incident[], at: number): Incident | null {
  return incidents.findLast((one) => one.start <= at) ?? null;
}

/** The times in which one of the columns is above `limit`. Short breaks are part of them. */
export function spellsOf(
  history: History,
  columns: string[],
  from: number,
  to: number,
  limit = 0,
): Spell[] {
  const values = columns.map((name) => history.column(name));
  const spells: Spell[] = [];
  let open: Spell | null = null;
  const { at } = history;
  for (let row = Math.max(0, history.rowAt(from)); row < at.length; row += 1) {
    const time = at[row] as number;
    if (time > to) break;
    const wrong = values.some((column) => (column[row] ?? 0) > limit);
    if (wrong && !open) {
      const last = spells.at(-1);
      if (last && time - last.to < kBridgeMs) open = last;
      else spells.push((open = { from: time, to }));
      open.cut = false;
    } else if (!wrong && open) {
      open.to = time;
      open.cut = values.every((column) => (column[row] ?? null) === null);
      open = null;
    }
  }
  if (open) open.to = to;
  return spells;
}

/** How long clients had errors; null if that is not known. */
export function affectedMs(history: History, from: number, to: number): number | null {
  // While the beginning has not been loaded.
  if (history.from !== null && history.from > from + kQuietMs / 3) return null;
  const failing = history.column('failing');
  const first = Math.max(0, history.rowAt(from));
  const last = history.rowAt(to);
  if (!failing.slice(first, last + 1).some((value) => value !== null)) return null;
  return spellsOf(history, ['failing'], from, to).reduce(
    (sum, spell) => sum + spell.to - Math.max(from, spell.from),
    0,
  );
}

/** The usual value in the last minute before `at` that was no part of an outage; null if unknown. */
export function usualBefore(history: History, column: string, at: number): number | null {
  const values = history.column(column);
  const wrong = [history.column('unavailable'), history.column('underreplicated')];
  const known: number[] = [];
  let first = -Infinity;
  for (let row = history.rowAt(at - 1); row >= 0; row -= 1) {
    const [time, value = null] = [history.at[row] as number, values[row]];
    if (time < first) break;
    if (value === null || wrong.some((ranges) => ranges[row])) continue;
    if (known.push(value) === 1) first = time - 60_000;
  }
  known.sort((a, b) => a - b);
  return known[Math.floor(known.length / 2)] ?? null;
}
