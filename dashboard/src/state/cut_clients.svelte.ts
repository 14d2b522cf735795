import type { Counter, CounterAction, CounterResult } from '../api/exporter_api';
import { Tape } from '../stream/tape';
import type { Ranges } from '../stream/types';
import { cutOf, type Cut } from '../view/cut_clients';
import { kCounterTable, votersOf, worstRange } from '../view/tables';
import type { Controls } from './controls.svelte';
import type { Followed } from './followed.svelte';
import type { LiveHistory } from './live_history.svelte';
import type { Present } from './present';
import { repeat, Watch } from './watch.svelte';

const kReadEveryMs = 1_000;
/** Clients that were used stay this long after their cut, so that they can read again. */
const kStayMs = 60_000;
/** The reason why a statement was not sent is shown for at least this time. */
const kProblemMs = 5_000;

/** What the clients and the lesson read of the desk. */
export interface Parts extends Present {
  followed: Followed;
  recorded: LiveHistory;
  teaches: boolean;
  lesson: { hasCut: boolean; showsCounter: boolean } | null;
}

function votersIn(ranges: Ranges | null = null): number[] {
  const range = worstRange(ranges, kCounterTable);
  return range ? votersOf(range) : [];
}

/**
 * Runs the clients on the sides of a cut. The exporter sends their statements and keeps the
 * results, so all browsers show the same.
 */
export class CutClients {
  readonly #desk: Parts;
  /** The nodes that had a replica of the counter when the cut began, as the recording says. */
  readonly firstVoters = new Watch<number, number[]>(
    () => (this.#isWanted ? this.sinceMs : null),
    async (at) => {
      const recorded = await this.#desk.exporter.recording(at, at + 1, 0);
      const voters = votersIn(
        recorded.ok ? (await Tape.read(recorded.value))?.at(at).ranges : null,
      );
      return [voters.length > 0 ? voters : null, recorded.ok ? null : kReadEveryMs];
    },
  );
  #pressedAt = 0;
  #readsCount = 0;
  /** undefined until the exporter has answered; null if it has no counter. */
  counter = $state.raw<Counter | null>();
  /** The action for which each node's client waits. */
  waiting = $state.raw<Record<number, CounterAction | null>>({});
  problem = $state.raw('');
  /** The exporter does not let this browser send statements. */
  isRefused = $state.raw(false);

  constructor(desk: Parts) {
    this.#desk = desk;
  }

  readonly isCut: boolean = $derived.by(() => !!this.#desk.followed.snapshot?.judgement?.partition);
  /** The partition, or else the last one. */
  readonly #last = $derived.by(
    () => this.#desk.followed.snapshot && this.#desk.recorded.history.partition,
  );
  readonly sinceMs: number = $derived(this.#last?.since_ms ?? Infinity);
  /** The nodes that have a copy of the counter now; empty if that is not known. */
  readonly voters: number[] = $derived.by(() => votersIn(this.#desk.followed.ranges));
  /** The results since the last cut began. */
  readonly results: CounterResult[] = $derived(
    this.counter?.results.filter((one) => one.sent_at_ms >= this.sinceMs) ?? [],
  );
  readonly #isTaught: boolean = $derived.by(
    () => this.#desk.teaches && !!this.#desk.lesson?.hasCut,
  );
  readonly #isWanted: boolean = $derived.by(() => {
    const [{ snapshot }, endedMs] = [this.#desk.followed, this.#last?.until_ms];
    if (this.isCut || !snapshot || !endedMs) return this.isCut;
    if (snapshot.faults.some((one) => one.created_at_ms > endedMs)) return false;
    return this.#desk.teaches ? this.#isTaught : snapshot.timestamp - endedMs < kStayMs;
  });
  readonly #isRead: boolean = $derived.by(
    () => this.#isWanted || (this.#desk.teaches && !!this.#desk.lesson?.showsCounter),
  );
  /** The cut whose clients are shown, or null. */
  readonly cut: Cut | null = $derived.by(() => {
    const isUsed = this.isCut || this.results.length > 0 || this.#isTaught;
    if (!this.#isWanted || !isUsed || !this.counter || !this.#last) return null;
    return cutOf(this.#last, this.#desk.followed.regions, this.firstVoters.value ?? this.voters);
  });

  /** Reads the results each second while there are clients. Call it in an effect. */
  poll(): (() => void) | undefined {
    if (!this.#isRead) return undefined;
    return repeat(async () => {
      await this.read();
      return this.counter === null ? null : kReadEveryMs;
    });
  }

  async read(): Promise<void> {
    const turn = (this.#readsCount += 1);
    const outcome = await this.#desk.exporter.counter();
    if (turn !== this.#readsCount) return;
    if (outcome.ok && !this.isRefused && Date.now() - this.#pressedAt > kProblemMs)
      this.problem = '';
    if (outcome.ok) this.counter = outcome.value;
    else if (outcome.status === 404) this.counter = null;
  }

  /** Sends one statement. It is never repeated, because a write without a reply may have counted. */
  async press(controls: Controls, node: number, action: CounterAction): Promise<void> {
    if (this.waiting[node]) return;
    this.waiting = { ...this.waiting, [node]: action };
    const outcome = await controls.sendToCounter(node, action);
    this.#pressedAt = Date.now();
    this.problem = outcome.ok ? '' : outcome.sentence;
    this.isRefused = !outcome.ok && (outcome.status === 401 || outcome.status === 403);
    if (outcome.ok && this.counter) this.#keep(this.counter, outcome.value);
    else await this.read();
    this.waiting = { ...this.waiting, [node]: null };
  }

  /** Shows a result before its button is free again. Reads that are on their way may lack it. */
  #keep(counter: Counter, result: CounterResult): void {
    this.#readsCount += 1;
    const isSame = (one: CounterResult) =>
      one.node_id === result.node_id && one.sent_at_ms === result.sent_at_ms;
    if (counter.results.some(isSame)) return;
    const value = (result.action === 'read_old' ? null : result.value) ?? counter.value;
    this.counter = { ...counter, value, results: [...counter.results, result] };
  }
}
