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

/** The calls that change nothing. */
export type ChaosReader = Pick<ChaosApi, 'capabilities' | 'experiment' | 'experiments' | 'lesson'>;

/** What a user is asked to accept, with the hash of its plan. */
export interface Risk {
  hash: string | undefined;
  reasons: string[];
}

/** The plan in an error that says that a plan must be accepted first; null for other errors. */
export function requiredPlan(body: unknown): Risk | null {
  const problem = body as Partial<PlanNotAccepted> | null;
  const hash = problem?.plan?.plan_hash ?? problem?.plan_hash;
  if (problem?.code !== 'plan_not_accepted' || typeof hash !== 'string') return null;
  const plans = problem.plan ? [problem.plan] : (problem.plans ?? []);
  return { hash, reasons: plans.flatMap((plan) => plan.guard?.reasons ?? []) };
}

const kRoot = '/api/chaos/v1';

/** A call that makes a plan may wait for evidence, as after the return of a node. */
const planned = (path: string, body: unknown) =>
  ({ method: 'POST', url: `${kRoot}/${path}`, body, deadlineMs: 35_000 }) as const;

/**
 * The calls to chaosd. Success means that chaosd accepted the call; the stream shows its effect.
 */
export class ChaosApi {
  readonly #fetch: typeof fetch;

  constructor(fetcher: typeof fetch = fetchBesidePage) {
    this.#fetch = fetcher;
  }

  /** Returns the same calls, which fail without being sent unless `isAllowed`. */
  onlyWhile(isAllowed: () => boolean): ChaosApi {
    const [fetcher, detail] = [this.#fetch, 'the web UI no longer shows the live cluster'];
    return new ChaosApi(async (...request) =>
      isAllowed() ? fetcher(...request) : Response.json({ detail }, { status: 403 }),
    );
  }

  capabilities(): Promise<Outcome<Capabilities>> {
    return this.#call({ url: `${kRoot}/capabilities` }, json(hasList('faults')));
  }

  /** Unless it `waits`, the plan comes at once and may still be `checking`. */
  plan(order: FaultOrder, waits: boolean): Promise<Outcome<Plan>> {
    return this.#call(
      planned(waits ? 'plans' : 'plans?wait=false', order),
      json(hasList('targets')),
    );
  }

  inject(order: FaultOrder): Promise<Outcome<unknown>> {
    return this.#call(planned('faults', order));
  }

  undo(faultId: string): Promise<Outcome<unknown>> {
    return this.#call({ method: 'DELETE', url: `${kRoot}/faults/${encodeURIComponent(faultId)}` });
  }

  /** For a node that is down without a fault. */
  startTarget(name: string): Promise<Outcome<unknown>> {
    const url = `/api/chaos/node/start?name=${encodeURIComponent(name)}`;
    return this.#call({ method: 'POST', url });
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
    return this.#call(planned('experiment-plans', order), json(hasList('steps')));
  }

  run(order: ExperimentOrder): Promise<Outcome<unknown>> {
    return this.#call(planned('experiments', order));
  }

  stopExperiment(id: string): Promise<Outcome<unknown>> {
    return this.#call({ method: 'DELETE', url: `${kRoot}/experiments/${encodeURIComponent(id)}` });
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
