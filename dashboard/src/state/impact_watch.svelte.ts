import type { Outcome } from '../api/call';
import type { ExporterApi, Impact, ImpactQuestion } from '../api/exporter_api';

const kAgainMs = 2_000;

/**
 * The exporter's answer to a question. Unless `once` is set, it is asked again for as long as a
 * component lives. Create it while the component starts.
 */
export class ImpactWatch {
  /** null until this question has an answer: that of the last one would be wrong. */
  outcome = $state.raw<Outcome<Impact> | null>(null);
  /** There is only the forecast yet, and the answer may still become yes. */
  checking = $state.raw(false);
  #round = $state.raw(0);

  constructor(api: ExporterApi, question: () => ImpactQuestion | null, once = false) {
    // As text, so that an equal question is not a new one.
    const text = $derived(JSON.stringify(question()));
    $effect(() => {
      const asked = JSON.parse(text) as ImpactQuestion | null;
      if (!asked) return;
      void this.#round;
      let isCurrent = true;
      let timer: ReturnType<typeof setTimeout> | undefined;
      // A yes takes seconds, so the first answer is not waited for: it has the forecast.
      const ask = async (isFirst = false) => {
        const outcome = await api.impact(asked, !isFirst && !asked.forecast);
        if (!isCurrent) return;
        this.outcome = outcome;
        const { pending, answer } = outcome.ok ? outcome.value : {};
        this.checking = isFirst && pending === true && answer === 'cannot_tell';
        if (this.checking || !once) timer = setTimeout(ask, this.checking ? 0 : kAgainMs);
      };
      void ask(true);
      return () => {
        isCurrent = false;
        clearTimeout(timer);
        this.outcome = null;
      };
    });
  }

  askAgain(): void {
    this.#round += 1;
  }

  get impact(): Impact | null {
    return this.outcome?.ok ? this.outcome.value : null;
  }
}
