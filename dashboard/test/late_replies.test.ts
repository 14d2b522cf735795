// A reply may arrive when the reader has moved on. It must not act on what is shown by then.
import { fireEvent, render, screen } from '@testing-library/svelte';
import { tick } from 'svelte';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import App from '../src/App.svelte';
import { later } from '../src/components/later.svelte';
import CodeBox from '../src/components/tests/CodeBox.svelte';
import { capabilities, deskWith, fakeFetch, healthySnapshot, idleFeed, json } from './fixtures';

await later.load();

// happy-dom has no canvas.
vi.mock('../src/components/axis/axis_plot', () => ({
  AxisPlot: class {
    draw() {}
    destroy() {}
  },
}));

const kPlan = {
  answer: 'yes',
  targets: [],
  plan_hash: 'h1',
  guard: { verdict: 'allow', reasons: [] },
  risks: [],
};
const pass = () => vi.advanceTimersByTimeAsync(100);
const button = (name: string | RegExp) => screen.getByRole('button', { name });

/** Opens the page. Requests for the path `slow` get their reply only from `reply`. */
async function open(slow: string) {
  const waiting: ((response: Response) => void)[] = [];
  const { fetcher: others } = fakeFetch();
  const { desk } = deskWith(healthySnapshot(), (async (url: string, init: RequestInit) => {
    if (url.endsWith(slow)) return new Promise((resolve) => waiting.push(resolve));
    if (url.includes('/plans')) return json(200, kPlan);
    return url.endsWith('/capabilities') ? capabilities() : others(url, init);
  }) as typeof fetch);
  render(App, { desk, feed: idleFeed });
  await pass();
  const reply = async (body: unknown) => {
    expect(waiting).not.toEqual([]);
    for (const resolve of waiting) resolve(json(200, body));
    await pass();
  };
  return { desk, reply };
}

async function press(...names: (string | RegExp)[]) {
  for (const name of names) {
    button(name).click();
    await pass();
  }
}

beforeEach(() => {
  vi.useFakeTimers();
  document.head.innerHTML = '<link id="favicon" rel="icon" href="/unknown.svg" />';
  history.replaceState(null, '', '/');
  localStorage.setItem('faultline.lesson', 'closed');
});
afterEach(() => void vi.restoreAllMocks());

test('an accepted fault closes its menu', async () => {
  const { reply } = await open('/faults');
  await press(/^n2,/, /^Kill n2 for/);
  await reply({});
  expect(screen.queryByRole('dialog', { name: 'Faults for n2' })).toBeNull();
});

test('it leaves the menu of another node open', async () => {
  const { reply } = await open('/faults');
  await press(/^n2,/, /^Kill n2 for/, /^n3,/);
  await reply({});
  expect(screen.queryByRole('dialog', { name: 'Faults for n3' })).not.toBeNull();
});

test.each([
  ['break', 'story'],
  ['help', 'help'],
] as const)('a fault that is accepted while %s is open leads to %s', async (shown, next) => {
  const { desk, reply } = await open('/faults');
  desk.show({ panel: 'break', fault: 'kill', nodes: [2] });
  await pass();
  await press(/^Kill n2 for/);
  desk.show({ panel: shown });
  await reply({});
  expect(desk.view.panel).toBe(next);
});

test('no scenario is drafted for a view that was left', async () => {
  const warn = vi.spyOn(console, 'warn');
  const { desk, reply } = await open('/reports');
  desk.show({ tab: 'tests', pane: 'manual' });
  await pass();
  desk.openTab('cluster');
  await pass();
  await reply({ reports: [] });
  expect(warn).not.toHaveBeenCalled();
});

test('a text that has changed meanwhile is not called copied', async () => {
  let finish = () => {};
  vi.spyOn(navigator.clipboard, 'writeText').mockReturnValue(
    new Promise((resolve) => (finish = resolve)),
  );
  const { rerender } = render(CodeBox, { title: 'Command', text: 'first' });
  await fireEvent.click(button(/Copy/));
  await rerender({ text: 'second' });
  finish();
  await pass();
  expect(screen.queryByText('Copied')).toBeNull();
  await rerender({ text: 'first' });
  await tick();
  expect(screen.queryByText('Copied')).not.toBeNull();
});
