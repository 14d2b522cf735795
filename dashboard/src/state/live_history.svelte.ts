import type { Outcome } from '../api/call';
import type { ExporterApi } from '../api/exporter_api';
import { History } from '../stream/history';
import { Tape } from '../stream/tape';
import type { Snapshot } from '../stream/types';

const kKeepMs = 15 * 60_000;
/** Of the whole recording. Snapshots of large clusters take longer to read. */
const kStepMs = 2_000;
const kStepMsPerNode = 120;

/**
 * The last 15 minutes: the exporter's recording as of the last connection, and what the stream has
 * sent since. Nothing is kept across connections, so that an open page equals a new one.
 */
export class LiveHistory {
  readonly #api: ExporterApi;
  #history = new History({ keepMs: kKeepMs });
  /** The snapshots that have arrived while the summary is being read. */
  #meanwhile: Snapshot[] | null = null;
  #changes = $state.raw(0);
  #summary: Promise<void> | null = null;
  #asksNodes = true;
  #step = kStepMs;
  /** The first reading of the summary has ended, even if it failed. */
  isRead = $state.raw(false);

  constructor(api: ExporterApi) {
    this.#api = api;
  }

  /** Who reads it is updated when something has come from the recorder. */
  get history(): History {
    void this.#changes;
    return this.#history;
  }

  add(snapshot: Snapshot): void {
    this.#history.add(snapshot);
    this.#meanwhile?.push(snapshot);
    this.#step = Math.max(kStepMs, snapshot.nodes.length * kStepMsPerNode);
  }

  /** Reads the summary, unless that has begun. */
  load(): Promise<void> {
    return (this.#summary ??= this.#loadSummary());
  }

  /** The connection or the response is lost: the next `load` reads the summary again. */
  expire(): void {
    this.#summary = null;
  }

  /** The figures of single nodes need the whole recording, so they are read on request. */
  async loadNodes(): Promise<void> {
    await this.load();
    if (!this.#asksNodes) return;
    this.#asksNodes = false;
    const { from, to } = this.#history;
    if (from === null || to === null) return;
    const recorded = await read(await this.#api.recording(from, to, this.#step), this.#step);
    if (recorded) this.#history.fillNodes(recorded);
    this.#changes += 1;
  }

  async #loadSummary(): Promise<void> {
    const meanwhile: Snapshot[] = (this.#meanwhile = []);
    const outcome = await this.#api.summary();
    const recorded = (await read(outcome, 0)) ?? new History();
    if (this.#meanwhile !== meanwhile) return;
    this.#meanwhile = null;
    this.isRead = true;
    if (!outcome.ok) return this.expire();
    recorded.keepMs = kKeepMs;
    for (const one of meanwhile) if (one.timestamp >= (recorded.to ?? 0)) recorded.add(one);
    this.#history = recorded;
    this.#asksNodes = true;
    this.#changes += 1;
  }
}

async function read(outcome: Outcome<string>, stepMs: number): Promise<History | null> {
  return (outcome.ok && (await Tape.read(outcome.value, stepMs))?.history) || null;
}
