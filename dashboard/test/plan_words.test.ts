import { expect, test } from 'vitest';
import type { Plan } from '../src/api/chaos_api';
import type { Draft } from '../src/view/catalogue';
import { planWords } from '../src/view/plan';

function wordsWith(risks: Plan['risks']) {
  const plan: Plan = {
    plan_hash: 'h',
    targets: [],
    risks,
    guard: { verdict: risks.length > 0 ? 'needs_acceptance' : 'allow', reasons: [] },
    forecast: {
      ranges_total: 65,
      lease_lost: 20,
      quorum_lost: 0,
      quorum_lost_already: 0,
      under_replicated: 65,
      can_lose_nodes_after: 0,
      sentence: 'every range keeps its quorum',
    },
  };
  return planWords({ state: 'ready', plan }, { kind: 'kill', durationS: 30 } as Draft, []);
}

test('a plan is not called safe while a node is catching up', () => {
  expect(wordsWith([]).title).toBe('No table would lose its majority');
  const sentence = 'n2 is still catching up';
  const words = wordsWith([{ kind: 'unknown_impact', ranges: null, sentence }]);
  expect(words.title).toBe('Cannot tell whether this is safe');
  expect(words.text).toContain(sentence);
});
