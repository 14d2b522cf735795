import type { Fault, Node, Snapshot, Target } from '../stream/types';
import { isOpen } from './words';

/** A node that runs for less than this and does not answer yet is starting. */
const kStartMsMax = 30_000;
const kNoAnswer: ReadonlySet<string> = new Set(['Dead', 'Suspect', 'Unknown', 'Silent']);

/** One word for a node, and what it means for its replicas. */
export interface NodeState {
  sign: string;
  word: string;
  /** Its replicas do not count. */
  gone: boolean;
  /** It does not answer, and the cluster has not yet decided that it is down. */
  unsure: boolean;
  /** A fault of ours is open on it. */
  ours: boolean;
}

export function openFaultsOf(node: Node, faults: Fault[]): Fault[] {
  return faults.filter(
    (fault) =>
      isOpen(fault) &&
      (fault.node_id === node.node_id ||
        (fault.node_id === null && fault.target === node.container.name)),
  );
}

export function targetOf(node: Node, snapshot: Snapshot): Target | null {
  return (
    snapshot.targets.find((target) => target.node_id === node.node_id) ??
    snapshot.targets.find((target) => target.name === node.container.name) ??
    null
  );
}

/** Since v23.1 a node that is back is suspect for a while: it gets no leases, but it serves. */
export function isLive({ liveness: { state, next_state: next } }: Node): boolean {
  return state === 'live' || (state === 'suspect' && next === 'live');
}

/** The other nodes that are up and cannot connect to this one. */
export function cutOffFrom(node: Node): number[] {
  return node.connectivity.peers.filter((peer) => peer.state === 'cut').map((peer) => peer.node_id);
}

/** It has lost most of the others. */
function isCutOff(node: Node, snapshot: Snapshot): boolean {
  const lost = cutOffFrom(node).length;
  return lost > 0 && lost * 2 > snapshot.cluster.nodes_expected - 1;
}

let states = { snapshot: null as Snapshot | null, of: new Map<Node, NodeState>() };

/** Asked for several times for each node and snapshot. */
export function stateOf(node: Node, snapshot: Snapshot): NodeState {
  if (states.snapshot !== snapshot) states = { snapshot, of: new Map() };
  let state = states.of.get(node);
  if (state) return state;
  state = knownStateOf(node, snapshot);
  if (kNoAnswer.has(state.word) && isNew(node, snapshot))
    state = { ...state, sign: '↻', word: 'Starting' };
  states.of.set(node, state);
  return state;
}

/** Its process has just started. One that was paused is the same as before. */
function isNew({ node_id: id, container }: Node, { timestamp, faults }: Snapshot): boolean {
  const wasPaused = faults.some((fault) => fault.kind === 'pause' && fault.node_id === id);
  const since = container.state === 'running' && !wasPaused ? container.since_ms : null;
  return since !== null && timestamp - since < kStartMsMax;
}

function knownStateOf(node: Node, snapshot: Snapshot): NodeState {
  const faults = openFaultsOf(node, snapshot.faults);
  const ours = faults.length > 0;
  const state = (sign: string, word: string, gone = false, unsure = false): NodeState => {
    return { sign, word, gone, unsure, ours };
  };
  const { liveness, process, container } = node;
  const undecided = isLive(node) && node.up !== false;
  if (liveness.state === 'decommissioned') return state('–', 'Decommissioned', true);
  if (container.state === 'paused') return state('‖', 'Paused', !undecided, undecided);
  if (container.state === 'restarting' || faults.some((fault) => fault.kind === 'restart'))
    return undecided && process.state === 'reachable'
      ? state('', 'Live')
      : state('↻', 'Restarts', !undecided, undecided);
  if (container.state === 'exited' || container.state === 'removed')
    return state('✕', 'Down', true);
  const isolated = faults.some((fault) => fault.kind === 'net.isolate' && fault.state === 'active');
  if (isolated || isCutOff(node, snapshot)) return state('✕', 'Cut off', !undecided, undecided);
  if (liveness.state === 'dead') return state('✕', 'Dead', true);
  if (liveness.state === 'suspect' && !isLive(node)) return state('?', 'Suspect', true);
  if (liveness.state === 'draining') return state('↓', 'Draining');
  if (liveness.state === 'decommissioning') return state('↓', 'Leaving');
  if (liveness.state === 'unknown') return state('?', 'Unknown', node.up === false, true);
  // A node that the cluster calls live is up, whether or not we can connect to it.
  if (process.state === 'unresponsive') return state('?', 'Silent', false, true);
  return liveness.state === 'live' ? state('', 'Live') : state('↻', 'Back');
}

let last: { snapshot: Snapshot; gone: Set<number> } | null = null;

/** The nodes whose replicas do not count. Asked for several times for each snapshot. */
export function goneNodes(snapshot: Snapshot): ReadonlySet<number> {
  if (last?.snapshot === snapshot) return last.gone;
  const gone = snapshot.nodes.filter((node) => {
    const state = stateOf(node, snapshot);
    return state.gone || (state.unsure && state.ours);
  });
  last = { snapshot, gone: new Set(gone.map((node) => node.node_id)) };
  return last.gone;
}
