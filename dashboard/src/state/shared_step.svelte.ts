import type { Outcome } from '../api/call';
import type { LessonRecord } from '../api/chaos_api';
import type { Controls } from './controls.svelte';

/** chaosd keeps a chapter open this much longer than its fault, and then begins the lesson anew. */
const kKeepS = { more: 600, most: 86_400 };
const kConflict = 409;

/** Holds the lesson's step, which chaosd keeps so that all browsers show the same. */
export class SharedStep {
  /** null until chaosd has answered. */
  record = $state.raw<LessonRecord | null>(null);
  /** Why the last call failed; null if it succeeded. */
  failure = $state.raw<string | null>(null);

  /** Opens a step whose fault lasts for `faultS`. Returns false if another browser was faster. */
  async move(controls: Controls, step: number, faultS = 1_200): Promise<boolean> {
    const keepS = Math.min(faultS + kKeepS.more, kKeepS.most);
    const order = { revision: this.record?.revision ?? 0, step, duration_s: keepS };
    const outcome = await this.take(controls.api.changeLesson(order));
    if (outcome.ok) return true;
    await this.take(controls.api.lesson());
    const sentence = `The lesson cannot continue: ${outcome.sentence}`;
    return outcome.status !== kConflict && controls.fail(sentence);
  }

  /** Keeps an answer unless a newer one overtook it. Only a restart of chaosd lowers a revision. */
  async take(call: Promise<Outcome<LessonRecord>>): Promise<Outcome<LessonRecord>> {
    const [before, outcome] = [this.record, await call];
    this.failure = outcome.ok ? null : outcome.sentence;
    const isNewer = outcome.ok && outcome.value.revision > (this.record?.revision ?? 0);
    if (outcome.ok && (isNewer || this.record === before)) this.record = outcome.value;
    return outcome;
  }
}
