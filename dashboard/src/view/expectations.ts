import type { StepOrder } from '../api/chaos_api';
import type { ReportEntry } from '../api/exporter_api';
import type { Check, Expectations, Incident } from '../stream/types';
import { duration, plural } from './format';
import type { Colour } from './words';

interface Look {
  sign: string;
  word: string;
  tone: Colour;
}

const kCannotTell: Look = { sign: '?', word: 'Cannot tell', tone: 'risk' };

export const kCheckLooks: Record<Check['state'], Look> = {
  open: { sign: '○', word: 'Not decided yet', tone: 'plain' },
  met: { sign: '✓', word: 'Met', tone: 'good' },
  not_met: { sign: '✕', word: 'Not met', tone: 'hurt' },
  cannot_tell: kCannotTell,
};

export const kResultLooks: Record<Incident['result'], Look> = {
  open: kCheckLooks.open,
  passed: { sign: '✓', word: 'Passed', tone: 'good' },
  failed: { sign: '✕', word: 'Failed', tone: 'hurt' },
  cannot_tell: kCannotTell,
  nothing_checked: { sign: '–', word: 'Nothing was checked', tone: 'plain' },
};

/** Returns how a report ended; null if it judges nothing. */
export function lookOf({ result }: ReportEntry): Look | null {
  return result === 'open' || result === 'nothing_checked' ? null : kResultLooks[result];
}

/** The expectations that are one number. */
export type Limit = Exclude<keyof Expectations, 'alerts'>;

export const kShortNames: Record<Limit, (limit: number) => string> = {
  ranges_without_quorum: (most) =>
    most === 0 ? 'quorum kept' : `${plural(most, 'range')} without quorum`,
  writes_lost: (most) => (most === 0 ? 'no write lost' : `${plural(most, 'write')} lost`),
  stale_reads: (most) => (most === 0 ? 'no stale read' : plural(most, 'stale read')),
  clients_back_within_s: (seconds) => `clients back within ${duration(seconds * 1_000)}`,
  healed_within_s: (seconds) => `healed within ${duration(seconds * 1_000)}`,
  tables_back_within_s: (seconds) => `tables back within ${duration(seconds * 1_000)}`,
  rebuilt_within_s: (seconds) => `re-replicated within ${duration(seconds * 1_000)}`,
  p99_ms: (most) => `p99 at most ${most} ms`,
  writes_failed_percent: (most) =>
    most === 0 ? 'no write fails' : `at most ${most} % of writes fail`,
};

/** Returns an expectation of a run in a few words. Those of alerts bring their own. */
export function shortNameOf({ name, title, expected, expected_exact: exact }: Check): string {
  return title ?? kShortNames[name as Limit](exact ?? expected);
}

/** How long its faults and pauses take, in seconds; with `for_each`, for one node or zone. */
export function lengthOf(steps: StepOrder[]): number {
  return steps.reduce(
    (sum, { faults, wait_s: wait }) =>
      sum + (wait ?? 0) + Math.max(0, ...(faults ?? []).map((fault) => (fault.after_s ?? 0) + fault.duration_s)),
    0,
  );
}

/** Its length depends on the cluster. */
export function isOpenEnded(steps: StepOrder[]): boolean {
  return steps.some((step) => step.for_each ?? step.until ?? step.revert_when);
}

/** "4 steps, 2 min" of a scenario. */
export function sizeOf(steps: StepOrder[]): string {
  const each = steps.find((step) => step.for_each)?.for_each;
  if (each) return `one ${each} after the other`;
  if (steps.some((step) => step.revert_when === 'alerts_decided'))
    return `${plural(steps.length, 'step')}, until the alerts are decided`;
  if (steps.some((step) => step.revert_when))
    return `${plural(steps.length, 'step')}, until re-replication is complete`;
  if (isOpenEnded(steps)) return `${plural(steps.length, 'step')}, until it has healed`;
  return `${plural(steps.length, 'step')}, ${duration(lengthOf(steps) * 1_000)}`;
}
