import { loadOf, recentClients, recentClientsOf } from '../stream/load';
import type { ClientsOfNode, Fault, Node, Side, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { count, percent } from './format';
import { placeOf } from './locality';
import { openFaultsOf } from './node_state';

/** Larger clusters are shown as the grid of ranges. */
export const kMapNodesMax = 15;

interface Zone {
  name: string;
  nodes: number[];
}
export interface Region extends Zone {
  zones: Zone[];
}

/**
 * Groups the nodes by region and zone. Only the locality counts, so a fault moves no node. The
 * region with the lowest node id comes first. Without a locality the names are empty.
 */
export function regionsOf(nodes: Node[]): Region[] {
  const byName = (members: Node[], level: 'region' | 'zone') => {
    const name = (node: Node) => placeOf(node.locality)[level];
    return [...new Set(members.map(name))]
      .sort()
      .map((one) => [one, members.filter((node) => name(node) === one)] as const);
  };
  const regions = byName(nodes, 'region').map(([name, members]) => {
    const zones = byName(members, 'zone').map(([zone, own]) => {
      return { name: zone, nodes: own.map((node) => node.node_id) };
    });
    return { name, zones, nodes: zones.flatMap((zone) => zone.nodes) };
  });
  return regions.sort((a, b) => Math.min(...a.nodes) - Math.min(...b.nodes));
}

/** Returns the pairs of neighbours between which a cut is drawn. Nodes on no side are skipped. */
export function cracksOf(order: number[], sides: Side[]): [number, number][] {
  const cracks: [number, number][] = [];
  let last: Side | undefined;
  order.forEach((id, index) => {
    const side = sides.find((one) => one.nodes.includes(id));
    if (side && last && side !== last) cracks.push([order[index - 1] as number, id]);
    last = side ?? last;
  });
  return cracks;
}

/** The label of a node's clients, in full and for a narrow card. */
export interface Clients {
  /** `partly`: what is measured succeeds, but some data is unavailable. */
  state: 'well' | 'partly' | 'hurt' | 'away' | 'did';
  text: string;
  short: string;
}

/** Says what each fault of clients does. A new kind does not compile without its words. */
const HIT_WORDS: Record<Extract<Fault['kind'], `client.${string}`>, string> = {
  'client.reset': 'reset',
  'client.silence': 'silenced',
  'client.ambiguous': 'replies lost',
};

/** Returns the label for clients under a fault, such as "3 replies lost". */
function clientsHitBy({ kind, hits }: Fault): Clients {
  const number = hits?.connections
    ? count(kind === 'client.ambiguous' ? hits.commits : hits.connections)
    : '';
  const word = (HIT_WORDS as Partial<Record<string, string>>)[kind] ?? 'hit';
  if (!number) return { state: 'did', text: 'none hit yet', short: '0 hit' };
  const text = `${number} ${number === '1' ? word.replace('replies', 'reply') : word}`;
  return { state: 'did', text, short: `${number} hit` };
}

/** Words a median coarsely, so that its label holds still: "<20 ms", "~100 ms". */
function latencyWords(ms: number | null): string {
  return ms === null ? '' : ms < 20 ? '<20 ms' : `~${count(Number(ms.toPrecision(1)))} ms`;
}

/**
 * Returns the label for a node's clients, as the exporter judges them by the probe's writes or else
 * by the node's statements.
 */
export function clientsAt(node: Node, snapshot: Snapshot): Clients {
  const { code = 'unknown', failed_share: failed } = recentClientsOf(node, snapshot) ?? {};
  const what = snapshot.judgement?.clients.source === 'cluster' ? 'queries' : 'writes';
  const share = percent(code === 'some_fail' ? Math.min(99, 100 * (failed ?? 0)) : null);
  const ms = latencyWords(loadOf(node, snapshot)?.p50_ms ?? null);
  const words: Record<ClientsOfNode['code'], [Clients['state'], text: string, short: string]> = {
    succeed: recentClients(snapshot).in_outage
      ? ['partly', 'some may wait', 'may wait']
      : ['well', ms ? `clients ${ms}` : `${what} succeed`, ms || 'ok'],
    some_fail: ['hurt', `${share} fail`, share],
    all_fail: ['hurt', `${what} fail`, 'fail'],
    wait: ['hurt', `${what} wait`, 'wait'],
    not_connected: ['away', 'no clients', ''],
    idle: ['away', `no ${what}`, '–'],
    unknown: ['away', 'not measured', '–'],
  };
  const [state, text, short] = words[code];
  // A fault of clients spares the probe, whose good news must not hide it.
  const fault = openFaultsOf(node, snapshot.faults).find(
    ({ kind }) => entryOf(kind).family === 'clients',
  );
  return fault && state !== 'hurt' ? clientsHitBy(fault) : { state, text, short };
}
