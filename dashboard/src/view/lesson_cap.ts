// The lesson's pages from the cut to the recap. Each claim rests on a result that the reader got.
import type { CounterAction, CounterResult } from '../api/exporter_api';
import { kActionNames, resultsOf, staleRead, type CutClient } from './cut_clients';
import { count, nodeNames } from './format';
import { isCalm, type Point, type Said, type Seen, type Text } from './lesson_page';
import { kStep, type Action } from './lesson_steps';
import { membersOf } from './node_state';
import { isOpen } from './words';

const kHeal: Action = { does: 'end', step: kStep.healed };
const kNoAnswer = 'No answer';
/** After healing, a client reads at most this often until it gets an answer. */
const kReadsMax = 5;
/** The lesson waits no longer than this for the test writes to show both sides of the cut. */
const kSettleMsMax = 45_000;

function capPoints(consistency: string, availability: string): Point[] {
  return [
    ['C', 'Consistency:', `a read sees the last write. ${consistency}`],
    ['A', 'Availability:', `every running node answers. ${availability}`],
    ['P', 'Partition:', 'the network is cut. Then no database can keep both C and A.'],
  ];
}

/** Returns whether the map shows one side that writes and one that does not. */
function showsBothSides({ snapshot, writes }: Seen): boolean {
  const sides = snapshot.judgement?.partition?.sides ?? [];
  if (sides.every(({ state }) => state === 'unknown'))
    return ['commits', 'waits'].every((one) => writes.some(({ outcome }) => outcome === one));
  return sides.every(({ majority, state }) => state === (majority ? 'serves' : 'refuses'));
}

/** Returns the page while the network is cut. */
export function duringCut(seen: Seen): Said {
  const { snapshot, counter, cut, results, faults } = seen;
  const isLate = snapshot.timestamp - (faults[0]?.created_at_ms ?? 0) > kSettleMsMax;
  const waits: Said = {
    text: [
      `The network to ${nodeNames(seen.nodes)} is cut. First `,
      'the majority takes over the leases',
      ' from there. Watch the clients of each node.',
    ],
    action: isLate ? kHeal : null,
    locksClients: !isLate,
  };
  if (counter === null) return showsBothSides(seen) ? withoutCounter(seen) : { ...waits, rank: 0 };
  const large = cut?.clients.find((one) => one.isMajority);
  const small = cut?.clients.find((one) => !one.isMajority);
  if (!counter || !large || !small || !snapshot.judgement?.partition)
    return { ...waits, text: [`Cutting off ${nodeNames(seen.nodes)}…`], rank: 0 };
  if (results.length === 0 && seen.guesses?.[kStep.cut] === undefined)
    return guessFirst(seen, large, small);
  if (results.length === 0 && !showsBothSides(seen) && !isLate) return { ...waits, rank: 2 };
  return tryBothSides(seen, large, small);
}

function guessFirst({ counter, cut }: Seen, large: CutClient, small: CutClient): Said {
  const value = count(counter?.value ?? null);
  const isShared = cut?.clients.every(({ node }) => cut.voters.includes(node));
  return {
    title: 'Guess first',
    text: [
      `A counter is at ${value}${isShared ? ', with a copy on each side' : ''}. Suppose you raise it ${large.where}. `,
      `What will Read answer ${small.where}?`,
    ],
    choices: ['The new value', `${value}, the old value`, kNoAnswer],
    button: 'Skip the guess',
    action: { does: 'guess', choice: '' },
    locksClients: true,
    rank: 1,
  };
}

function answerWords({ outcome, value }: CounterResult): string {
  return outcome === 'answered' ? count(value) : outcome === 'failed' ? 'an error' : 'no answer';
}

/** Asks for one press at a time, and explains them when all have a result. */
function tryBothSides(seen: Seen, large: CutClient, small: CutClient): Said {
  const ask = (client: CutClient, action: CounterAction, before: string): Said => ({
    title: client === large ? 'Try the majority' : 'Try the minority',
    text: [`${before} Press `, `${kActionNames[action]} ${client.where}`, '.'],
    button: `${kActionNames[action]} ${client.where}`,
    action: { does: 'press', node: client.node, action },
    rank: 3,
  });
  const adds = resultsOf(seen.results, large, 'add');
  const added = adds.find(({ value }) => value !== null);
  if (!added && adds.length > 0)
    return {
      ...ask(large, 'add', 'That write was not confirmed, so try again.'),
      button: 'Skip: heal the cut',
      action: kHeal,
    };
  if (!added) return ask(large, 'add', 'Each button of the two clients sends real SQL.');
  const later = seen.results.slice(seen.results.indexOf(added));
  const [kept] = resultsOf(later, large, 'read');
  if (!kept)
    return ask(large, 'read', `The majority has raised the counter to ${count(added.value)}.`);
  const [write] = resultsOf(seen.results, small, 'add');
  if (!write) return ask(small, 'add', `Read gave ${answerWords(kept)}. Now cross the cut.`);
  const [read] = resultsOf(later, small, 'read');
  if (!read)
    return ask(
      small,
      'read',
      `The write got ${answerWords(write)}${write.outcome === 'no_answer' ? ', and may still commit later' : ''}. Can ${small.name} at least read?`,
    );
  if (resultsOf(seen.results, small, 'read_old').length === 0)
    return ask(
      small,
      'read_old',
      `Read gave ${answerWords(read)}. What if a value from before the cut will do?`,
    );
  return { ...conclusion(seen, large, small, read), action: kHeal, rank: 4 };
}

function conclusion(seen: Seen, large: CutClient, small: CutClient, read: CounterResult): Said {
  const { results } = seen;
  const [guess, gave] = [seen.guesses?.[kStep.cut], answerWords(read)];
  const stale = staleRead(results);
  if (stale || gave !== 'no answer') {
    const text: Text = stale
      ? [
          `Read gave ${count(stale.value)} on n${stale.node_id}, and so `,
          'missed a confirmed write',
          '. CockroachDB promises that this never happens.',
        ]
      : [
          `Read ${small.where} gave `,
          gave,
          '. A side that is cut off is expected to give no answer.',
        ];
    return { title: 'That was not expected', text };
  }
  let opening = `Read ${small.where} gave `;
  if (guess === kNoAnswer) opening = `You guessed right: ${small.name} gave `;
  else if (guess) opening = `You guessed ${guess.toLowerCase()}, but ${small.name} gave `;
  const hasOld = resultsOf(results, small, 'read_old').some(({ value }) => value !== null);
  return {
    title: 'That is the CAP theorem',
    text: [opening, gave, '.'],
    points: capPoints(
      'Kept: after you added 1, Read never gave an older value.',
      hasOld
        ? `Given up: ${small.name} answers only if you ask for old data.`
        : `Given up: ${small.name} did not even return old data.`,
    ),
    evidence: {
      kept: resultsOf(results, large, 'read')
        .filter(({ value }) => value !== null)
        .at(-1),
      givenUp: resultsOf(results, small, 'read')
        .filter(({ value }) => value === null)
        .at(-1),
    },
    finding: ['Consistency comes first.', `Cut off, ${small.name} refused to guess.`],
  };
}

/** Explains the cut by the map alone. */
function withoutCounter({ nodes, snapshot }: Seen): Said {
  const evidence = snapshot.judgement?.partition?.evidence;
  return {
    title: 'That is the CAP theorem',
    text: ['The majority writes, and ', 'the other side waits', '.'],
    points: capPoints(
      evidence ? `${evidence}.` : 'CockroachDB is built to keep it.',
      `Given up on ${nodeNames(nodes)}.`,
    ),
    finding: ['Consistency comes first.', `Cut off, ${nodeNames(nodes)} took no writes.`],
    action: kHeal,
    rank: 4,
  };
}

function readsAfterCut({ results }: Seen, client: CutClient): CounterResult[] {
  return resultsOf(results, client, 'read').filter((one) => one.cut_since_ms === null);
}

/** Returns whether all nodes are back. It does not wait for the verdict, which lags by 10 s. */
function hasHealed({ snapshot, write }: Seen): boolean {
  const isAway = membersOf(snapshot.nodes).some(
    ({ status }) => status?.gone || status?.code === 'cut_off',
  );
  return (
    !isAway && !snapshot.faults.some(isOpen) && isCalm(snapshot) && write.outcome === 'commits'
  );
}

/** Returns the clients that should read now, to show that both sides agree again. */
export function clientsToRead(seen: Seen): CutClient[] {
  if (seen.step !== kStep.healed || !seen.counter || !hasHealed(seen)) return [];
  return (seen.cut?.clients ?? []).filter((client) => {
    const reads = readsAfterCut(seen, client);
    return reads.length < kReadsMax && reads.every(({ value }) => value === null);
  });
}

/** Says what the clients read after healing, or returns nothing until they have read the same. */
function agreement(seen: Seen): string {
  const [first, ...others] = (seen.cut?.clients ?? []).map((client) =>
    readsAfterCut(seen, client).find(({ value }) => value !== null),
  );
  if (!first || others.some((one) => one?.value !== first.value)) return '';
  const adds = seen.results
    .slice(0, seen.results.indexOf(first))
    .filter((one) => one.action === 'add');
  const confirmed = adds.flatMap(({ value }) => value ?? []).at(-1) ?? Infinity;
  const isHigher =
    Number(first.value) > confirmed && adds.some((one) => one.outcome === 'no_answer');
  const why = isHigher
    ? ` That is more than ${count(confirmed)}: a write without an answer can commit later.`
    : '';
  return `After healing, both clients read ${count(first.value)}.${why}`;
}

/** Returns the last page: the recap, once the cluster has healed. */
export function recap(seen: Seen): Said {
  const agreed = agreement(seen);
  if (!agreed && !hasHealed(seen))
    return { text: ['The nodes must ', 'find each other again', ', and catch up.'], rank: 0 };
  const { lost = null, read_back: checked = null } = seen.snapshot.ledger ?? {};
  const proof =
    lost === null || !checked
      ? ''
      : ` Of ${count(checked)} checked writes, ${count(lost)} were lost.`;
  const points = Object.entries(seen.findings ?? {}).map(([step, finding]): Point => [
    step,
    ...finding,
  ]);
  return { title: 'What you saw', text: [(agreed + proof).trim()], points, rank: 1 };
}
