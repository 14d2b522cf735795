import scenarios from 'virtual:scenarios';
import type { Capabilities, ExperimentOrder, FaultOrder } from '../api/chaos_api';
import type { Node } from '../stream/types';
import { isOpenEnded, lengthOf } from './expectations';

/** An experiment with what it teaches. */
export interface Scenario {
  title: string;
  teaches: string;
  /** What happens, in a sentence. */
  summary?: string;
  /** The name by which `faultline run` knows a shipped scenario. */
  shippedAs?: string;
  /** The risks that its file accepts. */
  accept?: string[];
  order: ExperimentOrder & { workload?: unknown; checks?: unknown };
}

/** Those that ship with Faultline; see scripts/scenarios.mjs. */
export const kScenarios: Scenario[] = scenarios;

/** Why it cannot run here; null if it can. */
export function whyNotHere(
  { order }: Scenario,
  capabilities: Capabilities | null,
  readsAlerts = false,
): string | null {
  if (order['workload'] ?? order['checks']) {
    return 'it has a workload or checks, which run only on the command line, with “faultline run”';
  }
  if (order.expect?.alerts && !readsAlerts)
    return 'it needs your Prometheus; set --prometheus.address, or start the demo with --alert-rules';
  const kinds = new Set(order.steps.flatMap((step) => step.faults ?? []).map(({ kind }) => kind));
  const missing = capabilities?.faults.find(
    (one) => one.support === 'unsupported' && kinds.has(one.kind),
  );
  return missing?.reason ?? null;
}

/** The scenario to begin with: it is the simplest, and every cluster should pass it. */
const kFirstTitle = 'Lose one node';

/** What can run here first, and after the one to begin with, the short ones before the long ones. */
export function inOrder(all: Scenario[], whyNot: (one: Scenario) => string | null): Scenario[] {
  const rank = (one: Scenario) => {
    if (whyNot(one) !== null) return 2;
    return one.title === kFirstTitle ? -1 : Number(isOpenEnded(one.order.steps));
  };
  return [...all].sort(
    (a, b) => rank(a) - rank(b) || lengthOf(a.order.steps) - lengthOf(b.order.steps),
  );
}

/** Returns whether two orders have the same steps and expectations, in any order of their keys. */
export function isSameTest(one: ExperimentOrder, other: ExperimentOrder): boolean {
  const sorted = (_: string, value: unknown) => value && typeof value === 'object' && !Array.isArray(value) ? Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)) : value;
  const text = ({ steps, expect }: ExperimentOrder) => JSON.stringify([steps, expect], sorted);
  return text(one) === text(other);
}

function localitiesOf({ steps }: ExperimentOrder): string[] {
  const faults = steps.flatMap((step) => step.faults ?? []);
  return [...new Set(faults.flatMap(({ select }) => select?.locality?.toString() ?? []))];
}

/**
 * Returns the zones or regions of the cluster in which a scenario can run, as localities. Its own
 * comes first, if the cluster has it. There are none unless the scenario breaks exactly one place.
 */
export function placesFor(order: ExperimentOrder, nodes: Node[]): string[] {
  const [own, ...others] = localitiesOf(order);
  const key = own?.split(',').at(-1)?.split('=')[0];
  if (!key || others.length > 0) return [];
  const places = nodes.flatMap(({ locality }) => {
    const tiers = locality.split(',');
    const end = tiers.findIndex((tier) => tier.startsWith(`${key}=`));
    return end < 0 ? [] : tiers.slice(0, end + 1).join();
  });
  return [...new Set(places)].sort(
    (a, b) => Number(b === own) - Number(a === own) || (a < b ? -1 : 1),
  );
}

/** Returns the scenario with each of its faults on a zone or region moved to `locality`. */
export function movedTo(order: ExperimentOrder, locality: string | undefined): ExperimentOrder {
  if (!locality) return order;
  const move = (fault: FaultOrder) =>
    fault.select?.locality ? { ...fault, select: { ...fault.select, locality } } : fault;
  const steps = order.steps.map((step) =>
    step.faults ? { ...step, faults: step.faults.map(move) } : step,
  );
  return { ...order, steps };
}
