import { expect, test, vi } from 'vitest';
import { ExporterApi } from '../src/api/exporter_api';
import { Diagnosis } from '../src/state/diagnosis.svelte';
import { deskWith, healthySnapshot, json } from './fixtures';

const kLost = { phase: 'reconnecting', retryAt: 0 } as const;
const kRefusal = { code: 'forbidden', detail: 'add --web.allow-origin=https://ops.example' };

function diagnosis(answer: () => Response) {
  return new Diagnosis(new ExporterApi(async () => answer()));
}

test('the banner has the refusal, and keeps it while the page tries again', async () => {
  const fetcher = vi.fn<typeof fetch>(async () => json(403, kRefusal));
  const { desk } = deskWith(null, fetcher);
  desk.listener.status(kLost);
  await vi.waitUntil(() => desk.headline.text.includes('`--web.allow-origin=https://ops.example`'));
  desk.listener.status({ phase: 'connecting' });
  expect(desk.headline.text).toContain('refused (403)');
  const asked = fetcher.mock.calls.find(([url]) => url === '/ws');
  expect(asked?.[1]?.headers).toEqual({ 'X-Faultline-Origin': location.origin });
});

test('a proxy is blamed only if the exporter has admitted the page twice in vain', async () => {
  const it = diagnosis(() => json(200, {}));
  await it.observe(kLost);
  expect(it.cause).toBeNull();
  await it.observe(kLost);
  expect(it.cause).toContain('Upgrade');
  await it.observe({ phase: 'live' });
  expect(it.cause).toBeNull();
});

test('an exporter that is away has refused nothing', async () => {
  const it = diagnosis(() => json(502, { code: 'unavailable', detail: 'does not respond' }));
  await it.observe(kLost);
  expect(it.cause).toBeNull();
});

test('a refusal that arrives after the stream has opened is dropped', async () => {
  const it = diagnosis(() => json(403, kRefusal));
  await Promise.all([it.observe(kLost), it.observe({ phase: 'live' })]);
  expect(it.cause).toBeNull();
});

test('if only chaosd refuses the page, that is why it has no faults', async () => {
  const { desk } = deskWith(healthySnapshot(), async () => json(403, kRefusal));
  await vi.waitUntil(() => desk.whyNoFaults?.includes(kRefusal.detail));
  expect(desk.headline.title).not.toContain('connect');
});
