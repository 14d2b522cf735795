import type { Scene } from './scene';

/** A corner of a dashed line on the time axis. */
export type Point = [at: number, value: number];

/**
 * Returns the line that a lane is expected to follow from now to `until`; empty if nothing is known.
 * Ranges recover when their faults end. Once a node is dead, the line falls only at a rate that was
 * measured, and only by the replicas that have a free node.
 */
export function forecastOf(scene: Scene, column: string, until: number): Point[] {
  const { snapshot, now, past } = scene;
  const { ranges_underreplicated: missing, judgement, healing, outlook = [] } = snapshot;
  const present = { underreplicated: missing, unavailable: judgement?.ranges_without_quorum }[
    column
  ];
  if (past || !present) return [];
  const ends = outlook.map((end): Point => [
    end.at_ms,
    column === 'unavailable' ? end.ranges_unavailable : end.ranges_underreplicated,
  ]);
  const rebuild = column === 'underreplicated' ? judgement?.rebuild : null;
  const start: Point = [now, present];
  if (!rebuild?.stays_down) return ends.length > 0 ? stepped([start], ends, until) : [];

  const { stage, dead_at_ms: dead } = rebuild;
  if (stage === 'nowhere' || stage === 'partly' || stage === 'no_quorum')
    return stepped([start], ends, until);
  if (stage === 'waiting') return dead !== null && dead > now ? [start, [dead, present]] : [];
  const counts = healing?.replacement;
  if (stage !== 'copying' || !counts?.done_at_ms || counts.done_at_ms <= now) return [];
  const stuck = counts.without_free_node + counts.without_quorum + counts.not_taken;
  return stepped([start, [counts.done_at_ms, Math.min(present, stuck)]], ends, until);
}

/** Continues a line flat, with a step down at each of `ends`, until it is at zero or at `until`. */
function stepped(line: Point[], ends: Point[], until: number): Point[] {
  let [time, value] = line.at(-1) as Point;
  const points = [...line];
  for (const [at, left] of ends) {
    if (left >= value) continue;
    time = Math.max(time, at);
    points.push([time, value], [time, left]);
    value = left;
  }
  return value > 0 && until > time ? [...points, [until, value]] : points;
}

/** Returns when nodes were declared dead in the incident, and live, when the next one will be. */
export function deathsOf({ whole, snapshot, past, now }: Scene): number[] {
  const told = whole?.story.flatMap((line) => (line.code === 'node_dead' ? line.at_ms : [])) ?? [];
  const rebuild = past ? null : snapshot.judgement?.rebuild;
  const next = rebuild?.stays_down ? rebuild.dead_at_ms : null;
  // The story's line follows the moment itself by a little.
  const isUntold = next !== null && (next > now || told.length === 0);
  return [...new Set(isUntold ? [...told, next] : told)];
}
