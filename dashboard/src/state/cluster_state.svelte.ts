import type { FeedStatus } from '../stream/feed';
import type { Ranges, Snapshot } from '../stream/types';

/** After this without a connection the data is stale. A restart of the exporter is faster. */
const kStaleAfterMs = 1_000;
/** Data older than this is stale. The exporter publishes far more often. */
const kDataAgeMsMax = 15_000;
/** A larger jump of the server's clock means that one of the clocks was set. */
const kClockStepMs = 2_000;

/**
 * What the page knows about the cluster. Changed only by its methods; `tick` moves time, so that
 * ages grow between snapshots.
 */
export class ClusterState {
  // Raw: a snapshot is replaced as a whole, never edited.
  snapshot = $state.raw<Snapshot | null>(null);
  /** null: not known yet. */
  ranges = $state.raw<Ranges | null>(null);
  status = $state.raw<FeedStatus>({ phase: 'connecting' });
  #lostAt = $state.raw<number | null>(null);
  #now = $state.raw(0);
  #serverOffsetMs = $state.raw(0);
  /** The page has been connected to the exporter before. */
  everConnected = $state.raw(false);
  #clockKnown = false;

  constructor(now: number = Date.now()) {
    this.#now = now;
  }

  /** Now by the exporter's clock, because the browser's may be wrong. */
  readonly serverNow: number = $derived(this.#now + this.#serverOffsetMs);
  readonly dataAgeMs: number | null = $derived(
    this.snapshot ? Math.max(0, this.serverNow - this.snapshot.timestamp) : null,
  );
  readonly live: boolean = $derived(this.status.phase === 'live');
  /** The data may be out of date. */
  readonly stale: boolean = $derived.by(() => {
    if ((this.dataAgeMs ?? 0) > kDataAgeMsMax) return true;
    return this.#lostAt !== null && this.#now - this.#lostAt > kStaleAfterMs;
  });
  /** Until the next attempt to connect; null: none is planned. */
  get retryInMs(): number | null {
    return 'retryAt' in this.status ? Math.max(0, this.status.retryAt - this.#now) : null;
  }

  /** False for a snapshot that is older than the current one. */
  apply(next: Snapshot): boolean {
    if (!this.#isNewer(next)) return false;
    this.snapshot = next;
    return true;
  }

  applyRanges(next: Ranges): void {
    this.ranges = next;
  }

  setStatus(next: FeedStatus, now: number): void {
    this.#now = now;
    this.status = next;
    if (next.phase === 'live') {
      this.#lostAt = null;
      this.everConnected = true;
      this.#clockKnown = false;
    } else if (next.phase !== 'connecting' && this.everConnected) {
      // A silent connection was lost long before that was noticed.
      this.#lostAt ??= next.phase === 'stale' ? 0 : now;
    }
  }

  setServerTime(serverMs: number, now: number): void {
    const offset = serverMs - now;
    const step = Math.abs(offset - this.#serverOffsetMs) > kClockStepMs;
    // A delayed frame makes the server's clock look slow, so the largest offset is the best.
    if (!this.#clockKnown || step || offset > this.#serverOffsetMs) this.#serverOffsetMs = offset;
    this.#clockKnown = true;
    this.#now = now;
  }

  tick(now: number): void {
    this.#now = now;
  }

  /** `seq` counts within one run of the exporter (`boot`); a restart starts again. */
  #isNewer(next: Snapshot): boolean {
    const current = this.snapshot;
    return !current || next.boot !== current.boot || next.seq > current.seq;
  }
}
