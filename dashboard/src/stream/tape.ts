import { History, kGapMs, lastIndexAt } from './history';
import { RecordingReader } from './recording';
import type { Ranges, Snapshot } from './types';

/** The cluster at one moment. */
export interface Moment {
  snapshot: Snapshot;
  ranges: Ranges | null;
}

/** More moments are thinned out: each holds the nodes that have changed. */
const kMomentsMax = 4_000;
/** Reading pauses after this time, so that the page stays responsive. */
const kWorkMs = 30;

/** A recording in memory: the cluster at any moment of it. */
export class Tape {
  readonly history: History;
  #moments: Moment[] = [];
  #everyMs = 0;

  private constructor(history: History) {
    this.history = history;
  }

  /** Reads NDJSON. `stepMs`: the time between two snapshots, if the recording was thinned out. */
  static async read(text: string, stepMs = 0): Promise<Tape | null> {
    const tape = new Tape(new History({ gapMs: Math.max(kGapMs, 2.5 * stepMs) }));
    const reader = new RecordingReader({
      snapshot: (snapshot) => {
        tape.history.add(snapshot);
        tape.#keep(snapshot);
      },
      ranges: (ranges) => {
        const last = tape.#moments.at(-1);
        if (last) tape.#moments[tape.#moments.length - 1] = { ...last, ranges };
      },
    });
    let pauseAt = performance.now() + kWorkMs;
    for (const line of text.split('\n')) {
      reader.read(line);
      if (performance.now() < pauseAt) continue;
      await new Promise((resolve) => setTimeout(resolve));
      pauseAt = performance.now() + kWorkMs;
    }
    return tape.#moments.length > 0 ? tape : null;
  }

  get from(): number {
    return this.#moments[0]?.snapshot.timestamp ?? 0;
  }
  get to(): number {
    return this.#moments.at(-1)?.snapshot.timestamp ?? 0;
  }

  /** false: an earlier release has recorded some of it. */
  get isJudged(): boolean {
    return this.#moments.every(({ snapshot }) => snapshot.judgement);
  }

  /** As of the last snapshot at or before `at`; before the first one, the first. */
  at(at: number): Moment {
    return this.#moments[Math.max(0, this.#indexAt(at))] as Moment;
  }

  /** Returns whether a snapshot is near enough to `at` to speak for it. */
  covers(at: number): boolean {
    return Math.abs(this.at(at).snapshot.timestamp - at) <= this.history.gapMs + this.#everyMs;
  }

  /** The time of the next or previous snapshot. */
  step(at: number, by: 1 | -1): number {
    const index = Math.max(0, this.#indexAt(at)) + by;
    const to = this.#moments[Math.min(this.#moments.length - 1, Math.max(0, index))];
    return to?.snapshot.timestamp ?? at;
  }

  #indexAt(at: number): number {
    return lastIndexAt(this.#moments, at, ({ snapshot }) => snapshot.timestamp);
  }

  #keep(snapshot: Snapshot): void {
    const last = this.#moments.at(-1);
    const ranges = last?.snapshot.boot === snapshot.boot ? last.ranges : null;
    const before = this.#moments.at(-2);
    if (before && snapshot.timestamp - before.snapshot.timestamp < this.#everyMs)
      this.#moments.pop();
    this.#moments.push({ snapshot, ranges });
    if (this.#moments.length <= kMomentsMax) return;
    this.#moments = this.#moments.filter((_, index) => index % 2 === 1);
    this.#everyMs = (2 * (snapshot.timestamp - this.from)) / kMomentsMax;
  }
}
