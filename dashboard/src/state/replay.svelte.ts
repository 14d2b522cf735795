import type { ExporterApi } from '../api/exporter_api';
import type { History } from '../stream/history';
import { Tape, type Moment } from '../stream/tape';
import type { LiveHistory } from './live_history.svelte';
import { textOf } from './saved_text';

/** About so many moments are read for a replay. */
const kMoments = 900;
/** Snapshots of large clusters take longer to read. */
const kStepMsPerNode = 10;
/** Of the page's own history, only this part around the moment is read, and more as it plays. */
const kPart = { beforeMs: 10_000, afterMs: 40_000 };
/** Of a moment that is older than the page's history, so much is read. */
const kOlder = { beforeMs: 60_000, afterMs: 5 * 60_000 };
const kBeforeMs = 2_000;
/** Larger files do not fit into the memory of a browser's tab. */
const kFileBytesMax = 512 * 1024 * 1024;

export const kSpeeds = [0.5, 1, 4, 16] as const;

/** A recording that is looked at instead of the live cluster. */
export class Replay {
  readonly #api: ExporterApi;
  readonly #recorded: LiveHistory;
  tape = $state.raw<Tape | null>(null);
  /** The page's own history, if the tape is only a part of it. */
  #around = $state.raw<History | null>(null);
  #part = { from: 0, to: 0, nodes: 0 };
  /** The moment that is asked for and not shown: it is being read, or is not recorded. */
  wanted = $state.raw<number | null>(null);
  at = $state.raw(0);
  /** Nothing before this time is shown, because it belongs to an earlier incident. */
  earliest = $state.raw(0);
  playing = $state.raw(false);
  speed = $state.raw(1);
  loading = $state.raw(false);
  error = $state.raw<string | null>(null);
  /** The name of the file; empty for the exporter's recorder. */
  source = $state.raw('');
  #tickedAt = 0;
  #request = 0;

  constructor(api: ExporterApi, recorded: LiveHistory) {
    this.#recorded = recorded;
    this.#api = api;
  }

  readonly moment: Moment | null = $derived(this.tape?.at(this.at) ?? null);

  readonly isOpen: boolean = $derived(this.tape !== null || this.loading || this.wanted !== null);
  /** The moment that is asked for, if the recording does not have it. */
  readonly missing: number | null = $derived.by(() => {
    if (this.tape) return this.tape.covers(this.at) ? null : this.at;
    return this.loading ? null : this.wanted;
  });

  /** All that can be replayed. */
  get history(): History | null {
    return this.tape && (this.#around ?? this.tape.history);
  }

  /** Shows the moment `at` of the exporter's recording. `until`: the end of what is of interest. */
  async open(at: number, until: number | undefined, nodes: number): Promise<void> {
    const request = this.#begin(at);
    await this.#recorded.load();
    const { history } = this.#recorded;
    const around = at >= (history.from ?? Infinity) ? history : null;
    const { beforeMs, afterMs } = around ? kPart : kOlder;
    const end = around ? Math.min(at + afterMs, around.to ?? at) : (until ?? at + afterMs);
    const [from, to] = [Math.max(0, Math.min(at - beforeMs, end)), end];
    const step = Math.max(nodes * kStepMsPerNode, (to - from) / kMoments);
    const outcome = await this.#api.recording(from, to, step);
    const tape = outcome.ok ? await Tape.read(outcome.value, step) : null;
    if (request !== this.#request) return;
    const isInGap = around && at <= to;
    if (!tape || !(isInGap || tape.covers(at))) {
      this.tape = null;
      return this.#fail(
        request,
        outcome.ok ? null : `The recording cannot be read: ${outcome.sentence}.`,
      );
    }
    this.#part = { from, to, nodes };
    this.at = Math.min(at, to);
    this.#show(tape, around, this.wanted ?? at, '');
  }

  async openFile(file: Blob & { name: string }): Promise<void> {
    const request = this.#begin(null);
    if (file.size > kFileBytesMax) return this.#fail(request, `${file.name} is over 512 MB.`);
    const text = await textOf(file).catch(() => '');
    const read = await Tape.read(text);
    if (!read)
      return this.#fail(
        request,
        `${file.name} is not a Faultline recording in UTF-8, is damaged, or needs a newer release.`,
      );
    const judged = read.isJudged ? null : await this.#api.judge(file);
    const tape = (judged?.ok && (await Tape.read(judged.value))) || read;
    if (request !== this.#request) return;
    // From its first incident. Its very first moment may know nothing of the cluster.
    const first = [...tape.history.incidents.values()].find(
      (one) => one.has_report && (one.closed_at_ms ?? Infinity) > tape.from,
    );
    this.#show(tape, null, first ? first.started_at_ms - kBeforeMs : tape.to, file.name);
    if (judged && !tape.isJudged) {
      const why = judged.ok ? 'its response cannot be read' : judged.sentence;
      this.error = `There is no timeline, because the exporter could not evaluate this recording from an earlier release: ${why}.`;
    }
  }

  /**
   * Plays the incident that began at `at`, unless the reader wants no motion. Returns where it
   * starts: after the snapshots that still tell of an earlier incident.
   */
  playFrom(at: number): number {
    this.seek(at);
    const isEarlier = () =>
      (this.moment?.snapshot.judgement?.incident?.started_at_ms ?? 0) < at - kBeforeMs;
    for (
      let last = -Infinity;
      isEarlier() && last < this.at && this.at < at + kPart.beforeMs;
      this.step(1)
    )
      last = this.at;
    this.playing = this.tape !== null && !matchMedia('(prefers-reduced-motion: reduce)').matches;
    return this.at;
  }

  close(): void {
    this.#request += 1;
    this.tape = null;
    this.wanted = null;
    this.playing = false;
    this.loading = false;
    this.error = null;
  }

  seek(at: number): void {
    const { from = null, to = null } = this.history ?? {};
    if (from === null || to === null) return;
    const moment = Math.min(
      this.#around ? to : (this.tape?.to ?? to),
      Math.max(from, this.earliest, at),
    );
    if (this.wanted !== null) this.wanted = moment;
    else if (this.#around && (moment < this.#part.from || moment > this.#part.to))
      void this.open(moment, undefined, this.#part.nodes);
    else this.at = moment;
  }

  step(by: 1 | -1): void {
    this.playing = false;
    const next = this.tape?.step(this.at, by) ?? this.at;
    // At the edge of a part, the next snapshot is not known yet.
    this.seek((next - this.at) * by > 0 ? next : this.at + by * 1_000);
  }

  toggle(): void {
    if (!this.playing && this.#isAtEnd()) this.seek(-Infinity);
    this.playing = !this.playing && this.tape !== null;
  }

  setSpeed(speed: number): void {
    this.speed = speed;
  }

  tick(now: number): void {
    const passed = now - this.#tickedAt;
    this.#tickedAt = now;
    if (!this.playing || this.wanted !== null) return;
    if (this.#isAtEnd()) this.playing = false;
    else this.seek(this.at + Math.min(passed, 1_000) * this.speed);
  }

  #isAtEnd(): boolean {
    return this.at >= ((this.#around ?? this.tape)?.to ?? 0);
  }

  #begin(wanted: number | null): number {
    this.loading = true;
    this.wanted = wanted;
    this.error = null;
    return (this.#request += 1);
  }

  #fail(request: number, sentence: string | null): void {
    if (request !== this.#request) return;
    this.loading = this.playing = false;
    this.error = sentence;
  }

  #show(tape: Tape, around: History | null, at: number, source: string): void {
    this.loading = false;
    this.wanted = null;
    this.#around = around;
    this.source = source;
    this.tape = tape;
    this.earliest = 0;
    this.seek(at);
  }
}
