// The lesson's picture of the counter. It follows from the clients' answers, and is not traced.
import type { CounterResult } from '../api/exporter_api';
import { resultsOf, type CutClient } from './cut_clients';
import { count } from './format';
import type { Seen } from './lesson_page';
import type { Write } from './write';

/** How long the drawn write takes for one hop, in seconds. */
export const kHopS = 0.65;

/** What stands on a node's card: its role, and for a replica the counter's value. */
export interface Disc {
  label: string;
  value?: string;
  /** No write reaches it, so its value is old or not known. */
  isOld?: boolean;
  /** The value that it shows until the write arrives, and when that is. */
  was?: { value: string; untilS: number };
}

/** Describes the counter's replicas, its clients, and the way of its last write. */
export interface Trip {
  clients: CutClient[];
  /** The write of the client that can reach a quorum. */
  write: Write;
  /** Its last result, if that is a confirmed write. */
  added: CounterResult | undefined;
  /** When that write reaches each node, and when a quorum has it, in seconds. */
  arrivals: Map<number, number>;
  commitS: number;
  discs: Map<number, Disc>;
}

/** Returns the value on a side that is cut off: the last one read there, or the one before the cut. */
function oldDisc({ results, counter }: Seen, client: CutClient): Disc {
  const read = results.findLast((one) => client.side.includes(one.node_id) && one.value !== null);
  if (read) return { label: 'last read here', value: count(read.value), isOld: true };
  const first = results.find((one) => one.action === 'add' && !client.side.includes(one.node_id));
  const before = first ? first.value && first.value - 1 : (counter?.value ?? null);
  return { label: 'last known', value: before === null ? '?' : count(before), isOld: true };
}

/** Returns the picture, or null without a counter. `writes` are those to the counter's range. */
export function tripOf(seen: Seen, writes: Write[]): Trip | null {
  const { counter, cut, snapshot } = seen;
  const main = cut?.clients.find((one) => one.isMajority);
  const own = main ? writes.find(({ reach }) => reach.includes(main.node)) : writes[0];
  const gateway = main?.node ?? own?.gateway;
  if (!counter || !own || !gateway) return null;
  // The discs stay where they were when the cut began, also if the majority rebuilds a replica.
  const voters = cut?.voters.length && snapshot.judgement?.partition ? cut.voters : own.voters;
  const answering = voters.filter((id) => own.reach.includes(id));
  const leaseholder = answering.find((id) => id === own.leaseholder) ?? null;
  const write = { ...own, gateway, voters, answering, leaseholder };

  const last = main ? resultsOf(seen.results, main, 'add').at(-1) : seen.added;
  const added = last?.value === counter.value ? last : undefined;
  const first = leaseholder ?? gateway;
  const firstS = first === gateway ? kHopS : 2 * kHopS;
  const followers = answering.filter((id) => id !== first);
  const arrivals = new Map(followers.map((id, index) => [id, firstS + (index + 1) * kHopS]));
  arrivals.set(first, firstS);
  const times = answering.map((id) => arrivals.get(id) ?? 0).sort((a, b) => a - b);

  const discs = new Map<number, Disc>([[gateway, { label: 'gateway' }]]);
  for (const id of voters) {
    const side = snapshot.judgement?.partition && cut?.clients.find((one) => one.side.includes(id));
    const role = id === leaseholder ? '★ leaseholder' : leaseholder ? 'follower' : 'replica';
    const was = added && { value: count(Number(added.value) - 1), untilS: arrivals.get(id) ?? 0 };
    if (answering.includes(id))
      discs.set(id, { label: role, value: count(counter.value), ...(was && { was }) });
    else
      discs.set(id, side ? oldDisc(seen, side) : { label: 'no response', value: '?', isOld: true });
  }
  const alone = { node: gateway, side: own.reach, isMajority: true, name: '', where: '' };
  const commitS = times[Math.floor(voters.length / 2)] ?? 0;
  return { clients: cut?.clients ?? [alone], write, added, arrivals, commitS, discs };
}
