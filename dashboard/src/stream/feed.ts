import { decodeFrame } from './decode';
import { applyDelta, applyRanges } from './merge';
import type { DeltaFrame, Frame, Ranges, Snapshot } from './types';

/** The part of WebSocket that the feed uses. */
export interface SocketLike {
  onmessage: ((event: never) => unknown) | null;
  onclose: ((event: never) => unknown) | null;
  send(data: string): void;
  close(): void;
}

export type FeedStatus =
  | { phase: 'connecting' }
  | { phase: 'live' }
  /** The connection ended. */
  | { phase: 'reconnecting'; retryAt: number }
  /** The connection was open and silent for two heartbeats. */
  | { phase: 'stale'; retryAt: number };

export interface FeedListener {
  status(status: FeedStatus): void;
  snapshot(snapshot: Snapshot): void;
  ranges(ranges: Ranges): void;
  /** The exporter's clock, as of the frame that just arrived. */
  serverTime(atMs: number): void;
}

export interface FeedOptions {
  dial: () => SocketLike;
  listener: FeedListener;
  now?: () => number;
  /** In [0, 1). Spreads the retries of many pages. */
  random?: () => number;
}

export const kProtocol = 'faultline.v1';
const kRetryMsMin = 500;
const kRetryMsMax = 10_000;
/** The exporter closes with this code (RFC 6455) after a request that it does not support. */
const kPolicyViolation = 1008;
/** Used until hello gives the real one. */
const kHeartbeatMsDefault = 5_000;

/**
 * Keeps one stream open while it is started: connects, decodes, applies deltas, detects a silent
 * connection, and reconnects. Independent of Svelte.
 */
export class ClusterFeed {
  readonly #dial: () => SocketLike;
  readonly #listener: FeedListener;
  readonly #now: () => number;
  readonly #random: () => number;

  #socket: SocketLike | null = null;
  #snapshot: Snapshot | null = null;
  #ranges: Ranges | null = null;
  #wantsRanges = true;
  #isGreeted = false;
  #follow: number | undefined;
  #heartbeatMs = kHeartbeatMsDefault;
  #failures = 0;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  #silenceTimer: ReturnType<typeof setTimeout> | undefined;
  #resyncTimer: ReturnType<typeof setTimeout> | undefined;

  constructor({ dial, listener, now = Date.now, random = Math.random }: FeedOptions) {
    this.#dial = dial;
    this.#listener = listener;
    this.#now = now;
    this.#random = random;
  }

  start(): void {
    if (!this.#socket && this.#retryTimer === undefined) this.#connect();
  }

  stop(): void {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
    this.#disconnect();
  }

  /** Reconnects at once instead of at the next retry. */
  retryNow(): void {
    if (this.#retryTimer === undefined) return;
    clearTimeout(this.#retryTimer);
    this.#connect();
  }

  /** The exporter keeps the leaseholder of this range current, also while other ranges hang. */
  follow(range: number | undefined): void {
    if (range === this.#follow) return;
    this.#follow = range;
    if (this.#isGreeted) this.#subscribe();
  }

  #connect(): void {
    this.#retryTimer = undefined;
    this.#snapshot = null;
    this.#ranges = null;
    this.#listener.status({ phase: 'connecting' });
    const socket = this.#dial();
    this.#socket = socket;
    socket.onmessage = (message: { data: unknown }) => this.#receive(message.data);
    socket.onclose = (event: { code?: number }) => {
      if (event.code === kPolicyViolation) this.#wantsRanges = false;
      this.#lost('reconnecting');
    };
    // Also for a peer that accepts the connection and never sends hello.
    this.#expectFrame();
  }

  #receive(data: unknown): void {
    this.#expectFrame();
    const frame = decodeFrame(data);
    if (frame === 'refused') this.#refuse();
    else if (frame !== 'unknown') this.#take(frame);
  }

  #take(frame: Frame): void {
    switch (frame.type) {
      case 'hello':
        this.#isGreeted = true;
        this.#heartbeatMs = frame.heartbeat_ms;
        this.#expectFrame();
        this.#listener.status({ phase: 'live' });
        return this.#subscribe();
      case 'snapshot':
        return this.#publish(frame.snapshot);
      case 'delta':
        return this.#patch(frame);
      case 'event':
        return; // The judgement tells what it means.
      case 'ranges':
        this.#ranges = applyRanges(this.#ranges, frame);
        if (this.#ranges) return this.#listener.ranges(this.#ranges);
        return this.#subscribe();
      case 'heartbeat':
        return this.#listener.serverTime(frame.at_ms);
    }
  }

  /** The answer is a frame with all ranges, unless only the followed range is new. */
  #subscribe(): void {
    const request = { type: 'subscribe', ranges: true, follow: this.#follow };
    if (this.#wantsRanges) this.#socket?.send(JSON.stringify(request));
  }

  #patch(delta: DeltaFrame): void {
    // During a resync, deltas are based on a snapshot that has not arrived yet.
    if (this.#resyncTimer !== undefined) return;
    const snapshot = applyDelta(this.#snapshot, delta);
    if (snapshot) this.#publish(snapshot);
    else this.#resync();
  }

  #publish(snapshot: Snapshot): void {
    clearTimeout(this.#resyncTimer);
    this.#resyncTimer = undefined;
    this.#failures = 0;
    this.#snapshot = snapshot;
    this.#listener.serverTime(snapshot.timestamp);
    this.#listener.snapshot(snapshot);
  }

  /** Asks for a whole snapshot. If that is invalid, too, reconnects. */
  #refuse(): void {
    if (this.#resyncTimer === undefined) this.#resync();
    else this.#lost('reconnecting');
  }

  #resync(): void {
    this.#resyncTimer = setTimeout(() => this.#lost('stale'), 2 * this.#heartbeatMs);
    this.#socket?.send(JSON.stringify({ type: 'resync' }));
  }

  #expectFrame(): void {
    clearTimeout(this.#silenceTimer);
    this.#silenceTimer = setTimeout(() => this.#lost('stale'), 2 * this.#heartbeatMs);
  }

  #lost(phase: 'reconnecting' | 'stale'): void {
    this.#disconnect();
    const longest = Math.min(kRetryMsMax, kRetryMsMin * 2 ** this.#failures);
    const wait = Math.round(longest * (0.7 + 0.3 * this.#random()));
    this.#failures += 1;
    this.#retryTimer = setTimeout(() => this.#connect(), wait);
    this.#listener.status({ phase, retryAt: this.#now() + wait });
  }

  #disconnect(): void {
    clearTimeout(this.#silenceTimer);
    clearTimeout(this.#resyncTimer);
    this.#resyncTimer = undefined;
    const socket = this.#socket;
    this.#socket = null;
    this.#isGreeted = false;
    if (!socket) return;
    // Does not wait for the closing handshake, which a dead peer never completes.
    socket.onmessage = null;
    socket.onclose = null;
    socket.close();
  }
}
