import { describe, expect, test, vi } from 'vitest';
import { problemSentence } from '../src/api/call';
import { ChaosApi } from '../src/api/chaos_api';
import { watchPlan } from '../src/state/questions';
import { accept, capabilities, deskWith, fakeFetch, healthySnapshot, json, later } from './fixtures';

describe('a call', () => {
  test('sends the header that Caddy asks for, and encodes names', async () => {
    const seen: unknown[] = [];
    const api = new ChaosApi((async (url: string, init: RequestInit) => {
      seen.push([url, init.method, (init.headers as Record<string, string>)['X-Faultline']]);
      return json(202, {});
    }) as unknown as typeof fetch);
    expect((await api.startTarget('a&b')).ok).toBe(true);
    expect(seen).toEqual([['/api/chaos/node/start?name=a%26b', 'POST', 'page']]);
  });

  test('never throws', async () => {
    const answers = [
      new TypeError('x'),
      new DOMException('x', 'TimeoutError'),
      json(200, { a: 1 }),
    ];
    const api = new ChaosApi(fakeFetch(...answers).fetcher);
    const sentences = [];
    for (let call = 0; call < 3; call += 1) {
      const outcome = await api.capabilities();
      sentences.push(outcome.ok ? '' : outcome.sentence);
    }
    expect(sentences).toEqual([
      'cannot connect to chaosd',
      'chaosd did not respond within 10 s',
      'unexpected response from chaosd',
    ]);
  });

  test('an error names the field, or at least the program', () => {
    const errors = [{ pointer: '/percent', detail: 'percent must be at most 100' }];
    expect(problemSentence('chaosd', 422, { title: 'Invalid', errors })).toBe(
      'Invalid; percent must be at most 100',
    );
    expect(problemSentence('the exporter', 502, null)).toBe('the exporter does not respond (502)');
  });
});

describe('breaking something', () => {
  const plan = (verdict: string, hash = 'aa') => ({
    plan_hash: hash,
    targets: [{ target: 'crdb-2', node_id: 2, obstacle: '' }],
    risks: [],
    guard: { verdict, reasons: ['14 ranges would lose quorum'] },
    forecast: null,
  });
  const order = { kind: 'kill', node_id: 2, duration_s: 30 } as const;
  async function planned(...answers: Response[]) {
    vi.useFakeTimers();
    const { fetcher, calls } = fakeFetch(capabilities(), ...answers);
    const { desk, controls } = deskWith(healthySnapshot(), fetcher);
    desk.show({ panel: 'break', nodes: [2] });
    const plans = watchPlan(desk, () => ({ ...order, node_id: desk.view.nodes[0] ?? 0 }));
    plans.poll();
    await vi.advanceTimersByTimeAsync(10);
    const inject = () =>
      controls.inject('Kill n2', order, plans.value?.state === 'ready' ? plans.value.plan : expect.fail());
    return { desk, controls, plans, inject, calls };
  }

  test('the plan comes first, and a harmless fault needs no confirmation', async () => {
    const { inject, calls } = await planned(json(200, plan('allow')), json(202, {}));
    expect(await inject()).toBe(true);
    expect(calls.map((call) => call.url)).toEqual([
      '/api/chaos/v1/capabilities',
      '/api/chaos/v1/plans?wait=false',
      '/api/chaos/v1/faults',
    ]);
    expect(calls.at(-1)?.body).toEqual(order);
  });

  test('a plan ends with its choice', async () => {
    const { desk, plans } = await planned(json(200, plan('allow')));
    desk.show({ nodes: [3] });
    expect(plans.value).toBeNull();
  });

  test('a loss of quorum must be accepted, and again if the plan has changed', async () => {
    const changed = { code: 'plan_not_accepted', plan: plan('needs_acceptance', 'bb') };
    const { controls, inject, calls } = await planned(
      json(200, plan('needs_acceptance')),
      json(409, changed),
      json(202, {}),
    );
    const isInjected = inject();
    await vi.advanceTimersByTimeAsync(10);
    expect(controls.question?.risk.reasons).toEqual(['14 ranges would lose quorum']);
    await accept(controls);
    await accept(controls);
    expect([await isInjected, controls.question, controls.error]).toEqual([true, null, null]);
    expect(calls.slice(-2)).toMatchObject([{ body: { accept_plan: 'aa' } }, { body: { accept_plan: 'bb' } }]);
  });

  test('an order that is under way is not sent once the page has left the present', async () => {
    const { desk, controls, inject, calls } = await planned(json(200, plan('needs_acceptance')));
    const isInjected = inject();
    await vi.advanceTimersByTimeAsync(10);
    desk.show({ at: 1 });
    await accept(controls);
    expect([await isInjected, desk.controls, desk.view.panel, calls.length]).toEqual([false, null, 'story', 2]);
  });

  test('a plan is shown while it is checking, and its doubt is never accepted', async () => {
    const checking = { ...plan('needs_acceptance'), checking: true };
    const { plans, inject, calls } = await planned(json(200, checking), json(202, {}));
    expect(plans.value).toEqual({ state: 'ready', plan: checking });
    expect(await inject()).toBe(true);
    expect(calls.at(-1)?.body).toEqual(order);
  });

  test('a plan with its answer stays while it is checked again', async () => {
    const checking = () => json(200, { ...plan('needs_acceptance'), checking: true });
    const { plans, calls } = await planned(checking(), json(200, plan('allow')), checking());
    await vi.advanceTimersByTimeAsync(3_400);
    expect(calls).toHaveLength(4);
    expect(plans.value).toEqual({ state: 'ready', plan: plan('allow') });
  });

  test('an error is shown and announced', async () => {
    const { desk, controls, inject } = await planned(json(200, plan('allow')), json(409, { detail: 'n2 is down' }));
    await inject();
    expect(controls.error).toBe('Kill n2 failed: n2 is down.');
    expect(desk.announcer.polite).toBe('Kill n2 failed: n2 is down.');
  });

  test("without chaosd's own reply the result is unknown, and the plan is void", async () => {
    const { controls, plans, inject } = await planned(json(200, plan('allow')), json(502, { detail: 'no response' }));
    await inject();
    expect(controls.error).toMatch(/^Kill n2: the result is unknown .* Check that chaosd/);
    expect(plans.value).toBeNull();
  });

  test('healing goes on until no fault is open', async () => {
    const { fetcher } = fakeFetch(capabilities(), json(202, { faults: [] }));
    const { desk, controls } = deskWith(healthySnapshot(), fetcher);
    await controls.healAll();
    expect(controls.healing).toBe(true);
    desk.listener.snapshot(later(healthySnapshot()));
    expect(controls.healing).toBe(false);
  });
});
