import { describe, expect, test, vi } from 'vitest';
import { Preferences } from '../src/state/preferences.svelte';
import { deskWith, fixtureSnapshot, healthySnapshot } from './fixtures';
import { at, outage } from './scenes';

describe('ClusterState', () => {
  test('ignores older snapshots of the same boot, but accepts any of a new boot', () => {
    const { desk } = deskWith(fixtureSnapshot());
    desk.cluster.apply({ ...fixtureSnapshot(), seq: 4700, ranges_total: 1 });
    expect(desk.cluster.snapshot?.ranges_total).toBe(65);
    desk.cluster.apply({ ...fixtureSnapshot(), boot: 'b-2', seq: 1, ranges_total: 2 });
    expect(desk.cluster.snapshot?.ranges_total).toBe(2);
  });

  test("ages use the server's clock, not the browser's", () => {
    const { desk, clock } = deskWith(fixtureSnapshot());
    expect(desk.cluster.dataAgeMs).toBe(0);
    clock.now += 3_000;
    desk.tick();
    expect(desk.cluster.dataAgeMs).toBe(3_000);
  });

  test("a delayed frame does not shift the server's clock", () => {
    const { desk, clock } = deskWith(fixtureSnapshot());
    clock.now += 1_500;
    desk.listener.serverTime(fixtureSnapshot().timestamp + 500);
    expect(desk.cluster.dataAgeMs).toBe(1_500);
  });

  test('is stale one second after the connection was lost, but not before the first connection', () => {
    const { desk, clock } = deskWith(outage(1));
    desk.listener.status({ phase: 'reconnecting', retryAt: clock.now + 500 });
    desk.listener.status({ phase: 'connecting' });
    expect([desk.cluster.stale, desk.tone]).toEqual([false, 'risk']);
    clock.now += 1_001;
    desk.tick();
    expect([desk.cluster.stale, desk.tone]).toEqual([true, 'unknown']);
    desk.listener.status({ phase: 'live' });
    expect(desk.cluster.stale).toBe(false);
  });

  test('is stale at once after silence or with old data', () => {
    const { desk, clock } = deskWith(fixtureSnapshot());
    desk.listener.status({ phase: 'stale', retryAt: clock.now + 500 });
    expect(desk.cluster.stale).toBe(true);
    desk.listener.status({ phase: 'connecting' });
    expect(desk.cluster.stale).toBe(true);
    desk.listener.status({ phase: 'live' });
    clock.now += 15_001;
    desk.listener.serverTime(fixtureSnapshot().timestamp + 15_001);
    expect([desk.cluster.live, desk.cluster.stale]).toEqual([true, true]);
  });
});

describe('Announcer', () => {
  const saying = (second: number, title: string, tone: 'risk' | 'hurt' = 'risk') =>
    at(second, (it) => Object.assign(it.judgement.headline, { title, tone }));

  test('summarises new headlines, at most one message every four seconds', () => {
    vi.useFakeTimers();
    const { desk } = deskWith(healthySnapshot());
    for (let second = 1; second <= 6; ++second)
      desk.listener.snapshot(saying(second, `change ${second}`));
    expect(desk.announcer.polite).toBe('change 1');
    vi.advanceTimersByTime(4_000);
    expect(desk.announcer.polite).toBe('change 4. change 5. change 6. And 2 more changes');
  });

  test('only what clients suffer is an alert', () => {
    const { desk } = deskWith(healthySnapshot());
    expect([desk.announcer.alert, desk.announcer.polite]).toEqual(['', '']);
    desk.listener.snapshot(saying(1, 'bank is unavailable', 'hurt'));
    expect([desk.announcer.alert, desk.announcer.polite]).toEqual(['bank is unavailable', '']);
    desk.listener.snapshot(at(2));
    expect([desk.announcer.alert, desk.announcer.polite]).toEqual(['', 'All is well']);
  });

  test('announces a lost connection and the reconnect, but not the first connection', () => {
    vi.useFakeTimers();
    const { desk, clock } = deskWith(healthySnapshot());
    expect(desk.announcer.polite).toBe('');
    desk.listener.status({ phase: 'reconnecting', retryAt: clock.now });
    expect(desk.announcer.polite).toBe('Connection to the exporter lost');
    desk.listener.status({ phase: 'connecting' });
    desk.listener.status({ phase: 'live' });
    vi.advanceTimersByTime(4_000);
    expect(desk.announcer.polite).toBe('Reconnected to the exporter');
  });
});

describe('Preferences', () => {
  test('cycles through the themes and remembers the choice', () => {
    const first = new Preferences();
    expect(first.theme).toBe('auto');
    first.nextTheme();
    first.nextTheme();
    expect(new Preferences().theme).toBe('dark');
    first.nextTheme();
    expect(new Preferences().theme).toBe('auto');
  });

  test('works without local storage', () => {
    vi.spyOn(Storage.prototype, 'setItem').mockImplementation(() => {
      throw new DOMException('forbidden', 'SecurityError');
    });
    const preferences = new Preferences();
    preferences.nextTheme();
    expect(preferences.theme).toBe('light');
  });
});
