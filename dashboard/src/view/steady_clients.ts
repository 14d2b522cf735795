import { loadOf } from '../stream/load';
import type { ClientsOfNode, Node, Snapshot } from '../stream/types';

/** A label sums up this much time, and its figures change no more often. */
const kWindowMs = 5_000;
/** After a longer step between two snapshots, as in a replay, the earlier ones say nothing. */
const kJumpMs = 12_000;
/** Smaller changes of a figure are not shown. */
const kShareStep = 0.15;
const kLatencyStep = { share: 0.25, ms: 2 };

/** What the clients of a node go through. */
export interface Reading {
  code: ClientsOfNode['code'];
  /** From 0 to 1. */
  failedShare: number;
  medianMs: number | null;
}
type Timed = Reading & { at: number };

/** Returns the judge's reading of the last second, or with `isLonger` of the last few. */
export function readingOf(node: Node, snapshot: Snapshot, isLonger = false): Reading {
  const { clients, clients_now: now } = node.status ?? {};
  const judged = isLonger ? (clients ?? now) : (now ?? clients);
  const code = judged?.code ?? 'unknown';
  const failedShare = judged?.failed_share ?? Number(code === 'all_fail');
  return { code, failedShare, medianMs: loadOf(node, snapshot)?.p50_ms ?? null };
}

const fails = ({ code }: Reading) => code === 'some_fail' || code === 'all_fail';
const hasEnded = (reading: Reading) => fails(reading) || reading.code === 'succeed';
const mean = (values: number[]) => values.reduce((sum, one) => sum + one, 0) / values.length;

/** Sums up a window of readings. Clients succeed only if none has failed in all of it. */
function summaryOf(window: Timed[], last: Timed): Timed {
  const ended = window.filter(hasEnded);
  if (last.code === 'wait' || last.code === 'not_connected' || ended.length === 0) return last;
  const first = ended.findIndex(fails);
  if (first >= 0) {
    const failedShare = mean(ended.slice(first).map((one) => one.failedShare));
    const code = failedShare >= 1 ? 'all_fail' : 'some_fail';
    return { at: last.at, code, failedShare, medianMs: null };
  }
  const times = ended.flatMap((one) => one.medianMs ?? []).sort((a, b) => a - b);
  const medianMs = times[times.length >> 1] ?? null;
  return { at: last.at, code: 'succeed', failedShare: 0, medianMs };
}

/** Returns whether `next` replaces the label. Another state does at once, another figure waits. */
function replaces(shown: Timed, next: Timed): boolean {
  if (shown.code !== next.code && !(fails(shown) && fails(next))) return true;
  const [before, after] = [shown.medianMs, next.medianMs];
  if (before === null && after !== null) return true;
  if (next.at - shown.at < kWindowMs) return false;
  if (before !== null && after !== null)
    return Math.abs(after - before) >= Math.max(kLatencyStep.ms, kLatencyStep.share * before);
  return shown.code !== next.code || Math.abs(next.failedShare - shown.failedShare) >= kShareStep;
}

/**
 * Smooths the readings of each node's clients, so that their labels hold still. It goes by the
 * times of the snapshots, and so works the same live and in a replay.
 */
export class SteadyClients {
  #at = -Infinity;
  #nodes = new Map<number, { window: Timed[]; shown: Timed }>();

  /** Takes the snapshot that is shown now, and returns the reading to show for each node. */
  follow(snapshot: Snapshot | null): Map<number, Reading> {
    if (!snapshot) return new Map();
    const at = snapshot.timestamp;
    const known = at >= this.#at && at - this.#at <= kJumpMs ? this.#nodes : undefined;
    this.#at = at;
    this.#nodes = new Map(
      snapshot.nodes.map((node) => {
        const before = known?.get(node.node_id);
        const last = { ...readingOf(node, snapshot, !before), at };
        const kept = before?.window.filter((one) => one.at < at && one.at > at - kWindowMs) ?? [];
        const window = [...kept, last];
        const next = summaryOf(window, last);
        const shown = !before || replaces(before.shown, next) ? next : before.shown;
        return [node.node_id, { window, shown }];
      }),
    );
    return new Map([...this.#nodes].map(([id, { shown }]) => [id, shown]));
  }
}
