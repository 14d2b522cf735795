import { describe, expect, test, vi } from 'vitest';
import { problemSentence } from '../src/api/call';
import { ChaosApi } from '../src/api/chaos_api';
import { capabilities, deskWith, fakeFetch, healthySnapshot, json, later } from './fixtures';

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
  async function planned(...answers: Response[]) {
    vi.useFakeTimers();
    const { fetcher, calls } = fakeFetch(capabilities(), ...answers);
    const { desk } = deskWith(healthySnapshot(), fetcher);
    desk.faults.change({ kind: 'kill', nodes: [2], durationS: 30 });
    await vi.advanceTimersByTimeAsync(200);
    return { desk, calls };
  }

  test('the plan comes first, and a harmless fault needs no confirmation', async () => {
    const { desk, calls } = await planned(json(200, plan('allow')), json(202, {}));
    expect(desk.faults.planned.state).toBe('ready');
    const done = vi.fn();
    await desk.faults.inject('Kill n2', done);
    expect(done).toHaveBeenCalledOnce();
    expect(calls.map((call) => call.url)).toEqual([
      '/api/chaos/v1/capabilities',
      '/api/chaos/v1/plans?wait=false',
      '/api/chaos/v1/faults',
    ]);
    expect(calls.at(-1)?.body).toEqual({ kind: 'kill', node_id: 2, duration_s: 30 });
  });

  test('a loss of quorum must be accepted, and again if the plan has changed', async () => {
    const changed = { code: 'plan_not_accepted', plan: plan('needs_acceptance', 'bb') };
    const { desk, calls } = await planned(
      json(200, plan('needs_acceptance')),
      json(409, changed),
      json(202, {}),
    );
    const done = vi.fn();
    await desk.faults.inject('Kill n2', done);
    expect(desk.faults.question?.reasons).toEqual(['14 ranges would lose quorum']);
    await desk.faults.question?.accept();
    expect(calls.at(-1)?.body).toMatchObject({ accept_plan: 'aa' });
    await desk.faults.question?.accept();
    expect(calls.at(-1)?.body).toMatchObject({ accept_plan: 'bb' });
    expect([desk.faults.question, desk.faults.error]).toEqual([null, null]);
    expect(done).toHaveBeenCalledOnce();
  });

  test('a plan is shown while it is checking, and its doubt is never accepted', async () => {
    const checking = { ...plan('needs_acceptance'), checking: true };
    const { desk, calls } = await planned(json(200, checking), json(202, {}));
    expect(desk.faults.planned).toEqual({ state: 'ready', plan: checking });
    await desk.faults.inject('Kill n2', () => {});
    expect(desk.faults.question).toBeNull();
    expect(calls.at(-1)?.body).toEqual({ kind: 'kill', node_id: 2, duration_s: 30 });
  });

  test('a plan with its answer stays while it is checked again', async () => {
    const checking = () => json(200, { ...plan('needs_acceptance'), checking: true });
    const { desk, calls } = await planned(checking(), json(200, plan('allow')), checking());
    await vi.advanceTimersByTimeAsync(3_200);
    expect(calls).toHaveLength(4);
    expect(desk.faults.planned).toEqual({ state: 'ready', plan: plan('allow') });
  });

  test('an error is shown and announced', async () => {
    const { desk } = await planned(json(200, plan('allow')), json(409, { detail: 'n2 is down' }));
    await desk.faults.inject('Kill n2', () => {});
    expect(desk.faults.error).toBe('Kill n2 failed: n2 is down.');
    expect(desk.announcer.polite).toBe('Kill n2 failed: n2 is down.');
  });

  test("without chaosd's own reply the result is unknown, and the plan is void", async () => {
    const { desk } = await planned(json(200, plan('allow')), json(502, { detail: 'no response' }));
    await desk.faults.inject('Kill n2', () => {});
    expect(desk.faults.error).toMatch(/^Kill n2: the result is unknown .* Check that chaosd/);
    expect(desk.faults.planned.state).toBe('refused');
  });

  test('healing goes on until no fault is open', async () => {
    const { fetcher } = fakeFetch(capabilities(), json(202, { faults: [] }));
    const { desk } = deskWith(healthySnapshot(), fetcher);
    await desk.heal();
    expect(desk.faults.healing).toBe(true);
    desk.listener.snapshot(later(healthySnapshot()));
    expect(desk.faults.healing).toBe(false);
  });
});
