import {
  requiredPlan,
  type Capabilities,
  type ChaosApi,
  type ExperimentOrder,
  type FaultKind,
  type FaultOrder,
} from '../api/chaos_api';
import { isUnknown, type Failure, type Outcome } from '../api/call';
import type { Fault, Snapshot } from '../stream/types';
import { fieldProblem, orderOf, type Draft } from '../view/catalogue';
import { duration } from '../view/format';
import { membersOf } from '../view/node_state';
import { kChecking, type Planned } from '../view/plan';
import { isRunning } from '../view/run';
import { isOpen, stop } from '../view/words';

/** The plan follows the last change after this time, and is asked for again while it is shown. */
const kPlanAfterMs = 120;
const kPlanAgainMs = 3_000;
const kWhileCheckingMs = 200;

/** Risks that must be accepted before a fault or an experiment is started. */
export interface Question {
  title: string;
  reasons: string[];
  accept: () => Promise<void>;
  cancel?: () => void;
}

/** Sends an order, with the hash of its plan if that was accepted. */
type Send = (acceptedHash?: string) => Promise<Outcome<unknown>>;

interface PlanOptions {
  /** Shows even a harmless plan, and waits for a click. */
  asks: boolean;
  isWanted: () => boolean;
  /** Wraps each attempt to inject the fault. */
  around: (inject: Send) => ReturnType<Send>;
}

const kFirstDraft: Draft = {
  kind: 'kill',
  nodes: [],
  role: null,
  peers: [],
  fields: {},
  durationS: 60,
};

/** What the page asks of chaosd. The stream shows what becomes of it. */
export class FaultDesk {
  readonly api: ChaosApi;
  readonly #say: (sentence: string) => void;
  capabilities = $state.raw<Capabilities | null>(null);
  /** chaosd lets this browser change nothing. */
  needsToken = $state.raw(false);
  draft = $state.raw<Draft>(kFirstDraft);
  planned = $state.raw<Planned>({ state: 'none' });
  question = $state.raw<Question | null>(null);
  /** An order is on its way. */
  busy = $state.raw(false);
  healing = $state.raw(false);
  error = $state.raw<string | null>(null);
  #running = $state.raw<string | null>(null);
  /** Of the experiment that runs; null until chaosd has sent it. */
  definition = $state.raw<ExperimentOrder | null>(null);
  #allNodes: number[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #request = 0;
  #chaosAnswers = false;
  #boot = '';
  #wasWell = false;
  /** The error that healing ended with; it is void once there is nothing to heal. */
  #healError: string | null = null;

  /** `say` announces errors to screen readers. */
  constructor(api: ChaosApi, say: (sentence: string) => void) {
    this.api = api;
    this.#say = say;
  }

  /** An experiment runs. */
  get isRunning(): boolean {
    return this.#running !== null;
  }

  observe(snapshot: Snapshot): void {
    this.#allNodes = membersOf(snapshot.nodes).map((node) => node.node_id);
    const running = snapshot.experiments?.find(isRunning)?.id ?? null;
    if (running !== this.#running) void this.#follow(running);
    if (this.healing && !running && !snapshot.faults.some(isOpen)) this.healing = false;
    const answers = snapshot.sources.some((source) => source.name === 'containers' && source.ok);
    // A new `faultline up` has new tokens.
    if (answers && (!this.#chaosAnswers || snapshot.boot !== this.#boot)) void this.loadCapabilities();
    this.#boot = snapshot.boot;
    if (!answers && this.#chaosAnswers) this.dismiss();
    this.#chaosAnswers = answers;
    const isWell = answers && snapshot.judgement?.headline.code === 'all_well';
    if (isWell && (!this.#wasWell || this.error === this.#healError)) this.error = null;
    this.#wasWell = isWell;
  }

  supports(kind: FaultKind): boolean {
    const known = this.capabilities?.faults ?? [];
    return known.some((one) => one.kind === kind && one.support !== 'unsupported');
  }

  whyUnsupported(kind: FaultKind): string | null {
    const found = this.capabilities?.faults.find((one) => one.kind === kind);
    return found?.support === 'unsupported' ? `${found.reason}.` : null;
  }

  /** Shows and announces an error. */
  fail(sentence: string): void {
    this.error = stop(sentence);
    this.#say(this.error);
  }

  /** Shows why an order has failed, or that its result is unknown, which also voids the plan. */
  failOrder(title: string, failure: Failure): void {
    if (!isUnknown(failure)) return this.fail(`${title} failed: ${failure.sentence}`);
    if (this.planned.state === 'ready')
      this.planned = { state: 'refused', sentence: 'chaosd does not respond.' };
    this.fail(
      `${title}: the result is unknown (${failure.sentence}). Check that chaosd is running. A fault that has not begun will not begin later`,
    );
  }

  change(change: Partial<Draft>): void {
    this.draft = { ...this.draft, ...change };
    this.error = null;
    this.#planSoon(kPlanAfterMs);
  }

  /** Asks for the plan of the present draft. */
  refresh(): void {
    this.#planSoon(0);
  }

  /** Stops asking for plans. */
  leave(): void {
    clearTimeout(this.#timer);
    this.#request += 1;
    this.planned = { state: 'none' };
    this.error = null;
  }

  /** Asks first if the plan says so. `done`: chaosd has accepted the fault. */
  async inject(title: string, done: () => void): Promise<void> {
    const order = orderOf(this.draft, this.#allNodes);
    if (!order || this.planned.state !== 'ready') return;
    const { plan } = this.planned;
    const send = (hash?: string) => this.api.inject(hash ? { ...order, accept_plan: hash } : order);
    // While it is checking, chaosd ends the check first, and asks only if that finds a risk.
    if (plan.guard.verdict === 'needs_acceptance' && !plan.checking)
      this.#ask(title, plan.guard.reasons, plan.plan_hash, send, done);
    else await this.order(title, send, done);
  }

  async planAndInject(
    title: string,
    order: FaultOrder,
    { asks, isWanted, around }: PlanOptions,
  ): Promise<void> {
    this.busy = true;
    const outcome = await this.api.plan(order, !asks);
    this.busy = false;
    if (!isWanted()) return;
    if (!outcome.ok) return this.fail(`${title} failed: ${outcome.sentence}`);
    const { plan_hash: hash, guard, forecast, checking } = outcome.value;
    // A plan that is still checking has the risk of an unknown impact, which nobody means to accept.
    const shown = checking ? undefined : hash;
    const send = (accepted?: string) =>
      around(() => this.api.inject(accepted ? { ...order, accept_plan: accepted } : order));
    const reverted = `reverted after ${duration(order.duration_s * 1_000)}`;
    const risks = checking ? [kChecking] : guard.reasons;
    const plan = [forecast?.sentence ?? 'its effect is not known', ...risks, reverted];
    if (asks || guard.verdict === 'needs_acceptance')
      this.#ask(title, [...new Set(plan)], shown, send, () => {});
    else await this.order(title, send);
  }

  /** Sends an order; if chaosd wants its plan to be accepted, asks and sends it again. */
  async order(
    title: string,
    send: Send,
    done: () => void = () => {},
    acceptedHash?: string,
  ): Promise<boolean> {
    this.busy = true;
    this.error = null;
    const outcome = await send(acceptedHash);
    this.busy = false;
    if (outcome.ok) {
      done();
      return true;
    }
    const plan = requiredPlan(outcome.body);
    if (plan) this.#ask(title, plan.reasons, plan.hash, send, done);
    else this.failOrder(title, outcome);
    return false;
  }

  /** Runs an experiment once more, or one that ships with Faultline. */
  async run(experiment: ExperimentOrder, done: () => void): Promise<void> {
    const { accept_plan: accepted, schedule, ...fresh } = experiment;
    void [accepted, schedule];
    const send = (hash?: string) => this.api.run(hash ? { ...fresh, accept_plan: hash } : fresh);
    await this.order(`Run “${experiment.name}”`, send, done);
  }

  /** Shows the risks, and returns whether the user accepts them. */
  confirm(title: string, reasons: string[]): Promise<boolean> {
    this.dismiss();
    return new Promise((answer) => {
      const accept = async () => {
        this.question = null;
        answer(true);
      };
      this.question = { title, reasons, accept, cancel: () => answer(false) };
    });
  }

  dismiss(): void {
    this.question?.cancel?.();
    this.question = null;
  }

  async undo(fault: Pick<Fault, 'id'>): Promise<boolean> {
    return this.order('Ending the fault', () => this.api.undo(fault.id));
  }

  async healAll(): Promise<void> {
    if (this.healing) return;
    this.healing = true;
    if (await this.order('Healing', () => this.api.healAll())) return;
    this.healing = false;
    this.#healError = this.error;
  }

  #ask(
    title: string,
    reasons: string[],
    hash: string | undefined,
    send: Send,
    done: () => void,
  ): void {
    const accept = async () => {
      this.question = null;
      await this.order(title, send, done, hash);
    };
    this.dismiss();
    this.question = { title, reasons, accept };
  }

  /** `hasAnswer`: the plan that is shown is of this draft, and its check has ended. */
  #planSoon(afterMs: number, hasAnswer = false): void {
    clearTimeout(this.#timer);
    const request = (this.#request += 1);
    const order = orderOf(this.draft, this.#allNodes);
    const problem = this.whyUnsupported(this.draft.kind) ?? fieldProblem(this.draft);
    if (!order || problem) {
      this.planned = problem ? { state: 'refused', sentence: problem } : { state: 'none' };
      return;
    }
    this.#timer = setTimeout(async () => {
      const outcome = await this.api.plan(order, false);
      if (request !== this.#request) return;
      const checking = outcome.ok && outcome.value.checking === true;
      if (!checking || !hasAnswer)
        this.planned = outcome.ok
          ? { state: 'ready', plan: outcome.value }
          : { state: 'refused', sentence: stop(outcome.sentence) };
      this.#planSoon(checking ? kWhileCheckingMs : kPlanAgainMs, hasAnswer || !checking);
    }, afterMs);
  }

  async #follow(id: string | null): Promise<void> {
    this.#running = id;
    this.definition = null;
    if (id === null) return;
    const outcome = await this.api.experiment(id);
    if (!outcome.ok || id !== this.#running) return;
    const { definition, steps } = outcome.value;
    this.definition = definition && { ...definition, steps: steps ?? definition.steps };
  }

  async loadCapabilities(): Promise<void> {
    const outcome = await this.api.capabilities();
    this.needsToken = outcome.ok ? outcome.value.role === 'viewer' : outcome.status === 401;
    if (outcome.ok) this.capabilities = outcome.value;
    else setTimeout(() => (this.#chaosAnswers = false), kPlanAgainMs); // The next snapshot asks again.
  }
}
