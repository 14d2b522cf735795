import { fetchBesidePage } from './beside_page';
import { call, hasList, json, type Outcome, type Request } from './call';
import type {
  Acceptance,
  Capabilities,
  ExperimentList,
  ExperimentOrder,
  ExperimentPlan,
  ExperimentRecord,
  ExperimentStep,
  FaultKind,
  FaultRecord,
  FaultRequest,
  Lesson,
  LessonOrder,
  Plan,
  PlanNotAccepted,
  Selector,
} from './chaos_types';

export type { Capabilities, ExperimentOrder, ExperimentRecord, FaultKind, Plan, Selector };
export type LessonRecord = Lesson;
export type FaultOrder = FaultRequest & Acceptance;
/** As it was written, or as it runs. */
export type StepOrder = ExperimentStep;

/** The plan in an error that says that a plan must be accepted first; null for other errors. */
export function requiredPlan(body: unknown): { hash: string; reasons: string[] } | null {
  const problem = body as Partial<PlanNotAccepted> | null;
  const hash = problem?.plan?.plan_hash ?? problem?.plan_hash;
  if (problem?.code !== 'plan_not_accepted' || typeof hash !== 'string') return null;
  const plans = problem.plan ? [problem.plan] : (problem.plans ?? []);
  return { hash, reasons: plans.flatMap((plan) => plan.guard?.reasons ?? []) };
}

/** A plan waits for evidence, as after the return of a node. */
const kPlanMs = 35_000;
const kRoot = '/api/chaos/v1';

/**
 * The calls to chaosd. Success means that chaosd accepted the call; the stream shows its effect.
 */
export class ChaosApi {
  readonly #fetch: typeof fetch;

  constructor(fetcher: typeof fetch = fetchBesidePage) {
    this.#fetch = fetcher;
  }

  capabilities(): Promise<Outcome<Capabilities>> {
    return this.#call({ url: `${kRoot}/capabilities` }, json(hasList('faults')));
  }

  /** Unless it `waits`, the plan comes at once and may still be `checking`. */
  plan(order: FaultOrder, waits: boolean): Promise<Outcome<Plan>> {
    const url = `${kRoot}/plans${waits ? '' : '?wait=false'}`;
    return this.#call(
      { method: 'POST', url, body: order, deadlineMs: kPlanMs },
      json(hasList('targets')),
    );
  }

  inject(order: FaultOrder): Promise<Outcome<unknown>> {
    return this.#call({ method: 'POST', url: `${kRoot}/faults`, body: order, deadlineMs: kPlanMs });
  }

  fault(id: string): Promise<Outcome<FaultRecord>> {
    return this.#call({ url: `${kRoot}/faults/${encodeURIComponent(id)}` }, json());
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
    return this.#call({ url: `${kRoot}/experiments/${encodeURIComponent(id)}` }, json());
  }

  experiments(): Promise<Outcome<ExperimentList>> {
    return this.#call({ url: `${kRoot}/experiments?state=all` }, json(hasList('experiments')));
  }

  planExperiment(order: ExperimentOrder): Promise<Outcome<ExperimentPlan>> {
    const url = `${kRoot}/experiment-plans`;
    return this.#call({ method: 'POST', url, body: order, deadlineMs: kPlanMs }, json(hasList('steps')));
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

  lesson(): Promise<Outcome<Lesson>> {
    return this.#call({ url: `${kRoot}/lesson` }, json(hasList('nodes')));
  }

  /** Fails with status 409 if the lesson has changed since the revision in `order`. */
  changeLesson(order: LessonOrder): Promise<Outcome<Lesson>> {
    const request = { method: 'PUT', url: `${kRoot}/lesson`, body: order } as const;
    return this.#call(request, json(hasList('nodes')));
  }

  #call<T = unknown>(
    request: Omit<Request, 'program'>,
    read: (answer: Response) => Promise<T | null> = async () => ({}) as T,
  ): Promise<Outcome<T>> {
    return call(this.#fetch, { ...request, program: 'chaosd' }, read);
  }
}
