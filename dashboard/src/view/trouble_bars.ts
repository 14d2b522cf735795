import type { Incident } from '../stream/types';
import { nodeNames, stopwatch } from './format';
import { kReturnMs, toneOf } from './node_card';
import { membersOf, stateOf } from './node_state';
import { isCounted } from './operate';
import type { Scene } from './scene';
import type { Span } from './span';
import { startOf } from './words';

/** A red bar on the time axis: nodes that failed by themselves, or an outage. */
export interface Trouble extends Span {
  name: string;
  /** The longest that it may have lasted, if its start and end were not seen exactly. */
  bounds?: Span;
}

/** Nodes that fail within this time share a bar. */
const kTogetherMs = 5_000;

/** Returns the nodes that are away now without a fault: the last to go, and all earlier ones. */
function presentAbsences({ snapshot, now }: Scene, span: Span): Trouble[] {
  const away = membersOf(snapshot.nodes).flatMap((node) => {
    const { gone_since_ms: from, code } = stateOf(node);
    if (!from || toneOf(node, snapshot) !== 'hurt') return [];
    return isCounted(node) || from > span.from ? { id: node.node_id, from, code } : [];
  });
  const lately = Math.max(...away.map(({ from }) => from)) - kTogetherMs;
  return [away.filter(({ from }) => from < lately), away.filter(({ from }) => from >= lately)]
    .filter((group) => group.length > 0)
    .map((group) => {
      const from = Math.max(...group.map((one) => one.from));
      const word = group.every(({ code }) => code === 'down' || code === 'dead')
        ? 'down'
        : 'unavailable';
      const names = nodeNames(group.map(({ id }) => id));
      return { from, to: now, name: `${names} ${word} for ${stopwatch(now - from)}` };
    });
}

type Absence = Span & { nodes: number[] };

/** Returns the absences in an incident's story that have ended, and that began without a fault. */
function pastAbsences({ story, closed_at_ms: closed }: Incident, scene: Scene): Absence[] {
  const { history, snapshot, now } = scene;
  const faults = [...history.faults.values()];
  const isExplained = (at: number) =>
    faults.some((one) => startOf(one) <= at && at < (one.ended_at_ms ?? at) + kReturnMs);
  return story.flatMap(({ code, nodes, at_ms: from }, index) => {
    if (code !== 'node_gone' || from > now || isExplained(from)) return [];
    const returns = story.slice(index).filter((line) => line.code === 'node_back');
    return nodes.flatMap((id) => {
      // The story tells of a return a little late, and not at all once its incident is closed.
      const to = returns.find((line) => line.nodes.includes(id))?.at_ms ?? (closed ? null : now);
      const isGone = snapshot.nodes.some((node) => node.node_id === id && node.status?.gone);
      return to === null || (isGone && to >= now) ? [] : { nodes: [id], from, to };
    });
  });
}

/** Returns the times in which nodes were away although nobody broke them. */
export function absencesOf(scene: Scene, span: Span): Trouble[] {
  if (scene.maintenance) return []; // A maintenance has its own bars.
  const past = [...scene.history.incidents.values()].flatMap((one) => pastAbsences(one, scene));
  // Absences that overlap share a bar, so that any number of them takes one row.
  const joined: Absence[] = [];
  for (const one of past.sort((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (!last || last.to < one.from) joined.push(one);
    else
      Object.assign(last, { to: Math.max(last.to, one.to), nodes: [...last.nodes, ...one.nodes] });
  }
  return [
    ...joined.map((one) => ({ ...one, name: `Loss of ${nodeNames([...new Set(one.nodes)])}` })),
    ...presentAbsences(scene, span),
  ];
}

/** Returns the outages as the judge bounds them. Earlier releases only counted ranges. */
export function outagesOf({ history }: Scene): Trouble[] {
  const name = 'Data unavailable';
  const downtimes = [...history.incidents.values()].flatMap(({ downtime }) => downtime ?? []);
  if (downtimes.length === 0) return history.spells('unavailable').map((one) => ({ ...one, name }));
  return downtimes.flatMap(({ periods = [], unavailable }) =>
    periods.map(({ from_ms: from, to_ms: to, began_after_ms: first, ended_by_ms: last }) => ({
      from,
      to,
      name: unavailable && periods.length === 1 ? `${name} for ${unavailable.text}` : name,
      bounds: { from: first ?? from, to: last ?? to },
    })),
  );
}
