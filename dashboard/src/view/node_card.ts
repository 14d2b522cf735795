import type { Fault, Node, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { count, kUnknown, plural } from './format';
import { openFaultsOf, stateOf } from './node_state';
import { isOpen, type Colour } from './words';

/** A node needs some seconds to return after its fault has ended. It has not failed by itself. */
export const kReturnMs = 20_000;

function isOurDoing(node: Node, { faults, timestamp }: Snapshot): boolean {
  const { ours, code } = stateOf(node);
  const cuts = ({ kind }: Fault) => kind === 'net.partition' || kind === 'net.isolate';
  const isRecent = (fault: Fault) =>
    fault.state !== 'failed' && (fault.ended_at_ms ?? timestamp) > timestamp - kReturnMs;
  const explains = (fault: Fault) =>
    fault.node_id === node.node_id || (code === 'cut_off' && cuts(fault));
  return ours || faults.some((fault) => isRecent(fault) && explains(fault));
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
  const own = openFaultsOf(node, faults).filter(
    ({ kind }) => entryOf(kind).family !== 'clients' && !entryOf(kind).stopsNode,
  );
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

/** Returns "53 replicas", or with a dash if the amount is not known. */
export function amountOf(amount: number | null, noun: string): string {
  return amount === null ? `${kUnknown} ${noun}s` : plural(amount, noun);
}

/** Returns the state of a node's container, if it is known not to run. */
export function containerOf({ container: { state } }: Node): string {
  return state === 'running' || state === 'unknown' ? '' : state;
}
