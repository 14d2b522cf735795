import scenarios from 'virtual:scenarios';
import type { Capabilities, ExperimentOrder } from '../api/chaos_api';
import { isOpenEnded, lengthOf } from './expectations';

/** An experiment with what it teaches. */
export interface Scenario {
  title: string;
  teaches: string;
  order: ExperimentOrder & { workload?: unknown; checks?: unknown };
}

/** Those that ship with Faultline; see scripts/scenarios.mjs. */
export const kScenarios: Scenario[] = scenarios;

/** Why it cannot run here; null if it can. */
export function whyNotHere({ order }: Scenario, capabilities: Capabilities | null): string | null {
  if (order['workload'] ?? order['checks']) {
    return 'it has a workload or checks, which run only on the command line, with “faultline run”';
  }
  const kinds = new Set(order.steps.flatMap((step) => step.faults ?? []).map(({ kind }) => kind));
  const missing = capabilities?.faults.find(
    (one) => one.support === 'unsupported' && kinds.has(one.kind),
  );
  return missing?.reason ?? null;
}

/** What can run here first, and the short ones before the long ones. */
export function inOrder(all: Scenario[], capabilities: Capabilities | null): Scenario[] {
  const rank = (one: Scenario) =>
    whyNotHere(one, capabilities) === null ? Number(isOpenEnded(one.order.steps)) : 2;
  return [...all].sort(
    (a, b) => rank(a) - rank(b) || lengthOf(a.order.steps) - lengthOf(b.order.steps),
  );
}
