import type { Column } from '../stream/history';
import { failingNow } from '../stream/load';
import type { Snapshot } from '../stream/types';
import { count, kUnknown, nodeNames, percent } from './format';
import { nodesAt } from './node_state';
import { placeNames } from './places';
import type { Scene } from './scene';
import { clientsOf, type Term, type Tone } from './words';

/** One of the banner's four numbers. Each keeps its place, its label and its unit. */
export interface Figure {
  id: 'clients' | 'speed' | 'ranges' | 'margin';
  label: string;
  term: Term;
  value: string;
  unit: string;
  tone: Tone | 'good';
  /** Whom it leaves out, what it counts on, or why it is unknown; otherwise empty. */
  note: string;
}

const kBlank = { value: kUnknown, unit: '', tone: 'none', note: '' } as const;
const kClients: Figure = { ...kBlank, id: 'clients', label: 'Failed writes', term: 'probe' };
const kSpeed: Figure = { ...kBlank, id: 'speed', label: 'Latency, p99', term: 'p99' };
const kRanges: Figure = {
  ...kBlank,
  id: 'ranges',
  label: 'Under-replicated',
  term: 'underreplicated',
};
const kMargin: Figure = { ...kBlank, id: 'margin', label: 'Can still lose', term: 'margin' };

/** Before anything is known: the places are there already. */
export const kNoFigures = [kClients, kSpeed, kRanges, kMargin];

/** Latency is the worst of this time, and failures are its mean, so that neither flickers. */
const kSmoothMs = 5_000;

export function figuresOf(scene: Scene): Figure[] {
  return [clients(scene), speed(scene), ranges(scene), margin(scene)];
}

/** The known values of a column in the last seconds. They change once a second at most. */
function recent({ history, now }: Scene, column: Column): number[] {
  const [values, end] = [history.column(column), Math.floor(now / 1_000) * 1_000];
  const seconds = Array.from({ length: kSmoothMs / 1_000 }, (_, back) => end - back * 1_000);
  return seconds.flatMap((at) => values[history.rowAt(at)] ?? []);
}

/** The first failure shows at once. After that, the share is the mean since failures began. */
function failingShare(scene: Scene): number | null {
  const present = failingNow(scene.snapshot);
  if (present === null) return null;
  const shares = recent(scene, 'failing');
  while (shares.at(-1) === 0) shares.pop();
  // One second without a failure does not end an outage, but two do.
  if (present === 0 && !shares[0] && !shares[1]) return 0;
  return shares.length > 0 ? shares.reduce((sum, one) => sum + one) / shares.length : present;
}

function clients(scene: Scene): Figure {
  const { snapshot } = scene;
  const { source = 'none' } = snapshot.judgement?.clients ?? {};
  const failing = failingShare(scene);
  const { failed, term } = clientsOf(snapshot);
  const notes = { probe: '', cluster: 'node metrics', none: snapshot.clients?.reason ?? '' };
  return {
    ...kClients,
    label: failed,
    term,
    value: percent(failing, '').replace('under ', '<'),
    unit: failing === null ? '' : '%',
    tone: failing ? 'hurt' : 'none',
    note: (snapshot.judgement?.all_clients?.where ?? leftOut(snapshot)) || notes[source],
  };
}

function leftOut({ nodes }: Snapshot): string {
  const ids = nodes
    .filter(({ status }) => (status?.clients_now ?? status?.clients)?.left_out)
    .map((node) => node.node_id);
  return ids.length > 0 ? `except ${placeNames(nodes, ids)}` : '';
}

function speed(scene: Scene): Figure {
  const { snapshot } = scene;
  const { p99_ms: present = null, rate = null } = snapshot.judgement?.clients ?? {};
  if (present === null) {
    const none = failingNow(snapshot) ? 'none succeeded' : 'no statements';
    return { ...kSpeed, note: rate === 0 ? none : '' };
  }
  const values = recent(scene, 'p99');
  const p99 = values.length > 0 ? Math.max(...values) : present;
  return { ...kSpeed, value: p99 < 1 ? '<1' : count(Math.round(p99)), unit: 'ms' };
}

/** Ranges without quorum are worse than under-replicated ones, so the note counts them. */
function ranges({ snapshot, ranges: listed }: Scene): Figure {
  const { ranges_underreplicated: missing, ranges_total: total, judgement } = snapshot;
  const lost = judgement?.ranges_without_quorum ?? null;
  const isOnMap = listed?.tables.some((table) => table.underreplicated > 0) ?? true;
  let note = missing && !isOnMap ? 'at the last count' : '';
  if (lost === null) note = 'quorum not known';
  if (missing === null) note = 'not known now';
  if (lost) note = `${count(lost)}${judgement?.at_least ? '+' : ''} without quorum`;
  return {
    ...kRanges,
    value: count(missing),
    unit: missing === null || total === null ? '' : `of ${count(total)}`,
    tone: lost ? 'hurt' : missing ? 'risk' : 'none',
    note,
  };
}

function margin({ snapshot }: Scene): Figure {
  const nodes = snapshot.verdict.can_lose_nodes;
  // Beside a cut link, the loss of any node may stop some ranges.
  if (nodes === null || (nodes > 0 && snapshot.connectivity?.sentence))
    return { ...kMargin, note: 'not known now' };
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
    return 'without the cut';
  const state = healing?.catch_up?.state;
  if (state === 'checking' || state === 'behind') return 'after catching up';
  const reserved = nodesAt('reserved', snapshot);
  return reserved.length > 0 ? `counting on ${nodeNames(reserved)}` : '';
}
