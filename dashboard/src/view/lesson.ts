import type { Snapshot } from '../stream/types';
import { count, duration, nodeNames, plural } from './format';
import { duringCut, recap } from './lesson_cap';
import { isCalm, type Page, type Said, type Seen, type Text } from './lesson_page';
import { kStep, type Action } from './lesson_steps';
import { goneNodes, membersOf, nodesAt } from './node_state';
import { isOpen } from './words';

const kUsual: Record<number, Pick<Page, 'title' | 'button'>> = {
  [kStep.write]: { title: 'Follow a write', button: 'Next: kill a node' },
  [kStep.kill]: { title: 'Kill a node', button: 'Next: leave it dead' },
  [kStep.dead]: { title: 'Leave it dead', button: 'Next: lose the majority' },
  [kStep.majority]: { title: 'Lose the majority', button: 'Next: cut a region off' },
  [kStep.cut]: { title: 'Cut a region off', button: 'Next: heal the cut' },
  [kStep.healed]: { title: 'The cluster heals', button: 'Next: what you saw' },
};
const kToMajority: Action = { does: 'end', step: kStep.majority };
const kFromOthers = 'The other copies';
const kToHealed: Action = { does: 'end', step: kStep.healed };

/** Says that a fault is open, a replica is missing or clients suffer; null if none of it is so. */
function whyNotWhole({ snapshot, step }: Seen): Text | null {
  const isAvailable =
    snapshot.verdict.state === 'available' &&
    nodesAt('catching_up', snapshot).length === 0 &&
    !snapshot.judgement?.headline.unsure;
  if (isAvailable && isCalm(snapshot) && !snapshot.faults.some(isOpen)) return null;
  return step === kStep.write
    ? ['The lesson begins when all is well.']
    : [
        'This step needs a whole cluster. So first ',
        'every node returns',
        '. While its card says “Catching up”, Faultline checks that it has the writes that it missed.',
      ];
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
  if (why || leaseholder === null) return { text: why ?? text, button: `${verb} a node`, rank: 0 };
  const action: Action = { does: 'kill', step, nodes: [leaseholder] };
  return { text, button: `${verb} n${leaseholder}`, action, rank: 1 };
}

function followWrite(seen: Seen): Said {
  return killLeaseholder(seen, kStep.kill, [
    'Any node takes a write and passes it to the leaseholder ★. It commits once ',
    'two of three copies',
    ' have it. Now break a node, and watch CockroachDB heal.',
  ]);
}

function killOne({ snapshot, nodes, table, write, faults, findings }: Seen): Said {
  const { leaseholder, outcome, answering } = write;
  const isTakenOver = leaseholder !== null && !answering.some((id) => nodes.includes(id));
  if (!isTakenOver || outcome !== 'commits' || !isCalm(snapshot)) {
    const before = `${nodeNames(nodes)} led ${table.short} and other ranges. `;
    return {
      text: [before, 'Another copy must take over', ' each of them, and writes wait for that.'],
      rank: 0,
    };
  }
  const within = duration(snapshot.timestamp - (faults[0]?.created_at_ms ?? 0) + 999);
  return {
    text: [
      `n${leaseholder} took over the lease. `,
      'Two copies are still a majority',
      ', so writes go on.',
    ],
    action: { does: 'keep', step: kStep.dead },
    finding: findings?.[kStep.kill] ?? [
      'One node can fail.',
      `n${leaseholder} took over the lease within ${within}.`,
    ],
    rank: 1,
  };
}

/** Fills the countdown with a question, which the rebuilding then answers. */
function awaitDeath({ snapshot, guesses }: Seen, names: string): Said {
  if (snapshot.healing?.replacement?.rebuilt) {
    const after = `. The cluster times that from the last report of ${names}, so it can begin before the countdown ends.`;
    return {
      title: 'Watch it rebuild',
      text: ['The squares with a plus are ', 'new copies', after],
      rank: 2,
    };
  }
  const before = `${names} might only be restarting, so the cluster `;
  const point = 'waits before it copies anything';
  if (guesses?.[kStep.dead] !== undefined)
    return {
      text: [before, point, '. Watch the hollow squares as the countdown nears its end.'],
      rank: 1,
    };
  const text: Text = [before, point, '. Guess: where can new copies come from?'];
  return { text, choices: ['A backup', kFromOthers, `The disk of ${names}`], rank: 1 };
}

function rebuilding({ snapshot, guesses }: Seen, ids: number[]): Said {
  const lost = snapshot.healing?.replacement?.lost ?? [];
  const isAwaited = (id: number) =>
    lost.some((one) => one.node_id === id && Number(one.dead_at_ms) > snapshot.timestamp);
  const dead = ids.filter((id) => !isAwaited(id));
  const before = `The cluster has given up on ${nodeNames(dead.length > 0 ? dead : ids)}. Each square with a plus is `;
  const after = `, from one of the other copies${guesses?.[kStep.dead] === kFromOthers ? ', as you guessed' : ''}.`;
  return {
    title: 'Watch it rebuild',
    text: [before, 'a new copy that it made by itself', after],
    rank: 3,
  };
}

/** Returns the recap's line about a rebuilding that has ended. */
function rebuildFinding({ snapshot, faults, findings }: Seen): NonNullable<Page['finding']> {
  const { rebuilt = 0, total = 0 } = snapshot.healing?.replacement ?? {};
  const within = duration(snapshot.timestamp - (faults[0]?.created_at_ms ?? 0) + 999);
  const copies = `${count(rebuilt)}${rebuilt < total ? ` of ${count(total)}` : ''} copies`;
  return (
    findings?.[kStep.dead] ?? [
      'The cluster heals itself.',
      `It rebuilt ${copies} within ${within}.`,
    ]
  );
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
      return { ...awaitDeath(seen, names), action: early };
    }
    case 'copying':
      return { ...rebuilding(seen, rebuild.nodes), action: early };
    case 'rebuilt': {
      const before = `The other nodes now hold every copy that ${names} had, and `;
      const text: Text = [before, 'nobody had to help', '.'];
      return {
        title: 'It healed itself',
        text,
        action: kToMajority,
        finding: rebuildFinding(seen),
        rank: 4,
      };
    }
    case 'partly':
      return {
        title: 'It healed what it could',
        text: partly(snapshot),
        action: kToMajority,
        finding: rebuildFinding(seen),
        rank: 4,
      };
    case 'nowhere':
      return {
        ...nowhere(snapshot),
        finding: ['Healing needs a free node.', `None could take the copies of ${names}.`],
        rank: 1,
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
        rank: 0,
        action: kToMajority,
      };
  }
}

function partly(snapshot: Snapshot): Text {
  const { only_system_ranges: isSystem, not_taken: refused } = snapshot.healing?.replacement ?? {};
  if (!isSystem || refused)
    return ['Some copies are rebuilt, but ', 'no node has taken the others', '.'];
  return [
    '',
    'Your tables have all their copies again',
    '. Internal data keeps more copies, and needs another node for them.',
  ];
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
          ', and the cluster refills it bit by bit.',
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
  if (phase !== 'held') return afterRefill(seen, offerTwoKills(seen));
  const next: Partial<Page> = canCut
    ? { action: { does: 'end', step: kStep.cut } }
    : { button: 'Finish: start both nodes', action: kToHealed };
  if (write.voters.filter((id) => !nodes.includes(id)).length >= 2)
    return {
      text: [`Most copies of ${table.short} are on other nodes, so it keeps its majority.`],
      ...next,
    };
  if (write.outcome !== 'waits' || isCalm(seen.snapshot))
    return {
      text: [`${nodeNames(nodes)} are killed. The cluster needs some seconds to notice.`],
      ...next,
      action: null,
      rank: 0,
    };
  const stopped = plural(seen.snapshot.outage?.tables_unavailable || 1, 'table');
  return {
    text: [
      `One copy cannot know whether it is the newest. So the table ${table.short} `,
      'stops answering',
      ' until a second copy returns.',
    ],
    ...next,
    finding: ['No majority, no answer.', `Two nodes down stopped ${stopped}.`],
    rank: 1,
  };
}

/** Shows returned nodes being refilled. A real cluster takes long, so its reader need not wait. */
function afterRefill({ refill, snapshot }: Seen, offer: Said): Said {
  if (!refill) return { ...offer, rank: offer.action ? 2 : 1 };
  const [names, returns] = [
    nodeNames(refill.nodes),
    refill.nodes.length > 1 ? 'return' : 'returns',
  ];
  return {
    title: 'Watch it refill',
    text: [
      `${names} ${returns} without the copies that were rebuilt elsewhere. The cluster `,
      'moves copies back',
      ' to spread the load.',
    ],
    ...(offer.action && !snapshot.cluster.simulated
      ? { action: offer.action, button: offer.button ?? '' }
      : { button: 'Wait for the copies' }),
    rank: 0,
  };
}

function offerTwoKills(seen: Seen): Said {
  const why = whyNotReady(seen);
  if (why) return { text: why, button: 'Kill two nodes' };
  const { voters } = seen.write;
  const nodes = voters.slice(1);
  return {
    text: [
      `The table ${seen.table.short} has its copies on ${nodeNames(voters)}. What if `,
      'two of the three',
      ' fail at once?',
    ],
    button: `Kill ${nodeNames(nodes)}`,
    action: { does: 'kill', step: kStep.majority, nodes },
  };
}

function cutOff(seen: Seen): Said {
  return seen.phase === 'none' || seen.faults.length === 0
    ? afterRefill(seen, offerCut(seen))
    : duringCut(seen);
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

function say(step: number, seen: Seen): Said {
  const { subject, table, nodes } = seen;
  if (step < kStep.cut && subject && subject.name !== table.name) {
    const text: Text = [`You follow ${table.short} now. The lesson is about ${subject.short}.`];
    return { text, button: 'Back to the lesson', action: { does: 'follow' } };
  }
  if (seen.phase === 'starting')
    return { text: [`${step === kStep.cut ? 'Cutting off' : 'Killing'} ${nodeNames(nodes)}…`] };
  return ([followWrite, killOne, leaveDead, loseMajority, cutOff][step - 1] ?? recap)(seen);
}

/** Returns the page for one of `kStep`. A text in place of `seen` says why there is no more. */
export function pageOf(step: number, seen: Seen | string): Page {
  const said: Said = typeof seen === 'string' ? { text: [seen] } : say(step, seen);
  return { title: '', button: '', action: null, ...kUsual[step], ...said };
}

/** Returns what `page` becomes while its click is carried out. A plan takes some seconds. */
export function leavingPage(page: Page, action: Action): Page {
  if (action.does !== 'kill' && action.does !== 'cut') return { ...page, button: 'Wait a moment…' };
  const what = action.does === 'kill' ? `killing ${nodeNames(action.nodes)}` : 'the cut';
  const text: Text = [
    'Before each fault, Faultline asks the cluster ',
    `what ${what} would do`,
    '.',
  ];
  return { title: page.title, text, button: 'Checking…', action: null };
}
