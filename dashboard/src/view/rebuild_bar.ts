import type { Snapshot } from '../stream/types';
import { count, duration, nodeNames, stopwatch } from './format';
import { kDefaultTimeUntilDeadMs } from './leave_dead';
import { capital, stop } from './words';

/** Describes the bar under the nodes: the countdown to the rebuilding, then its progress. */
export interface RebuildBar {
  stage: string;
  tone: 'good' | 'risk' | 'hurt' | 'plain';
  /** The large figure, and the words before and after it. */
  lead?: string;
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
  const { stage, outlook } = rebuild;
  const { total = 0, rebuilt = 0, done_at_ms: doneAt = null } = replacement ?? {};
  const bar: RebuildBar = {
    stage,
    tone: 'good',
    figure: replacement ? `${count(rebuilt)} of ${count(total)}` : 'Not known:',
    text: replacement
      ? `${total === 1 ? 'replica' : 'replicas'} re-replicated`
      : 'how many replicas are re-replicated',
    outlook,
    outlookTone: null,
    share: rebuilt > 0 && total > 0 ? Math.min(1, rebuilt / total) : null,
    finding: [rebuild.advice, rebuild.evidence]
      .map((one) => stop(capital(one)))
      .join(' ')
      .trim(),
    note: settingNote(snapshot.cluster),
  };
  // Each node has its own countdown, which ends at the first replica that is rebuilt in its place.
  const starts = (snapshot.judgement?.next ?? []).filter(({ code }) => code === 'copying');
  const waiting = (replacement?.lost ?? [])
    .filter((one) => !one.back_at_ms && one.dead_at_ms && one.left > 0 && one.left === one.replicas)
    .map(({ node_id: id }) => {
      const start = starts.find(({ nodes }) => nodes.includes(id));
      return { id, ms: (start?.at_ms ?? now) - now };
    })
    .sort((a, b) => a.ms - b.ms);
  const later = (some: typeof waiting) =>
    some
      .map(({ id, ms }) => `n${id}’s ${ms > 0 ? `in about ${stopwatch(ms)}` : 'soon'}`)
      .join(', ');
  switch (stage) {
    case 'waiting':
    case 'copying': {
      if (stage === 'copying' || rebuilt > 0)
        return {
          ...bar,
          stage: 'copying',
          share: bar.share ?? 0,
          outlook: later(waiting) || (doneAt ? timeLeft(doneAt - now) : ''),
        };
      const [[first, ...others], whole] = [waiting, snapshot.cluster.time_until_store_dead_ms];
      if (!first || !whole) {
        const text = `until the cluster declares ${nodeNames(rebuild.nodes)} dead`;
        return { ...bar, tone: 'risk', figure: 'Waiting', text, share: null };
      }
      return {
        ...bar,
        tone: 'risk',
        lead: `Re-replication starts${first.ms > 0 ? ' in about' : ''}`,
        figure: first.ms > 0 ? stopwatch(first.ms) : 'soon',
        text: others.length > 0 ? `for n${first.id}’s replicas` : '',
        outlook: later(others),
        share: Math.min(1, Math.max(0, 1 - first.ms / whole)),
      };
    }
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
