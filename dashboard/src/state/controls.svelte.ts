import { isUnknown, type Outcome } from '../api/call';
import { requiredPlan, type ChaosApi, type FaultOrder, type Plan } from '../api/chaos_api';
import type { ExperimentOrder, Risk } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { Fault, Snapshot } from '../stream/types';
import { isRunning } from '../view/run';
import { isOpen, stop } from '../view/words';
import type { Present } from './present';

/** Risks that must be accepted before a fault or an experiment is started. */
export interface Question {
  title: string;
  risk: Risk;
  /** Plans again, because the cluster changes while the question is open. null: that failed. */
  reassess: (() => Promise<Risk | null>) | undefined;
  /** Takes the risk that was shown and accepted, or null to cancel. */
  answer: (accepted: Risk | null) => void;
}

interface InjectOptions {
  /** Asks first even where chaosd's guard would not. */
  asks?: boolean;
  /** Words a plan for the question. The default is the reasons of the guard. */
  describe?: (plan: Plan) => string[] | Promise<string[]>;
}

/** Has all means to change the cluster. The desk hands it out only while the page is live. */
export class Controls {
  readonly api: ChaosApi;
  readonly sendToCounter: ExporterApi['sendToCounter'];
  readonly #desk: Present;
  readonly #say: (sentence: string) => void;
  question = $state.raw<Question | null>(null);
  /** An order is on its way. */
  busy = $state.raw(false);
  healing = $state.raw(false);
  error = $state.raw<string | null>(null);
  /** A plan from before an order that has failed is void. */
  failuresCount = $state.raw(0);
  #wasWell = false;
  /** The error that healing ended with; it is void once there is nothing to heal. */
  #healError: string | null = null;

  constructor(desk: Present, chaos: ChaosApi, exporter: ExporterApi, say: (text: string) => void) {
    [this.#desk, this.#say] = [desk, say];
    // An order may wait for its plan, and must not be sent if the page stops being live meanwhile.
    this.api = chaos.onlyWhile(() => desk.mode === 'live');
    this.sendToCounter = (node, action) => exporter.sendToCounter(node, action);
  }

  observe({ experiments, faults, sources, judgement }: Snapshot): void {
    if (!experiments?.some(isRunning) && !faults.some(isOpen)) this.healing = false;
    const responds = sources.some((source) => source.name === 'containers' && source.ok);
    const isWell = responds && judgement?.headline.code === 'all_well';
    if (!responds || (isWell && !this.#wasWell && !this.question?.reassess))
      this.question?.answer(null);
    if (isWell && (!this.#wasWell || this.error === this.#healError)) this.error = null;
    this.#wasWell = isWell;
  }

  /** Shows and announces an error. */
  fail(sentence: string): false {
    this.error = stop(sentence);
    this.#say(this.error);
    return false;
  }

  /** Injects a fault, and asks first if its plan says so. Returns whether chaosd has accepted it. */
  async inject(
    title: string,
    order: FaultOrder,
    plan: Plan,
    { asks, describe = ({ guard }) => guard.reasons }: InjectOptions = {},
  ): Promise<boolean> {
    // A plan that is still checking has the risk of an unknown impact, which nobody means to accept.
    // chaosd ends that check first, and refuses the order if it finds a risk.
    const riskOf = async (one: Plan): Promise<Risk> => ({
      hash: one.checking ? undefined : one.plan_hash,
      reasons: (await describe(one)).filter((text, at, all) => all.indexOf(text) === at),
    });
    const reassess = async () => {
      const outcome = await this.api.plan(order, true);
      return outcome.ok ? riskOf(outcome.value) : null;
    };
    const send = (hash?: string) => this.api.inject(hash ? { ...order, accept_plan: hash } : order);
    const isRisky = asks || (plan.guard.verdict === 'needs_acceptance' && !plan.checking);
    return this.order(title, send, isRisky ? await riskOf(plan) : null, reassess);
  }

  /** Sends an order, with the hash of each risk that was accepted. */
  async order(
    title: string,
    send: (acceptedHash?: string) => Promise<Outcome<unknown>>,
    risk: Risk | null = null,
    reassess?: Question['reassess'],
  ): Promise<boolean> {
    const accepted = risk && (await this.#ask({ title, risk, reassess }));
    if (risk && !accepted) return false;
    this.busy = true;
    this.error = null;
    const outcome = await send(accepted?.hash);
    this.busy = false;
    if (outcome.ok) return true;
    const required = requiredPlan(outcome.body);
    if (required) return this.order(title, send, required, reassess);
    this.failuresCount += 1;
    return this.fail(
      isUnknown(outcome)
        ? `${title}: the result is unknown (${outcome.sentence}). It may still take effect. Check that chaosd is running`
        : `${title} failed: ${outcome.sentence}`,
    );
  }

  run(experiment: ExperimentOrder): Promise<boolean> {
    const { accept_plan: accepted, schedule, ...fresh } = experiment;
    void [accepted, schedule];
    const send = (hash?: string) => this.api.run(hash ? { ...fresh, accept_plan: hash } : fresh);
    return this.order(`Run “${experiment.name}”`, send);
  }

  async endRun(id: string): Promise<void> {
    await this.order('Ending the run', () => this.api.stopExperiment(id));
  }

  undo(...faults: Fault[]): Promise<unknown> {
    const end = ({ id }: Fault) => this.order('Ending the fault', () => this.api.undo(id));
    return Promise.all(faults.map(end));
  }

  async healAll(): Promise<void> {
    if (this.healing) return;
    this.healing = true;
    if (await this.order('Healing', () => this.api.healAll())) return;
    this.healing = false;
    this.#healError = this.error;
  }

  #ask(question: Omit<Question, 'answer'>): Promise<Risk | null> {
    this.question?.answer(null);
    return new Promise((resolve) => {
      const answer = (accepted: Risk | null) => {
        if (this.question?.answer === answer) this.question = null;
        resolve(accepted);
      };
      if (this.#desk.mode === 'live') this.question = { ...question, answer };
      else resolve(null);
    });
  }
}
