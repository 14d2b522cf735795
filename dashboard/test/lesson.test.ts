import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import type { LessonRecord } from '../src/api/chaos_api';
import type { Counter, CounterResult } from '../src/api/exporter_api';
import { Lesson } from '../src/state/lesson.svelte';
import type { Fault, Rebuild, Snapshot, StoryLine } from '../src/stream/types';
import { placeToCut } from '../src/view/lesson';
import { kStep } from '../src/view/lesson_state';
import { regionsOf } from '../src/view/map';
import { isOpen } from '../src/view/words';
import { accept, capabilities, deskWith, json, kFirstStep, node } from './fixtures';
import { accounts, five, probeOnly, split } from './map_scenes';
import { down, incident, kill, rangesOn } from './scenes';

const kPlan = {
  plan_hash: 'h1',
  answer: 'yes',
  risks: [] as object[],
  targets: [],
  guard: { verdict: 'allow', reasons: [] },
  forecast: { sentence: 'Killing n2 takes quorum from no range' },
};
const kWaitMs = 20_000;
const stops: (() => void)[] = [];

afterEach(() => {
  for (const stop of stops.splice(0)) stop();
  history.replaceState(null, '', '/');
  sessionStorage.clear();
  localStorage.clear();
});

/** Stands in for chaosd: it keeps the lesson by revision, and records the orders about faults. */
class Chaosd {
  record: LessonRecord = kFirstStep;
  orders: string[] = [];
  nowMs = five().timestamp;
  counter: Counter | null = null;
  recording = '';
  plan: object = kPlan;
  /** The status of the calls that begin with such a text, such as "POST faults". */
  refusals: Record<string, number> = {};

  constructor(record: Partial<LessonRecord> = {}) {
    if (record.step) this.#set(record);
  }

  #set(change: Partial<LessonRecord>): void {
    const revision = this.record.revision + 1;
    this.record = { ...this.record, ...change, revision, changed_at_ms: this.nowMs };
  }

  readonly fetch = async (url: string, { method = 'GET', body = '' }: RequestInit) => {
    const call = `${method} ${url.split('/v1/')[1]}`;
    const refusal = Object.entries(this.refusals).find(([start]) => call.startsWith(start));
    if (refusal) return json(refusal[1], { detail: 'not allowed' });
    if (call === 'GET counter') return json(this.counter ? 200 : 404, this.counter);
    if (call.startsWith('GET impact')) return json(200, { answer: 'yes', tables: [], ranges: [] });
    if (call.startsWith('GET recording?from')) return new Response(this.recording);
    if (call === 'GET capabilities') return capabilities();
    if (call.startsWith('POST plans')) return json(200, this.plan);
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
  const { desk, controls } = deskWith(snapshot, chaosd.fetch as typeof fetch);
  desk.listener.ranges(ranges);
  const lesson = desk.addLesson(Lesson);
  stops.push(lesson.poll());
  const isLoaded = () =>
    desk.chaosd.capabilities !== null &&
    lesson.isKnown &&
    lesson.changedAtMs === (chaosd.record.changed_at_ms ?? 0);
  await vi.waitFor(() => expect(isLoaded()).toBe(true), kWaitMs);
  await lesson.clients.read();
  /** Waits for the plan of the fault that is offered now. */
  const planned = async () => {
    const stop = lesson.plans.poll();
    await vi.waitUntil(() => lesson.plans.value, kWaitMs);
    stop();
    return lesson.page;
  };
  const next = async () =>
    lesson.act(controls, (await planned())?.action ?? expect.fail(textOf(lesson)));
  return { desk, controls, lesson, planned, next };
}

const textOf = (lesson: Lesson) => lesson.page?.text.join(' ');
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

/** Gives a snapshot these faults, and a story with these lines. */
function told(faults: Fault[], ...codes: StoryLine['code'][]) {
  return (it: Snapshot) => {
    const line = { at_ms: it.timestamp, sentence: '', nodes: [], faults: [], count: null };
    const story = codes.map((code): StoryLine => ({ ...line, code, tone: 'none' }));
    it.faults = faults;
    Object.assign(it.judgement ?? {}, { incident: incident({ story }) });
  };
}

const withN4Leading = () => accounts({ state: 'underreplicated', leaseholder: 4 });

async function atStep(step: number, snapshot = n2Killed('waiting')) {
  const chaosd = new Chaosd({ step });
  return { chaosd, ...(await browser(chaosd, snapshot, withN4Leading())) };
}

test('each chapter opens directly, and that changes nothing in the cluster', async () => {
  const chaosd = new Chaosd();
  const { controls, lesson } = await browser(chaosd);
  expect([lesson.page, lesson.banner?.title]).toEqual([
    null,
    'Five CockroachDB nodes keep three replicas of every table',
  ]);
  const buttons = [];
  for (const step of [kStep.rebuild, kStep.write, kStep.lose]) {
    await lesson.act(controls, { does: 'open', step });
    buttons.push(lesson.page?.button);
  }
  expect(buttons).toEqual(['Kill n2 and leave it down', 'Next: kill n2', 'Kill n2']);
  expect(chaosd.orders).toEqual([]);
});

test('on a real cluster nothing starts before the plan has been accepted', async () => {
  const chaosd = new Chaosd({ step: kStep.write });
  const { controls, next } = await browser(
    chaosd,
    five((it) => (it.cluster.simulated = false)),
  );
  const isDone = next();
  expect((await vi.waitUntil(() => controls.question, kWaitMs)).risk.reasons[0]).toBe(
    kPlan.forecast.sentence,
  );
  expect([chaosd.orders, chaosd.record.step]).toEqual([[], kStep.lose]);
  await accept(controls);
  await isDone;
  expect(chaosd.orders).toEqual([expect.stringContaining('"accept_plan":"h1"')]);
});

test('its kill outlasts the time after which the cluster declares a node dead', async () => {
  const slow = five((it) => (simulated(it), (it.cluster.time_until_store_dead_ms = 900_000)));
  const { chaosd, next } = await atStep(kStep.rebuild, slow);
  await next();
  expect(Number(/"duration_s":(\d+)/.exec(chaosd.orders[0] ?? '')?.[1])).toBeGreaterThan(1_000);
});

test('two browsers that click at once, and twice, inject one fault', async () => {
  const chaosd = new Chaosd({ step: kStep.lose });
  const both = [await browser(chaosd, five(simulated)), await browser(chaosd, five(simulated))];
  const action =
    (await Promise.all(both.map(({ planned }) => planned())))[0]?.action ?? expect.fail();
  await Promise.all([...both, ...both].map(({ controls, lesson }) => lesson.act(controls, action)));
  expect(chaosd.orders).toHaveLength(1);
  expect(both.map(({ controls }) => controls.error)).toEqual([null, null]);
});

test('a refused fault is offered again at once', async () => {
  const chaosd = new Chaosd({ step: kStep.write });
  chaosd.refusals['POST faults'] = 409;
  const { controls, lesson, next } = await browser(chaosd, five(simulated));
  await next();
  expect([lesson.state, lesson.page?.button]).toEqual(['before_loss', 'Kill n2']);
  expect(controls.error).toBe('Kill n2 failed: not allowed.');
});

test.each([
  [{ checking: true }, /checking that the other nodes are live/],
  [
    { answer: 'no', risks: [{ needs_acceptance: true, sentence: '8 ranges would lose quorum' }] },
    /^the cluster recovers$/,
  ],
  [{ targets: [{ obstacle: 'n2 is starting' }] }, /n2 is starting/],
])('with the plan %j, a fault is not offered, and the lesson says why', async (plan, why) => {
  const chaosd = new Chaosd({ step: kStep.lose });
  chaosd.plan = { ...kPlan, ...plan };
  const recovering = five((it) => Object.assign(it.judgement ?? {}, { healed: false }));
  const page = await (await browser(chaosd, recovering)).planned();
  expect(page).toMatchObject({
    button: 'Kill n2',
    action: null,
    waits: expect.stringMatching(why),
  });
});

test('nothing is offered while a fault is beginning', async () => {
  const beginning = five((it) => (it.faults = [{ ...kill(2, 1, 300), state: 'injecting' }]), 1);
  const { lesson } = await browser(new Chaosd({ step: kStep.lose }), beginning);
  expect(lesson.page).toMatchObject({ button: 'Wait a moment…', action: null });
});

test("a viewer's token opens no chapter, and the card says why", async () => {
  const { chaosd, controls, lesson } = await atStep(kStep.write);
  chaosd.refusals['PUT lesson'] = 403;
  await lesson.act(controls, { does: 'open', step: kStep.cut });
  expect([lesson.step, controls.error]).toEqual([
    kStep.write,
    'The lesson cannot continue: not allowed.',
  ]);
});

test.each([
  [kStep.none, kStep.lose],
  [kStep.write, kStep.lose],
  [kStep.cut, kStep.lose],
  [kStep.rebuild, kStep.rebuild],
])(
  'at step %i, a node that somebody stops leads to step %i, also after its return',
  async (from, to) => {
    const { desk, lesson } = await atStep(from, five());
    desk.listener.snapshot(n2Killed('waiting', (it) => (it.faults = [kill(2, 1, 300)]), 2));
    expect([lesson.step, textOf(lesson)]).toEqual([to, expect.stringContaining('n2')]);
    desk.listener.snapshot(five(() => {}, 3));
    expect(lesson.step).toBe(to);
  },
);

test('a fault of a scenario opens no chapter', async () => {
  const run = n2Killed('waiting', (it) => Object.assign(it.faults[0] ?? {}, { experiment: 'e-1' }));
  expect((await browser(new Chaosd(), run)).lesson.step).toBe(kStep.none);
});

test('the second chapter kills as many nodes as the quorum takes, and then starts them', async () => {
  const { desk, lesson, planned } = await atStep(kStep.lose);
  expect((await planned())?.action).toMatchObject({ title: 'Kill n4', order: { node_id: 4 } });
  desk.listener.ranges(accounts({ replicas: [1, 3, 4], voters: [1, 3, 4] }));
  expect(lesson.page?.button, 'the replica of n2 was rebuilt').toBe('Kill n3 and n4 too');
  desk.listener.snapshot(
    n2Killed('no_quorum', (it) => it.faults.push(kill(3, 0, 300), kill(4, 0, 300)), 2),
  );
  expect([lesson.page?.action, lesson.page?.skip?.button]).toEqual([null, 'Start n2, n3 and n4']);
  const faults = [2, 3, 4].map((id) => kill(id, 0, 300));
  desk.listener.snapshot(n2Killed('no_quorum', told(faults, 'quorum_lost'), 3));
  expect(lesson.page?.button).toBe('Start n2, n3 and n4');
});

test.each([
  ['waiting', 'The cluster waits', 'Waiting for re-replication…'],
  ['copying', 'has stopped waiting', 'Re-replicating…'],
  ['rebuilt', 'no operator had to step in', 'Start n2 and finish'],
  ['partly', 'no node has taken the rest', 'Start n2 and finish'],
  ['nowhere', 'this cluster has none', 'Start n2 and finish'],
  ['no_quorum', 'cannot be re-replicated', 'Start n2'],
] as const)('the stage %s has its own words, and a way on', async (stage, words, button) => {
  const { lesson } = await atStep(kStep.rebuild, n2Killed(stage));
  expect([textOf(lesson), lesson.page?.button]).toEqual([expect.stringContaining(words), button]);
});

test('only a lesser link ends the last chapter before its re-replication', async () => {
  const before = (it: Snapshot) => Object.assign(it.judgement?.rebuild ?? {}, { nodes: [3] });
  for (const snapshot of [n2Killed('waiting'), n2Killed('copying'), n2Killed('rebuilt', before)]) {
    const { page } = (await atStep(kStep.rebuild, snapshot)).lesson;
    expect([page?.action, page?.skip?.button]).toEqual([null, 'Start n2 and finish']);
  }
});

test.each([
  [kStep.lose, [], /no range was seen to lose quorum/, /^Kill n4$/],
  [kStep.lose, ['quorum_lost', 'quorum_back'], /has its \*quorum\* again/, /^Next/],
  [kStep.rebuild, [], /before the cluster declared it dead/, /^Kill n4 and leave/],
  [kStep.rebuild, ['node_dead'], /catches up/, /^Finish$/],
] as const)(
  'at step %i after %j, the lesson tells only that',
  async (step, codes, text, button) => {
    const { desk, lesson } = await atStep(step, five());
    desk.listener.snapshot(five(told([kill(2, 1, 3, true), kill(5, 2, 3, true)], ...codes), 4));
    expect(textOf(lesson)).toMatch(text);
    expect(lesson.page?.button).toMatch(button);
  },
);

test.each([kStep.write, kStep.lose, kStep.cut, kStep.rebuild])(
  'at step %i, the button first ends a fault that no chapter explains',
  async (step) => {
    const slow = five(told([{ ...kill(3, 0, 300), kind: 'net.latency' }]), 1);
    const { chaosd, controls, lesson } = await atStep(step, slow);
    expect(textOf(lesson)).toContain('Latency on n3');
    await lesson.act(controls, lesson.page?.action ?? expect.fail());
    expect([chaosd.orders, lesson.step]).toEqual([['DELETE faults/f-3'], step]);
  },
);

test('a partition is not healed by the main button before its sides are known', async () => {
  const faults = [{ ...kill(5, 1, 300), kind: 'net.partition' } as const];
  const { desk, lesson } = await atStep(kStep.cut, five(told(faults), 2));
  expect([lesson.page?.action, lesson.page?.skip?.button]).toEqual([null, 'Heal the partition']);
  desk.listener.snapshot(five(told(faults), 40));
  expect(lesson.page?.button, 'the wait has a deadline').toBe('Heal the partition');
});

test('nothing is told before chaosd has said where the lesson is', () => {
  const { desk } = deskWith(five());
  const lesson = desk.addLesson(Lesson);
  expect([lesson.isKnown, lesson.banner]).toEqual([false, null]);
});

test('a chapter that needs all nodes offers to start the one that is down', async () => {
  expect((await atStep(kStep.cut)).lesson.page?.action).toEqual({ does: 'start', nodes: [2] });
});

test.each([
  [[1, 2, 4], '123', 'region us'],
  [[1, 2, 3], '123', 'n3'],
  [[1, 4, 5], '123', 'n5'],
  [[1, 2, 4], '145', 'n4'],
])('with the counter on %j and a system range on %s, it cuts off %s', (voters, system, name) => {
  const ranges = rangesOn(system).ranges.map((one) => ({ ...one, table: 'liveness' }));
  expect(placeToCut(regionsOf(five().nodes), voters, ranges)?.name).toBe(name);
});

type Press = [node: number, action: CounterResult['action'], value: number | null];

function counterAfter(presses: Press[]): Counter {
  const results = presses.map(([id, action, value], index): CounterResult => {
    const times = { sent_at_ms: five().timestamp + 10 * index, took_ms: 1, cut_since_ms: 0 };
    const outcome = value === null ? 'no_answer' : 'answered';
    return { node_id: id, action, value, outcome, statement: '', error: '', ...times };
  });
  const value = Math.max(41, ...results.map((one) => one.value ?? 0));
  return { problem: '', value, statements: [], results };
}

const discsOf = ({ trip }: Lesson) =>
  [...(trip?.discs ?? [])].map(([id, { value, label }]) => `n${id} ${value ?? ''} ${label}`);

test('a write reaches the leaseholder before the followers, and commits at the first of them', async () => {
  const chaosd = new Chaosd({ step: kStep.write });
  chaosd.counter = counterAfter([[1, 'add', 42]]);
  const ranges = probeOnly([2, 3, 4]);
  const { lesson } = await browser(chaosd, five(), ranges);
  expect(discsOf(lesson)).toEqual([
    'n1  gateway',
    'n2 42 ★ leaseholder',
    'n3 42 follower',
    'n4 42 follower',
  ]);
  const [first = 0, second = 0, third = 0] = [2, 3, 4].map(
    (id) => lesson.trip?.discs.get(id)?.was?.untilS,
  );
  expect([first < second, second < third, lesson.trip?.commitS]).toEqual([true, true, second]);
});

test('the result of Add 1 is there when its button is free, however slow reads are', async () => {
  const chaosd = new Chaosd({ step: kStep.write });
  chaosd.counter = counterAfter([]);
  const { controls, lesson } = await browser(chaosd, five(), probeOnly([2, 3, 4]));
  const add = lesson.page?.action ?? expect.fail();
  const [value = expect.fail()] = counterAfter([[1, 'add', 42]]).results;
  let outdated = Promise.resolve();
  vi.spyOn(controls, 'sendToCounter').mockImplementation(async () => {
    outdated = lesson.clients.read();
    return { ok: true, value };
  });
  await lesson.act(controls, add);
  expect([add.does, lesson.state]).toEqual(['press', 'written']);
  await outdated;
  expect([lesson.state, lesson.clients.counter?.value]).toEqual(['written', 42]);
});

/** Returns the lesson in a cut after these presses. Without any list, there is no counter. */
async function inCut(presses?: Press[]) {
  const cut = five((it) => {
    split(it);
    it.faults = [4, 5].map((id) => ({ ...kill(id, 0, 300), kind: 'net.partition' }));
  }, 1);
  const chaosd = new Chaosd({ step: kStep.cut, nodes: [4, 5] });
  if (presses) chaosd.counter = counterAfter(presses);
  return { chaosd, ...(await browser(chaosd, cut, probeOnly([2, 3, 4]))) };
}

const kWrites: Press[] = [
  [1, 'add', 42],
  [1, 'read', 42],
  [4, 'add', null],
];

test('without a counter, a partition is explained and can be healed', async () => {
  const { page } = (await inCut()).lesson;
  expect([page?.points?.length, page?.button]).toEqual([3, 'Heal the partition']);
});

test('a read of the minority counts only after the majority has written', async () => {
  const { page } = (await inCut([[4, 'read', 41], ...kWrites])).lesson;
  expect(page?.action).toEqual({ does: 'press', node: 4, action: 'read' });
});

test('the guess stays if the minority reads first', async () => {
  const { page } = (await inCut([[4, 'read', null]])).lesson;
  expect([page?.choices?.length, page?.button]).toEqual([3, expect.stringMatching(/^Add 1/)]);
});

test('the minority keeps its disc and its old value, also when its replica is rebuilt', async () => {
  const { chaosd, desk, lesson } = await inCut(kWrites);
  const [first, ranges] = readFileSync('../schema/fixtures/recording.ndjson', 'utf8')
    .split('\n')
    .filter((line) => /"type":"(snapshot|ranges)"/.test(line));
  chaosd.recording = `${first}\n${JSON.stringify({ ...JSON.parse(ranges ?? ''), ranges: probeOnly([2, 3, 4]) })}`;
  desk.listener.ranges(probeOnly([1, 2, 3]));
  stops.push(lesson.clients.firstVoters.poll());
  await vi.waitUntil(() => lesson.clients.cut?.voters.includes(4), kWaitMs);
  expect(discsOf(lesson)).toEqual([
    'n1  gateway',
    'n2 42 replica',
    'n3 42 replica',
    'n4 41 last known',
  ]);
});

test('it stays true if the read of old data hangs', async () => {
  const { page } = (await inCut([...kWrites, [4, 'read', null], [4, 'read_old', null]])).lesson;
  expect(page?.points?.[1]?.[2]).toContain('did not even return old data');
  expect(page?.refusal).toMatchObject({ node_id: 4, action: 'read' });
});

test('it does not call consistency kept after a stale read', async () => {
  const { lesson } = await inCut([...kWrites, [4, 'read', 41], [4, 'read_old', 41]]);
  expect(textOf(lesson)).toContain('missed an acknowledged write');
  expect([lesson.page?.points, lesson.page?.refusal]).toEqual([undefined, undefined]);
});

test('it begins anew after a restart of chaosd', async () => {
  const { chaosd, lesson } = await atStep(kStep.rebuild, five());
  chaosd.record = kFirstStep;
  await vi.waitFor(() => expect(lesson.step).toBe(kStep.none), kWaitMs);
});

test.each([1, 2, 3, 4, 5, 6])(
  'after any faults since step %i, an open page equals a new one',
  async (step) => {
    const chaosd = new Chaosd({ step });
    const open = await browser(chaosd);
    let [seed, faults] = [step, [] as Fault[]];
    for (let second = 1; second <= 12; second += 1) {
      seed = (seed * 48_271) % 2_147_483_647;
      const [id, kind] = [1 + (seed % 5), seed % 3 === 0 ? 'net.partition' : 'kill'] as const;
      const ended = { state: 'reverted', ended_at_ms: chaosd.nowMs + second * 1_000 } as const;
      faults =
        seed % 7 < 3
          ? faults.map((one) => (isOpen(one) ? { ...one, ...ended } : one))
          : [...faults, { ...kill(id, second, 300), id: `f-${second}`, kind }];
      const snapshot = five((it) => (it.faults = faults), second);
      open.desk.listener.snapshot(snapshot);
      const fresh = await browser(chaosd, snapshot);
      stops.pop()?.();
      expect([open.lesson.state, open.lesson.page]).toEqual([
        fresh.lesson.state,
        fresh.lesson.page,
      ]);
      expect(open.lesson.page?.text.join(' ') ?? '').not.toMatch(/^ |undefined|NaN| {2}/);
    }
  },
  60_000,
);

test('closing the card changes nothing for the others', async () => {
  const { chaosd, desk } = await atStep(kStep.lose);
  desk.closeLesson();
  await new Promise((resolve) => setTimeout(resolve));
  expect([chaosd.orders, chaosd.record.step, desk.teaches]).toEqual([[], kStep.lose, false]);
});

test('under the link for watching, the page follows the lesson and cannot heal', async () => {
  history.replaceState(null, '', '/?watch=1');
  const { desk, lesson } = await atStep(kStep.lose);
  expect([desk.teaches, lesson.step, desk.mode, desk.controls]).toEqual([
    true,
    kStep.lose,
    'watching',
    null,
  ]);
});

test('"Healing failed" stays until all is well, and no longer', async () => {
  const chaosd = new Chaosd();
  chaosd.refusals['POST heal'] = 403;
  const { desk, controls } = await browser(chaosd, n2Killed('waiting'));
  await controls.healAll();
  desk.listener.snapshot(n2Killed('waiting', () => {}, 2));
  expect(controls.error).toMatch(/^Healing failed/);
  desk.listener.snapshot(five(() => {}, 3));
  expect(controls.error).toBeNull();
});
