import type { Fault, Node, NodeStage, NodeStatus, Snapshot, Target } from '../stream/types';
import { isOpen } from './words';

export const kNodeWords: Record<NodeStatus['code'], [sign: string, word: string, meaning: string]> =
  {
    live: ['', 'Live', 'it runs, and the cluster counts on it'],
    back: [
      '↻',
      'Back',
      'it was away a moment ago and serves again; the cluster still prefers other nodes',
    ],
    starting: ['↻', 'Starting', 'it runs, and has not joined the others yet'],
    restarting: ['↻', 'Restarts', 'its container is being started again'],
    draining: ['↓', 'Draining', 'it hands its clients and leases over before it stops'],
    leaving: ['↓', 'Leaving', 'its replicas move to other nodes for good'],
    silent: ['?', 'Silent', 'it accepts connections and does not answer'],
    paused: ['‖', 'Paused', 'its process is frozen'],
    down: ['✕', 'Down', 'its process has ended'],
    cut_off: ['✕', 'Cut off', 'it runs, but does not reach most other nodes'],
    suspect: ['?', 'Suspect', 'it has not renewed its liveness record'],
    dead: ['✕', 'Dead', 'it has been away for so long that its replicas are replaced'],
    decommissioned: ['–', 'Decommissioned', 'it has left the cluster for good'],
    unknown: ['?', 'Unknown', 'nothing current is known of it'],
  };

/** These say more about a node that serves. */
export const kStageWords: Partial<Record<NodeStage, (typeof kNodeWords)['live']>> = {
  waiting: ['', 'Waiting', 'it is live, and its restart is still to come'],
  reserved: ['', 'Reserved', 'it is live, and somebody is about to stop it'],
  catching_up: ['', 'Catching up', 'it is live, but may still lack writes that it missed'],
  restarted: ['✓', 'Restarted', 'it is live, and has had its turn in this maintenance'],
};

/** Of an earlier release, which gave none. */
const kNoStatus: NodeStatus = { code: 'unknown', gone: false, unsure: true, ours: false };

export function stateOf({
  status = kNoStatus,
  liveness,
}: Node): NodeStatus & { sign: string; word: string; meaning: string } {
  const serves = status.code === 'live' || status.code === 'back';
  // Of a process that has ended, it matters most whether the cluster has given it up.
  const code = status.code === 'down' && liveness.state === 'dead' ? 'dead' : status.code;
  const [sign, word, meaning] =
    kStageWords[serves ? (status.stage ?? 'none') : 'none'] ?? kNodeWords[code];
  return { ...status, sign, word, meaning };
}

/** Returns the nodes that are not decommissioned. */
export function membersOf(nodes: Node[]): Node[] {
  return nodes.filter((node) => node.liveness.state !== 'decommissioned');
}

/** The nodes whose replicas do not count. */
export function goneNodes({ nodes }: Snapshot): Set<number> {
  return new Set(nodes.filter((node) => node.status?.gone).map((node) => node.node_id));
}

export function nodesAt(stage: NodeStage, { nodes }: Snapshot): number[] {
  return nodes.filter((node) => node.status?.stage === stage).map((node) => node.node_id);
}

export function versionsDiffer({ nodes }: Snapshot): boolean {
  const members = nodes.filter((node) => node.version && node.status?.code !== 'decommissioned');
  return new Set(members.map((node) => node.version)).size > 1;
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

/** Another node is up, and cannot connect to this one. */
export function hasCut(node: Node): boolean {
  return node.connectivity.peers.some((peer) => peer.state === 'cut');
}
