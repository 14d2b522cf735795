import type { Outcome } from '../api/call';
import type { Impact } from '../api/exporter_api';
import type { Snapshot } from '../stream/types';
import { count, plural } from './format';
import { downNow } from './headline';
import { placeNames } from './places';
import { capital, isOne, type Tone } from './words';

export interface StopAnswer {
  title: string;
  text: string;
  tone: Tone;
}

/**
 * "Can I stop these nodes?", by the rules of `faultline can-i stop` (cli/view/stop_answer.cpp).
 * `snapshot` is null without current data, `outcome` until the exporter has answered.
 */
export function stopAnswer(
  nodes: number[],
  snapshot: Snapshot | null,
  outcome: Outcome<Impact> | null,
): StopAnswer {
  const unknown = (why: string): StopAnswer => {
    return { title: 'Not known', text: `${capital(why)}.`, tone: 'risk' };
  };
  if (nodes.length === 0) {
    const text = 'The answer says which ranges would lose their quorum.';
    return { title: 'Choose a node or a zone', text, tone: 'none' };
  }
  if (!snapshot) return unknown('the page has no current data');
  if (!outcome) return { title: 'Asking…', text: '', tone: 'none' };
  if (!outcome.ok) return unknown(outcome.sentence);
  const impact = outcome.value;
  const { quorum_lost: lost, quorum_lost_already: already, ranges_total: total } = impact;
  if (!impact.valid || lost === null) return unknown(impact.reason);

  const names = placeNames(snapshot.nodes, nodes);
  const subject = isOne(names) ? names : `${names} together`;
  const no = (why: string): StopAnswer => {
    return { title: `No, not ${subject}`, text: `${why} ${advice(nodes, snapshot)}`, tone: 'risk' };
  };
  if (lost > 0) return no(`${count(lost)} of ${plural(total ?? 0, 'range')} would lose quorum.`);
  if (already)
    return no(
      `${plural(already, 'range has', 'ranges have')} no quorum now; stopping ${names} can make the outage longer.`,
    );
  const { state, sentence } = snapshot.verdict;
  if (state !== 'available' && state !== 'degraded')
    return unknown(`the cluster's state is not certain (${sentence})`);
  const last = ` Stop no other node until ${names} ${isOne(names) ? 'is' : 'are'} back.`;
  return {
    title: `Yes, ${subject}`,
    text: `All ${plural(total ?? 0, 'range')} keep their quorum.${impact.can_lose_nodes_after === 0 ? last : ''}`,
    tone: 'none',
  };
}

function advice(nodes: number[], snapshot: Snapshot): string {
  const others = snapshot.nodes.filter((node) => !nodes.includes(node.node_id));
  const down = downNow({ ...snapshot, nodes: others });
  if (down) return `${capital(down)}: ask again when that has changed.`;
  if (nodes.length > 1) return 'Stop them one after another, and ask before each one.';
  return snapshot.ranges_underreplicated
    ? 'Ask again when all ranges have all their replicas.'
    : 'Unless these ranges are being copied, they need more replicas on other nodes.';
}
