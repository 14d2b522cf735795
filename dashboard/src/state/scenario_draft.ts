import type { Outcome } from '../api/call';
import type { ChaosApi, ExperimentOrder } from '../api/chaos_api';
import type { Snapshot } from '../stream/types';
import { expectationsOf, stepsOf } from '../view/by_hand';
import { entryOf } from '../view/catalogue';
import { whom } from '../view/run';
import type { Scenario } from '../view/scenarios';
import { capital, stop } from '../view/words';
import type { Desk } from './desk.svelte';

const kTitleMax = 100;

/** A scenario of faults that were made by hand. */
export interface ScenarioDraft {
  scenario: Scenario;
  /** All its reports are closed, so it has its expectations. */
  isComplete: boolean;
  /** What was left out, and why a run of it may not pass. */
  warnings: string[];
}

async function valuesOf<T>(calls: Promise<Outcome<T>>[]): Promise<T[] | string> {
  const outcomes = await Promise.all(calls);
  return (
    outcomes.find((one) => !one.ok)?.sentence ??
    outcomes.flatMap((one) => (one.ok ? [one.value] : []))
  );
}

/** Returns the scenario that repeats the faults of these reports, or why there is none. */
export async function draftOf(
  { exporter }: Desk,
  api: ChaosApi,
  reportIds: string[],
  snapshot: Snapshot,
): Promise<ScenarioDraft | string> {
  const reports = await valuesOf(reportIds.map((id) => exporter.report(id)));
  if (typeof reports === 'string') return reports;
  const reported = reports.flatMap((one) => one.faults);
  // A run cannot judge a fault without an effect. That is only known once the fault has ended.
  const idle = reported.filter((one) => one.doubt && one.ended_at_ms !== null);
  const warnings = [
    ...new Set(idle.map(({ doubt }) => stop(`A fault that had no effect is left out: ${doubt}`))),
  ];
  // Runs that overlap share their faults.
  const faults = [...new Map(reported.map((one) => [one.id, one])).values()].filter(
    (one) => !idle.includes(one),
  );
  const steps = stepsOf(faults, snapshot);
  if (steps.length === 0)
    return reportIds.length > 0
      ? (idle[0]?.doubt ?? 'no fault has taken effect')
      : 'choose an incident';

  const names = steps
    .flatMap((step) => step.faults ?? [])
    .map((one) => `${entryOf(one.kind).word} ${whom(one, snapshot)}`);
  const whole = capital(
    names.map((one) => one.charAt(0).toLowerCase() + one.slice(1)).join(', then '),
  );
  const title = whole.length <= kTitleMax ? whole : `${names.length} manual faults`;
  const order: ExperimentOrder = {
    name: title,
    steady_state: { ranges_underreplicated: 0 },
    steps,
  };
  const scenario: Scenario = {
    title,
    teaches: '',
    summary: 'These faults were injected manually.',
    order,
  };
  if (reports.some((one) => !one.closed_at_ms)) return { scenario, isComplete: false, warnings };

  const plan = await api.planExperiment(order);
  const risks = plan.ok ? plan.value.steps.flatMap((step) => step.plan?.risks ?? []) : [];
  const losesQuorum =
    risks.some((one) => one.kind === 'quorum_loss') ||
    reports.some(({ ranges }) => ranges.without_quorum_max);
  // The file gets no `accept`, because it may be run on another cluster than the one consented for.
  order.expect = expectationsOf(reports, steps, losesQuorum);
  scenario.summary += ' The cluster met these expectations, and the time limits include a margin.';
  if (!plan.ok) warnings.push(stop(`chaosd cannot plan it now: ${plan.sentence}`));
  return { scenario, isComplete: true, warnings };
}
