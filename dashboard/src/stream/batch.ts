import type { FeedListener } from './feed';

/** The frames of one event in the cluster arrive within about this time. */
const kBurstMs = 3;

/** Passes on what arrives in a burst in one go, in its order, so that the page is rendered once. */
export function batched(listener: FeedListener): FeedListener {
  const waiting: (() => void)[] = [];
  const flush = () => waiting.splice(0).forEach((call) => call());
  const later =
    <Args extends unknown[]>(call: (...args: Args) => void) =>
    (...args: Args) => {
      if (waiting.push(() => call(...args)) === 1) setTimeout(flush, kBurstMs);
    };
  return {
    status: later(listener.status),
    snapshot: later(listener.snapshot),
    ranges: later(listener.ranges),
    serverTime: later(listener.serverTime),
  };
}
