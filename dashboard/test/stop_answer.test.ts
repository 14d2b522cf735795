import { render, screen } from '@testing-library/svelte';
import { tick } from 'svelte';
import { expect, test, vi } from 'vitest';
import type { Impact } from '../src/api/exporter_api';
import App from '../src/App.svelte';
import type { Snapshot } from '../src/stream/types';
import { stopAnswer } from '../src/view/stop_answer';
import { deskWith, fakeFetch, idleFeed, json } from './fixtures';
import { at, down } from './scenes';

vi.mock('../src/components/TimeAxis.svelte', () => ({ default: () => {} }));

const kHarmless: Impact = {
  valid: true,
  reason: '',
  ranges_total: 65,
  lease_lost: 20,
  quorum_lost: 0,
  quorum_lost_already: 0,
  under_replicated: 65,
  ranges: [],
  can_lose_nodes_after: 0,
  sentence: '',
};

const oneDown = at(0, (it) => down(it, 2));
const settling = at(0, (it) => Object.assign(it.verdict, { state: 'settling', sentence: 'S' }));
const cases: [Snapshot | null, Partial<Impact>, string][] = [
  [at(0), {}, 'Yes, n3: All 65 ranges keep their quorum. Stop no other node until n3 is back.'],
  [oneDown, { quorum_lost: 65 }, 'No, not n3: 65 of 65 ranges would lose quorum. n2 is down'],
  [oneDown, { quorum_lost_already: 4 }, 'No, not n3: 4 ranges have no quorum now'],
  [settling, {}, "Not known: The cluster's state is not certain (S)."],
  [at(0), { valid: false, reason: 'nothing was read' }, 'Not known: Nothing was read.'],
  [null, {}, 'Not known: The page has no current data.'],
];
test.each(cases)('the answer is that of can-i: %#', (snapshot, impact, expected) => {
  const { title, text } = stopAnswer([3], snapshot, {
    ok: true,
    value: { ...kHarmless, ...impact },
  });
  expect(`${title}: ${text}`).toContain(expected);
});

test('the yes for one node is not shown for two', async () => {
  const watched = at(0, (it) => (it.sources = []));
  const { desk } = deskWith(watched, fakeFetch(json(200, kHarmless)).fetcher);
  render(App, { desk, feed: idleFeed });
  desk.open('ask', [2]);
  const answer = () => screen.getByTestId('answer').textContent;
  await vi.waitFor(() => expect(answer()).toContain('Yes, n2'));
  desk.show({ nodes: [2, 3] });
  await tick();
  expect(answer()).not.toContain('Yes');
});
