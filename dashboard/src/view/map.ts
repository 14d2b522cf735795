import { loadOf } from '../stream/load';
import type { ClientsOfNode, Fault, Node, Range, Ranges, Side, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { count, percent, plural } from './format';
import { tiersOf } from './grid';
import { openFaultsOf } from './node_state';
import { capital, type Tone } from './words';
import type { Write } from './write';

/** Larger clusters are shown as the grid of ranges. */
export const kMapNodesMax = 15;

interface Zone {
  name: string;
  nodes: number[];
}
export interface Region extends Zone {
  zones: Zone[];
}

function zoneName([region = '', zone = '']: string[]): string {
  return zone === '' || zone.startsWith(region) ? zone : `${region}-${zone}`;
}

/**
 * Groups the nodes by region and zone. Only the locality counts, so a fault moves no node. The
 * region with the lowest node id comes first. Without a locality the names are empty.
 */
export function regionsOf(nodes: Node[]): Region[] {
  const byName = (members: Node[], nameOf: (tiers: string[]) => string) => {
    const name = (node: Node) => nameOf(tiersOf(node.locality));
    return [...new Set(members.map(name))]
      .sort()
      .map((one) => [one, members.filter((node) => name(node) === one)] as const);
  };
  const regions = byName(nodes, ([region = '']) => region).map(([name, members]) => {
    const zones = byName(members, zoneName).map(([zone, own]) => {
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

interface Clients {
  state: 'well' | 'hurt' | 'away' | 'did';
  text: string;
  short: string;
  latency: string;
}

/** Returns the label for clients under a fault, such as "3 replies lost". */
function clientsHitBy({ kind, hits }: Fault): Clients {
  const number = hits?.connections
    ? count(kind === 'client.ambiguous' ? hits.commits : hits.connections)
    : '';
  const word =
    { 'client.reset': 'reset', 'client.silence': 'silenced' }[kind as string] ?? 'replies lost';
  if (!number) return { state: 'did', text: 'none hit yet', short: '0 hit', latency: '' };
  const text = `${number} ${number === '1' ? word.replace('replies', 'reply') : word}`;
  return { state: 'did', text, short: `${number} hit`, latency: '' };
}

/**
 * Returns the label for a node's clients, as the exporter judges them by the probe's writes or else
 * by the node's statements. `writes` are the writes that the map draws beside them.
 */
export function clientsAt(node: Node, snapshot: Snapshot, writes: Write[] = []): Clients {
  const waits = writes.some((one) => one.outcome === 'waits' && one.reach.includes(node.node_id));
  const { code = 'unknown', failed_share: failed = null } =
    node.status?.clients_now ?? node.status?.clients ?? {};
  const what = snapshot.judgement?.clients.source === 'cluster' ? 'queries' : 'writes';
  const share = percent(100 * (failed ?? 0));
  const words: Record<ClientsOfNode['code'], [Clients['state'], text: string, short: string]> = {
    succeed: waits ? ['well', '✓ on other data', '✓ other'] : ['well', `✓ ${what} succeed`, '✓ ok'],
    some_fail: ['hurt', `✕ ${share} fail`, share],
    all_fail: ['hurt', `✕ ${what} fail`, 'fail'],
    wait: ['hurt', `${what} wait`, 'wait'],
    not_connected: ['away', 'not connected', 'none'],
    idle: ['away', `no ${what}`, '–'],
    unknown: ['away', 'not measured', '–'],
  };
  const [state, text, short] = words[code];
  // A fault of clients spares the probe, whose good news must not hide it.
  const fault = openFaultsOf(node, snapshot.faults).find(
    ({ kind }) => entryOf(kind).family === 'clients',
  );
  if (fault && state !== 'hurt') return clientsHitBy(fault);
  const ms = state === 'well' ? (loadOf(node, snapshot)?.p50_ms ?? null) : null;
  return { state, text, short, latency: ms === null ? '' : `${count(Math.ceil(ms))} ms` };
}

export interface Role {
  drum: 'lease' | 'copy' | 'gone' | null;
  name: string;
  gloss: string;
}

/** Returns a node's role for the followed range, such as leaseholder, replica or gateway. */
export function roleOf(id: number, range: Range | null, writes: Write[]): Role {
  if (!range) return { drum: null, name: '', gloss: '' };
  const write = writes.find((one) => one.reach.includes(id));
  const isGateway = write?.gateway === id;
  if (!range.replicas.includes(id))
    return { drum: null, name: isGateway ? 'gateway' : '', gloss: 'has no copy' };
  if (!write) return { drum: 'gone', name: 'replica', gloss: 'no answer' };
  if (write.leaseholder === id)
    return { drum: 'lease', name: 'leaseholder', gloss: 'the leading copy' };
  if (!write.voters.includes(id)) return { drum: 'copy', name: 'non-voter', gloss: 'a copy' };
  if (write.behind.includes(id)) return { drum: 'copy', name: 'replica', gloss: 'may lag' };
  const isAlone = write.outcome === 'waits' && write.answering.length === 1;
  const gloss = isAlone ? 'a copy, alone' : isGateway ? 'and gateway' : 'a copy';
  return { drum: 'copy', name: 'replica', gloss };
}

const kCaptions: Record<Side['state'], [sign: string, words: string, tone: Tone]> = {
  serves: ['✓', 'test writes succeed', 'none'],
  partly: ['◐', 'some writes succeed', 'risk'],
  refuses: ['✕', 'cannot write', 'hurt'],
  unknown: ['?', 'not known', 'none'],
};

/** Returns a side's caption: whether it can write to the table, or if unknown, the probe's view. */
export function captionOf(
  { state, name }: Side,
  table: string,
  outcome?: Write['outcome'],
  isFirst = false,
): { text: string; tone: Tone } {
  if (outcome === 'commits')
    return { text: `✓ ${capital(name)} can write to ${table}`, tone: 'none' };
  if (outcome === 'waits')
    return { text: `✕ ${capital(name)} cannot write to ${isFirst ? table : 'it'}`, tone: 'hurt' };
  const [sign, words, tone] = kCaptions[state];
  return { text: `${sign} ${capital(name)}: ${words}`, tone };
}

/** Returns why a side's clients fail although it can write to the followed table, or else ''. */
export function butOf(
  { reach, outcome }: Write,
  snapshot: Snapshot,
  ranges: Ranges | null,
): string {
  const isHurt = (node: Node): boolean =>
    reach.includes(node.node_id) && clientsAt(node, snapshot).state === 'hurt';
  if (outcome !== 'commits' || !snapshot.nodes.some(isHurt)) return '';
  return ranges?.tables.some((table) => table.unavailable > 0)
    ? 'Its clients fail on other data, with most copies across the cut'
    : 'Its clients also use other data, and some of those writes fail';
}

/** The summary under the map: what the picture teaches, and the measurements that support it. */
export interface Point {
  title: string;
  text: string;
  proof: string[];
}

function readsOf(stale: number | null = null, checked: number | null = null): string[] {
  if (stale === null || !checked) return [];
  return [plural(stale, 'stale read'), `of ${count(checked)} checked`];
}

/** Returns the summary under the map, or null if there is only the path of a write to explain. */
export function pointOf({ judgement }: Snapshot, writes: Write[]): Point | null {
  const [write] = writes;
  const { partition, incident } = judgement ?? {};
  if (partition) {
    const proof = readsOf(partition.stale_reads, partition.reads_checked);
    const isShown = ['commits', 'waits'].every((one) => writes.some((own) => own.outcome === one));
    if (!isShown || partition.stale_reads) return { title: '', text: partition.sentence, proof };
    const text =
      'a side that is cut off from most copies cannot be both correct and available, so it refuses instead of answering with old data';
    return { title: 'The CAP theorem:', text, proof };
  }
  if (!write || write.answering.length === write.voters.length) return null;
  const isOpen = incident?.closed_at_ms === null;
  const proof = isOpen ? readsOf(incident.stale_reads, incident.reads_checked) : [];
  if (write.outcome === 'waits') {
    const text =
      'A minority cannot tell if the others are dead or only out of reach. If it went on alone, there could be two versions of the data.';
    return { title: 'Why a majority?', text, proof };
  }
  if (write.outcome === 'unsure' || write.leaseholder === null) return null;
  const text = `The replicas that are left are a majority, and n${write.leaseholder} leads them. Nobody has to help.`;
  return { title: 'This is self-healing.', text, proof };
}
