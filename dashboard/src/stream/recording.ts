import { decodeFrame } from './decode';
import { applyDelta, applyRanges } from './merge';
import type { Ranges, Snapshot } from './types';

export interface RecordingListener {
  snapshot(snapshot: Snapshot): void;
  /** Follows the snapshot that the ranges belong to, if they have changed. null: not known. */
  ranges(ranges: Ranges | null): void;
}

/**
 * Reads a recording (NDJSON of faultline.v1 frames, see common/recording) line by line and tells
 * what each leads to. After a damaged line, deltas are unreadable as well until the next whole
 * snapshot, and ranges until they come whole.
 */
export class RecordingReader {
  readonly #listener: RecordingListener;
  #snapshot: Snapshot | null = null;
  #ranges: Ranges | null = null;

  constructor(listener: RecordingListener) {
    this.#listener = listener;
  }

  read(line: string): void {
    if (line.trim() === '') return;
    const decoded = decodeFrame(line);
    const frame = typeof decoded === 'string' ? null : decoded;
    if (frame?.type === 'event') return;
    if (frame?.type === 'ranges') return this.#setRanges(applyRanges(this.#ranges, frame));
    if (!frame || (this.#snapshot && frame.boot !== this.#snapshot.boot)) this.#setRanges(null);
    if (frame?.type === 'snapshot') this.#snapshot = frame.snapshot;
    else this.#snapshot = frame?.type === 'delta' ? applyDelta(this.#snapshot, frame) : null;
    if (this.#snapshot) this.#listener.snapshot(this.#snapshot);
  }

  #setRanges(next: Ranges | null): void {
    if (next === this.#ranges) return;
    this.#ranges = next;
    this.#listener.ranges(next);
  }
}
