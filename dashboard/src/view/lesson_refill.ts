import type { Ranges } from '../stream/types';
import { count, nodeNames } from './format';
import type { RebuildBar } from './rebuild_bar';

/** The refilling counts as over when no replica has moved for this long. */
const kStillMs = 6_000;
/** The cluster may distrust a returned node for a while, so the first replica gets more time. */
const kFirstMs = 45_000;
/** The lesson waits no longer than this, because a busy cluster always moves replicas. */
const kRefillMsMax = 120_000;

/** Counts the replicas of returned nodes, and those that they had before they were killed. */
export interface Refill {
  nodes: number[];
  had: number;
  has: number;
}

/** Watches replicas move back to returned nodes. A fault meanwhile would hit an outdated picture. */
export class RefillWatch {
  #last = { beganMs: NaN, placement: '', movedMs: 0, first: 0, isOver: false };

  /** Returns the refilling of the step that began at `beganMs`, or null once that is over. */
  follow(
    emptied: Omit<Refill, 'has'>,
    { ranges }: Ranges,
    beganMs: number,
    nowMs: number,
  ): Refill | null {
    const replicas = ranges.flatMap((range) => range.replicas);
    const has = replicas.filter((id) => emptied.nodes.includes(id)).length;
    const placement = replicas.join();
    if (this.#last.beganMs !== beganMs)
      this.#last = { beganMs, placement, movedMs: nowMs, first: has, isOver: placement === '' };
    const last = this.#last;
    if (placement !== last.placement) Object.assign(last, { placement, movedMs: nowMs });
    const mayBeOver = has > last.first || has >= emptied.had || nowMs - beganMs > kFirstMs;
    last.isOver ||=
      (mayBeOver && nowMs - last.movedMs > kStillMs) || nowMs - beganMs > kRefillMsMax;
    return last.isOver ? null : { ...emptied, has };
  }
}

export function refillBarOf({ nodes, had, has }: Refill): RebuildBar {
  return {
    stage: 'returned',
    tone: 'good',
    figure: count(has),
    text: `${has === 1 ? 'copy' : 'copies'} on ${nodeNames(nodes)}`,
    outlook: `${count(had)} before the kill`,
    outlookTone: null,
    share: Math.min(1, has / had),
    finding: '',
    note: 'The cluster evens out its nodes, so the number need not be the same as before.',
  };
}
