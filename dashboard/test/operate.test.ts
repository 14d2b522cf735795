import { render, screen } from '@testing-library/svelte';
import { tick } from 'svelte';
import { beforeEach, expect, test, vi } from 'vitest';
import App from '../src/App.svelte';
import { later as secondScript } from '../src/components/later.svelte';
import type { Snapshot } from '../src/stream/types';
import { listedNodes, situationOf } from '../src/view/operate';
import { kScenarios, movedTo, placesFor } from '../src/view/scenarios';
import { deskWith, fakeFetch, healthySnapshot, idleFeed, node } from './fixtures';

await secondScript.load();

vi.mock('../src/components/axis/axis_plot', () => ({
  AxisPlot: class {
    draw() {}
    destroy() {}
  },
}));

beforeEach(() => history.replaceState(null, '', '/'));

function watched(): Snapshot {
  const snapshot = healthySnapshot();
  snapshot.sources = snapshot.sources.filter((source) => source.name !== 'containers');
  return snapshot;
}

async function open(snapshot: Snapshot) {
  const { desk } = deskWith(snapshot, fakeFetch().fetcher);
  render(App, { desk, feed: idleFeed });
  await tick();
  return desk;
}

function fleet(size: number) {
  const first = node(healthySnapshot(), 1);
  return Array.from({ length: size }, (_, index) => ({
    ...structuredClone(first),
    node_id: index + 1,
    locality: `region=${index % 2 ? 'us' : 'eu'},zone=${'abc'[index % 3]}`,
  }));
}

test('a page that only watches opens on Operate', async () => {
  expect((await open(watched())).view.tab).toBe('operate');
});

test.each(['?tab=cluster', '?view=ranges', '?mode=wall'])('%s keeps Cluster', async (address) => {
  history.replaceState(null, '', `/${address}`);
  expect((await open(watched())).view.tab).toBe('cluster');
  expect(location.search).toContain('tab=cluster');
});

test('an unplanned failure shows the next action, its machine and since when', async () => {
  const snapshot = watched();
  Object.assign(snapshot.judgement ?? {}, {
    action: {
      code: 'start_node',
      step: { title: 'Start n2', text: 'Run `<b>start</b>`.' },
      nodes: [2],
      steps: [
        {
          code: 'start_node',
          step: { title: 'Start n2', text: 'Run `<b>start</b>`.' },
          nodes: [2],
        },
        { code: 'check_node', step: { title: 'Check n3', text: '' }, nodes: [3] },
      ],
      leave_alone: { title: 'Leave n1 running', text: '' },
      unplanned: true,
      since_ms: snapshot.timestamp - 5_000,
      risk: { title: '66 ranges lack a replica', text: '' },
      outlook: { title: '', text: '' },
      outlook_at_ms: null,
    },
  });
  await open(snapshot);
  const said = screen.getByTestId('next-action').textContent;
  for (const part of [
    'Start n2',
    'Check n3',
    'Leave n1 running',
    '<b>start</b>',
    node(snapshot, 2).address,
  ])
    expect(said).toContain(part);
  expect(screen.getByTestId('detail').textContent).toMatch(/^Unplanned, since \d\d:\d\d:\d\d\./);
  expect(screen.queryByText('If you do nothing')).toBeNull();
});

test('the time beside a dead node is when it became unavailable, and says so', async () => {
  const snapshot = watched();
  const status = { code: 'dead', gone: true, gone_since_ms: snapshot.timestamp - 60_000 };
  Object.assign(node(snapshot, 2), { status });
  await open(snapshot);
  const row = screen.getByTestId('row-n2').closest('tr');
  expect(row?.textContent).toMatch(/Dead\s+· unavailable since \d\d:/);
});

test('of many nodes, those in trouble come first, and the filter takes several words', () => {
  const nodes = fleet(200);
  Object.assign(nodes[149] ?? {}, { status: { code: 'down', gone: true, ours: false } });
  const ids = (filter: string) => listedNodes(nodes, filter).map((one) => one.node_id);
  expect(ids('').slice(0, 2)).toEqual([150, 1]);
  expect(ids('n15')).toEqual([15]);
  expect(ids('US-c down')).toEqual([150]);
  Object.assign(nodes[149] ?? {}, { membership: 'dead' });
  expect(ids('')[0], 'a dead node without replicas is no trouble').toBe(1);
});

test('an answer is withdrawn when a node changes, and not when time passes', () => {
  const snapshot = healthySnapshot();
  const before = situationOf(snapshot);
  snapshot.timestamp += 1_000;
  expect(situationOf(snapshot)).toBe(before);
  Object.assign(node(snapshot, 3), { status: { code: 'silent' } });
  expect(situationOf(snapshot)).not.toBe(before);
});

test('a scenario that breaks one place can move to each place of its kind', () => {
  const order = (title: string) => kScenarios.find((one) => one.title === title)!.order;
  expect(placesFor(order('Lose a region'), fleet(6))).toEqual(['region=us', 'region=eu']);
  expect(placesFor(order('Lose a zone'), fleet(6))).toHaveLength(6);
  expect(placesFor(order('Rolling restart'), fleet(6))).toEqual([]);
  const [step] = movedTo(order('Lose a region'), 'region=eu').steps;
  expect(step?.faults?.[0]?.select).toMatchObject({ locality: 'region=eu', mode: 'all' });
});

test('the list of scenarios says which region the last run has lost', async () => {
  history.replaceState(null, '', '/?tab=tests');
  const snapshot = healthySnapshot();
  snapshot.nodes = fleet(6);
  const desk = await open(snapshot);
  const headline = 'The cluster survived the loss of region us';
  const report = { title: '', state: 'complete', result: 'passed' } as const;
  const times = { started_at_ms: snapshot.timestamp, ended_at_ms: snapshot.timestamp };
  const experiment = kScenarios.find((one) => one.title === 'Lose a region')?.order.name ?? null;
  desk.tests.reports = [{ id: 'e-1.1', ...report, ...times, experiment, headline }];
  await tick();
  const row = screen.getByRole('button', { name: 'Lose a region' }).closest('li');
  expect(row?.textContent).toContain(headline);
});
