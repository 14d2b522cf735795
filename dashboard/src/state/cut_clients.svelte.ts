import { untrack } from 'svelte';
import type { Counter, CounterAction, CounterResult, ExporterApi } from '../api/exporter_api';
import { cutOf, type Cut } from '../view/cut_clients';
import { kCounterTable, votersOf, worstRange } from '../view/tables';
import type { Followed } from './followed.svelte';
import { TabMemory } from './tab_memory.svelte';

const kReadEveryMs = 1_000;
/** Clients that were used stay this long after their cut, so that they can read again. */
const kStayMs = 60_000;

/** What the lesson wants of the clients. */
interface Wishes {
  /** Whether they stay after their cut; null if it has no wish. */
  keeps: () => boolean | null;
  /** Whether the counter must be read even while there is no partition. */
  reads: () => boolean;
}

/**
 * Runs the clients on the sides of a cut. The exporter sends their statements and keeps the
 * results, so all browsers show the same.
 */
export class CutClients {
  readonly #exporter: ExporterApi;
  readonly #followed: Followed;
  readonly #wishes: Wishes;
  readonly #last = new TabMemory<{ cut: Cut; boot: string; endedMs: number }>('cut');
  #readsCount = 0;
  /** undefined until the exporter has answered; null if it has no counter. */
  counter = $state.raw<Counter | null>();
  /** The action for which each node's client waits. */
  waiting = $state.raw<Record<number, CounterAction | null>>({});
  problem = $state.raw('');
  /** The exporter does not let this browser send statements. */
  isRefused = $state.raw(false);

  constructor(exporter: ExporterApi, followed: Followed, wishes: Wishes) {
    this.#exporter = exporter;
    this.#followed = followed;
    this.#wishes = wishes;
  }

  readonly isCut: boolean = $derived.by(() => !!this.#followed.snapshot?.judgement?.partition);
  /** The nodes that have a copy of the counter now; empty if that is not known. */
  readonly voters: number[] = $derived.by(() => {
    const range = worstRange(this.#followed.ranges, kCounterTable);
    return range ? votersOf(range) : [];
  });
  /** The results since the last cut began. */
  readonly results: CounterResult[] = $derived.by(() => {
    const since = this.#last.value.cut?.sinceMs ?? Infinity;
    return this.counter?.results.filter((one) => one.sent_at_ms >= since) ?? [];
  });
  readonly #isWanted: boolean = $derived.by(() => {
    const [{ snapshot }, { boot, endedMs = Infinity }] = [this.#followed, this.#last.value];
    if (!snapshot || boot !== snapshot.boot) return false;
    if (this.isCut) return true;
    if (snapshot.faults.some((one) => one.created_at_ms > endedMs)) return false;
    return (
      this.#wishes.keeps() ?? (this.results.length > 0 && snapshot.timestamp - endedMs < kStayMs)
    );
  });
  readonly #isRead: boolean = $derived.by(() => this.#isWanted || this.#wishes.reads());
  /** The cut whose clients are shown, or null. */
  readonly cut: Cut | null = $derived.by(
    () => (this.#isWanted && this.counter && this.#last.value.cut) || null,
  );

  /** Notes when a cut begins and ends. Call it in an effect. */
  observe(): void {
    const { snapshot, regions, ranges } = this.#followed;
    const [partition, last] = [snapshot?.judgement?.partition, this.#last.value];
    if (!snapshot || !ranges) return;
    if (!partition) this.#last.set({ ...last, endedMs: last.endedMs ?? snapshot.timestamp });
    else if (partition.since_ms !== last.cut?.sinceMs)
      this.#last.set({ cut: cutOf(partition, regions, this.voters), boot: snapshot.boot });
  }

  /** Reads the results each second while there are clients. Call it in an effect. */
  poll(): (() => void) | undefined {
    if (!this.#isRead) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isStopped = false;
    const again = async () => {
      await this.read();
      if (!isStopped && this.counter !== null) timer = setTimeout(again, kReadEveryMs);
    };
    void untrack(again);
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  }

  async read(): Promise<void> {
    const turn = (this.#readsCount += 1);
    const outcome = await this.#exporter.counter();
    if (turn !== this.#readsCount) return;
    if (outcome.ok) this.counter = outcome.value;
    else if (outcome.status === 404) this.counter = null;
  }

  /** Sends one statement. It is never repeated, because a write without a reply may have counted. */
  async press(node: number, action: CounterAction): Promise<void> {
    if (this.waiting[node]) return;
    this.waiting = { ...this.waiting, [node]: action };
    const outcome = await this.#exporter.sendToCounter(node, action);
    this.problem = outcome.ok ? '' : outcome.sentence;
    this.isRefused = !outcome.ok && (outcome.status === 401 || outcome.status === 403);
    await this.read();
    this.waiting = { ...this.waiting, [node]: null };
  }
}
