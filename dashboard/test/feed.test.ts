import { beforeEach, describe, expect, test, vi } from 'vitest';
import { ClusterFeed, type FeedStatus } from '../src/stream/feed';
import type { Ranges, RangesFrame, Snapshot } from '../src/stream/types';
import { FakeSocket, fixtureSnapshot, frameOf } from './fixtures';

function start(random = () => 1) {
  const sockets: FakeSocket[] = [];
  const heard = {
    statuses: [] as FeedStatus[],
    snapshots: [] as Snapshot[],
    times: [] as number[],
    ranges: [] as Ranges[],
  };
  const feed = new ClusterFeed({
    dial: () => {
      const socket = new FakeSocket();
      sockets.push(socket);
      return socket;
    },
    listener: {
      status: (status) => heard.statuses.push(status),
      snapshot: (snapshot) => heard.snapshots.push(snapshot),
      serverTime: (atMs) => heard.times.push(atMs),
      ranges: (ranges) => heard.ranges.push(ranges),
    },
    random,
  });
  feed.start();
  const last = () => sockets.at(-1) as FakeSocket;
  const phase = () => heard.statuses.at(-1)?.phase;
  return { feed, sockets, heard, last, phase };
}

const resync = JSON.stringify({ type: 'resync' });
const subscribe = JSON.stringify({ type: 'subscribe', ranges: true });
/** Without the subscription to ranges, which follows each hello. */
const asked = (socket: FakeSocket) => socket.sent.filter((one) => one !== subscribe);

describe('ClusterFeed', () => {
  beforeEach(() => {
    vi.useFakeTimers({ now: 1_000_000 });
  });

  test('is live after hello and passes on snapshots and deltas', () => {
    const { heard, last, phase } = start();
    expect(phase()).toBe('connecting');
    last().deliver(frameOf('hello'));
    expect(phase()).toBe('live');
    last().deliver(frameOf('snapshot'));
    last().deliver(frameOf('delta'));
    last().deliver(frameOf('event'));
    last().deliver(frameOf('heartbeat'));
    expect(heard.snapshots.map((snapshot) => snapshot.seq)).toEqual([4711, 4712]);
    expect(heard.snapshots[1]?.nodes[1]?.container.state).toBe('running');
    expect(heard.times).toEqual([1795423340000, 1795423340200, 1795423345200]);
    expect(last().sent).toEqual([subscribe]);
  });

  test('names the followed range after hello, and once for each change', () => {
    const { feed, last } = start();
    feed.follow(7);
    expect(last().sent).toEqual([]);
    last().deliver(frameOf('hello'));
    for (const range of [7, 8, 8, undefined]) feed.follow(range);
    const following = (follow: number) =>
      JSON.stringify({ type: 'subscribe', ranges: true, follow });
    expect(last().sent).toEqual([following(7), following(8), subscribe]);
  });

  test('requests a resync after a missed delta and ignores deltas until the snapshot arrives', () => {
    const { heard, last } = start();
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('snapshot'));
    last().deliver({ ...frameOf('delta'), base_seq: 4719, seq: 4720 });
    last().deliver({ ...frameOf('delta'), base_seq: 4720, seq: 4721 });
    expect(asked(last())).toEqual([resync]);
    expect(heard.snapshots).toHaveLength(1);
    const whole = { ...fixtureSnapshot(), seq: 4721 };
    last().deliver({ ...frameOf('snapshot'), seq: 4721, snapshot: whole });
    last().deliver({ ...frameOf('delta'), base_seq: 4721, seq: 4722 });
    expect(heard.snapshots.map((snapshot) => snapshot.seq)).toEqual([4711, 4721, 4722]);
  });

  const rangesFrame = (whole: boolean, ids: number[], removed: number[] = []): RangesFrame => ({
    v: 1,
    boot: 'b',
    seq: 1,
    type: 'ranges',
    whole,
    removed,
    ranges: {
      total: 3,
      read_at_ms: 1,
      leases_read_at_ms: 1,
      reason: '',
      tables: [],
      ranges: ids.map((id) => {
        return { id, table: 't', replicas: [1, 2, 3], leaseholder: 1, state: 'healthy' };
      }),
    },
  });

  test('applies changes of the ranges, and asks for all of them when some are missing', () => {
    const { heard, last } = start();
    last().deliver(frameOf('hello'));
    last().deliver(rangesFrame(false, [9]));
    expect(heard.ranges).toEqual([]);
    expect(last().sent).toEqual([subscribe, subscribe]);
    last().deliver(rangesFrame(true, [1, 2, 3]));
    last().deliver(rangesFrame(false, [4], [2]));
    expect(heard.ranges.at(-1)?.ranges.map((range) => range.id)).toEqual([1, 3, 4]);
  });

  test('does not ask for ranges again after an exporter has refused that', () => {
    const { last } = start();
    last().deliver(frameOf('hello'));
    last().onclose?.({ code: 1008 } as never);
    vi.advanceTimersByTime(500);
    last().deliver(frameOf('hello'));
    expect(last().sent).toEqual([]);
  });

  test('requests a resync for a delta of another boot', () => {
    const { last } = start();
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('snapshot'));
    last().deliver({ ...frameOf('delta'), boot: 'another' });
    expect(asked(last())).toEqual([resync]);
  });

  test('requests a resync for a delta before the first snapshot', () => {
    const { last } = start();
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('delta'));
    expect(asked(last())).toEqual([resync]);
  });

  test('an invalid frame causes a resync, a second one a reconnect', () => {
    const { heard, last, phase } = start();
    last().deliver(frameOf('hello'));
    last().deliver('{"v":1,');
    expect(asked(last())).toEqual([resync]);
    const socket = last();
    socket.deliver({ ...frameOf('snapshot'), snapshot: {} });
    expect(socket.closed).toBe(true);
    expect(phase()).toBe('reconnecting');
    expect(heard.snapshots).toEqual([]);
  });

  test('reconnects if a resync is not answered within two heartbeats', () => {
    const { last, phase } = start();
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('delta'));
    vi.advanceTimersByTime(4_000);
    last().deliver(frameOf('heartbeat'));
    vi.advanceTimersByTime(5_999);
    expect(phase()).toBe('live');
    vi.advanceTimersByTime(1);
    expect(phase()).toBe('stale');
  });

  test('is stale after two missed heartbeats and closes the connection', () => {
    const { heard, last, phase } = start();
    last().deliver({ ...frameOf('hello'), heartbeat_ms: 1_000 });
    vi.advanceTimersByTime(1_900);
    last().deliver(frameOf('heartbeat'));
    vi.advanceTimersByTime(1_999);
    expect(phase()).toBe('live');
    const socket = last();
    vi.advanceTimersByTime(1);
    expect(heard.statuses.at(-1)).toEqual({ phase: 'stale', retryAt: Date.now() + 500 });
    expect(socket.closed).toBe(true);
    socket.deliver(frameOf('snapshot'));
    expect(heard.snapshots).toEqual([]);
  });

  test('reconnects if hello does not arrive', () => {
    const { sockets, phase } = start();
    vi.advanceTimersByTime(10_000);
    expect(phase()).toBe('stale');
    vi.advanceTimersByTime(500);
    expect(sockets).toHaveLength(2);
  });

  test('reconnects with growing delays up to ten seconds, reset by a snapshot', () => {
    const { sockets, heard, last } = start();
    const waits: number[] = [];
    for (let attempt = 0; attempt < 7; ++attempt) {
      last().drop();
      const status = heard.statuses.at(-1);
      waits.push(status && 'retryAt' in status ? status.retryAt - Date.now() : -1);
      vi.advanceTimersByTime(waits.at(-1) ?? 0);
    }
    expect(waits).toEqual([500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
    expect(sockets).toHaveLength(8);
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('snapshot'));
    last().drop();
    expect(heard.statuses.at(-1)).toEqual({ phase: 'reconnecting', retryAt: Date.now() + 500 });
  });

  test('randomises delays', () => {
    const { heard, last } = start(() => 0);
    last().drop();
    expect(heard.statuses.at(-1)).toEqual({ phase: 'reconnecting', retryAt: Date.now() + 350 });
  });

  test('does not apply deltas to a snapshot of an earlier connection', () => {
    const { heard, last } = start();
    last().deliver(frameOf('hello'));
    last().deliver(frameOf('snapshot'));
    last().drop();
    vi.advanceTimersByTime(500);
    last().deliver(frameOf('delta'));
    expect(heard.snapshots).toHaveLength(1);
    expect(asked(last())).toEqual([resync]);
  });

  test('retryNow connects at once, and does nothing while connected', () => {
    const { feed, sockets, last } = start();
    feed.retryNow();
    expect(sockets).toHaveLength(1);
    last().drop();
    feed.retryNow();
    expect(sockets).toHaveLength(2);
    vi.advanceTimersByTime(499);
    expect(sockets).toHaveLength(2);
  });

  test('stop closes the connection', () => {
    const { feed, sockets, last } = start();
    last().deliver(frameOf('hello'));
    feed.stop();
    expect(last().closed).toBe(true);
    vi.advanceTimersByTime(60_000);
    expect(sockets).toHaveLength(1);
  });
});
