import { expect, test, vi } from 'vitest';
import { batched } from '../src/stream/batch';
import { deskWith, healthySnapshot, later } from './fixtures';

test('a burst of frames is passed on at once, in its order', () => {
  vi.useFakeTimers();
  const first = healthySnapshot();
  const { desk } = deskWith(first);
  const status = vi.spyOn(desk.listener, 'status');
  const snapshot = vi.spyOn(desk.listener, 'snapshot');
  const listener = batched(desk.listener);
  listener.status({ phase: 'live' });
  listener.snapshot(later(first));
  expect(desk.cluster.snapshot).toBe(first);
  vi.advanceTimersByTime(3);
  expect(desk.cluster.snapshot?.seq).toBe(first.seq + 1);
  expect(status).toHaveBeenCalledBefore(snapshot);
});
