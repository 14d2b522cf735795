import { fireEvent, render, screen, within } from '@testing-library/svelte';
import axe from 'axe-core';
import { tick } from 'svelte';
import { beforeEach, expect, test, vi } from 'vitest';
import App from '../src/App.svelte';
import { later as secondScript } from '../src/components/later.svelte';
import type { Snapshot } from '../src/stream/types';
import {
  capabilities,
  deskWith,
  fakeFetch,
  fixtureSnapshot,
  healthySnapshot,
  idleFeed,
  json,
  snapshotWith,
} from './fixtures';
import { at, incident, kZero, measured, outage } from './scenes';

await secondScript.load();

// happy-dom has no canvas. What is drawn is checked in tests/e2e.
vi.mock('../src/components/axis/axis_plot', () => ({
  AxisPlot: class {
    draw() {}
    destroy() {}
  },
}));

function open(snapshot: Snapshot | null, answer = capabilities()) {
  const { desk, clock } = deskWith(snapshot, fakeFetch(answer).fetcher);
  const retryNow = vi.fn();
  const { container } = render(App, { desk, feed: { ...idleFeed, retryNow } });
  return { desk, clock, container, retryNow };
}
const headline = () => screen.getByRole('heading', { level: 1 }).textContent;
const button = (name: string | RegExp) => screen.getByRole('button', { name });

beforeEach(() => {
  document.head.innerHTML = '<link id="favicon" rel="icon" href="/unknown.svg" />';
  history.replaceState(null, '', '/');
  localStorage.setItem('faultline.lesson', 'closed');
});

test('the headline, the title and the icon say the same', async () => {
  open(outage(44));
  await tick();
  expect(headline()).toBe('n2 is down');
  expect(document.title).toBe('▲ n2 is down · Faultline');
  expect(document.getElementById('favicon')?.getAttribute('href')).toBe('./warn.svg');
});

test('the story ends with what is expected, and when', async () => {
  open(outage(44));
  await tick();
  const last = within(screen.getByTestId('story')).getAllByRole('listitem').at(-1);
  expect(last?.textContent).toMatch(/^1:00\s+Expected:\s+n2 starts again/);
});

test('the tab is in the address, and Escape leads back to Cluster', async () => {
  open(healthySnapshot());
  screen.getByRole('link', { name: 'Operate' }).click();
  await tick();
  expect(location.search).toBe('?tab=operate');
  button(/^Can I stop n2\?/).click();
  await tick();
  expect(location.search).toBe('?tab=operate&panel=ask&nodes=2');
  for (const address of ['?tab=operate', '']) {
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true }));
    await tick();
    expect(location.search).toBe(address);
  }
});

test('the delay of a slow link stands on its button, and ends when More is folded', async () => {
  open(healthySnapshot()).desk.show({ panel: 'break', fault: 'net.latency', nodes: [2] });
  await tick();
  await fireEvent.click(button('More'));
  await fireEvent.input(screen.getByLabelText('Delay'), { target: { value: 1_500 } });
  expect(button('Add 1,500 ms to n2 for 1 min')).toBeDefined();
  await fireEvent.click(button('More'));
  expect(button('Add 100 ms to n2 for 1 min')).toBeDefined();
});

test('Break takes its target from the map, and warns of a fault that needs an application', async () => {
  const { desk } = open(healthySnapshot());
  desk.open('break');
  await tick();
  for (const name of [/^n2,/, /^n3,/, 'Stall']) button(name).click();
  await tick();
  expect(button('Stall the disk of n3 for 1 min')).toBeDefined();
  expect([screen.queryByLabelText('Role'), screen.queryByTestId('needs-clients')]).toEqual([null, null]);
  button('More').click();
  await tick();
  button('Reset').click();
  await tick();
  expect(screen.getByTestId('needs-clients').textContent).toMatch(/application is connected to\s+n3/);
});

test('a reservation shows its nodes, its holder as text, and the time left', async () => {
  const snapshot = healthySnapshot();
  const now = snapshot.timestamp;
  snapshot.reservations = [
    { id: 'r-1', nodes: [3], holder: '<i>ops</i>@host', since_ms: now, until_ms: now + 30_000 },
  ];
  open(snapshot);
  await tick();
  expect(screen.getByRole('list', { name: 'Reservations' }).textContent).toMatch(
    /n3 is reserved\s+by\s+<i>ops<\/i>@host\s+30 s left · r-1/,
  );
});

test('a reservation that is not safe any more says why', async () => {
  const snapshot = healthySnapshot();
  const times = { since_ms: snapshot.timestamp, until_ms: snapshot.timestamp + 30_000 };
  snapshot.reservations = [{ id: 'r-1', nodes: [3], holder: 'a', ...times, unsafe: 'n2 is down' }];
  open(snapshot);
  await tick();
  expect(screen.getByRole('list', { name: 'Reservations' }).textContent).toMatch(
    /Not safe to stop any more:\s+n2 is down/,
  );
});

test('a maintenance has its line and its nodes, and folds the incident away', async () => {
  const times = { began_at_ms: null, down_at_ms: null, back_at_ms: null, caught_up_at_ms: null };
  open(
    outage(9, ({ judgement, timestamp }) => {
      judgement.maintenance = {
        started_at_ms: timestamp - 60_000,
        ended_at_ms: null,
        title: 'Maintenance by <i>ops</i>',
        text: 'Waiting for n2.',
        is_main_story: true,
        nodes: [{ node_id: 3, stage: 'waiting', text: 'waiting', ...times }],
      };
    }),
  );
  await tick();
  const line = screen.getByTestId('maintenance').textContent;
  expect(line).toBe('Maintenance by <i>ops</i>. Waiting for n2.');
  expect(screen.getByRole('list', { name: 'Restarts' }).textContent).toContain('n3 waiting');
  expect(screen.queryByTestId('story')).toBeNull();
  screen.getByRole('button', { name: 'Show the last incident' }).click();
  await tick();
  expect(screen.getByTestId('story').textContent).toMatch(/^0:51\s+(End now\s+)?Kill n2/);
});

test('an expectation that could not be checked does not look like a pass', async () => {
  const check = { name: 'writes_lost', expected: 0, actual: null, met: null } as const;
  const expected = {
    ranges_without_quorum: null,
    writes_lost: 0,
    clients_back_within_s: null,
    healed_within_s: null,
  };
  open(
    at(9, (it) => {
      it.experiments = [
        {
          id: 'e-1',
          name: 'One kill',
          state: 'done',
          reason: '',
          run: 1,
          step: 1,
          steps_total: 1,
          started_at_ms: kZero,
          ended_at_ms: kZero,
          expect: expected,
        },
      ];
      it.judgement.incident = incident({
        id: 'e-1.1',
        result: 'cannot_tell',
        expectations: [{ ...check, state: 'cannot_tell', sentence: 'Not read back' }],
        phases: [
          {
            code: 'caught_up',
            state: 'not_seen',
            after_ms: null,
            name: 'Caught up',
            text: 'not seen',
            meaning: '',
          },
        ],
      });
    }),
  );
  await tick();
  expect(screen.getByTestId('result').textContent).toBe('Cannot tell');
  expect(screen.getByTestId('phases').textContent).toBe('Caught up: not seen');
  expect(
    within(screen.getByTestId('checks')).getByRole('img', { name: 'Cannot tell' }).textContent,
  ).toBe('?');
});

test('a yes is only shown for the nodes that were asked about, and only with current data', async () => {
  const yes = {
    answer: 'yes',
    answer_sentence: 'n2 can be stopped',
    wait_for: '',
    note: '',
    at_ms: kZero,
    tables: [],
    ranges: [],
  };
  history.replaceState(null, '', '/?tab=cluster');
  const { desk, clock } = open(
    at(0, (it) => (it.sources = [])),
    json(200, yes),
  );
  const answer = () => screen.getByTestId('answer').textContent;
  desk.open('ask', [2]);
  await vi.waitFor(() => expect(answer()).toContain('Yes'));
  desk.listener.status({ phase: 'stale', retryAt: clock.now });
  await tick();
  expect(answer()).toContain('Cannot tell');
  desk.listener.status({ phase: 'live' });
  desk.show({ nodes: [2, 3] });
  await tick();
  expect(answer()).not.toContain('Yes');
});

test('without contact, it says since when, and offers to try again', async () => {
  const { desk, clock, retryNow } = open(healthySnapshot());
  desk.listener.status({ phase: 'reconnecting', retryAt: clock.now + 5_000 });
  clock.now += 4_000;
  desk.tick();
  await tick();
  expect(headline()).toBe('No contact with the exporter for 4 s');
  expect(screen.getByTestId('number-ranges').textContent).toContain('4 s ago');
  button('Retry now').click();
  expect(retryNow).toHaveBeenCalledOnce();
});

test('it says that the data is old when a connected exporter sends none', async () => {
  const { desk, clock } = open(healthySnapshot());
  clock.now += 25_000;
  desk.tick();
  await tick();
  expect(headline()).toBe("The exporter's data is 25 s old");
});

test('the menu of a node opens its five truths', async () => {
  open(fixtureSnapshot());
  button(/^n2/).click();
  await tick();
  button('Details of n2').click();
  await tick();
  const facts = within(screen.getByTestId('facts')).getAllByRole('rowheader');
  expect(facts.map((fact) => fact.textContent?.split('A record')[0]?.split('One copy')[0])).toEqual(
    ['Liveness', 'Process', 'Container', 'Replicas', 'Clients'],
  );
  expect(location.search).toBe('?panel=node&nodes=2');
});

test('Heal everything is there while a panel is open, and does nothing without a fault', async () => {
  const { desk } = open(healthySnapshot());
  await vi.waitFor(() => expect(desk.chaosd.capabilities).not.toBeNull());
  button('Break…').click();
  await tick();
  expect(screen.getByTestId('answer').textContent).toContain('Choose a node');
  expect(button('Heal everything').getAttribute('aria-disabled')).toBe('true');
});

test('without chaosd there is nothing to break, and a question instead', async () => {
  open(
    snapshotWith(
      (it) => (it.sources = it.sources.filter((source) => source.name !== 'containers')),
    ),
  );
  await tick();
  expect(screen.queryByRole('button', { name: 'Break…' })).toBeNull();
  button('Can I stop a node?').click();
  await tick();
  expect(screen.getByTestId('answer').textContent).toContain('Choose a node or a zone');
  button(/^Watch only/).click();
  await tick();
  expect(screen.getByTestId('why-watching').textContent).toContain('--containers');
  expect(screen.queryByText(/Heal everything|Break something/)).toBeNull();
});

test('an order without a reply may still act, and its notice hides no other', async () => {
  const { desk } = open(healthySnapshot());
  const timeout = { ok: false, sentence: 'no reply', status: null, body: null } as const;
  await desk.controls?.order('Start n2', async () => timeout);
  desk.listener.status({ phase: 'reconnecting', retryAt: 0 });
  await tick();
  expect(screen.getByTestId('error').textContent).toContain('may still take effect');
  expect(screen.getByTestId('why-not').textContent).toContain('Faults are disabled');
  button('Dismiss').click();
  await tick();
  expect(screen.queryByTestId('error')).toBeNull();
});

test('the keyboard opens panels, and leaves fields alone', async () => {
  const { desk } = open(healthySnapshot());
  const press = (key: string) =>
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
  press('?');
  expect(desk.view.panel).toBe('help');
  press('Escape');
  expect(desk.view.panel).toBe('story');
  press('2');
  expect(desk.view).toMatchObject({ panel: 'node', nodes: [2] });
});

test('a key that opens a panel moves the focus into it, a click does not', async () => {
  open(healthySnapshot());
  const details = screen.getByRole('region', { name: 'Details' });
  button('Help').click();
  await tick();
  expect(document.activeElement).not.toBe(details);
  for (const key of ['b', '2', '?']) {
    (document.activeElement as HTMLElement).blur();
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
    await tick();
    expect([key, document.activeElement === details]).toEqual([key, true]);
  }
  document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true }));
  expect(document.activeElement).not.toBe(details);
});

test('a button that closes its panel leaves the focus in the next one', async () => {
  const { desk } = open(healthySnapshot());
  desk.open('break');
  await tick();
  button('Pause').focus();
  desk.open('story');
  const details = screen.getByRole('region', { name: 'Details' });
  await vi.waitFor(() => expect(document.activeElement).toBe(details), 20_000);
});

// Contrast and the size of targets need a real browser and are checked in tests/e2e.
const rules = { 'color-contrast': { enabled: false }, 'target-size': { enabled: false } };
test.each(['story', 'break', 'node', 'help', 'ask', 'operate', 'tests'] as const)(
  'axe finds nothing: %s',
  async (part) => {
    const { desk, container } = open(outage(9));
    if (part === 'operate' || part === 'tests') desk.openTab(part);
    else desk.open(part, [2]);
    await tick();
    const { violations } = await axe.run(container, { rules });
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
  },
);

test('Help explains the words and every mark', async () => {
  open(healthySnapshot()).desk.open('help');
  await tick();
  const meaning = (name: string) =>
    screen.getByText(name, { selector: 'dl:not(.numbers) > dt' }).nextElementSibling?.textContent;
  expect(meaning('Leaseholder')).toBe('the replica that serves reads and writes');
  for (const name of ['Gateway', 'p99', 'Under-replicated', '★', '+', 'Dead', 'Amber'])
    expect(meaning(name)).toMatch(/\w+ \w+/);
});

test.each(['cluster', 'operate'] as const)('%s has one list that says what was seen of each table', async (tab) => {
  const snapshot = measured(28, 'unknown', 'silent', 'answers');
  const tables = ['bank.t0', 'bank.t1', 'bank.t2'];
  snapshot.outage = { tables_total: 4, tables_unavailable: 4, tables, system: [], probe_table: false };
  open(snapshot).desk.openTab(tab);
  await tick();
  const rows = screen.getByRole('list', { name: 'Unavailable tables' }).children;
  expect([...rows].map((row) => row.textContent)).toEqual([
    'bank.t0 no quorum',
    'bank.t1 no response',
    'bank.t2 no quorum',
  ]);
  expect(document.getElementById('table-list')?.textContent).toMatch(/And 1 more.\s+3 of 4 tables/);
  expect(screen.getByTestId('number-unavailable').textContent).toMatch(/^1\+/);
});

test('the list has one duration, which is the judge’s', async () => {
  const snapshot = measured(12, 'silent', 'silent');
  const unavailable = { at_least_ms: 12_000, at_most_ms: 42_000, text: '12 to 42 s' };
  const downtime = { unavailable, paused: null, sentence: '', basis: '', disagreement: '' };
  Object.assign(snapshot.judgement ?? {}, { incident: incident({ downtime }) });
  open(snapshot);
  await tick();
  expect(document.getElementById('table-list')?.textContent.match(/for \d.*? s/g)).toEqual(['for 12 to 42 s']);
});

test('a pause is no outage, and problems of the measurement are shown without one', async () => {
  const snapshot = measured(2, 'paused');
  Object.assign(snapshot.table_checks ?? {}, { problem: 'It is refused', disagreement: 'They differ' });
  open(snapshot);
  await tick();
  expect(screen.queryByText('Unavailable tables')).toBeNull();
  expect(document.getElementById('table-list')?.textContent).toMatch(/It is refused.*They differ/);
});

test.each([['/', 3], ['/?watch=1', 0]])('at %s, %i cards have Stop or Start', async (address, amount) => {
  history.replaceState(null, '', address);
  open(outage(9));
  await tick();
  expect(screen.getAllByTestId('leases')).toHaveLength(3);
  expect(screen.queryAllByRole('button', { name: /^(Stop|Start) n/ })).toHaveLength(amount);
});

test('only a change of tab adds to the history of the browser, and Back returns to the tab', async () => {
  const { desk } = open(healthySnapshot());
  const before = history.length;
  for (const change of [() => desk.openTab('operate'), () => desk.open('help'), () => desk.openTab('tests')]) {
    change();
    await tick();
  }
  history.replaceState(null, '', '/?tab=operate');
  dispatchEvent(new PopStateEvent('popstate'));
  await tick();
  expect([desk.view.tab, history.length]).toEqual(['operate', before + 2]);
});

test('Tests begins with the loss of one node', async () => {
  open(healthySnapshot()).desk.openTab('tests');
  await tick();
  expect(button('Lose one node').getAttribute('aria-pressed')).toBe('true');
});

test('a pass in spite of an outage says that the scenario allowed it', async () => {
  const note = 'Data was unavailable, which this scenario allows.';
  open(
    at(9, (it) => {
      Object.assign(it, { experiments: [{ id: 'e-1', run: 1, name: 'Two kills', state: 'done' }] });
      it.judgement.incident = incident({ id: 'e-1.1', result: 'passed', result_note: note });
    }),
  );
  await tick();
  expect(screen.getByRole('region', { name: 'Result' }).textContent).toContain(`Passed ${note}`);
});
