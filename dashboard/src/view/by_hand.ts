// Turns faults that were made by hand, and their reports, into the parts of a scenario.
import type { ExperimentOrder, FaultOrder, StepOrder } from '../api/chaos_api';
import type { Report, ReportedFault, ReportEntry } from '../api/exporter_api';
import type { Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { lengthOf } from './expectations';

/** Faults belong together until there is a pause of this length. */
const kPauseMsMax = 15 * 60_000;
const kReportsMax = 16;

/** Returns the latest series of reports of faults made by hand, oldest first. */
export function seriesOf(latestFirst: ReportEntry[]): ReportEntry[] {
  const series: ReportEntry[] = [];
  for (const one of latestFirst.filter(({ unplanned }) => !unplanned)) {
    const [next] = series;
    if (
      next &&
      (one.experiment || next.started_at_ms - (one.ended_at_ms ?? Infinity) > kPauseMsMax)
    )
      break;
    if (!one.experiment) series.unshift(one);
  }
  return series.slice(-kReportsMax);
}

/** Returns when a fault ended. One that is still in effect counts until now. */
function endOf(fault: ReportedFault, { timestamp }: Snapshot): number {
  return Math.min(fault.ended_at_ms ?? timestamp, fault.planned_end_ms);
}

/** Returns the order that repeats a fault in a step that begins at `zero`, without its target. */
function repeatOf(fault: ReportedFault, zero: number, snapshot: Snapshot): FaultOrder {
  const second = (at: number) => Math.round((at - zero) / 1_000);
  const after = second(fault.started_at_ms);
  // The duration of a restart is only its deadline.
  const end = fault.kind === 'restart' ? fault.planned_end_ms : endOf(fault, snapshot);
  // A run cannot judge a fault that takes most of its duration to begin, as a drain may.
  const least = 1 + 2 * (second(fault.active_at_ms ?? fault.started_at_ms) - after);
  const order: FaultOrder = {
    kind: fault.kind,
    ...(after > 0 && { after_s: after }),
    duration_s: Math.max(least, second(end) - after),
    ...fault.parameters,
  };
  if (order.grace_s) order.grace_s = Math.min(order.grace_s, order.duration_s - 1);
  const idOf = (name: string) => snapshot.targets.find((one) => one.name === name)?.node_id ?? name;
  return fault.peers ? { ...order, peers: fault.peers.map(idOf) } : order;
}

/** Returns the orders of faults that overlapped. Those that differ only in their target are one. */
function ordersOf(faults: ReportedFault[], snapshot: Snapshot): FaultOrder[] {
  const zero = faults[0]?.started_at_ms ?? 0;
  const alike = new Map<string, { order: FaultOrder; own: ReportedFault[] }>();
  for (const fault of faults) {
    const order = repeatOf(fault, zero, snapshot);
    const key = JSON.stringify(order);
    alike.set(key, { order, own: [...(alike.get(key)?.own ?? []), fault] });
  }
  return [...alike.values()].map(({ order, own }) => {
    const ids = own.flatMap((one) => one.node_id ?? []);
    if (own.length === 1 && ids[0]) return { node_id: ids[0], ...order };
    const which =
      ids.length === own.length ? { node_ids: ids } : { names: own.map((one) => one.target) };
    return { select: { ...which, mode: 'all' }, ...order };
  });
}

/**
 * Returns the steps that repeat the faults which took effect. Faults that overlapped share a step.
 * The cluster heals between two steps, because chaosd ends a run at a risk that it did not foresee.
 */
export function stepsOf(faults: ReportedFault[], snapshot: Snapshot): StepOrder[] {
  const groups: ReportedFault[][] = [];
  let end = -Infinity;
  const effective = faults.filter((one) => one.active_at_ms !== undefined);
  for (const fault of effective.sort((a, b) => a.started_at_ms - b.started_at_ms)) {
    if (fault.started_at_ms >= end) groups.push([]);
    groups.at(-1)?.push(fault);
    end = Math.max(end, endOf(fault, snapshot));
  }
  return groups.map((group) => ({
    faults: ordersOf(group, snapshot),
    ...(group !== groups.at(-1) && { until: 'healed' as const }),
  }));
}

/** Returns twice the longest time plus `spareS`, rounded up to 10 s; null if a time is unknown. */
function withMargin(timesMs: (number | null)[], spareS: number): number | null {
  const known = timesMs.filter((one) => one !== null);
  if (known.length < timesMs.length) return null;
  return 10 * Math.ceil(((2 * Math.max(0, ...known)) / 1_000 + spareS) / 10);
}

function healingOf({ healed_at_ms: healed, faults }: Report): number | null {
  return healed && healed - Math.max(...faults.map((one) => one.ended_at_ms ?? one.planned_end_ms));
}

/** Returns expectations that all reports met. What one of them did not see is not expected. */
export function expectationsOf(
  reports: Report[],
  steps: StepOrder[],
  risksQuorum: boolean,
): NonNullable<ExperimentOrder['expect']> {
  const saw = (part: string) =>
    reports.every(
      ({ unseen }) => !unseen?.some(({ what }) => what === part || what === 'everything'),
    );
  const none = (part: string, held: (report: Report) => unknown) =>
    saw(part) && reports.every(held) ? 0 : null;
  // With other leaseholders, clients may suffer for as long as such a step lasts.
  const lasting = steps.filter(
    ({ faults }) => risksQuorum || faults?.some(({ kind }) => !entryOf(kind).stopsNode),
  );
  const waits = [
    ...reports.flatMap(({ times, downtime }) => [
      times.clients_back_ms,
      downtime?.unavailable ? downtime.unavailable.at_most_ms : 0,
    ]),
    ...lasting.map((step) => 1_000 * lengthOf([step])),
  ];
  const limits = {
    ranges_without_quorum: none(
      'quorum',
      ({ ranges }) => !risksQuorum && ranges.without_quorum_max === 0,
    ),
    writes_lost: none(
      'writes',
      ({ writes }) => writes?.read_back && writes.acknowledged > 0 && writes.lost === 0,
    ),
    stale_reads: none('writes', ({ reads }) => reads?.stale === 0),
    clients_back_within_s: saw('clients') ? withMargin(waits, 20) : null,
    // Healing counts from the last fault, which may have begun before earlier ones had healed.
    healed_within_s: saw('everything') ? withMargin(reports.slice(-1).map(healingOf), 60) : null,
  };
  return Object.fromEntries(Object.entries(limits).filter(([, limit]) => limit !== null));
}
