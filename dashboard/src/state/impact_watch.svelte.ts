import type { Outcome } from '../api/call';
import type { ExporterApi, Impact, ImpactQuestion } from '../api/exporter_api';

const kAgainMs = 2_000;

/**
 * The exporter's answer to a question, asked again for as long as a component lives. Create it
 * while the component starts.
 */
export class ImpactWatch {
  #outcome = $state.raw<Outcome<Impact> | null>(null);

  constructor(api: ExporterApi, question: () => ImpactQuestion | null) {
    // As text, so that an equal question is not a new one.
    const text = $derived(JSON.stringify(question()));
    $effect(() => {
      const asked = JSON.parse(text) as ImpactQuestion | null;
      if (!asked) return;
      let isCurrent = true;
      let timer: ReturnType<typeof setTimeout> | undefined;
      const ask = async () => {
        const outcome = await api.impact(asked);
        if (!isCurrent) return;
        this.#outcome = outcome;
        timer = setTimeout(ask, kAgainMs);
      };
      void ask();
      return () => {
        isCurrent = false;
        clearTimeout(timer);
        this.#outcome = null;
      };
    });
  }

  /** null until this question has an answer: that of the last one would be wrong. */
  get outcome(): Outcome<Impact> | null {
    return this.#outcome;
  }
  get impact(): Impact | null {
    return this.#outcome?.ok ? this.#outcome.value : null;
  }
}
