import { expect, test, vi } from 'vitest';
import type { Snapshot } from '../src/stream/types';
import { pageOf } from '../src/view/lesson';
import { capabilities, deskWith, json } from './fixtures';
import { accounts, five, split } from './map_scenes';
import { down, kill } from './scenes';

const kPlan = {
  plan_hash: 'h1',
  targets: [],
  guard: { verdict: 'allow', reasons: [] },
  forecast: { sentence: 'Killing n2 takes quorum from no range' },
};

async function open(simulated: boolean) {
  const orders: string[] = [];
  const fetcher = async (url: string, { method = 'GET', body = '' }: RequestInit) => {
    if (url.endsWith('/capabilities')) return capabilities();
    if (url.includes('/plans')) return json(200, kPlan);
    if (method !== 'GET') orders.push(`${method} ${url.split('/v1/')[1]} ${body as string}`.trim());
    return url.endsWith('/heal') ? json(500, {}) : new Response('');
  };
  const snapshot = five((it) => (it.cluster.simulated = simulated));
  const { desk } = deskWith(snapshot, fetcher as unknown as typeof fetch);
  desk.listener.ranges(accounts());
  await vi.waitFor(() => expect(desk.faults.capabilities).not.toBeNull(), 20_000);
  return { desk, lesson: desk.lesson, orders };
}

const n2Killed = (seconds: number): Snapshot =>
  five((it) => {
    it.faults = [kill(2, 0, 300)];
    down(it, 2);
    Object.assign(it.judgement?.headline ?? {}, { code: 'node_down' });
  }, seconds);

async function inSecondStep() {
  const opened = await open(true);
  await opened.lesson.act({ does: 'kill', node: 2 });
  opened.desk.listener.snapshot(n2Killed(1));
  opened.desk.listener.ranges(accounts({ state: 'underreplicated', leaseholder: null }));
  await vi.waitFor(() => expect(opened.lesson.page.text).toMatch(/^n2 was the lease/), 20_000);
  return opened;
}

test('on a real cluster nothing starts before the plan has been accepted', async () => {
  const { desk, lesson, orders } = await open(false);
  expect(lesson.page.action).toEqual({ does: 'kill', node: 2 });
  await lesson.act({ does: 'kill', node: 2 });
  expect(desk.faults.question?.reasons).toEqual([kPlan.forecast.sentence, 'reverted after 5 min']);
  expect([orders, lesson.step]).toEqual([[], 0]);
  await desk.faults.question?.accept();
  expect(orders).toEqual([expect.stringContaining('"accept_plan":"h1"')]);
  expect(lesson.step).toBe(1);
  lesson.leave();
});

test('it waits for the new leaseholder, and then picks that one', async () => {
  const { desk, lesson } = await inSecondStep();
  expect(lesson.page.action).toBeNull();
  desk.listener.ranges(accounts({ state: 'underreplicated', leaseholder: 4 }));
  expect(lesson.page.button).toBe('Next: kill n4 too');
});

test('it says so when its fault has ended before the reader went on', async () => {
  const { desk, lesson } = await inSecondStep();
  desk.listener.snapshot(five(() => {}, 2));
  expect(lesson.page.button).toBe('Start again');
});

test('it says nothing of another table that the reader follows', async () => {
  const { desk, lesson } = await inSecondStep();
  const [own, other] = [accounts(), JSON.stringify(accounts()).replaceAll('accounts', 'cards')];
  const { tables, ranges } = JSON.parse(other) as typeof own;
  desk.listener.ranges({
    ...own,
    tables: [...own.tables, ...tables],
    ranges: [...own.ranges, ...ranges],
  });
  desk.show({ follow: 'bank.cards' });
  expect(lesson.page.text).toBe('You follow cards now. The lesson is about bank.accounts.');
  await lesson.act({ does: 'return' });
  expect(desk.followed.table?.name).toBe('bank.accounts');
});

test('a partition is explained, and can be healed, while the leaseholder is not known', async () => {
  const { desk } = await open(true);
  const snapshot = five(split, 1);
  desk.listener.snapshot(snapshot);
  desk.listener.ranges(accounts({ state: 'underreplicated', leaseholder: null }));
  const { table, tables, writes } = desk.followed;
  const facts = { hit: [4, 5], isOver: false, isWhole: false, canCut: true, subject: null };
  const page = pageOf(3, table && { snapshot, table, tables, writes, ...facts });
  expect(page.text).toContain('(region eu) has 2 of the 3 copies of accounts and goes on');
  expect(page.action).toEqual({ does: 'heal' });

  Object.assign(writes[0] ?? {}, { outcome: 'unsure' });
  const checking = pageOf(3, table && { snapshot, table, tables, writes, ...facts });
  expect(checking.text).toContain('The quorum of accounts is still being checked');
  expect(checking.action).toEqual({ does: 'heal' });
});

test('it offers no button while the plan of its fault is made', async () => {
  const { lesson } = await open(false);
  const ordered = lesson.act({ does: 'kill', node: 2 });
  expect(lesson.page.button).toBe('Wait a moment…');
  await ordered;
  expect(lesson.page.button).toBe('Next: kill n2');
});

test('it ends with the first snapshot in which the clients of every node succeed', async () => {
  const { desk, lesson } = await open(true);
  await lesson.act({ does: 'heal' });
  const failing = { code: 'some_fail', failed_share: 0.5, left_out: false } as const;
  desk.listener.snapshot(
    five((it) => Object.assign(it.nodes[4]?.status ?? {}, { clients_now: failing }), 1),
  );
  expect(lesson.page.action).toBeNull();
  desk.listener.snapshot(five((it) => (it.verdict.state = 'degraded'), 2));
  expect(lesson.page.action).toEqual({ does: 'finish' });
});

test('it asks again if ending one of its faults fails', async () => {
  const { desk, lesson, orders } = await inSecondStep();
  vi.spyOn(desk.faults, 'undo').mockResolvedValueOnce(false);
  await lesson.act({ does: 'heal' });
  await vi.waitFor(() => expect(orders.at(-1)).toBe('DELETE faults/f-2'), 20_000);
});

test('closing it ends its faults', async () => {
  const { desk, orders } = await inSecondStep();
  desk.closeLesson();
  await vi.waitFor(() => expect(orders.at(-1)).toBe('DELETE faults/f-2'), 20_000);
});

test('it does not begin while a fault is open', async () => {
  const { desk, lesson } = await open(true);
  desk.listener.snapshot(n2Killed(1));
  expect(lesson.page.action).toBeNull();
});

test('"Healing failed" stays until all is well, and no longer', async () => {
  const { desk } = await open(true);
  desk.listener.snapshot(n2Killed(1));
  await desk.heal();
  desk.listener.snapshot(n2Killed(2));
  expect(desk.faults.error).toMatch(/^Healing failed/);
  desk.listener.snapshot(five(() => {}, 3));
  expect(desk.faults.error).toBeNull();
});
