import type { LoggedEvent } from '../stream/history';
import type { Fault } from '../stream/types';
import { placeNames } from './places';
import type { Scene } from './scene';
import type { StoryLine } from './story';
import { capital, isOne, startOf } from './words';

/** The exporter may see the effect of a fault before it hears of the fault, and after its end. */
const kNoticedMs = 2_000;
/** What happens to several nodes within this time is one line. */
const kTogetherMs = 4_000;
/** Who reports it, and how long ago the record expired, are in the node's panel. */
const kDetails =
  /[:;] (n\d+ reports it not live|its liveness record (has just expired|expire[ds] [^;:]*))/g;
/** "n2 is suspect: …" and "n2 lost all of its leases; …", without the node and the details. */
const kOfNode = /^n\d+ (is \w+|lost all of its leases|started again)(?=$|[:;,])/;
/** Why nodes without a fault become suspect. */
const kBystanders = ' too: liveness heartbeats fail';

/** What the exporter has seen from `from` to `to`, without what other lines say already. */
export function eventLines(scene: Scene, from: number, to: number): StoryLine[] {
  const faults = scene.incident?.faults ?? [];
  const groups: { what: string; why: string; first: LoggedEvent; nodes: number[] }[] = [];
  const notLive = new Set<number | null>();
  for (const event of scene.history.events) {
    if (event.at_ms < from - kNoticedMs || event.at_ms > to) continue;
    const { kind, node_id: id, at_ms: at } = event;
    const sentence = event.sentence.replace('is suspect: it is back', 'is back');
    const what = kOfNode.exec(sentence)?.[1] ?? '';
    if (kind === 'liveness_state')
      notLive[what === 'is live' || what === 'is back' ? 'delete' : 'add'](id);
    if (!isListed(event, faults, notLive.has(id))) continue;
    const isBystander = faults.length > 0 && !faults.some((fault) => fault.node_id === id);
    const why = what === 'is suspect' && isBystander ? kBystanders : '';
    const group = groups.findLast((one) => one.what === what && one.why === why);
    if (what && id !== null && group && at - group.first.at_ms < kTogetherMs) {
      if (!group.nodes.includes(id)) group.nodes.push(id);
    } else
      groups.push({ what, why, first: { ...event, sentence }, nodes: id === null ? [] : [id] });
  }
  return groups.map(({ what, why, first, nodes }) => {
    const names = placeNames(scene.snapshot.nodes, nodes);
    const plural = what.replace(/^is/, 'are').replace('its', 'their');
    const together = `${names} ${isOne(names) ? what : plural}`;
    const text = nodes.length > 1 || why ? together + why : shortened(first.sentence);
    return { key: first.key, at: first.at_ms, text: capital(text) };
  });
}

function shortened(sentence: string): string {
  return sentence
    .replace(kDetails, '')
    .replace(/all of its leases; it had (\d\d+|[2-9])/, 'its $1 leases');
}

function isListed(event: LoggedEvent, faults: Fault[], notLive: boolean): boolean {
  const hasFault = (lateMs: number) =>
    faults.some(
      (fault) =>
        fault.node_id === event.node_id &&
        event.at_ms > startOf(fault) - kNoticedMs &&
        event.at_ms < (fault.ended_at_ms ?? Infinity) + lateMs,
    );
  switch (event.kind) {
    case 'liveness_state':
    case 'node_joined':
    case 'node_removed':
    case 'connectivity':
      return true;
    // The gauge of a node that is back replaces what gossip remembered of it: no lease has moved.
    case 'leases_moved':
      return notLive || hasFault(0);
    // With a fault of ours, these only repeat it, or its end.
    case 'node_log':
      return !hasFault(5 * kNoticedMs);
    case 'container_state':
    case 'process_state':
      return event.severity !== 'info' && event.fault_id === null && !hasFault(kNoticedMs);
    default:
      return false;
  }
}
