import type { Capabilities, ChaosReader, ExperimentOrder, FaultKind } from '../api/chaos_api';
import type { Snapshot } from '../stream/types';
import { isRunning } from '../view/run';

const kAfterFailureMs = 3_000;

/** Holds what the page has read from chaosd. It cannot change anything there. */
export class ChaosdState {
  readonly api: ChaosReader;
  capabilities = $state.raw<Capabilities | null>(null);
  /** chaosd lets this browser change nothing. */
  needsToken = $state.raw(false);
  /** Why chaosd refuses every call of this page, as it does under an unknown host name. */
  refusal = $state.raw<string | null>(null);
  /** The id of the experiment that runs, and its definition once chaosd has sent that. */
  running = $state.raw<string | null>(null);
  definition = $state.raw<ExperimentOrder | null>(null);
  /** The run of the exporter during which the capabilities were read. */
  #boot: string | null = null;

  constructor(api: ChaosReader) {
    this.api = api;
  }

  observe({ experiments, sources, boot }: Snapshot): void {
    const running = experiments?.find(isRunning)?.id ?? null;
    if (running !== this.running) void this.#follow(running);
    const responds = sources.some((source) => source.name === 'containers' && source.ok);
    // A new `faultline up` has new tokens.
    if (responds && boot !== this.#boot) void this.loadCapabilities();
    this.#boot = responds ? boot : null;
  }

  supports(kind: FaultKind): boolean {
    const known = this.capabilities?.faults ?? [];
    return known.some((one) => one.kind === kind && one.support !== 'unsupported');
  }

  whyUnsupported(kind: FaultKind): string | null {
    const found = this.capabilities?.faults.find((one) => one.kind === kind);
    return found?.support === 'unsupported' ? `${found.reason}.` : null;
  }

  get maxDurationS(): number {
    return this.capabilities?.max_duration_s ?? Infinity;
  }

  async loadCapabilities(): Promise<void> {
    const outcome = await this.api.capabilities();
    this.needsToken = outcome.ok ? outcome.value.role === 'viewer' : outcome.status === 401;
    const isRefused = !outcome.ok && (outcome.status === 403 || outcome.status === 431);
    this.refusal = isRefused ? `You cannot inject faults here: ${outcome.sentence}.` : null;
    if (outcome.ok) this.capabilities = outcome.value;
    else setTimeout(() => (this.#boot = null), kAfterFailureMs); // The next snapshot asks again.
  }

  async #follow(id: string | null): Promise<void> {
    this.running = id;
    this.definition = null;
    const outcome = id === null ? null : await this.api.experiment(id);
    if (!outcome?.ok || id !== this.running) return;
    const { definition, steps } = outcome.value;
    this.definition = definition && { ...definition, steps: steps ?? definition.steps };
  }
}
