import type { Outcome } from '../api/call';
import type { ChaosApi, LessonRecord } from '../api/chaos_api';

const kReadEveryMs = 1_000;
const kAfterFailureMs = 5_000;

/** The part of chaosd's record of the lesson that a browser chooses. */
export type Position = Pick<LessonRecord, 'step' | 'nodes'>;

/** Reads and changes the lesson's step, which chaosd keeps so that all browsers show the same. */
export class SharedStep {
  readonly #api: ChaosApi;
  /** null until chaosd has answered. */
  record = $state.raw<LessonRecord | null>(null);
  /** Why the last read failed; null if it succeeded. */
  failure = $state.raw<string | null>(null);
  #answersCount = 0;

  constructor(api: ChaosApi) {
    this.#api = api;
  }

  /** Reads the record now and then each second, until the returned function is called. */
  poll(): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isStopped = false;
    const again = async () => {
      await this.read();
      if (!isStopped) timer = setTimeout(again, this.failure ? kAfterFailureMs : kReadEveryMs);
    };
    void again();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }

  async read(): Promise<void> {
    const outcome = await this.#take(this.#api.lesson());
    this.failure = outcome.ok ? null : outcome.sentence;
  }

  /** Moves the lesson, unless it has changed since `revision`. It stays there for `keepS`. */
  async move(revision: number, to: Position, keepS: number): Promise<Outcome<LessonRecord>> {
    const order = { revision, ...to, duration_s: keepS };
    const outcome = await this.#take(this.#api.changeLesson(order));
    if (!outcome.ok) await this.read();
    return outcome;
  }

  /** Keeps an answer unless a newer one overtook it. Only a restart of chaosd lowers a revision. */
  async #take(call: Promise<Outcome<LessonRecord>>): Promise<Outcome<LessonRecord>> {
    const countBefore = this.#answersCount;
    const outcome = await call;
    if (!outcome.ok) return outcome;
    const isOlder = outcome.value.revision < (this.record?.revision ?? 0);
    if (isOlder && this.#answersCount !== countBefore) return outcome;
    this.#answersCount += 1;
    this.record = outcome.value;
    return outcome;
  }
}
