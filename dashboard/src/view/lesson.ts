import type { Snapshot } from '../stream/types';
import { count, nodeNames } from './format';
import type { LeaveDead } from './leave_dead';
import { kStep, type Action, type Progress } from './lesson_steps';
import { goneNodes, membersOf } from './node_state';
import type { TableLook } from './tables';
import { isOpen } from './words';
import type { Write } from './write';

/** Holds the state of the cluster and of the lesson that a step explains. */
export interface Seen extends Progress {
  snapshot: Snapshot;
  table: TableLook;
  /** One write for each side of a partition, and the first of them. */
  writes: Write[];
  write: Write;
  canCut: boolean;
  leaveDead: LeaveDead;
  /** The table that the lesson is about; null before its first click. */
  subject: TableLook | null;
}

/** A text, with the words that matter most in the middle. */
type Text = [before: string, point?: string, after?: string];

/** The content of one step. It has no action until the map shows what the step teaches. */
export interface Page {
  title: string;
  text: Text;
  button: string;
  action: Action | null;
}

/** What a step says. Its title and its button are the usual ones unless they are given. */
type Said = Pick<Page, 'text'> & Partial<Page>;

const kUsual: Record<number, Pick<Page, 'title' | 'button'>> = {
  [kStep.write]: { title: 'Follow a write', button: 'Next: kill a node' },
  [kStep.kill]: { title: 'Kill a node', button: 'Next: leave it dead' },
  [kStep.dead]: { title: 'Leave it dead', button: 'Next: lose the majority' },
  [kStep.majority]: { title: 'Lose the majority', button: 'Next: cut a region off' },
  [kStep.cut]: { title: 'Cut a region off', button: 'Finish: heal the network' },
  [kStep.healed]: { title: 'The cluster heals', button: 'Close the lesson' },
};
const kToMajority: Action = { does: 'end', step: kStep.majority };
const kToHealed: Action = { does: 'end', step: kStep.healed };

/** While the banner says that clients suffer, or may, the lesson gives no good news. */
function isCalm({ judgement }: Snapshot): boolean {
  return judgement !== undefined && judgement?.headline.tone !== 'hurt';
}

/** Says that a fault is open, a replica is missing or clients suffer; null if none of it is so. */
function whyNotWhole({ snapshot, step }: Seen): Text | null {
  const isAvailable = snapshot.verdict.state === 'available';
  if (isAvailable && isCalm(snapshot) && !snapshot.faults.some(isOpen)) return null;
  return step === kStep.write
    ? ['The lesson begins when all is well.']
    : ['This step needs a whole cluster. So first ', 'every node returns', ' and catches up.'];
}

/** Says why the lesson cannot kill a copy of the followed table now; null if it can. */
function whyNotReady(seen: Seen): Text | null {
  const [{ table, write }, why] = [seen, whyNotWhole(seen)];
  if (why) return why;
  const copies = write.voters.length;
  if (copies !== 3)
    return [`The lesson needs a table with three copies, and ${table.short} has ${copies} now.`];
  if (write.leaseholder === null || write.outcome !== 'commits')
    return [
      `${table.short} has its copies on ${nodeNames(write.voters)}. It is not known yet which one leads.`,
    ];
  return null;
}

function killLeaseholder(seen: Seen, step: number, text: Text): Said {
  const [{ leaseholder }, why] = [seen.write, whyNotReady(seen)];
  const verb = step === seen.step ? 'Kill' : 'Next: kill';
  if (why || leaseholder === null) return { text: why ?? text, button: `${verb} a node` };
  const action: Action = { does: 'kill', step, nodes: [leaseholder] };
  return { text, button: `${verb} n${leaseholder}`, action };
}

function followWrite(seen: Seen): Said {
  return killLeaseholder(seen, kStep.kill, [
    'Any node takes a write and passes it to the leaseholder ★. It commits once ',
    'two of three copies',
    ' have it.',
  ]);
}

function killOne({ snapshot, nodes, table, write }: Seen): Said {
  const { leaseholder, outcome, answering } = write;
  const isTakenOver = leaseholder !== null && !answering.some((id) => nodes.includes(id));
  if (!isTakenOver || outcome !== 'commits' || !isCalm(snapshot)) {
    const before = `${nodeNames(nodes)} led ${table.short} and other ranges. `;
    return {
      text: [before, 'Another copy must take over', ' each of them, and writes wait for that.'],
    };
  }
  return {
    text: [
      `n${leaseholder} took over the lease. `,
      'Two copies are still a majority',
      ', so writes go on.',
    ],
    action: { does: 'keep', step: kStep.dead },
  };
}

/** The step "Leave it dead", whose words follow the judge's stage of the rebuilding. */
function leaveDead(seen: Seen): Said {
  const { snapshot, phase } = seen;
  const rebuild = snapshot.judgement?.rebuild;
  if (phase === 'none')
    return killLeaseholder(seen, kStep.dead, [
      'Every node is up. What does the cluster do about ',
      'a node that never returns',
      '?',
    ]);
  if (phase === 'over' || rebuild?.stage === 'returned') return returned(seen);
  const names = nodeNames(rebuild?.nodes ?? seen.nodes);
  // A real cluster takes many minutes, so its reader may go on at any time.
  const early = snapshot.cluster.simulated ? null : kToMajority;
  switch (rebuild?.stage) {
    case 'waiting': {
      const { fits, caveat } = seen.leaveDead;
      if (!fits) return { text: [caveat], action: kToMajority };
      const comfort = isCalm(snapshot) ? ' Two copies are enough to go on.' : '';
      const before = `${names} might only be restarting, so the cluster `;
      return { text: [before, 'waits before it copies anything', `.${comfort}`], action: early };
    }
    case 'copying': {
      const before = `The cluster has given up on ${names}. Each square with a plus is `;
      const text: Text = [before, 'a new copy that it made by itself', '.'];
      return { title: 'Watch it rebuild', text, action: early };
    }
    case 'rebuilt': {
      const before = `The other nodes now hold every copy that ${names} had, and `;
      const text: Text = [before, 'nobody had to help', `.${margin(snapshot)}`];
      return { title: 'It healed itself', text, action: kToMajority };
    }
    case 'partly':
      return { title: 'It healed what it could', text: partly(snapshot), action: kToMajority };
    case 'nowhere':
      return {
        ...nowhere(snapshot),
        button: `Next: start ${nodeNames(seen.nodes)}`,
        action: kToMajority,
      };
    case 'no_quorum': {
      const text: Text = [
        'A range that has lost its majority ',
        'cannot be rebuilt',
        '. It waits until a node returns.',
      ];
      return { text, action: kToMajority };
    }
    default:
      return {
        text: [`It is not known yet what becomes of the copies on ${names}.`],
        action: kToMajority,
      };
  }
}

function margin(snapshot: Snapshot): string {
  const canLose = isCalm(snapshot) && (snapshot.verdict.can_lose_nodes ?? 0) > 0;
  return canLose ? ' So another node may fail.' : '';
}

function partly(snapshot: Snapshot): Text {
  const { only_system_ranges: isSystem, not_taken: refused } = snapshot.healing?.replacement ?? {};
  if (!isSystem || refused)
    return ['Some copies are rebuilt, but ', 'no node has taken the others', '.'];
  const before = 'The tables have all their copies again. The system ranges keep more copies, and ';
  return [before, 'no node is free for theirs', `.${margin(snapshot)}`];
}

function nowhere(snapshot: Snapshot): Said {
  const [members, gone] = [membersOf(snapshot.nodes), goneNodes(snapshot)];
  const others = members.map((node) => node.node_id).filter((id) => !gone.has(id));
  if (members.length !== 3 || others.length !== 2) {
    const text: Text = [
      'A new copy needs a node that may take it, and ',
      'this cluster has none',
      '.',
    ];
    return { title: 'Nowhere to rebuild', text };
  }
  const before = `A node never holds two copies of one range, and ${nodeNames(others)} `;
  const text: Text = [before, 'have one of each already', '. Rebuilding takes a fourth node.'];
  return { title: 'Three nodes cannot rebuild', text };
}

function returned({ snapshot, nodes }: Seen): Said {
  const names = nodeNames(nodes);
  const gone = goneNodes(snapshot);
  if (nodes.some((id) => gone.has(id)))
    return { text: [`The fault has ended, and ${names} is not back yet.`], action: kToMajority };
  const text: Text =
    snapshot.judgement?.rebuild?.stage === 'returned'
      ? [
          `${names} came back after the copying had begun. `,
          'The new copies stay',
          ', and its other copies count again.',
        ]
      : [
          `${names} is back, and `,
          'catches up from the other copies',
          '. Only a node that stays away is replaced.',
        ];
  return { title: 'The node has returned', text, action: kToMajority };
}

function loseMajority(seen: Seen): Said {
  const { table, nodes, phase, write, canCut } = seen;
  if (phase === 'over' && seen.faults.length > 0)
    return {
      text: ['One of the two faults has ended.'],
      button: 'Begin this step again',
      action: kToMajority,
    };
  if (phase !== 'held') return offerTwoKills(seen);
  const next: Partial<Page> = canCut
    ? { action: { does: 'end', step: kStep.cut } }
    : { button: 'Finish: start both nodes', action: kToHealed };
  if (write.voters.filter((id) => !nodes.includes(id)).length >= 2)
    return {
      text: [`Most copies of ${table.short} are on other nodes, so it keeps its majority.`],
      ...next,
    };
  if (write.outcome !== 'waits')
    return {
      text: [`${nodeNames(nodes)} are killed. The cluster needs some seconds to notice.`],
      ...next,
      action: null,
    };
  const before = `One copy cannot know whether it is the newest. So ${table.short} `;
  return {
    text: [before, 'waits instead of guessing', ', and cannot be rebuilt.'],
    ...next,
  };
}

function offerTwoKills(seen: Seen): Said {
  const why = whyNotReady(seen);
  if (why) return { text: why, button: 'Kill two nodes' };
  const { voters } = seen.write;
  const nodes = voters.slice(1);
  return {
    text: [
      `${seen.table.short} has its copies on ${nodeNames(voters)}. What if `,
      'two of the three',
      ' fail at once?',
    ],
    button: `Kill ${nodeNames(nodes)}`,
    action: { does: 'kill', step: kStep.majority, nodes },
  };
}

function cutOff(seen: Seen): Said {
  const { nodes, writes } = seen;
  if (seen.phase === 'none' || seen.faults.length === 0) return offerCut(seen);
  const small = writes.find(({ side }) => side?.majority === false);
  const text: Text =
    small?.outcome === 'waits'
      ? [
          'A side without a majority cannot be both correct and available. It ',
          'chooses to be correct',
          '. That is the CAP theorem.',
        ]
      : [`The network to ${nodeNames(nodes)} is cut. Watch which side can still write.`];
  return { text, action: kToHealed };
}

function offerCut(seen: Seen): Said {
  if (!seen.canCut)
    return { text: ['The network cannot be cut here.'], button: 'Finish', action: kToHealed };
  const button = 'Cut the network';
  const why = whyNotWhole(seen);
  if (why) return { text: why, button };
  const text: Text = [
    'Every node is up again. What if all keep running, but some ',
    'cannot reach the others',
    '?',
  ];
  return { text, button, action: { does: 'cut' } };
}

/** Returns the last page without waiting for the verdict, which can lag by up to 10 s of gauges. */
function healed({ snapshot, table, write }: Seen): Said {
  const action: Action = { does: 'finish' };
  const isAway =
    snapshot.faults.some(isOpen) || membersOf(snapshot.nodes).some((node) => node.status?.gone);
  if (isAway || !isCalm(snapshot) || write.outcome !== 'commits')
    return { text: ['The nodes must find each other again, and catch up.'], action };
  const { lost = null, read_back: checked = null } = snapshot.ledger ?? {};
  const proof =
    lost === null || !checked
      ? ''
      : ` Of ${count(checked)} checked writes, ${count(lost)} were lost.`;
  const text: Text = [
    'Copies that fell behind ',
    'catch up by themselves',
    `, and writes to ${table.short} commit.${proof}`,
  ];
  return { text, action };
}

function say(step: number, seen: Seen): Said {
  const { subject, table, nodes } = seen;
  if (subject && subject.name !== table.name) {
    const text: Text = [`You follow ${table.short} now. The lesson is about ${subject.short}.`];
    return { text, button: 'Back to the lesson', action: { does: 'follow' } };
  }
  if (seen.phase === 'starting')
    return { text: [`${step === kStep.cut ? 'Cutting off' : 'Killing'} ${nodeNames(nodes)}…`] };
  return ([followWrite, killOne, leaveDead, loseMajority, cutOff][step - 1] ?? healed)(seen);
}

/** Returns the page for one of `kStep`. A text in place of `seen` says why there is no more. */
export function pageOf(step: number, seen: Seen | string): Page {
  const said: Said = typeof seen === 'string' ? { text: [seen] } : say(step, seen);
  return { title: '', button: '', action: null, ...kUsual[step], ...said };
}
