import type { Fault, Node, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { count, plural } from './format';
import { kNodeWords, openFaultsOf, stateOf } from './node_state';
import type { Holding } from './squares';
import { isOpen, type Colour } from './words';

/** A node needs some seconds to return after its fault has ended. It has not failed by itself. */
const kReturnMs = 20_000;

function isOurDoing(node: Node, { faults, timestamp }: Snapshot): boolean {
  const { ours, code } = stateOf(node);
  const cuts = ({ kind }: Fault) => kind === 'net.partition' || kind === 'net.isolate';
  const isRecent = (fault: Fault) =>
    fault.state !== 'failed' && (fault.ended_at_ms ?? timestamp) > timestamp - kReturnMs;
  const explains = (fault: Fault) =>
    fault.node_id === node.node_id || (code === 'cut_off' && cuts(fault));
  return ours || faults.some((fault) => isRecent(fault) && explains(fault));
}

/** Returns a card's state. Replicas are replaced some seconds before the liveness says dead. */
export function cardStateOf(node: Node, holding?: Holding): ReturnType<typeof stateOf> {
  const state = stateOf(node);
  const [sign, word, meaning] = kNodeWords.dead;
  return state.code === 'down' && holding?.replaced ? { ...state, sign, word, meaning } : state;
}

/** Returns a card's colour: violet if we did it, red if it failed by itself, amber if in doubt. */
export function toneOf(node: Node, snapshot: Snapshot): Colour {
  const { code, gone, stage = 'none' } = stateOf(node);
  if (code === 'live' || code === 'back') return stage === 'catching_up' ? 'risk' : 'good';
  if (isOurDoing(node, snapshot)) return 'did';
  if (code === 'unknown' || code === 'leaving' || code === 'draining') return 'plain';
  const hasFailed = gone && code !== 'suspect' && code !== 'starting';
  return hasFailed && stage !== 'down' ? 'hurt' : 'risk';
}

/** Returns the words for a fault that leaves the node running, such as "+100 ms" or "Slow disk". */
export function hindranceOf(node: Node, { faults }: Snapshot): string {
  const own = openFaultsOf(node, faults).filter(({ kind }) => entryOf(kind).family !== 'clients');
  const fault = own.find((one) => one.delay_ms) ?? own[0];
  if (!fault || stateOf(node).gone) return '';
  if (fault.delay_ms) return `+${count(fault.delay_ms)} ms`;
  return entryOf(fault.kind).word.replace(/ (on|for)$/, '');
}

/** Returns the milliseconds that our faults add to a round trip between two nodes. */
export function delayBetween({ faults, nodes }: Snapshot, one: number, other: number): number {
  const added = (from: number, to: number) => {
    const target = nodes.find((node) => node.node_id === to)?.container.name ?? '';
    return faults
      .filter((fault) => isOpen(fault) && fault.node_id === from)
      .filter((fault) => fault.peers?.includes(target) ?? true)
      .reduce((sum, fault) => sum + (fault.delay_ms ?? 0), 0);
  };
  return added(one, other) + added(other, one);
}

/** Says how many replicas a card shows, in full and for a narrow card. */
export function sumOf({ replicas, replaced, isSilent }: Holding): { text: string; short: string } {
  if (replicas === null) return { text: 'replicas not known', short: '?' };
  const amount = count(replicas);
  if (replaced > 0 && replicas === 0) return { text: 'all replaced', short: '0 left' };
  if (replaced > 0) return { text: `${amount} to replace`, short: `${amount} left` };
  if (isSilent && replicas > 0) return { text: `${amount} out of reach`, short: amount };
  return { text: plural(replicas, 'replica'), short: amount };
}
