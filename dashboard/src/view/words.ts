import type { Fault, Snapshot } from '../stream/types';
import { entryOf, kFaults } from './catalogue';
import { list } from './format';

/** Faults that are ordered together start within this time. */
const kTogetherMs = 1_000;

/**
 * What a colour says. did: we did it. hurt: clients suffer. risk: one step from it. none: healthy.
 * Every tone also has a sign or a text.
 */
export type Tone = 'none' | 'did' | 'hurt' | 'risk';

/** The class that colours something. good: it was seen to be well. plain: nothing is claimed. */
export type Colour = Exclude<Tone, 'none'> | 'good' | 'plain';

function targetName({ node_id: id, target }: Fault): string {
  return id === null ? target : `n${id}`;
}

/** "Kill n2 and n3": faults of one kind. */
export function faultName(...faults: Fault[]): string {
  return faults[0] ? `${entryOf(faults[0].kind).word} ${list(faults.map(targetName))}` : '';
}

/** Faults of one kind that start together and end together are shown as one. Oldest first. */
export function groupsOf(faults: Fault[]): Fault[][] {
  const groups: Fault[][] = [];
  const near = (a: number, b: number) => Math.abs(a - b) < kTogetherMs;
  for (const fault of [...faults].sort((a, b) => startOf(a) - startOf(b))) {
    const group = groups.find(
      ([first]) =>
        first?.kind === fault.kind &&
        isOpen(first) === isOpen(fault) &&
        near(startOf(first), startOf(fault)) &&
        near(first.expires_at_ms, fault.expires_at_ms),
    );
    if (group) group.push(fault);
    else groups.push([fault]);
  }
  return groups;
}

export function isOpen(fault: Fault): boolean {
  return fault.ended_at_ms === null && fault.state !== 'reverted' && fault.state !== 'failed';
}

/** When the fault was ordered: a node that is stopped drains before the fault is active. */
export function startOf(fault: Fault): number {
  return fault.created_at_ms;
}

export function capital(word: string): string {
  // The name of a node or a table stays as it is: n5, bank.cards.
  const isName = Number.parseInt(word.charAt(1)) >= 0 || word.split(' ')[0]?.slice(0, -1).includes('.');
  return isName ? word : word.charAt(0).toUpperCase() + word.slice(1);
}

/** With one full stop at its end, and without the ids and names that only callers of the API need. */
export function stop(text: string): string {
  const labelOf = (name: string) => kFaults.flatMap((one) => one.fields).find((one) => one.name === name)?.label;
  const sentence = text
    .replace(/(fault:? )?\bf-[0-9a-f]+-\d+/gi, (_, named, at) => (named ? 'fault' : at ? 'a fault' : 'A fault'))
    .replace(/\b[a-z]+_[a-z_]+\b/g, (name) => labelOf(name)?.toLowerCase() ?? name);
  return sentence === '' || sentence.endsWith('.') ? sentence : `${sentence}.`;
}

/** Whose figures the clients' are. */
export function clientsOf({ judgement }: Snapshot): { name: string; failed: string; term: Term } {
  return judgement?.clients.source === 'cluster'
    ? { name: 'Statements', failed: 'Failed queries', term: 'cluster' }
    : { name: 'Test writes', failed: 'Failed test writes', term: 'probe' };
}

/** The words of the database, explained on hover, focus and touch. */
export const kGlossary = {
  range:
    'A slice of a table, up to about 512 MB. The cluster replicates and moves data range by range.',
  replica: 'One copy of a range, on one node.',
  nonvoter: 'A replica that does not count towards quorum.',
  leaseholder: 'The replica that serves the reads and writes of its range.',
  quorum:
    'More than half of the voting replicas of a range. Without it, the range cannot be read or written.',
  unavailable: 'Ranges without quorum: most of their replicas are unreachable, so reads and writes of their rows wait.',
  tables: 'Tables that did not respond to the exporter’s check. Amber is a pause of a few seconds, as when a lease moves. Red is an outage.',
  underreplicated:
    'Ranges with a replica on a node that is down. They are still available, and the cluster re-replicates them after a while.',
  unled:
    'Ranges whose leaseholder was on a node that is down. They wait until another node takes over. An idle range may not get one until it is used, and the nodes report it up to 10 s late.',
  liveness:
    'A record that every node renews every few seconds. When it expires, other nodes take over.',
  p99: '99 of 100 requests are faster than this.',
  margin: 'How many more nodes can fail, whichever they are, without any range losing quorum.',
  probe:
    'The exporter continuously sends test writes through every node to a separate table, so this says nothing about your tables. Unresponsive nodes are left out, because a load balancer avoids them. Isolated nodes are included.',
  cluster:
    'All SQL statements, as the nodes count them. Turn on --collector.probe to measure test writes instead.',
} as const;

export type Term = keyof typeof kGlossary;
