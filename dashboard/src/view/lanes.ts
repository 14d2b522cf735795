import { kGapMs, nodeColumn, type Column, type Values } from '../stream/history';
import { count, percent } from './format';
import { isActive, type Scene } from './scene';
import type { Span } from './span';
import { clientsOf, type Term, type Tone } from './words';

/** One effect on the time axis. */
export interface Lane {
  column: string;
  name: string;
  term: Term;
  tone: Tone;
  /** The value at the top. */
  max: number;
  format: (value: number | null) => string;
}

/** A lane before its values are known. Its top is never below `least`. */
interface Plan extends Omit<Lane, 'max'> {
  column: Column;
  least: number;
}

const whole = (value: number | null) => count(value === null ? null : Math.round(value));

/** The next of 1, 2, 5, 10, 20 and so on. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((step) => step * power >= value) ?? 10);
}

/** Three lanes, which are the first three numbers; with `isAll`, also the others. */
export function lanesOf(scene: Scene, span: Span, nodeId: number | null, isAll = false): Lane[] {
  const { name, failed, term } = clientsOf(scene.snapshot);
  const column = (one: Column) => (nodeId === null ? one : nodeColumn(nodeId, one));
  const highest = (key: string) => scene.history.highest(key, span.from, span.to);
  const fails =
    isActive(scene) || scene.maintenance || highest(column('failing')) > 0
      ? { column: 'failing', name: failed, tone: 'hurt', least: 10, format: percent }
      : { column: 'rate', name: `${name}/s`, tone: 'none', least: 1, format: whole };
  const clients = { ...fails, term } as Plan;
  const p99 = { column: 'p99', name: 'p99, ms', term: 'p99', tone: 'none' } as const;
  const plans: Plan[] = [clients, { ...p99, least: 5, format: whole }];
  if (nodeId === null) plans.push(...kRangeLanes.slice(0, isAll ? undefined : 1));
  else plans.push(kLeases);
  return plans.map(({ least, ...plan }) => {
    const key = column(plan.column);
    return { ...plan, column: key, max: roundUp(Math.max(least, highest(key))) };
  });
}

/** A lane that counts ranges. */
function countLane(column: Column, name: string, term: Term, tone: Tone): Plan {
  return { column, name, term, tone, least: 4, format: whole };
}

const kRangeLanes = [
  countLane('unavailable', 'Without quorum', 'quorum', 'hurt'),
  countLane('unled', 'No leaseholder', 'unled', 'risk'),
  countLane('underreplicated', 'Under-replicated', 'underreplicated', 'risk'),
];
const kLeases = countLane('leases', 'Leaseholders', 'leaseholder', 'none');

/**
 * The rows that the axis draws: one before the span, so that lines begin at its edge, and live, the
 * last values once more at `now`.
 */
export function tableOf(scene: Scene, span: Span, lanes: Lane[]): [number[], ...Values[]] {
  const { history, now, past } = scene;
  const first = Math.max(0, history.rowAt(span.from));
  const end = history.rowAt(past ? span.to : now) + 1;
  const at = history.at.slice(first, end);
  const columns = lanes.map((lane) => history.column(lane.column).slice(first, end));
  const last = at.at(-1);
  if (!past && last !== undefined && now > last && now - last < kGapMs) {
    at.push(now);
    for (const values of columns) values.push(values.at(-1) ?? null);
  }
  return [at, ...columns];
}

/** Numbers of ranges that are expected from a moment on; `gradual`: they fall until then. */
export interface Expected {
  at: number;
  values: Record<string, number>;
  gradual?: boolean;
}

/** What the charts show after now: faults end, and replicas are copied. */
export function expectedOf({ snapshot: { outlook = [], healing }, now }: Scene): Expected[] {
  const healed = (healing?.state !== 'healed' && healing?.done_at_ms) || Infinity;
  const expected: Expected[] = outlook.map(({ at_ms: at, ...left }) => {
    const underreplicated = at < healed ? left.ranges_underreplicated : 0;
    return { at, values: { unavailable: left.ranges_unavailable, underreplicated } };
  });
  const gradual = healing?.state === 'copying';
  if (healed > now && healed < Infinity)
    expected.push({ at: healed, values: { underreplicated: 0 }, gradual });
  return expected.sort((a, b) => a.at - b.at);
}
