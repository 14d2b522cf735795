import { beforeEach, expect, test, vi } from 'vitest';
import type { Fault, Snapshot, Target } from '../src/stream/types';
import { targetOf } from '../src/view/node_state';
import { switchOf } from '../src/view/node_switch';
import { capabilities, deskWith, fakeFetch, json, node } from './fixtures';
import { at, kill } from './scenes';

/** Returns a cluster in which n2 has this target, and perhaps this fault. */
function withN2(target: Partial<Target>, fault?: Partial<Fault>, second = 0): Snapshot {
  return at(second, (it) => {
    Object.assign(targetOf(node(it, 2), it) ?? {}, target);
    if (fault) it.faults = [{ ...kill(2, 0, 60), ...fault }];
  });
}

test.each<[Partial<Target>, Partial<Fault> | undefined, string, boolean]>([
  [{}, undefined, 'Stop', true],
  [{ state: 'exited' }, undefined, 'Start', true],
  [{ state: 'paused' }, undefined, 'Start', true],
  [{ state: 'paused' }, { kind: 'pause' }, 'Start', true],
  [{ state: 'exited' }, { kind: 'cpu.throttle' }, 'Start', true],
  [{ state: 'exited' }, { state: 'revert_failed' }, 'Start', true],
  [{}, { kind: 'net.isolate' }, 'Stop', true],
  [{}, { kind: 'stop', state: 'injecting' }, 'Stopping', true],
  [{}, { state: 'reverting' }, 'Starting', true],
  [{ state: 'removed' }, undefined, 'Start', false],
  [{ state: 'unknown' }, undefined, 'Stop', false],
  [{ runtime: 'kubernetes' }, {}, 'Start', true],
  [{ runtime: 'kubernetes', state: 'exited' }, undefined, 'Start', false],
])('with the target %j and the fault %j, the button is %s', (target, fault, word, isPossible) => {
  const snapshot = withN2(target, fault);
  const button = switchOf(node(snapshot, 2), snapshot);
  expect([button.word, button.obstacle === '']).toEqual([word, isPossible]);
});

const plan = (answer: string, verdict = 'allow') =>
  json(200, {
    answer,
    targets: [],
    plan_hash: 'h1',
    guard: { verdict, reasons: ['it is isolated'] },
    risks: [{ sentence: '9 ranges would lose quorum' }],
  });
const impact = () => json(200, { tables: ['bank.cards'] });
const pass = (ms = 100) => vi.advanceTimersByTimeAsync(ms);

async function deskFor(snapshot: Snapshot, ...answers: Response[]) {
  const { fetcher, calls } = fakeFetch(capabilities(), ...answers);
  const { desk } = deskWith(snapshot, fetcher);
  await pass();
  const orders = () => calls.filter(({ url }) => /faults|start/.test(url));
  const press = async (...ids: number[]) => {
    for (const id of ids) void desk.switches?.press(id);
    await pass();
  };
  return { desk, orders, press };
}

beforeEach(() => void vi.useFakeTimers());

test('a Stop beside a node that only counts as unavailable says what may happen', async () => {
  const bound = json(200, { tables: ['bank.cards'], quorum_lost: 9, quorum_lost_min: 0 });
  const { desk, press } = await deskFor(at(0), plan('no'), bound);
  await press(3);
  expect(desk.controls?.question?.risk.reasons[0]).toBe(
    'These tables may be unavailable: bank.cards',
  );
});

test('a safe Stop is ordered once, and the next one shows its forecast first', async () => {
  const accepted = () => json(202, {});
  const { desk, orders, press } = await deskFor(
    at(0),
    plan('yes'),
    accepted(),
    plan('no'),
    impact(),
    accepted(),
  );
  await press(2, 2, 3);
  expect(orders()).toMatchObject([{ body: { kind: 'stop', node_id: 2 } }]);
  expect(desk.controls?.question?.risk.reasons.join()).toMatch(
    /bank.cards,9 ranges would lose quorum/,
  );
  desk.controls?.question?.answer(desk.controls.question.risk);
  await pass();
  expect(orders()[1]?.body).toMatchObject({ node_id: 3, accept_plan: 'h1' });
});

test('a Stop that is cancelled or refused orders nothing, and can be pressed again', async () => {
  const { desk, orders, press } = await deskFor(at(0), plan('no'), impact(), plan('no', 'refuse'));
  await press(2);
  desk.controls?.question?.answer(null);
  await pass();
  await press(2);
  expect(desk.controls?.error).toBe('Stop n2 failed: it is isolated.');
  expect([orders(), desk.switches?.of(2)?.word]).toEqual([[], 'Stop']);
});

test('a second click on Start does not stop a node that started quickly', async () => {
  const { desk, orders, press } = await deskFor(withN2({ state: 'exited' }), json(202, {}));
  await press(2);
  desk.listener.snapshot(withN2({}, undefined, 1));
  await press(2);
  await pass(1_000);
  expect([orders().length, desk.controls?.error, desk.switches?.of(2)?.word]).toEqual([
    1,
    null,
    'Stop',
  ]);
});

test('a Start without effect says so', async () => {
  const { desk, press } = await deskFor(withN2({ state: 'exited' }), json(202, {}));
  await press(2);
  await pass(30_000);
  expect(desk.controls?.error).toMatch(/^Start n2 has had no effect/);
  expect(desk.switches?.of(2)?.word).toBe('Start');
});
