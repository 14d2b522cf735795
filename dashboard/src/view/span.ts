import { duration, offset, stopwatch, timeOfDay } from './format';
import { isActive, openFaults, wholeMaintenance, zeroOf, type Scene } from './scene';

/** The part of time that the axis shows. */
export interface Span {
  from: number;
  to: number;
}

export interface Tick {
  at: number;
  name: string;
}

const kQuietSpanMs = 15 * 60_000;
/** Right after the page was opened, or after a fault, there is not more to show. */
const kShortestMs = 30_000;
/** So much of the steps of a run that are still to come is shown. */
const kRunAheadMs = 3 * 60_000;
/** The lengths of the axis during an incident. It keeps one for a while, so that it holds still. */
const kLengthsMs = [30, 60, 120, 180, 300, 450, 600, 900, 1200].map((seconds) => seconds * 1_000);
const kStepsMs = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 21600, 86400].map(
  (seconds) => seconds * 1_000,
);

/**
 * During an incident: all of it, and some of what is planned. Otherwise the
 * last 15 minutes. A replay shows the whole incident around its moment.
 * A maintenance is shown whole in either case.
 */
export function spanOf(scene: Scene): Span {
  const { now, whole: incident, history, past } = scene;
  const first = history.from ?? now;
  const maintenance = scene.maintenance && wholeMaintenance(scene);
  if (maintenance) {
    const from = maintenance.started_at_ms;
    const end = past ? (maintenance.ended_at_ms ?? history.to ?? now) : now + (now - from) * 0.05;
    return padded({ from, to: Math.max(now, end, from + kShortestMs) });
  }
  if (past) {
    const whole = { from: first, to: history.to ?? now };
    const end = incident?.closed_at_ms ?? whole.to;
    if (!incident || now - end > 60_000) return padded(whole);
    return padded({ from: incident.started_at_ms, to: Math.max(now, end) });
  }
  if (!incident || !isActive(scene)) {
    const from = Math.max(now - kQuietSpanMs, Math.min(first, now - kShortestMs));
    return { from, to: now + (now - from) * 0.09 };
  }
  const from = Math.max(incident.started_at_ms, now - kQuietSpanMs);
  const needed = endOf(scene, from) - from;
  const length = kLengthsMs.find((one) => one >= needed) ?? needed;
  return { from: from - length * 0.1, to: from + length };
}

/** Returns how far the axis must reach in an incident that it shows since `from`. */
function endOf(scene: Scene, from: number): number {
  const { now, snapshot, run } = scene;
  const beyond = (at: number, share: number) => at + (at - from) * share;
  const steps = run?.steps.filter((step) => step.state !== 'over') ?? [];
  const planned = Math.max(from, ...openFaults(scene).map((fault) => fault.expires_at_ms));
  const { stays_down: staysDown, dead_at_ms: dead } = snapshot.judgement?.rebuild ?? {};
  return Math.max(
    // What is planned has room for its text.
    beyond(now, planned > now ? 0.25 : 0.1),
    Math.min(beyond(planned, 0.1), from + 60_000),
    staysDown && dead ? Math.min(beyond(dead, 0.4), now + kQuietSpanMs) : 0,
    ...steps.map((step) => Math.min(beyond(step.to, 0.1), now + kRunAheadMs)),
  );
}

function padded({ from, to }: Span): Span {
  const margin = Math.max(1_000, (to - from) * 0.05);
  return { from: from - margin, to: to + margin };
}

/** Returns the round time between two ticks, for about `count` of them. */
function stepOf({ from, to }: Span, count: number): number {
  const wanted = (to - from) / Math.max(2, count);
  return kStepsMs.find((one) => one >= wanted) ?? wanted;
}

/** Returns round times of day, in the browser's time zone. */
export function clockTicksOf({ from, to }: Span, count: number): Tick[] {
  const step = stepOf({ from, to }, count);
  const midnight = new Date(from).setHours(0, 0, 0, 0);
  const ticks: Tick[] = [];
  for (let at = midnight + Math.ceil((from - midnight) / step) * step; at <= to; at += step)
    ticks.push({ at, name: timeOfDay(at).slice(0, step < 60_000 ? 8 : 5) });
  return ticks;
}

/** Round times since the first fault; without one, before now. */
export function ticksOf({ from, to }: Span, scene: Scene, count: number): Tick[] {
  const { incident, now } = scene;
  const near =
    incident && incident.started_at_ms > from - (to - from) && incident.started_at_ms < to;
  const quiet = !scene.maintenance && (scene.past ? !incident : !near || !isActive(scene));
  const zero = quiet ? now : (zeroOf(scene) ?? now);
  const step = stepOf({ from, to }, count);
  const ticks: Tick[] = [];
  for (let at = zero + Math.ceil((from - zero) / step) * step; at <= to; at += step) {
    const since = at - zero;
    if (quiet && since >= 0) break;
    ticks.push({ at, name: quiet && step >= 60_000 ? `−${duration(-since)}` : tickName(since) });
  }
  return ticks;
}

/** The name of the moment that is replayed. */
export function momentOf(scene: Scene): string {
  const zero = zeroOf(scene);
  return zero === undefined ? timeOfDay(scene.now) : offset(scene.now - zero);
}

function tickName(ms: number): string {
  return `${ms > 0 ? '+' : ''}${stopwatch(ms)}`;
}
