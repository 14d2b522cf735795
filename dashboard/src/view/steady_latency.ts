import { loadOf } from '../stream/load';
import type { Snapshot } from '../stream/types';

/** A label sums up this much time, and changes no more often. */
const kWindowMs = 5_000;
/** After a longer step between two snapshots, as in a replay, the earlier ones say nothing. */
const kJumpMs = 12_000;
/** Smaller changes are not shown. */
const kStep = { share: 0.25, ms: 2 };

interface Latency {
  at: number;
  ms: number;
}

function replaces(shown: Latency, next: Latency): boolean {
  const step = Math.max(kStep.ms, kStep.share * shown.ms);
  return next.at - shown.at >= kWindowMs && Math.abs(next.ms - shown.ms) >= step;
}

/**
 * Smooths the median latency of each node's clients, so that their labels hold still. It goes by
 * the times of the snapshots, and so works the same live and in a replay.
 */
export class SteadyLatency {
  #at = -Infinity;
  #nodes = new Map<number, { window: Latency[]; shown: Latency }>();

  /** Takes the snapshot that is shown now, and returns the milliseconds to show for each node. */
  follow(snapshot: Snapshot | null): Map<number, number> {
    if (!snapshot) return new Map();
    const at = snapshot.timestamp;
    const known = at >= this.#at && at - this.#at <= kJumpMs ? this.#nodes : undefined;
    this.#at = at;
    this.#nodes = new Map();
    for (const node of snapshot.nodes) {
      const before = known?.get(node.node_id);
      const window = before?.window.filter((one) => one.at < at && one.at > at - kWindowMs) ?? [];
      const last = loadOf(node, snapshot)?.p50_ms ?? null;
      if (last !== null) window.push({ at, ms: last });
      const ms = window.map((one) => one.ms).sort((a, b) => a - b)[window.length >> 1];
      if (ms === undefined) continue;
      const shown = !before || replaces(before.shown, { at, ms }) ? { at, ms } : before.shown;
      this.#nodes.set(node.node_id, { window, shown });
    }
    return new Map([...this.#nodes].map(([id, { shown }]) => [id, shown.ms]));
  }
}
