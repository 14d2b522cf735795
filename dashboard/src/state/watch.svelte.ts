import { untrack } from 'svelte';

/**
 * Runs `step` now, and again after the milliseconds that it returns, until it returns null or the
 * returned function is called. A step must drop its result if its signal was aborted meanwhile.
 */
export function repeat(step: (signal: AbortSignal) => Promise<number | null>): () => void {
  const end = new AbortController();
  const again = async () => {
    const afterMs = end.signal.aborted ? null : await step(end.signal);
    if (afterMs !== null) setTimeout(again, afterMs);
  };
  void untrack(again);
  return () => end.abort();
}

/** Returns an answer, and the milliseconds until it is asked for again, or null for never. */
type Ask<Q, T> = (question: Q, last: T | null) => Promise<[T | null, number | null]>;

/** Holds a server's answer to the present question, and never that to an earlier one. */
export class Watch<Q, T> {
  /** The question as text, so that an equal question is not a new one. */
  readonly #key: string;
  readonly #ask: Ask<Q, T>;
  #answer = $state.raw<[key: string, value: T | null]>(['', null]);

  constructor(question: () => Q | null, ask: Ask<Q, T>) {
    this.#key = $derived(JSON.stringify(question()));
    this.#ask = ask;
  }

  get value(): T | null {
    return this.#answer[0] === this.#key ? this.#answer[1] : null;
  }

  /** Keeps the answer current until the returned function is called. Call it in an effect. */
  poll(): () => void {
    const [key, question] = [this.#key, JSON.parse(this.#key) as Q | null];
    this.#answer = ['', null];
    return repeat(async (signal) => {
      const [value, againMs] =
        question === null ? [null, null] : await this.#ask(question, this.value);
      if (!signal.aborted) this.#answer = [key, value];
      return againMs;
    });
  }
}
