import { expect, test } from 'vitest';
import type { Plan } from '../src/api/chaos_api';
import type { Draft } from '../src/view/catalogue';
import { noteBeside, planWords } from '../src/view/plan';

function wordsWith(answer: string | null, risks: Plan['risks'] = [], kind = 'kill', counts = {}) {
  const plan: Plan = {
    plan_hash: 'h',
    ...(answer !== null && { answer: answer as 'yes' }),
    targets: [],
    risks,
    guard: {
      mode: 'enforce',
      verdict: risks.length > 0 ? 'needs_acceptance' : 'allow',
      reasons: [],
    },
    forecast: {
      ranges_total: 65,
      lease_lost: 20,
      quorum_lost: 0,
      quorum_lost_already: 0,
      under_replicated: 65,
      system_ranges: [],
      can_lose_nodes_after: 0,
      sentence: 'every range keeps its quorum',
      ...counts,
    },
  };
  return planWords({ state: 'ready', plan }, { kind, durationS: 30 } as Draft, []);
}

test('a plan is not called safe while a node is catching up', () => {
  expect(wordsWith('yes').title).toBe('No table would lose quorum');
  const sentence = 'n2 is still catching up';
  const words = wordsWith('cannot_tell', [{ kind: 'unknown_impact', ranges: null, sentence }]);
  expect(words.title).toBe('Cannot tell whether this is safe');
  expect(words.text).toContain(sentence);
});

test("the answer is chaosd's, with the risks that need acceptance as its reasons", () => {
  const words = wordsWith('no', [
    { kind: 'lease_loss', ranges: 20, sentence: '20 leases move', needs_acceptance: false },
    { kind: 'majority_of_nodes', ranges: null, sentence: '3 of 5 nodes', needs_acceptance: true },
  ]);
  expect(words).toMatchObject({ title: 'Not safe now', brief: '3 of 5 nodes.', tone: 'risk' });
});

test("the plan of a slow link says what it does, and then chaosd's forecast", () => {
  expect(wordsWith('yes', [], 'net.latency')).toMatchObject({
    title: 'Every round trip takes longer',
    text: 'every range keeps its quorum. Reverted after 30 s.',
  });
});

test.each([
  [{}, 'Ranges would lose quorum'],
  [{ quorum_lost_min: 8 }, 'Ranges would lose quorum'],
  [{ quorum_lost_min: 0 }, 'Ranges may lose quorum'],
])('a loss of quorum with the lower bound %j reads "%s"', (bound, title) => {
  expect(wordsWith('no', [], 'kill', { quorum_lost: 8, ...bound }).title).toBe(title);
});

test.each([null, 'probably'])('the answer %s is not taken for yes', (answer) => {
  expect(wordsWith(answer).title).toBe('Cannot tell whether this is safe');
});

test('a note leaves its assumptions to the list of conditions', () => {
  const evidence = 'The links of n1 are assumed to work';
  const conditions = [{ state: 'assumed', evidence }] as Plan['conditions'];
  const note = `Drain it first. ${evidence}`;
  expect(noteBeside(note, conditions)).toBe('Drain it first');
  expect(noteBeside(note)).toBe(note);
});
