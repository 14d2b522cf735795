import { recentClients } from '../stream/load';
import type { Node, Snapshot } from '../stream/types';
import { count, kUnknown, nodeNames, percent } from './format';
import { openFaultsOf } from './node_state';
import type { Scene } from './scene';
import { clientsOf, type Term, type Tone } from './words';

/** One of the banner's four numbers. Each keeps its place, its label and its unit. */
export interface Figure {
  id: 'unavailable' | 'ranges' | 'clients' | 'margin';
  label: string;
  term: Term;
  value: string;
  unit: string;
  tone: Tone | 'good';
  /** Whom it leaves out, what it counts on, or why it is unknown; otherwise empty. */
  note: string;
}

const kBlank = { value: kUnknown, unit: '', tone: 'none', note: '' } as const;
const kClients: Figure = { ...kBlank, id: 'clients', label: 'Failed test writes', term: 'probe' };
const kUnavailable: Figure = {
  ...kBlank,
  id: 'unavailable',
  label: 'Unavailable ranges',
  term: 'unavailable',
};
const kRanges: Figure = {
  ...kBlank,
  id: 'ranges',
  label: 'Under-replicated',
  term: 'underreplicated',
};
const kMargin: Figure = { ...kBlank, id: 'margin', label: 'Can still lose', term: 'margin' };

/** Before anything is known: the places are there already. */
export const kNoFigures = [kUnavailable, kRanges, kClients, kMargin];

export function figuresOf(scene: Scene): Figure[] {
  return [unavailable(scene), ranges(scene), clients(scene), margin(scene)];
}

function unavailable({ snapshot }: Scene): Figure {
  const { ranges_total: total, judgement, table_checks: checks } = snapshot;
  const lost = judgement?.ranges_without_quorum ?? null;
  const unit = total === null ? '' : `of ${count(total)}`;
  // A table that does not answer has such a range, whatever was computed.
  if (!lost && checks?.tables_silent)
    return { ...kUnavailable, value: '1+', unit, tone: 'hurt', note: 'measured' };
  if (lost === null) return { ...kUnavailable, note: 'not known' };
  return {
    ...kUnavailable,
    value: `${count(lost)}${lost && judgement?.at_least ? '+' : ''}`,
    unit,
    tone: lost ? 'hurt' : 'none',
    note: judgement?.partition ? 'on the larger side' : '',
  };
}

function clients({ snapshot }: Scene): Figure {
  const { source = 'none' } = snapshot.judgement?.clients ?? {};
  const { failed_share: share } = recentClients(snapshot);
  const failing = share === null ? null : 100 * share;
  const { failed, term } = clientsOf(snapshot);
  const notes = { probe: '', cluster: 'node metrics', none: snapshot.clients?.reason ?? '' };
  return {
    ...kClients,
    label: failed,
    term,
    value: percent(failing, '').replace('under ', '<'),
    unit: failing === null ? '' : '%',
    tone: failing ? 'hurt' : 'none',
    note: snapshot.judgement?.all_clients?.where || notes[source],
  };
}

function ranges({ snapshot, ranges: listed }: Scene): Figure {
  const missing = snapshot.ranges_underreplicated;
  if (missing === null) return { ...kRanges, note: 'not known' };
  const isOnMap =
    listed?.tables.some((table) => table.underreplicated + table.unavailable > 0) ?? true;
  return {
    ...kRanges,
    value: count(missing),
    unit: missing === 1 ? 'range' : 'ranges',
    tone: missing ? 'risk' : 'none',
    note: missing && !isOnMap ? 'at the last count' : '',
  };
}

function margin({ snapshot }: Scene): Figure {
  const nodes = snapshot.verdict.can_lose_nodes;
  // Beside a cut link, the loss of any node may stop some ranges.
  if (nodes === null || (nodes > 0 && snapshot.connectivity?.sentence))
    return { ...kMargin, note: 'not known' };
  const note = nodes > 0 ? provisoOf(snapshot) : '';
  return {
    ...kMargin,
    value: count(nodes),
    unit: nodes === 1 ? 'node' : 'nodes',
    tone: nodes === 0 ? 'risk' : note ? 'none' : 'good',
    note,
  };
}

/** The margin counts on nodes that were just cut off, that catch up, or that are about to stop. */
function provisoOf(snapshot: Snapshot): string {
  const { nodes, healing } = snapshot;
  if (nodes.some(({ status }) => status?.unsure && status.code === 'cut_off'))
    return 'ignoring the partition';
  const state = healing?.catch_up?.state;
  if (state === 'checking' || state === 'behind') return 'after catching up';
  // The answers about stopping and surviving count these nodes as unavailable.
  const isDoubted = (node: Node) =>
    node.status?.stage === 'reserved' ||
    node.status?.code === 'draining' ||
    node.status?.code === 'leaving' ||
    openFaultsOf(node, snapshot.faults ?? []).length > 0;
  const doubted = nodes
    .filter((node) => !node.status?.gone && isDoubted(node))
    .map((node) => node.node_id);
  return doubted.length > 0 ? `counting on ${nodeNames(doubted)}` : '';
}
