import { fetchBesidePage } from './beside_page';
import { call, hasList, json, type Outcome, type Request } from './call';
import type { Expectations, Fault } from '../stream/types';

export type FaultKind = Fault['kind'];

export interface FaultSupport {
  kind: string;
  support: 'supported' | 'degraded' | 'unsupported';
  reason: string;
  /** The simulator acts as if it had the fault. */
  simulated?: boolean;
  paths_unsupported?: ('all' | 'sql')[];
}

export interface Capabilities {
  runtime: string;
  runtime_ok: boolean;
  runtime_detail: string;
  max_duration_s: number;
  lever_engaged: boolean;
  mode: 'normal' | 'heal-only' | 'read-only';
  faults: FaultSupport[];
}

/** Selects targets; see Selector in schema/chaos-api.yaml. */
export interface Selector {
  node_ids?: number[];
  locality?: string | string[];
  role?: 'most_leases' | 'gateway' | 'leaseholder';
  /** For the role leaseholder. */
  table?: string;
  mode: 'one' | 'all';
}

/** See FaultRequest in schema/chaos-api.yaml: the parameters depend on the kind. */
export interface FaultOrder {
  kind: FaultKind;
  duration_s: number;
  node_id?: number;
  select?: Selector;
  accept_plan?: string;
  [parameter: string]: unknown;
}

export interface Plan {
  plan_hash: string;
  targets: { target: string; node_id: number | null; obstacle: string }[];
  risks: { kind: string; ranges: number | null; sentence: string }[];
  guard: { verdict: 'allow' | 'needs_acceptance' | 'refuse'; reasons: string[] };
  forecast: {
    ranges_total: number;
    lease_lost: number | null;
    quorum_lost: number;
    quorum_lost_already: number;
    under_replicated: number;
    can_lose_nodes_after: number | null;
    sentence: string;
  } | null;
}

/** As in ExperimentStep of schema/chaos-api.yaml, or ExpandedStep. */
export interface StepOrder {
  for_each?: 'node' | 'zone' | null;
  faults?: FaultOrder[] | null;
  wait_s?: number | null;
  until?: 'healed' | null;
}

/** As in ExperimentOrder of schema/chaos-api.yaml. */
export interface ExperimentOrder {
  name: string;
  hypothesis?: string | null;
  steps: StepOrder[];
  expect?: Partial<Expectations> | null;
  accept_plan?: string;
  [more: string]: unknown;
}

export interface ExperimentRecord {
  id: string;
  name: string;
  state: string;
  definition: ExperimentOrder | null;
  /** As they run, one for each node or zone of `for_each`. */
  steps?: StepOrder[];
}

/** The plan in an error that says that a plan must be accepted first; null for other errors. */
export function requiredPlan(body: unknown): { hash: string; reasons: string[] } | null {
  const problem = body as {
    code?: unknown;
    plan_hash?: unknown;
    plan?: Partial<Plan>;
    plans?: Partial<Plan>[];
  } | null;
  const hash = problem?.plan?.plan_hash ?? problem?.plan_hash;
  if (problem?.code !== 'plan_not_accepted' || typeof hash !== 'string') return null;
  const plans = problem.plan ? [problem.plan] : (problem.plans ?? []);
  return { hash, reasons: plans.flatMap((plan) => plan.guard?.reasons ?? []) };
}

/** A plan waits for evidence, as after the return of a node. */
const kPlanMs = 35_000;
const kRoot = '/api/chaos/v1';
const kEmptyBody = {};

/**
 * The calls to chaosd. Success means that chaosd accepted the call; the stream shows its effect.
 */
export class ChaosApi {
  readonly #fetch: typeof fetch;

  constructor(fetcher: typeof fetch = fetchBesidePage) {
    this.#fetch = fetcher;
  }

  capabilities(): Promise<Outcome<Capabilities>> {
    return this.#call({ url: `${kRoot}/capabilities` }, json<Capabilities>(hasList('faults')));
  }

  plan(order: FaultOrder): Promise<Outcome<Plan>> {
    return this.#call(
      { method: 'POST', url: `${kRoot}/plans`, body: order, deadlineMs: kPlanMs },
      json<Plan>(hasList('targets')),
    );
  }

  inject(order: FaultOrder): Promise<Outcome<unknown>> {
    return this.#call({ method: 'POST', url: `${kRoot}/faults`, body: order, deadlineMs: kPlanMs });
  }

  undo(faultId: string): Promise<Outcome<unknown>> {
    return this.#call({
      method: 'DELETE',
      url: `${kRoot}/faults/${encodeURIComponent(faultId)}`,
    });
  }

  /** For a node that is down without a fault. */
  startTarget(name: string): Promise<Outcome<unknown>> {
    return this.#call({
      method: 'POST',
      url: `/api/chaos/node/start?name=${encodeURIComponent(name)}`,
    });
  }

  healAll(): Promise<Outcome<unknown>> {
    return this.#call({ method: 'POST', url: `${kRoot}/heal` });
  }

  experiment(id: string): Promise<Outcome<ExperimentRecord>> {
    return this.#call(
      { url: `${kRoot}/experiments/${encodeURIComponent(id)}` },
      json<ExperimentRecord>(),
    );
  }

  experiments(): Promise<Outcome<{ experiments: ExperimentRecord[] }>> {
    return this.#call(
      { url: `${kRoot}/experiments?state=all` },
      json<{ experiments: ExperimentRecord[] }>(hasList('experiments')),
    );
  }

  run(order: ExperimentOrder): Promise<Outcome<unknown>> {
    return this.#call({
      method: 'POST',
      url: `${kRoot}/experiments`,
      body: order,
      deadlineMs: kPlanMs,
    });
  }

  stopExperiment(id: string): Promise<Outcome<unknown>> {
    return this.#call({
      method: 'DELETE',
      url: `${kRoot}/experiments/${encodeURIComponent(id)}`,
    });
  }

  #call<T = unknown>(
    request: Omit<Request, 'program'>,
    read: (answer: Response) => Promise<T | null> = async () => kEmptyBody as T,
  ): Promise<Outcome<T>> {
    return call(this.#fetch, { ...request, program: 'chaosd' }, read);
  }
}
