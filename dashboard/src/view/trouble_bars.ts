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
function presentAbsences({ snapshot, now }: Scene, span: Span, told: Absence[]): Trouble[] {
  const away = membersOf(snapshot.nodes).flatMap((node) => {
    const { gone_since_ms: since, code } = stateOf(node);
    const earlier = told.find(({ id, isResumed }) => id === node.node_id && isResumed);
    const from = earlier?.from ?? since;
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

/** A time in which one node was away. It can continue until `openUntil`, if no return was seen. */
type Absence = Span & { id: number; openUntil: number; isResumed?: boolean };

/**
 * Returns the absences in the incidents' stories that began without a fault. A restarted exporter
 * begins a new incident, and an absence that this tells of at once continues the earlier one.
 */
function toldAbsences({ history, now }: Scene): Absence[] {
  const faults = [...history.faults.values()];
  const isExplained = (at: number) =>
    faults.some((one) => startOf(one) <= at && at < (one.ended_at_ms ?? at) + kReturnMs);
  const all: Absence[] = [];
  for (const { story, closed_at_ms: closed } of history.incidents.values()) {
    const nextSeen = closed && history.at[history.rowAt(closed + 1) + 1];
    const end = { to: closed ?? now, openUntil: (nextSeen ?? Infinity) + kReturnMs };
    for (const { code, nodes, at_ms: at } of story)
      for (const id of nodes) {
        const open = all.find((one) => one.id === id && at <= one.openUntil);
        if (code === 'node_back' && open) Object.assign(open, { to: at, openUntil: at });
        else if (code === 'node_gone' && open) Object.assign(open, end, { isResumed: true });
        else if (code === 'node_gone' && at <= now && !isExplained(at))
          all.push({ id, from: at, ...end });
      }
  }
  return all;
}

/** Returns the times in which nodes were away although nobody broke them. */
export function absencesOf(scene: Scene, span: Span): Trouble[] {
  if (scene.maintenance) return []; // A maintenance has its own bars.
  const told = toldAbsences(scene);
  const present = told.filter(({ id, openUntil }) => {
    const status = scene.snapshot.nodes.find((node) => node.node_id === id)?.status;
    return status?.gone && openUntil >= (status.gone_since_ms ?? scene.now);
  });
  const past = told.flatMap((one) =>
    present.includes(one) ? [] : { from: one.from, to: one.to, nodes: [one.id] },
  );
  // Absences that overlap share a bar, so that any number of them takes one row.
  const joined: typeof past = [];
  for (const one of past.sort((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (!last || last.to < one.from) joined.push(one);
    else
      Object.assign(last, { to: Math.max(last.to, one.to), nodes: [...last.nodes, ...one.nodes] });
  }
  return [
    ...joined.map((one) => ({ ...one, name: `Loss of ${nodeNames([...new Set(one.nodes)])}` })),
    ...presentAbsences(scene, span, present),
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
