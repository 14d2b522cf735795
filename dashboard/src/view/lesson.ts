import type { Snapshot } from '../stream/types';
import { count, nodeNames, plural } from './format';
import { clientsAt } from './map';
import { membersOf } from './node_state';
import { tallyOf, type TableLook } from './tables';
import { isOpen } from './words';
import type { Write } from './write';

export const kSteps = [
  { short: 'Write', name: 'Follow a write' },
  { short: 'Kill one', name: 'Kill one node' },
  { short: 'Kill two', name: 'Kill a second node' },
  { short: 'Cut off', name: 'Cut a region off' },
  { short: 'Heal', name: 'Heal' },
] as const;

/** Holds the state of the cluster and of the lesson that a step explains. */
export interface Seen {
  snapshot: Snapshot;
  table: TableLook;
  tables: TableLook[];
  writes: Write[];
  /** The nodes that the lesson has killed or cut off in this step and the one before. */
  hit: number[];
  /** One of the lesson's faults is no longer open. */
  isOver: boolean;
  /** No fault is open, and no node or replica is missing. */
  isWhole: boolean;
  canCut: boolean;
  /** The table that the lesson is about; null before its first click. */
  subject: string | null;
}

export type Action =
  { does: 'kill'; node: number } | { does: 'cut' | 'heal' | 'restart' | 'return' | 'finish' };

/** The content of one step. It has no action until the map shows what the step teaches. */
export interface Page {
  text: string;
  watch: string;
  button: string;
  action: Action | null;
}

const waiting = (text: string, watch: string): Page => {
  return { text, watch, button: 'Wait a moment…', action: null };
};

function follow({ table, isWhole, snapshot }: Seen, { voters, leaseholder, outcome }: Write): Page {
  if (!isWhole) {
    const advice = snapshot.faults.some(isOpen) ? ' “Heal everything” ends the active faults.' : '';
    return waiting(`The lesson begins when all is well.${advice}`, 'the headline.');
  }
  if (voters.length !== 3) {
    const text = `The lesson needs a table with three replicas, and ${table.short} has ${voters.length}.`;
    return waiting(text, 'the tables above the map: you can follow another one.');
  }
  const text = `The table ${table.short} has three copies, called replicas, on ${nodeNames(voters)}.`;
  if (leaseholder === null || outcome !== 'commits')
    return waiting(text, 'for the star ★, which marks the copy that leads.');
  return {
    text: `${text} The one on n${leaseholder} leads: it is the leaseholder ★, and reads and writes go through it. A write counts once a majority, 2 of 3, has it.`,
    watch: 'the arrows 1, 2 and 3, and the count under them.',
    button: `Next: kill n${leaseholder}`,
    action: { does: 'kill', node: leaseholder },
  };
}

function oneDown({ table, hit }: Seen, { leaseholder, outcome, answering, voters }: Write): Page {
  const dead = nodeNames(hit);
  if (leaseholder === null || outcome !== 'commits' || answering.length === voters.length) {
    const text = `${dead} was the leaseholder. The other two copies keep ${table.short} available, but one of them must take over first. That takes some seconds, and writes wait for it.`;
    return waiting(text, 'for the star ★ to appear on another node.');
  }
  return {
    text: `${dead} is down, but each write is on another copy too, and the two that are left are still a majority. After a short wait n${leaseholder} has taken over, and writes to ${table.short} succeed.`,
    watch: `the star has moved to n${leaseholder}, and the count is 2 of 3.`,
    button: `Next: kill n${leaseholder} too`,
    action: { does: 'kill', node: leaseholder },
  };
}

function twoDown({ table, tables, hit, canCut }: Seen, { outcome, answering }: Write): Page {
  const { stopped, working } = tallyOf(tables);
  const next = {
    button: canCut ? 'Next: restart both, cut off a region' : 'Next: restart both',
    action: { does: canCut ? 'cut' : 'heal' },
  } as const;
  if (outcome !== 'waits') return waiting(`${nodeNames(hit)} are killed.`, 'the count.');
  const left =
    answering.length === 1
      ? `The last copy, on ${nodeNames(answering)}, is no majority. It cannot know if the other two are dead or went on without it. So writes to ${table.short} wait, or there could be two versions of the table.`
      : `No majority of the copies answers, so writes to ${table.short} wait.`;
  const others = working > 0 ? ` ${count(working)} still have a majority, and work.` : '';
  const watch = `${count(stopped)} of ${plural(tables.length, 'table')} stopped (✕).${others}`;
  return { text: left, watch, ...next };
}

function cutOff({ table, tables, writes, hit }: Seen): Page {
  const large = writes.find(({ side }) => side?.majority);
  const small = writes.find(({ side }) => side?.majority === false);
  const next = { button: 'Next: heal the network', action: { does: 'heal' } } as const;
  if (large?.outcome === 'unsure' && large.side?.state === 'serves' && small?.outcome === 'waits') {
    const text = `The clients of the larger side (${large.side.name}) can write, and those of the other side cannot. The quorum of ${table.short} is still being checked.`;
    return { text, watch: 'the clients on each side of the fault line.', ...next };
  }
  if (!large?.side || !small?.side || large.outcome === 'unsure') {
    const text = `The network to ${nodeNames(hit)} is cut. The cluster needs some seconds to notice.`;
    return waiting(text, 'the clients on each side of the fault line.');
  }
  const [goes, stops] = [`The larger side (${large.side.name})`, `The other (${small.side.name})`];
  const share = `${large.answering.length} of the ${large.voters.length} copies of ${table.short}`;
  if (large.outcome === 'waits')
    return {
      text: `${goes} has only ${share}, so its writes wait.`,
      watch: 'the counts.',
      ...next,
    };
  // Do not wait for a leaseholder: a load balancer may lead the exporter to the smaller side.
  return {
    text: `Every node runs, but the network is cut. ${goes} has ${share} and goes on. ${stops} has no majority and misses those writes, so it refuses rather than answer with old data.`,
    watch:
      tallyOf(tables).stopped > 0
        ? `the two counts. Tables with most copies in ${small.side.name} (✕) fail in ${large.side.name} too.`
        : 'the clients on each side, and the stale reads: answers with old data.',
    ...next,
  };
}

/** Returns the last page without waiting for the verdict, which can lag by up to 10 s of gauges. */
function healed({ table, snapshot }: Seen, { outcome, leaseholder }: Write): Page {
  if (snapshot.faults.some(isOpen)) return waiting('The faults must end first.', 'the map.');
  const isHurt = snapshot.nodes.some((node) => clientsAt(node, snapshot).state === 'hurt');
  const commits = outcome === 'commits' && leaseholder !== null && table.state === 'available';
  const isAway = membersOf(snapshot.nodes).some((node) => node.status?.gone);
  if (isAway || !commits || isHurt)
    return waiting('The nodes find each other again.', 'the count, and the clients of each node.');
  const { lost = null, read_back: checked = null } = snapshot.ledger ?? {};
  const proof =
    lost === null || !checked
      ? ''
      : ` Of ${count(checked)} test writes that were read back, ${count(lost)} were lost.`;
  return {
    text: `The copies that fell behind catch up by themselves, and writes to ${table.short} succeed through every node.${proof}`,
    watch:
      'for all copies to answer again. A table works only where most of its copies reach each other. Click a node to try it yourself.',
    button: 'Finish the lesson',
    action: { does: 'finish' },
  };
}

/** Returns the page for `step`, counted from 0. `seen` is null while no range is followed. */
export function pageOf(step: number, seen: Seen | null): Page {
  const [write] = seen?.writes ?? [];
  if (!seen || !write) return waiting('It is not known where the replicas are.', 'the map.');
  if (seen.subject !== null && seen.subject !== seen.table.name) {
    const text = `You follow ${seen.table.short} now. The lesson is about ${seen.subject}.`;
    return {
      text,
      watch: 'where its copies are.',
      button: 'Back to the lesson',
      action: { does: 'return' },
    };
  }
  if (step === 3 && (seen.isOver || seen.hit.length === 0)) {
    const [text, watch] = ['The network is not cut now.', 'for a line between the nodes.'];
    return { text, watch, button: 'Cut off a region', action: { does: 'cut' } };
  }
  if (seen.isOver) {
    const text =
      'A fault of the lesson has ended. Each one does, at the latest after five minutes.';
    return {
      text,
      watch: 'the node come back.',
      button: 'Start again',
      action: { does: 'restart' },
    };
  }
  return ([follow, oneDown, twoDown, cutOff][step] ?? healed)(seen, write);
}
