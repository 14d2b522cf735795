import { kGapMs, nodeColumn, type Column, type Values } from '../stream/history';
import type { Incident, TableChecks } from '../stream/types';
import { count, percent, plural } from './format';
import type { Scene } from './scene';
import type { Span } from './span';
import { clientsOf, type Colour, type Term, type Tone } from './words';

/** One effect on the time axis. */
export interface Lane {
  column: string;
  name: string;
  term: Term;
  /** The colour of values above zero. In a lane that has one, a zero is green. */
  tone: Tone;
  /** Its part of the height, compared with the other lanes. */
  share: number;
  /** The value at the top. */
  max: number;
  format: (value: number) => string;
  /** A lane names its peak in place of a scale. null: it has no value above zero. */
  peak: Peak | null;
  /** The times in which tables only paused, each with their number. They are drawn in amber. */
  pauses?: (Span & { value: number })[];
}

/** The highest value that a lane shows, and the time from its rise to its fall. */
export interface Peak extends Span {
  value: number;
  /** The part of that time in which the lane stays near the peak. */
  plateau: Span;
  text: string;
  /** The lane never left its usual level. */
  isCalm: boolean;
  /** The colour of the text, if it is not that of the lane. */
  tone?: Colour;
}

/** A lane before its values are known. Its top is never below `least`. */
interface Plan extends Omit<Lane, 'max' | 'peak'> {
  column: Column;
  least: number;
}

/** Returns a lane that counts ranges. */
function rangesLane(column: Column, name: string, term: Term, tone: Tone, share = 1): Plan {
  return { column, name, term, tone, share, least: 4, format: (some) => plural(some, 'range') };
}

const kLatency: Plan = {
  column: 'p99',
  name: 'Latency, p99',
  term: 'p99',
  tone: 'none',
  share: 1,
  least: 80,
  format: (ms) => `${count(Math.round(ms))} ms`,
};
const kTables: Plan = {
 column: 'silent', name: 'Tables', term: 'tables', tone: 'hurt', share: 1, least: 4, format: (some) => `${count(some)} did not respond` };
const kMissing = rangesLane('underreplicated', 'Under-replicated', 'underreplicated', 'risk', 1.4);
const kUnavailable = rangesLane('unavailable', 'Unavailable ranges', 'unavailable', 'hurt');
const kUnled = rangesLane('unled', 'No leaseholder', 'unled', 'risk');
const kLeases = rangesLane('leases', 'Leases', 'leaseholder', 'none', 1.7);
/** A lane without a colour is at least this many times as high as its lowest value. */
const kHeadroom = 3;

/** Which lanes are wanted beside the two main ones: none, that of under-replicated ranges, or all. */
export type More = 'none' | 'missing' | 'all';

/** Returns the lanes of the cluster, or of one node. */
export function lanesOf(scene: Scene, span: Span, nodeId: number | null, more: More = 'none'): Lane[] {
  const { name, failed, term } = clientsOf(scene.snapshot);
  const clients = { term, share: 1 };
  const failing: Plan = { ...clients, column: 'failing', name: failed, tone: 'hurt', least: 25, format: percent };
  if (nodeId !== null)
    return [failing, kLatency, kLeases].map((plan) => laneOf(plan, nodeColumn(nodeId, plan.column), scene, span));
  const format = (rate: number) => `${count(Math.round(rate))} per second`;
  const rate: Plan = { ...clients, column: 'rate', name, tone: 'none', least: 1, format };
  const others = { none: [], missing: [kMissing], all: [kMissing, kLatency, kUnled, rate] }[more];
  const lanes = [kUnavailable, failing, ...others].map((plan) => laneOf(plan, plan.column, scene, span));
  const checks = scene.snapshot.table_checks;
  // An outage that was only measured must not hide behind a green line.
  const isNeeded = more === 'all' || (!lanes[0]?.peak && scene.history.highest('silent', span.from, span.to) > 0);
  return checks && isNeeded ? [...lanes, tablesLane(checks, scene, span)] : lanes;
}

/** Returns the lane of the tables that did not answer. It names an outage, or else a pause. */
function tablesLane(checks: NonNullable<TableChecks>, scene: Scene, span: Span): Lane {
  const { tables_measured: measured, tables_total: total, tables_silent: silent } = checks;
  const { history, now } = scene;
  const paused = laneOf({ ...kTables, format: (some) => `${count(some)} paused` }, 'paused', scene, span);
  const lane = laneOf({ ...kTables, least: paused.max }, 'silent', scene, span);
  const pauses = history
    .spells('paused')
    .map((spell) => ({ ...spell, value: Math.min(lane.max, history.highest('paused', spell.from, spell.to)) }));
  const present = { from: now, to: now, plateau: { from: now, to: now }, value: silent };
  let peak: Peak | null = lane.peak ?? (paused.peak && { ...paused.peak, tone: 'risk' });
  if (silent > 0) {
    const share = total === null ? count(silent) : `${count(silent)} of ${count(total)}`;
    const text = `${measured === total ? '' : 'At least '}${share} ${silent === 1 ? 'does' : 'do'} not respond`;
    peak = { ...present, text, isCalm: false };
  } else if (!peak) {
    const some = measured === total ? plural(measured, 'table') : `${count(measured)} of ${count(total)} tables`;
    const text = measured === 0 ? 'No table is being checked' : `${some} responded to every check`;
    peak = { ...present, text, isCalm: true, tone: 'plain' };
  }
  return { ...lane, peak, pauses };
}

function laneOf({ least, ...plan }: Plan, column: string, scene: Scene, span: Span): Lane {
  const [at, values = []] = tableOf(scene, span, [{ column }]);
  let [top, lowest] = [-1, Infinity];
  values.forEach((value, row) => {
    if (value === null) return;
    if (value > (values[top] ?? 0)) top = row;
    lowest = Math.min(lowest, value);
  });
  const value = values[top] ?? 0;
  if (value === 0) return { ...plan, column, max: least, peak: null };

  const timeAbove = (share: number): Span => {
    let [first, last] = [top, top];
    while ((values[first - 1] ?? 0) > value * share) first -= 1;
    while ((values[last + 1] ?? 0) > value * share) last += 1;
    return { from: Math.max(span.from, at[first] ?? 0), to: at[last + 1] ?? at[last] ?? 0 };
  };
  const [{ from, to }, plateau] = [timeAbove(0.2), timeAbove(0.9)];
  const max = Math.max(least, value, plan.tone === 'none' ? lowest * kHeadroom : 0);
  const isCalm = plan.tone === 'none' && value <= max * 0.6;
  const lasted = column === 'failing' ? failedFor(scene.whole, to) : '';
  // The banner has the present value, which may be lower.
  const hasFallen = plan.tone !== 'none' && values.slice(top).some((one) => one && one < value);
  const text = `${isCalm || lasted || hasFallen ? 'Up to ' : ''}${plan.format(value)}${lasted}`;
  return { ...plan, column, max, peak: { from, to, plateau, value, text, isCalm } };
}

/** Returns how long clients failed, as the judge counts it, if `at` belongs to the incident. */
export function failedFor(incident: Incident | null, at: number): string {
  if (!incident || at < incident.started_at_ms) return '';
  const sides = incident.all_clients?.sides ?? [];
  const times = sides.map((side) => `${spent(side.affected_ms)} ${side.where}`);
  const whole = incident.clients_affected_ms;
  if (times.length === 0 && !whole) return '';
  return ` for ${incident.at_least ? 'at least ' : ''}${times.join(', ') || spent(whole ?? 0)}`;
}

/** "4.9 s", "31 s", "2 min 5 s": rounded as in reports, where 2.25 is 2.2. */
function spent(ms: number): string {
  if (ms < 10_000 && ms % 1_000 >= 50)
    return `${((ms % 1_000 === 250 ? ms - 1 : ms) / 1_000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  return `${Math.floor(seconds / 60)} min${seconds % 60 ? ` ${seconds % 60} s` : ''}`;
}

/**
 * The rows that the axis draws: one before the span, so that lines begin at its edge, and live, the
 * last values once more at `now`.
 */
export function tableOf(
  scene: Scene,
  span: Span,
  lanes: Pick<Lane, 'column'>[],
): [number[], ...Values[]] {
  const { history, now, past } = scene;
  const first = Math.max(0, history.rowAt(span.from));
  const end = history.rowAt(past ? span.to : Math.min(now, span.to)) + 1;
  const at = history.at.slice(first, end);
  const columns = lanes.map((lane) => history.column(lane.column).slice(first, end));
  const last = at.at(-1);
  const edge = Math.min(now, span.to);
  if (!past && last !== undefined && edge > last && edge - last < kGapMs) {
    at.push(edge);
    for (const values of columns) values.push(values.at(-1) ?? null);
  }
  return [at, ...columns];
}
