import type { Snapshot } from '../stream/types';
import { count, duration, nodeNames, plural, stopwatch } from './format';
import { kDefaultTimeUntilDeadMs } from './leave_dead';
import { capital, stop } from './words';

/** Describes the bar under the nodes: the countdown to a node's death, then the rebuilding. */
export interface RebuildBar {
  stage: string;
  tone: 'good' | 'risk' | 'hurt' | 'plain';
  /** The large figure, and the words after it. */
  figure: string;
  text: string;
  /** The words at the right end. With a tone, they get its sign. */
  outlook: string;
  outlookTone: 'good' | 'risk' | null;
  /** From 0 to 1. Null if the bar does not move, or how far it is is not known. */
  share: number | null;
  /** Which copies have no place and what would help, and the writes that were checked. */
  finding: string;
  note: string;
}

/** Returns a forecast such as "about 20 s left", in steps that are no finer than it is. */
function timeLeft(ms: number): string {
  const step = ms < 60_000 ? 5_000 : 60_000;
  return `about ${duration(step * Math.max(1, Math.round(ms / step)))} left`;
}

/** Says when the cluster declares a node dead, unless that is CockroachDB's default. */
function settingNote({ time_until_store_dead_ms: ms, simulated }: Snapshot['cluster']): string {
  if (ms === undefined || ms === null)
    return 'A node is declared dead after 5 minutes by default. This cluster’s setting is not known.';
  if (ms === kDefaultTimeUntilDeadMs) return '';
  const who = simulated ? 'The demo' : 'This cluster';
  return `${who} declares a node dead after ${duration(ms)}. CockroachDB’s default is 5 minutes.`;
}

/** Returns the bar at the time `now`, or null if the judge has nothing to say of a rebuilding. */
export function rebuildBarOf(snapshot: Snapshot, now: number): RebuildBar | null {
  const { rebuild } = snapshot.judgement ?? {};
  const { replacement } = snapshot.healing ?? {};
  if (!rebuild) return null;
  const { stage, outlook, dead_at_ms: deadAt } = rebuild;
  const { total = 0, rebuilt = 0, done_at_ms: doneAt = null } = replacement ?? {};
  const bar: RebuildBar = {
    stage,
    tone: 'good',
    figure: replacement ? `${count(rebuilt)} of ${count(total)}` : 'Not known:',
    text: replacement
      ? `${total === 1 ? 'copy' : 'copies'} rebuilt`
      : 'how many copies are rebuilt',
    outlook,
    outlookTone: null,
    share: rebuilt > 0 && total > 0 ? Math.min(1, rebuilt / total) : null,
    finding: [rebuild.advice, rebuild.evidence]
      .map((one) => stop(capital(one)))
      .join(' ')
      .trim(),
    note: settingNote(snapshot.cluster),
  };
  switch (stage) {
    case 'waiting': {
      const text = `until the cluster declares ${nodeNames(rebuild.nodes)} dead`;
      const whole = snapshot.cluster.time_until_store_dead_ms;
      if (!deadAt || !whole) return { ...bar, tone: 'risk', figure: 'Waiting', text, share: null };
      const share = Math.min(1, Math.max(0, 1 - (deadAt - now) / whole));
      return { ...bar, tone: 'risk', figure: stopwatch(Math.max(0, deadAt - now)), text, share };
    }
    case 'copying':
      // The copies of a node that is not dead yet wait for that, however fast the others are made.
      if (
        rebuild.nodes.length > 1 &&
        replacement?.lost.some((one) => !one.back_at_ms && Number(one.dead_at_ms) > now)
      )
        return { ...bar, share: bar.share ?? 0, outlook: 'some wait until their node is dead' };
      return { ...bar, share: bar.share ?? 0, outlook: doneAt ? timeLeft(doneAt - now) : outlook };
    case 'rebuilt':
      return { ...bar, outlook: outlook || 'done', outlookTone: 'good' };
    case 'partly':
      return { ...bar, outlookTone: 'risk' };
    case 'nowhere':
      return { ...bar, tone: 'risk' };
    case 'no_quorum':
      return { ...bar, tone: 'hurt' };
    case 'returned':
    case 'unknown':
      return { ...bar, tone: 'plain' };
  }
}

/**
 * Returns the words for the empty place beside the nodes, or null if there is none. A cluster of
 * three always keeps that place, so that no node moves when the copies have nowhere to go.
 */
export function emptyPlaceOf(
  snapshot: Snapshot,
  nodes: number,
): { isNeeded: boolean; title: string; text: string } | null {
  if (snapshot.judgement?.rebuild?.stage !== 'nowhere')
    return nodes === 3 ? { isNeeded: false, title: '', text: 'Room for a fourth node' } : null;
  const { nodes_needed: needed = 1, needed_in: place } = snapshot.healing?.replacement ?? {};
  const one = nodes === 3 ? 'A fourth node' : 'Another node';
  const who = needed > 1 ? plural(needed, 'more node') : one;
  return {
    isNeeded: true,
    title: 'No free node',
    text: `${who}${place ? ` in ${place}` : ''} would take the copies`,
  };
}
