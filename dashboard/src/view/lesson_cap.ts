// The lesson's pages during and after a partition. Each claim rests on a result that the reader got.
import type { CounterAction, CounterResult } from '../api/exporter_api';
import { kActionNames, resultsOf, staleRead, type CutClient } from './cut_clients';
import { count, nodeNames } from './format';
import { afterEffect, type Offer, type Page, type Seen } from './lesson_page';
import { goneNodes } from './node_state';
import { capital } from './words';

const kGuesses = ['The new value', 'The old value', 'No response'];
/** After healing, a client reads at most this often until it gets an answer. */
const kReadsMax = 5;
/** The lesson waits no longer than this for the majority to take over the leases. */
const kSettleMsMax = 10_000;

function capPoints(consistency: string, availability: string): NonNullable<Page['points']> {
  return [
    ['C', 'Consistency kept', consistency],
    ['A', 'Availability given up', availability],
    ['P', 'Partition', 'While it lasts, no database can keep both C and A.'],
  ];
}

/** Returns the page while the network is cut. `heal` is the button that ends the partition. */
export function duringCut(seen: Seen, heal: Offer): Page {
  const { snapshot, counter, cut, results } = seen;
  const { partition } = snapshot.judgement ?? {};
  const sides = partition?.sides ?? [];
  if (seen.down.length > 0) {
    const text = `With ${nodeNames(seen.down)} down as well, some ranges may have *no quorum on either side*.`;
    return { text: [text], ...heal };
  }
  const serves = sides.some(({ majority, state }) => majority && state === 'serves');
  const large = cut?.clients.find((one) => one.isMajority);
  const small = cut?.clients.find((one) => !one.isMajority);
  if (counter === null && serves && sides.some(({ state }) => state === 'refuses')) {
    const evidence = `${partition?.evidence || 'CockroachDB is built to keep it'}.`;
    return {
      text: [],
      points: capPoints(evidence, 'The minority side accepts no writes.'),
      ...heal,
    };
  }
  if (!counter || !partition || !large || !small) {
    const text = ['In a *partition*, only a side with a quorum of the replicas can keep working.'];
    return { text, ...afterEffect(seen, 'both sides', heal) };
  }
  if (resultsOf(results, large, 'add').length > 0) return tryBothSides(seen, large, small, heal);
  const isSettled = serves || snapshot.timestamp - partition.since_ms > kSettleMsMax;
  return {
    text: [
      `A *partition* has cut off ${small.name}. Suppose you add 1 ${large.where}. Guess: *what will Read return ${small.where}?*`,
    ],
    choices: kGuesses,
    ...(isSettled
      ? press(large, 'add')
      : { ...press(large, 'add'), action: null, waits: 'the leases are moving' }),
  };
}

function press({ node, where }: CutClient, action: CounterAction): Offer {
  return { button: `${kActionNames[action]} ${where}`, action: { does: 'press', node, action } };
}

function answerWords({ outcome, value }: CounterResult): string {
  return outcome === 'answered' ? count(value) : outcome === 'failed' ? 'an error' : 'no response';
}

/** Asks for one press at a time, and explains them when all have a result. */
function tryBothSides(seen: Seen, large: CutClient, small: CutClient, heal: Offer): Page {
  const { results, guess } = seen;
  const ask = (client: CutClient, action: CounterAction, text: string) => ({
    text: [text],
    ...press(client, action),
  });
  const adds = resultsOf(results, large, 'add');
  const added = adds.find(({ value }) => value !== null);
  if (!added && adds.length > 2)
    return { text: ['The majority side has not acknowledged a write either.'], ...heal };
  if (!added)
    return ask(large, 'add', 'No write has been acknowledged yet. The leases may still be moving.');
  const later = results.slice(results.indexOf(added));
  const [kept] = resultsOf(later, large, 'read');
  const [write] = resultsOf(results, small, 'add');
  const read = resultsOf(later, small, 'read').at(-1);
  const old = resultsOf(results, small, 'read_old').at(-1);
  if (!kept && !read)
    return ask(
      large,
      'read',
      `The majority side has raised the counter to *${count(added.value)}*.`,
    );
  if (!write) return ask(small, 'add', 'Now try *the other side* of the partition.');
  if (!read)
    return ask(
      small,
      'read',
      `The write got *${answerWords(write)}*. Can ${small.name} at least read?`,
    );
  const gave = `Read ${small.where} got *${answerWords(read)}*.`;
  if (!old) return ask(small, 'read_old', `${gave} What if old data is good enough?`);

  const stale = staleRead(results);
  if (stale) {
    const missed = `Read got ${count(stale.value)} on n${stale.node_id}, so it *missed an acknowledged write*.`;
    return { text: [`${missed} CockroachDB promises that this never happens.`], ...heal };
  }
  if (answerWords(read) !== 'no response')
    return { text: [`${gave} An isolated side is expected not to respond.`], ...heal };
  const verdict =
    guess === kGuesses.at(-1) ? 'You guessed right.' : `You guessed ${guess?.toLowerCase()}.`;
  return {
    text: guess ? [`${verdict} ${gave}`] : [],
    points: capPoints(
      `${capital(small.name)} does not respond, rather than pass off an old value as current.`,
      `It is up, but ${old.value === null ? 'did not even return' : 'can only serve'} old data.`,
    ),
    refusal: read,
    ...heal,
  };
}

function readsAfterCut({ results }: Seen, client: CutClient): CounterResult[] {
  return resultsOf(results, client, 'read').filter((one) => one.cut_since_ms === null);
}

/** Returns the clients that should read now, to show that both sides agree again. */
export function clientsToRead(seen: Seen): CutClient[] {
  const { snapshot, counter, cut } = seen;
  if (!counter || snapshot.judgement?.partition || goneNodes(snapshot).size > 0) return [];
  return (cut?.clients ?? []).filter((client) => {
    const reads = readsAfterCut(seen, client);
    return reads.length < kReadsMax && reads.every(({ value }) => value === null);
  });
}

/** Returns the text after a partition, with what the clients read once they have read the same. */
export function afterCut(seen: Seen): string[] {
  const [first, ...others] = (seen.cut?.clients ?? []).map((client) =>
    readsAfterCut(seen, client).find(({ value }) => value !== null),
  );
  if (!first || others.some((one) => one?.value !== first.value))
    return ['The nodes *reconnect*, and the minority side catches up.'];
  const adds = seen.results
    .slice(0, seen.results.indexOf(first))
    .filter((one) => one.action === 'add');
  const confirmed = adds.flatMap(({ value }) => value ?? []).at(-1) ?? Infinity;
  const isHigher =
    Number(first.value) > confirmed && adds.some((one) => one.outcome === 'no_answer');
  const why = ` That is more than ${count(confirmed)}: a write that got no response can still commit later.`;
  return [`After healing, *both clients read ${count(first.value)}*.${isHigher ? why : ''}`];
}
