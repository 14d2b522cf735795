import { decodeFrame } from './decode';
import { applyDelta, applyRanges } from './merge';
import type { DeltaFrame, Ranges, Snapshot } from './types';

export interface RecordingListener {
  snapshot(snapshot: Snapshot): void;
  /** Follows the snapshot that the ranges belong to, if they have changed. null: not known. */
  ranges?(ranges: Ranges | null): void;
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
  /** How many lines could not be used. */
  unreadable = 0;

  constructor(listener: RecordingListener) {
    this.#listener = listener;
  }

  read(line: string): void {
    if (line.trim() === '') return;
    const decoded = decodeFrame(line);
    const frame = decoded.kind === 'frame' ? decoded.frame : null;
    if (frame?.type === 'event') return;
    if (frame?.type === 'ranges') {
      this.#setRanges(applyRanges(this.#ranges, frame));
      if (!this.#ranges) this.unreadable += 1;
      return;
    }
    if (!frame || (this.#snapshot && frame.boot !== this.#snapshot.boot)) this.#setRanges(null);
    if (frame?.type === 'snapshot') this.#snapshot = frame.snapshot;
    else this.#snapshot = frame?.type === 'delta' ? this.#patched(frame) : null;
    if (this.#snapshot) this.#listener.snapshot(this.#snapshot);
    else this.unreadable += 1;
  }

  #patched(delta: DeltaFrame): Snapshot | null {
    const base = this.#snapshot;
    if (!base || delta.boot !== base.boot || delta.base_seq !== base.seq) return null;
    const merged = applyDelta(base, delta);
    return 'snapshot' in merged ? merged.snapshot : null;
  }

  #setRanges(next: Ranges | null): void {
    if (next === this.#ranges) return;
    this.#ranges = next;
    this.#listener.ranges?.(next);
  }
}
