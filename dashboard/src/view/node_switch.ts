import type { Node, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { openFaultsOf, stateOf, targetOf } from './node_state';

/** Describes the one button that stops or starts a node. */
export interface Switch {
  /** Checking: Stop was pressed, and chaosd has not accepted the order yet. */
  word: 'Stop' | 'Start' | 'Checking' | 'Stopping' | 'Starting';
  /** The name by which chaosd knows the node. */
  target: string;
  /** Says why chaosd cannot do it. It is empty if chaosd can. */
  obstacle: string;
}

/** Returns a node's button. It goes by the container, so it does not matter who stopped the node. */
export function switchOf(node: Node, snapshot: Snapshot): Switch {
  const name = `n${node.node_id}`;
  const target = targetOf(node, snapshot);
  const button = (word: Switch['word'], obstacle = '') => ({
    word,
    obstacle,
    target: target?.name ?? '',
  });
  const likely = ['down', 'dead', 'paused'].includes(stateOf(node).code) ? 'Start' : 'Stop';
  if (!target) return button(likely, `chaosd has not found a container or process for ${name}.`);
  const fault = openFaultsOf(node, snapshot.faults).find(({ kind }) => entryOf(kind).stopsNode);
  if (fault?.state === 'queued' || fault?.state === 'injecting') return button('Stopping');
  if (fault?.state === 'active') return button('Start');
  if (fault?.state === 'reverting' || target.state === 'restarting') return button('Starting');
  if (target.state === 'running') return button('Stop');
  if (target.state === 'unknown')
    return button(likely, `chaosd cannot tell whether ${name} is running.`);
  if (target.runtime === 'kubernetes' && !fault)
    return button('Start', `${name} was not stopped by a fault, so only Kubernetes can start it.`);
  return button('Start', target.state === 'removed' ? `The container of ${name} was removed.` : '');
}
