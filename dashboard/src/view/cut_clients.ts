import type { CounterAction, CounterResult } from '../api/exporter_api';
import type { Partition } from '../stream/types';
import { count } from './format';
import type { Region } from './map';
import type { Colour } from './words';

export const kActionNames: Record<CounterAction, string> = {
  add: 'Add 1',
  read: 'Read',
  read_old: 'Read old data',
};

/** A client of the counter on one side of a cut. */
export interface CutClient {
  /** The node through which it sends its statements. */
  node: number;
  side: number[];
  isMajority: boolean;
  /** Its region if all of that is on its side, or else its node: "region eu" and "in eu". */
  name: string;
  where: string;
}

/** Describes a cut as it began, so that the clients stay where they are when replicas move. */
export interface Cut {
  clients: CutClient[];
  /** The nodes that had a copy of the counter; empty if that is not known. */
  voters: number[];
}

/** Places a client on each side. Only the minority's prefers a node with a replica, for old data. */
export function cutOf(partition: Partition, regions: Region[], voters: number[]): Cut {
  const order = regions.flatMap(({ nodes }) => nodes);
  const clients = partition.sides.map(({ nodes: side, majority }): CutClient => {
    const own = order.filter((id) => side.includes(id));
    const node = own.find((id) => voters.includes(id) !== majority) ?? own[0] ?? 0;
    const region = regions.find(({ nodes }) => nodes.includes(node));
    const place = region?.nodes.every((id) => side.includes(id)) ? region.name : '';
    const [name, where] = place ? [`region ${place}`, `in ${place}`] : [`n${node}`, `on n${node}`];
    return { node, side, isMajority: majority, name, where };
  });
  clients.sort((a, b) => order.indexOf(a.node) - order.indexOf(b.node));
  return { clients, voters };
}

/** Returns the results of one action on the client's side, the oldest first. */
export function resultsOf(
  results: CounterResult[],
  { side }: CutClient,
  action: CounterAction,
): CounterResult[] {
  return results.filter((one) => one.action === action && side.includes(one.node_id));
}

/** Words a result. `note` has the server's own error, unless the time has simply run out. */
export function resultWords(result: CounterResult): {
  figure: string;
  rest: string;
  tone: Colour;
  note: string;
} {
  const { action, outcome, took_ms: ms, value, error } = result;
  if (outcome === 'answered') {
    const when = result.cut_since_ms === null ? 'a few seconds ago' : 'before the partition';
    const rest = { add: 'committed', read: 'returned', read_old: `from ${when}` }[action];
    return { figure: count(value), rest, tone: action === 'read_old' ? 'risk' : 'good', note: '' };
  }
  if (outcome !== 'no_answer')
    return {
      figure: outcome === 'not_sent' ? 'Not sent' : 'Error',
      rest: '',
      tone: 'hurt',
      note: error,
    };
  const note = `${action === 'add' ? 'It may still commit later.' : ''} ${error.startsWith('57014') ? '' : error}`;
  return {
    figure: 'No response',
    rest: `after ${Math.round(ms / 1_000)} s`,
    tone: 'hurt',
    note: note.trim(),
  };
}

/** Returns a read that has missed a write which was confirmed before the read was sent. */
export function staleRead(results: CounterResult[]): CounterResult | undefined {
  const answered = (action: CounterAction) =>
    results.filter((one) => one.action === action && one.value !== null);
  // A statement may wait for its turn, so the order of ending counts as well as the times.
  const misses = (read: CounterResult, add: CounterResult) =>
    results.indexOf(add) < results.indexOf(read) &&
    add.sent_at_ms + add.took_ms < read.sent_at_ms &&
    Number(read.value) < Number(add.value);
  return answered('read').find((read) => answered('add').some((add) => misses(read, add)));
}
