import type { AdviceAnswer } from '../api/exporter_api';
import type { Node, Snapshot } from '../stream/types';
import type { IconName } from './icons';
import { placeOf } from './locality';
import { hasCut, stateOf } from './node_state';
import type { Colour } from './words';

/** Up to so many nodes are all listed, in the order of their ids. */
export const kFewNodes = 10;

export const kAnswerLooks: Record<AdviceAnswer, { word: string; icon: IconName; tone: Colour }> = {
  yes: { word: 'Yes', icon: 'ok', tone: 'good' },
  no: { word: 'No', icon: 'no', tone: 'risk' },
  unknown: { word: 'Cannot tell', icon: 'unsure', tone: 'plain' },
};

/** Returns a text that changes whenever an earlier answer about stopping nodes may be wrong. */
export function situationOf({ verdict, nodes, connectivity }: Snapshot): string {
  const states = nodes.map(({ status }) => `${status?.code}${status?.stage ?? ''}${status?.ours}`);
  return [verdict.state, verdict.can_lose_nodes, connectivity?.cuts.length, ...states].join();
}

export function zoneOf(node: Node): string {
  const { region, zone } = placeOf(node.locality);
  return zone || region;
}

/** Returns whether the cluster's figures, such as "3 of 5 nodes", include the node. */
export function isCounted({ membership = 'member' }: Node): boolean {
  return membership === 'member';
}

/** Returns whether the node only waits to be decommissioned: it is dead, and holds no replicas. */
export function awaitsRemoval(node: Node): boolean {
  return !isCounted(node) && !stateOf(node).ours;
}

function troubleOf(node: Node): number {
  const { gone, code, stage = 'none' } = stateOf(node);
  if (awaitsRemoval(node)) return 0;
  if (gone) return 3;
  if (code !== 'live' || hasCut(node)) return 2;
  return stage === 'reserved' || stage === 'catching_up' ? 1 : 0;
}

/** Returns the nodes that have every word of `filter`. Of many nodes, those in trouble come first. */
export function listedNodes(nodes: Node[], filter: string): Node[] {
  if (nodes.length <= kFewNodes) return nodes;
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (node: Node) => (word: string) =>
    /^n\d+$/.test(word)
      ? word === `n${node.node_id}`
      : [zoneOf(node), node.locality, node.address, node.version, stateOf(node).word]
          .join(' ')
          .toLowerCase()
          .includes(word);
  return nodes
    .filter((node) => words.every(matches(node)))
    .sort((a, b) => troubleOf(b) - troubleOf(a) || a.node_id - b.node_id);
}
