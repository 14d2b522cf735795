import type { Node, Range, Ranges, Snapshot } from '../stream/types';
import type { Marks } from './marks';
import { membersOf } from './node_state';

/** Above this many replicas on a node, a square stands for several. */
const kSingleMax = 200;
/** If a square stands for several replicas, the fullest node has about this many squares at most. */
const kRoundedMax = 60;
/** The room for copies that may come, as a multiple of what the fullest node holds. */
const kRoom = 1.35;

/**
 * What a square shows. hollow: its node does not answer. gone: it was replaced on another node.
 * stuck: its range has no quorum. would: its range would lose quorum by what is being planned.
 */
export type Fill = 'copy' | 'hollow' | 'gone' | 'new' | 'stuck' | 'would';

export interface Square {
  fill: Fill;
  /** It holds a replica of the followed range. */
  followed?: boolean;
  leads?: boolean;
}

/** Counts the replicas of one node. `rebuilt`, `stuck` and `would` are parts of `replicas`. */
export interface Holding {
  /** Null if it is not known. */
  replicas: number | null;
  rebuilt: number;
  stuck: number;
  would: number;
  /** Replicas that it held, and that other nodes have taken over since it went down. */
  replaced: number;
  isSilent: boolean;
}

/** The squares of all nodes, on one scale. */
export interface Squares {
  /** How many replicas a square stands for. */
  per: number;
  /** How many squares a card keeps room for, and the most that any card has now. */
  room: number;
  most: number;
  nodes: Map<number, Holding & { squares: Square[] }>;
}

/** What the user has picked out: the followed range, and the ranges that a plan would stop. */
export interface Focus {
  range: Range | null;
  leaseholders: (number | null)[];
  marked: Marks;
}

/** Counts a node's replicas in the list of ranges, or without that list takes the node's counts. */
function holdingOf(
  node: Node,
  { healing }: Snapshot,
  ranges: Ranges | null,
  marked: Marks,
): Holding {
  const id = node.node_id;
  const isGone = node.status?.gone === true;
  const isSilent = isGone && node.status?.code !== 'cut_off';
  const { lost = [], gained = [] } = healing?.replacement ?? {};
  const loss = isGone ? lost.find((one) => one.node_id === id) : undefined;
  const none = { rebuilt: 0, stuck: 0, would: 0, replaced: 0, isSilent };
  if (loss)
    return { ...none, replicas: loss.left, replaced: Math.max(0, loss.replicas - loss.left) };
  if (!ranges || ranges.ranges.length === 0) {
    const summed = ranges?.tables.reduce((sum, table) => sum + (table.replicas[id] ?? 0), 0);
    const replicas = node.ranges ?? (summed || null);
    const rebuilt = isGone ? 0 : (gained.find((one) => one.node_id === id)?.replicas ?? 0);
    return { ...none, replicas, rebuilt: Math.min(rebuilt, replicas ?? 0) };
  }
  const holding = { ...none, replicas: 0 };
  for (const range of ranges.ranges.filter((one) => one.replicas.includes(id))) {
    holding.replicas += 1;
    if (isGone) continue;
    if (range.state === 'unavailable') holding.stuck += 1;
    else if (range.rebuilt_on?.includes(id)) holding.rebuilt += 1;
    else if (marked.has(range.id)) holding.would += 1;
  }
  return holding;
}

/** Returns how many replicas a square stands for: 1, or a round number such as 5, 10 or 25. */
function scaleFor(fullest: number): number {
  if (fullest <= kSingleMax) return 1;
  const least = fullest / kRoundedMax;
  const power = 10 ** Math.floor(Math.log10(least));
  const round = [1, 2.5, 5, 10].map((step) => step * power);
  return round.find((per) => per >= least && Number.isInteger(per)) as number;
}

/** Lays a node's replicas out. Each kind is rounded up, so that none is rounded away. */
function rowOf(
  { replicas, rebuilt, stuck, would, replaced, isSilent }: Holding,
  per: number,
): Square[] {
  const run = (fill: Fill, amount: number) =>
    Array.from({ length: Math.ceil(amount / per) }, (): Square => ({ fill }));
  return [
    ...run('stuck', stuck),
    ...run('would', would),
    ...run(isSilent ? 'hollow' : 'copy', (replicas ?? 0) - rebuilt - stuck - would),
    ...run('new', rebuilt),
    ...run('gone', replaced),
  ];
}

/**
 * Marks the square of the followed range. Squares of one kind are alike, so the place is chosen
 * from the ids alone, and holds still while other replicas come and go.
 */
function markFollowed(squares: Square[], node: Node, holding: Holding, focus: Focus): void {
  const { range, leaseholders, marked } = focus;
  const id = node.node_id;
  if (!range?.replicas.includes(id)) return;
  const kinds: [Fill, boolean][] = [
    ['stuck', range.state === 'unavailable'],
    ['new', range.rebuilt_on?.includes(id) ?? false],
    ['would', marked.has(range.id)],
    [holding.isSilent ? 'hollow' : 'copy', true],
  ];
  const having = (fill: Fill) => squares.filter((square) => square.fill === fill);
  const [fill] = kinds.find(([one, applies]) => applies && having(one).length > 0) ?? [];
  if (!fill) return;
  const own = having(fill);
  const place = fill === 'new' ? 0 : 11 + ((range.id + 3 * id) % 14);
  const square = own[Math.min(place, own.length - 1)] as Square;
  Object.assign(square, { followed: true, leads: leaseholders.includes(id) });
}

/** Returns the squares of every node. The scale ignores a rebuilding, so that it holds still. */
export function squaresOf(snapshot: Snapshot, ranges: Ranges | null, focus: Focus): Squares {
  const holdings = membersOf(snapshot.nodes).map(
    (node) => [node, holdingOf(node, snapshot, ranges, focus.marked)] as const,
  );
  const before = holdings.map(([, one]) => (one.replicas ?? 0) - one.rebuilt + one.replaced);
  const fullest = Math.max(1, ...before);
  const per = scaleFor(fullest);
  const nodes: Squares['nodes'] = new Map();
  for (const [node, holding] of holdings) {
    const squares = rowOf(holding, per);
    markFollowed(squares, node, holding, focus);
    nodes.set(node.node_id, { ...holding, squares });
  }
  // A node holds at most one replica of each range.
  const room = Math.min(
    10 * Math.ceil((fullest * kRoom) / per / 10),
    (ranges?.total || Infinity) / per,
  );
  const most = Math.max(0, ...[...nodes.values()].map(({ squares }) => squares.length));
  return { per, nodes, room: Math.ceil(room), most };
}

/** Returns the key: one entry for each kind of square that is on the screen. */
export function keyOf({ per, nodes }: Squares, followed: string): [Square, string][] {
  const all = [...nodes.values()].flatMap(({ squares }) => squares);
  const entries: [Square, string][] = [
    [{ fill: 'copy' }, per > 1 ? `= ${per} replicas` : 'replica'],
    [{ fill: 'copy', followed: true }, followed],
    [{ fill: 'hollow' }, 'unreachable'],
    [{ fill: 'new' }, 'new replica'],
    [{ fill: 'stuck' }, 'no quorum'],
    [{ fill: 'would' }, 'could lose quorum'],
  ];
  const isShown = (entry: Square) =>
    all.some((one) => (entry.followed ? one.followed : one.fill === entry.fill));
  return entries.filter(([entry], index) => isShown(entry) || (index === 0 && per > 1));
}
