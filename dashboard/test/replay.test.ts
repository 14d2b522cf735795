import { constants, gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { ChaosApi } from '../src/api/chaos_api';
import { ExporterApi } from '../src/api/exporter_api';
import { Desk } from '../src/state/desk.svelte';
import type { Snapshot } from '../src/stream/types';
import { deskWith, fakeFetch, json } from './fixtures';
import { at, incident, kZero, outage } from './scenes';

function lineOf(snapshot: Snapshot): string {
  const { v, boot, seq } = snapshot;
  return JSON.stringify({ v, boot, seq, type: 'snapshot', snapshot });
}

/** A page at second 600, and an exporter with a snapshot every 5 s since second 0. */
async function opened(exporter = { responds: true }) {
  const asked: string[] = [];
  const fakeExporter = (async (url: string) => {
    const query = new URL(url, 'http://exporter').searchParams;
    if (!url.startsWith('/api/v1/recording')) return new Response('{}', { status: 404 });
    if (!exporter.responds) throw new DOMException('late', 'TimeoutError');
    const second = (name: string, none: number) =>
      query.has(name) ? (Number(query.get(name)) - kZero) / 1_000 : none;
    const [from, to] = [second('from', 0), second('to', 700)];
    asked.push(query.get('detail') ?? `${from} to ${to}`);
    const lines = [];
    for (let time = Math.max(0, from - (from % 5)); time <= Math.min(to, last); time += 5) {
      lines.push(lineOf(at(time, (it) => (it.ranges_total = time))));
    }
    return new Response(lines.join('\n'));
  }) as unknown as typeof fetch;
  let last = 600;
  const desk = new Desk(new ChaosApi(fakeExporter), new ExporterApi(fakeExporter));
  const connect = async (second: number) => {
    last = second;
    desk.listener.status({ phase: 'live' });
    desk.listener.serverTime(at(second).timestamp);
    desk.listener.snapshot(at(second));
    await desk.recorded.load();
  };
  void desk.recorded.load();
  await connect(600);
  return { desk, asked, connect };
}

test('the history comes from the summary', async () => {
  const { desk, asked } = await opened();
  expect(desk.scene?.history.from).toBe(kZero);
  expect(asked).toEqual(['summary']);
});

test('what happened without a connection is read when it is back', async () => {
  const { desk, connect } = await opened();
  desk.listener.status({ phase: 'reconnecting', retryAt: 0 });
  await connect(700);
  expect(desk.scene?.history.to).toBe(kZero + 700_000);
  expect(desk.scene?.history.column('unavailable')).not.toContain(null);
});

test.each([-100, 900])('second %i is not recorded, and no other moment is shown for it', async (second) => {
  const { desk } = await opened();
  const isShown = desk.goTo(kZero + second * 1_000);
  expect([desk.mode, desk.controls]).toEqual(['past', null]);
  await isShown;
  expect([desk.mode, desk.scene]).toEqual(['past', null]);
  expect(desk.headline.title).toMatch(/^There is no recording of /);
  desk.backToLive();
  expect([desk.mode, desk.scene?.past]).toEqual(['live', false]);
});

test('a moment whose recording cannot be read is not said to be missing', async () => {
  const exporter = { responds: false };
  const { desk } = await opened(exporter);
  await desk.goTo(kZero + 100_000);
  expect(desk.headline.title).toBe('The recording cannot be read');
  expect(desk.replay.error).toMatch(/did not respond within 60 s/);
  exporter.responds = true;
  await desk.goTo(kZero + 100_000);
  expect([desk.scene?.snapshot.ranges_total, desk.scene?.history.from]).toEqual([100, kZero]);
});

test('a replay reads the part around its moment, and shows the whole history', async () => {
  const { desk, asked } = await opened();
  await desk.goTo(kZero + 100_000);
  expect([desk.scene?.snapshot.ranges_total, desk.scene?.history.to]).toEqual([
    100,
    kZero + 600_000,
  ]);
  desk.moveTo(kZero + 120_000);
  expect(desk.scene?.snapshot.ranges_total).toBe(120);
  desk.moveTo(kZero + 300_000);
  desk.moveTo(kZero + 500_000);
  expect(desk.scene?.now, 'it keeps its moment until the next has been read').toBe(kZero + 120_000);
  await vi.waitFor(() => expect(desk.scene?.snapshot.ranges_total).toBe(500));
  expect(asked.slice(-3)).toEqual(['90 to 140', '290 to 340', '490 to 540']);
});

/** Opens a file whose snapshot has a judgement or none. `answer`: the exporter's. */
async function openedFile(isJudged: boolean, answer: Response) {
  const { fetcher, calls } = fakeFetch(answer);
  const { desk } = deskWith(null, fetcher);
  const snapshot = outage(1);
  if (!isJudged) delete snapshot.judgement;
  await desk.replay.openFile(new File([lineOf(snapshot)], 'old.ndjson'));
  return { desk, asked: calls.map(({ method, url }) => `${method} ${url}`) };
}

test('only a file of an earlier release is sent to the exporter, for its story', async () => {
  const { desk, asked } = await openedFile(false, new Response(lineOf(outage(1))));
  expect([asked, desk.scene?.incident?.id, desk.replay.error]).toEqual([
    ['POST /api/v1/judgement'],
    'f-2',
    null,
  ]);
  expect((await openedFile(true, new Response(''))).asked).toEqual([]);
});

test('if the exporter does not judge it, the file is shown, and why it has no story', async () => {
  const { desk } = await openedFile(false, json(413, { detail: 'it is over 64 MiB' }));
  expect(desk.scene?.snapshot.ranges_total).toBe(65);
  expect(desk.replay.error).toMatch(/^There is no timeline, .*: it is over 64 MiB\.$/);
});

test('a file may have a byte order mark, CRLF and blank lines', async () => {
  const { desk } = deskWith(null);
  await desk.replay.openFile(new File([`\ufeff${lineOf(outage(1))}\r\n \r\n`], 'saved.ndjson'));
  expect(desk.scene?.incident?.id).toBe('f-2');
});

test('a file of the recorder opens, also if the exporter has not closed it', async () => {
  const text = `${lineOf(outage(1))}\n`;
  for (const finishFlush of [constants.Z_FINISH, constants.Z_SYNC_FLUSH]) {
    const { desk } = deskWith(null);
    await desk.replay.openFile(new File([gzipSync(text, { finishFlush })], 'any name'));
    expect(desk.scene?.incident?.id).toBe('f-2');
  }
});

test('the replay of a report begins with its own incident', async () => {
  const { replay } = deskWith(null).desk;
  const own = outage(101, (it) => (it.judgement.incident = incident({ id: 'f-3', started_at_ms: kZero + 100_000 })));
  await replay.openFile(new File([[outage(98), outage(100), own].map(lineOf).join('\n')], 'run'));
  replay.playFrom(kZero + 100_000);
  expect(replay.moment?.snapshot.judgement?.incident?.id).toBe('f-3');
});
