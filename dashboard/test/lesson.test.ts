import { afterEach, expect, test, vi } from 'vitest';
import type { LessonRecord } from '../src/api/chaos_api';
import type { Counter, CounterResult } from '../src/api/exporter_api';
import { Lesson } from '../src/state/lesson.svelte';
import type { Rebuild, Snapshot } from '../src/stream/types';
import { capabilities, deskWith, json, kFirstStep, node } from './fixtures';
import { accounts, five, probeOnly, split } from './map_scenes';
import { down, kill } from './scenes';

const kPlan = {
  plan_hash: 'h1',
  targets: [],
  guard: { verdict: 'allow', reasons: [] },
  forecast: { sentence: 'Killing n2 takes quorum from no range' },
};
const kWaitMs = 20_000;
const stops: (() => void)[] = [];

afterEach(() => {
  for (const stop of stops.splice(0)) stop();
  history.replaceState(null, '', '/');
});

/** Stands in for chaosd: it keeps the lesson by revision, and records the orders about faults. */
class Chaosd {
  record: LessonRecord = kFirstStep;
  orders: string[] = [];
  counter: Counter | null = null;
  /** The status of the calls that begin with such a text, such as "POST faults". */
  refusals: Record<string, number> = {};

  constructor(record: Partial<LessonRecord> = {}) {
    if (record.step) this.#set({ table: 'bank.accounts', ...record });
  }

  #set(change: Partial<LessonRecord>): void {
    const revision = this.record.revision + 1;
    this.record = { ...this.record, ...change, revision, changed_at_ms: five().timestamp };
  }

  readonly fetch = async (url: string, { method = 'GET', body = '' }: RequestInit) => {
    const call = `${method} ${url.split('/v1/')[1]}`;
    const refusal = Object.entries(this.refusals).find(([start]) => call.startsWith(start));
    if (refusal) return json(refusal[1], { detail: 'not allowed' });
    if (call === 'GET counter') return json(this.counter ? 200 : 404, this.counter);
    if (call.startsWith('GET impact')) return json(200, { answer: 'yes', tables: [], ranges: [] });
    if (call === 'GET capabilities') return capabilities();
    if (call.startsWith('POST plans')) return json(200, kPlan);
    if (call === 'PUT lesson') {
      const order = JSON.parse(body as string) as LessonRecord;
      if (order.revision !== this.record.revision) return json(409, {});
      this.#set(order);
    }
    if (call.endsWith(' lesson')) return json(200, this.record);
    if (method !== 'GET') this.orders.push(`${call} ${body as string}`.trim());
    return new Response('');
  };
}

/** Opens the page in one more browser. */
async function browser(chaosd: Chaosd, snapshot = five(), ranges = accounts()) {
  const { desk } = deskWith(snapshot, chaosd.fetch as typeof fetch);
  desk.listener.ranges(ranges);
  const lesson = desk.addLesson(Lesson);
  stops.push(lesson.show());
  const isLoaded = () => desk.faults.capabilities !== null && textOf(lesson) !== '';
  await vi.waitFor(() => expect(isLoaded()).toBe(true), kWaitMs);
  return { desk, lesson };
}

const textOf = (lesson: Lesson) => lesson.page.text.join('');
const next = (lesson: Lesson) => lesson.act(lesson.page.action ?? expect.fail(textOf(lesson)));
const simulated = (it: Snapshot) => (it.cluster.simulated = true);

function n2Killed(stage: Rebuild['stage'], change: (it: Snapshot) => void = () => {}, seconds = 1) {
  return five((it) => {
    simulated(it);
    it.faults = [kill(2, 0, 300)];
    down(it, 2);
    if (stage !== 'waiting') node(it, 2).liveness.state = 'dead';
    const words = { outlook: '', advice: '', evidence: '' };
    const rebuild = { stage, nodes: [2], stays_down: true, dead_at_ms: null, ...words };
    Object.assign(it.judgement ?? {}, { rebuild });
    Object.assign(it.judgement?.headline ?? {}, { code: 'node_down', tone: 'risk' });
    change(it);
  }, seconds);
}

const withN4Leading = () => accounts({ state: 'underreplicated', leaseholder: 4 });

async function atStep(step: number, snapshot = n2Killed('waiting')) {
  const chaosd = new Chaosd({ step, nodes: [2] });
  return { chaosd, ...(await browser(chaosd, snapshot, withN4Leading())) };
}

test('on a real cluster nothing starts before the plan has been accepted', async () => {
  const chaosd = new Chaosd();
  const real = five((it) => (it.cluster.simulated = false));
  const { desk, lesson } = await browser(chaosd, real);
  await next(lesson);
  expect(desk.faults.question?.reasons[0]).toBe(kPlan.forecast.sentence);
  expect([chaosd.orders, chaosd.record.step]).toEqual([[], 1]);
  await desk.faults.question?.accept();
  expect(chaosd.orders).toEqual([expect.stringContaining('"accept_plan":"h1"')]);
  expect(chaosd.record).toMatchObject({ step: 2, table: 'bank.accounts', nodes: [2] });
});

test('its kill outlasts the time after which the cluster declares a node dead', async () => {
  const chaosd = new Chaosd();
  const slow = five((it) => (simulated(it), (it.cluster.time_until_store_dead_ms = 900_000)));
  await next((await browser(chaosd, slow)).lesson);
  expect(Number(/"duration_s":(\d+)/.exec(chaosd.orders[0] ?? '')?.[1])).toBeGreaterThan(1_000);
});

test('two browsers that click at once, and twice, inject one fault', async () => {
  const chaosd = new Chaosd();
  const both = [await browser(chaosd, five(simulated)), await browser(chaosd, five(simulated))];
  const action = { does: 'kill', step: 2, nodes: [2] } satisfies Lesson['back'];
  await Promise.all([...both, ...both].map(({ lesson }) => lesson.act(action)));
  expect(chaosd.orders).toHaveLength(1);
  for (const { desk, lesson } of both)
    expect([textOf(lesson), lesson.problem, desk.faults.error]).toEqual([
      'Killing n2…',
      null,
      null,
    ]);
});

test('a refused fault leaves the lesson where it was', async () => {
  const chaosd = new Chaosd();
  chaosd.refusals['POST faults'] = 409;
  const { desk, lesson } = await browser(chaosd, five(simulated));
  await next(lesson);
  expect([chaosd.record.step, lesson.page.button]).toEqual([1, 'Next: kill n2']);
  expect(desk.faults.error).toBe('Kill n2 failed: not allowed.');
});

test('a fault that never began does not hold the lesson up', async () => {
  const { lesson } = await atStep(
    2,
    five(() => {}, 16),
  );
  expect(lesson.page.action).not.toBeNull();
});

test("a viewer's token ends no fault, and the card says why", async () => {
  const { chaosd, lesson } = await atStep(3, n2Killed('rebuilt'));
  chaosd.refusals['PUT lesson'] = 403;
  await next(lesson);
  expect([chaosd.orders, lesson.problem]).toEqual([[], 'The lesson cannot go on: not allowed.']);
});

test('it says that writes go on only when the banner no longer says that they wait', async () => {
  const hurt = (it: Snapshot) => Object.assign(it.judgement?.headline ?? {}, { tone: 'hurt' });
  const { desk, lesson } = await atStep(2, n2Killed('waiting', hurt));
  expect(textOf(lesson)).toContain('Another copy must take over');
  desk.listener.snapshot(n2Killed('waiting', () => {}, 2));
  expect(textOf(lesson)).toMatch(/^n4 took over the lease.* writes go on/);
  desk.listener.snapshot(n2Killed('waiting', hurt, 3));
  expect(textOf(lesson), 'one bad reading').toMatch(/^n4 took over/);
  desk.listener.snapshot(n2Killed('waiting', (it) => (hurt(it), down(it, 3)), 4));
  expect(textOf(lesson), 'another loss').not.toContain('writes go on');
});

test('"Leave it dead" begins on a click, and Back leaves the node down', async () => {
  const { chaosd, lesson } = await atStep(2);
  expect(lesson.picture).toBe('path');
  await next(lesson);
  expect([lesson.step, lesson.picture]).toEqual([3, 'bar']);
  await lesson.act(lesson.back ?? expect.fail());
  expect([lesson.step, chaosd.orders]).toEqual([2, []]);
});

test('"Leave it dead" begins without a click when the node is declared dead', async () => {
  const { lesson } = await atStep(2, n2Killed('copying'));
  expect([lesson.step, lesson.picture]).toEqual([3, 'bar']);
});

test.each([
  ['waiting', 'Leave it dead', 'waits before it copies anything', false],
  ['copying', 'Watch it rebuild', 'a new copy that it made by itself', false],
  ['rebuilt', 'It healed itself', 'nobody had to help', true],
  ['partly', 'It healed what it could', 'no node has taken the others', true],
  ['nowhere', 'Nowhere to rebuild', 'this cluster has none', true],
  ['no_quorum', 'Leave it dead', 'cannot be rebuilt', true],
  ['unknown', 'Leave it dead', undefined, true],
] as const)('the stage %s has its own words', async (stage, title, point, goesOn) => {
  const { page } = (await atStep(3, n2Killed(stage))).lesson;
  expect([page.title, page.text[1], page.action !== null]).toEqual([title, point, goesOn]);
});

test('it says so when somebody else has healed its fault, and can go on', async () => {
  const healed = five((it) => {
    it.faults = [{ ...kill(2, 0, 300), state: 'reverted', ended_at_ms: it.timestamp }];
  }, 2);
  const { lesson } = await atStep(2, healed);
  expect([lesson.step, lesson.page.title]).toEqual([3, 'The node has returned']);
  expect(lesson.page.action).toEqual({ does: 'end', step: 4 });
});

test('it ends only its own fault, and offers two kills once the cluster is whole', async () => {
  const withOther = n2Killed('rebuilt', (it) => it.faults.push(kill(5, 0, 300)));
  const { chaosd, desk, lesson } = await atStep(3, withOther);
  await next(lesson);
  expect([chaosd.orders, lesson.step, lesson.page.action]).toEqual([
    ['DELETE faults/f-2'],
    4,
    null,
  ]);
  desk.listener.snapshot(five(simulated, 9));
  desk.listener.ranges(accounts());
  expect(lesson.page.action).toEqual({ does: 'kill', step: 4, nodes: [3, 4] });
});

test('if its table has kept its majority, it explains one that has not', async () => {
  const own = accounts({ replicas: [1, 2, 5], voters: [1, 2, 5], state: 'underreplicated' });
  const other = JSON.stringify(accounts({ id: 99, state: 'unavailable' }));
  const { tables, ranges } = JSON.parse(other.replaceAll('accounts', 'cards')) as typeof own;
  const both = { ...own, tables: [...own.tables, ...tables], ranges: [...own.ranges, ...ranges] };
  const twoKilled = n2Killed('no_quorum', (it) => {
    it.faults.push(kill(3, 0, 300));
    down(it, 3);
    Object.assign(it.judgement?.headline ?? {}, { tone: 'hurt' });
  });
  const { lesson } = await browser(new Chaosd({ step: 4, nodes: [2, 3] }), twoKilled, both);
  expect(textOf(lesson)).toContain('So the table cards stops answering');
});

test('it stays at its step if its fault cannot be ended', async () => {
  const { chaosd, lesson } = await atStep(3, n2Killed('rebuilt'));
  chaosd.refusals['DELETE faults'] = 503;
  await next(lesson);
  expect(chaosd.record).toMatchObject({ step: 3, nodes: [2] });
  expect(lesson.problem).toContain('Try again');
});

test.each([
  [
    [1, 2, 4],
    [4, 5],
  ],
  [[1, 2, 3], [1]],
  [[1, 4, 5], [1]],
])(
  'with the counter in a shared range on %j, a real cluster is cut at %j',
  async (voters, nodes) => {
    const chaosd = new Chaosd({ step: 5, table: '' });
    const real = five((it) => (it.cluster.simulated = false));
    const { desk, lesson } = await browser(chaosd, real, probeOnly(voters));
    expect(desk.followed.table?.name).toBe('faultline_probe.counter');
    expect(lesson.clients.voters).toEqual(voters);
    await lesson.act({ does: 'cut' });
    await desk.faults.question?.accept();
    expect(chaosd.record).toMatchObject({ table: 'faultline_probe.counter', nodes });
  },
);

type Press = [node: number, action: CounterResult['action'], value: number | null];

/** Returns the lesson in a cut after these presses. Without any list, there is no counter. */
async function inCut(presses?: Press[]) {
  const cut = five((it) => {
    split(it);
    it.faults = [4, 5].map((id) => ({ ...kill(id, 0, 300), kind: 'net.partition' }));
  }, 1);
  const ranges = accounts({ state: 'underreplicated', leaseholder: null });
  const chaosd = new Chaosd({ step: 5, nodes: [4, 5] });
  const results = presses?.map(([id, action, value], index): CounterResult => {
    const times = { sent_at_ms: 10 * index, took_ms: 1, cut_since_ms: 0 };
    const outcome = value === null ? 'no_answer' : 'answered';
    return { node_id: id, action, value, outcome, statement: '', error: '', ...times };
  });
  if (results) chaosd.counter = { problem: '', value: 41, statements: [], results };
  const { lesson } = await browser(chaosd, cut, ranges);
  lesson.clients.observe();
  await lesson.clients.read();
  return lesson;
}

const kWrites: Press[] = [
  [1, 'add', 42],
  [1, 'read', 42],
  [4, 'add', null],
];

test('without a counter or a known leaseholder, a partition is explained and can be healed', async () => {
  const { page } = await inCut();
  expect([page.title, page.action]).toEqual(['That is the CAP theorem', { does: 'end', step: 6 }]);
});

test('the clients wait for the guess', async () => {
  const lesson = await inCut([]);
  expect(lesson.page).toMatchObject({ title: 'Guess first', locksClients: true });
  await next(lesson);
  expect(lesson.page.action).toEqual({ does: 'press', node: 1, action: 'add' });
});

test('a read of the minority counts only after the majority has written', async () => {
  const { page } = await inCut([[4, 'read', 41], ...kWrites]);
  expect(page.action).toEqual({ does: 'press', node: 4, action: 'read' });
});

test('it stays true if the read of old data hangs', async () => {
  const { page } = await inCut([...kWrites, [4, 'read', null], [4, 'read_old', null]]);
  expect(page.points?.[1]?.[2]).toContain('did not even return old data');
});

test('it does not call consistency kept after a stale read', async () => {
  const lesson = await inCut([...kWrites, [4, 'read', 41], [4, 'read_old', 41]]);
  expect(textOf(lesson)).toContain('missed a confirmed write');
  expect([lesson.page.points, lesson.page.finding]).toEqual([undefined, undefined]);
});

test('it says nothing of another table that the reader follows', async () => {
  const { desk, lesson } = await atStep(2);
  const [own, other] = [accounts(), JSON.stringify(accounts()).replaceAll('accounts', 'cards')];
  const { tables, ranges } = JSON.parse(other) as typeof own;
  desk.listener.ranges({
    ...own,
    tables: [...tables, ...own.tables],
    ranges: [...ranges, ...own.ranges],
  });
  desk.show({ follow: 'bank.cards' });
  expect(textOf(lesson)).toBe('You follow cards now. The lesson is about accounts.');
  await next(lesson);
  expect(desk.followed.table?.name).toBe('bank.accounts');
});

test('it begins anew after a restart of chaosd', async () => {
  const { chaosd, lesson } = await atStep(3);
  chaosd.record = kFirstStep;
  await vi.waitFor(() => expect(lesson.step).toBe(1), kWaitMs);
});

test('closing the card changes nothing for the others', async () => {
  const { chaosd, desk } = await atStep(3);
  desk.closeLesson();
  await new Promise((resolve) => setTimeout(resolve));
  expect([chaosd.orders, chaosd.record.step]).toEqual([[], 3]);
});

test("it does not begin during somebody's fault, and tells nobody to heal that", async () => {
  const { lesson } = await browser(new Chaosd(), n2Killed('waiting'));
  expect([textOf(lesson), lesson.page.action]).toEqual([
    'The lesson begins when all is well.',
    null,
  ]);
});

test('under the link for watching, the page follows the lesson and cannot heal', async () => {
  history.replaceState(null, '', '/?watch=1');
  const { chaosd, desk, lesson } = await atStep(3);
  await desk.heal();
  expect([desk.hasLesson, lesson.step, chaosd.orders]).toEqual([true, 3, []]);
  expect(desk.whyNoFaults).toBe('This link is for watching only.');
});

test('"Healing failed" stays until all is well, and no longer', async () => {
  const chaosd = new Chaosd();
  chaosd.refusals['POST heal'] = 500;
  const { desk } = await browser(chaosd, n2Killed('waiting'));
  await desk.heal();
  desk.listener.snapshot(n2Killed('waiting', () => {}, 2));
  expect(desk.faults.error).toMatch(/^Healing failed/);
  desk.listener.snapshot(five(() => {}, 3));
  expect(desk.faults.error).toBeNull();
});
