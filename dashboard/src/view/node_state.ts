import type { Fault, Node, NodeStage, NodeStatus, Snapshot, Target } from '../stream/types';
import { isOpen } from './words';

export const kNodeWords: Record<NodeStatus['code'], [sign: string, word: string, meaning: string]> =
  {
    live: ['', 'Live', 'it is running, and the cluster considers it live'],
    back: [
      '↻',
      'Back',
      'it was unavailable a moment ago and is serving again, but the cluster still prefers other nodes',
    ],
    starting: ['↻', 'Starting', 'it is running, but has not joined the cluster yet'],
    restarting: ['↻', 'Restarting', 'its container is restarting'],
    draining: ['↓', 'Draining', 'it is handing over its clients and leases before it stops'],
    leaving: ['↓', 'Leaving', 'it is being decommissioned, so its replicas are moving to other nodes'],
    silent: ['?', 'Unresponsive', 'it accepts connections but does not respond'],
    paused: ['‖', 'Paused', 'its process is frozen'],
    down: ['✕', 'Down', 'its process has exited'],
    cut_off: ['✕', 'Isolated', 'it is running, but cannot reach most other nodes'],
    suspect: ['?', 'Suspect', 'it has not renewed its liveness record'],
    dead: ['✕', 'Dead', 'it has been unavailable for so long that the cluster replaces its replicas'],
    decommissioned: ['–', 'Decommissioned', 'it has left the cluster permanently'],
    unknown: ['?', 'Unknown', 'there is no current data about it'],
  };

/** These say more about a node that serves. */
export const kStageWords: Partial<Record<NodeStage, (typeof kNodeWords)['live']>> = {
  waiting: ['', 'Waiting', 'it is live, and has not been restarted yet'],
  reserved: ['', 'Reserved', 'it is live, and somebody is about to stop it'],
  catching_up: ['', 'Catching up', 'it is live, but may still lack writes that it missed'],
  restarted: ['✓', 'Restarted', 'it is live, and has already been restarted in this maintenance'],
};

/** Of an earlier release, which gave none. */
const kNoStatus: NodeStatus = { code: 'unknown', gone: false, unsure: true, ours: false };

export function stateOf({
  status = kNoStatus,
}: Node): NodeStatus & { sign: string; word: string; meaning: string } {
  const serves = status.code === 'live' || status.code === 'back';
  const [sign, word, meaning] =
    kStageWords[serves ? (status.stage ?? 'none') : 'none'] ?? kNodeWords[status.code];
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
