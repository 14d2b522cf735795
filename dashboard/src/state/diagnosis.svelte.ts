import type { ExporterApi } from '../api/exporter_api';
import { isObject } from '../stream/conform';
import type { FeedStatus } from '../stream/feed';

const kNoWebSocket =
  'The exporter responds, but its WebSocket does not get through. Let your proxy forward the headers `Upgrade` and `Connection` for `/ws`.';

/** Finds out why the stream does not open. A browser does not tell that of a WebSocket. */
export class Diagnosis {
  readonly #api: Pick<ExporterApi, 'admits'>;
  /** null: none is known, or the exporter does not respond. */
  cause = $state.raw<string | null>(null);
  /** How often in a row the exporter has admitted this page. Once, it may only just have started. */
  #admittedCount = 0;
  #turn = 0;

  constructor(api: Pick<ExporterApi, 'admits'>) {
    this.#api = api;
  }

  async observe({ phase }: FeedStatus): Promise<void> {
    if (phase === 'connecting') return;
    const turn = (this.#turn += 1);
    const outcome = phase === 'live' ? null : await this.#api.admits();
    if (turn !== this.#turn) return;
    this.#admittedCount = outcome?.ok ? this.#admittedCount + 1 : 0;
    if (!outcome || outcome.ok) {
      this.cause = this.#admittedCount > 1 ? kNoWebSocket : null;
      return;
    }
    const { body, status, sentence } = outcome;
    const isExplained = isObject(body) && body['detail'] && body['code'] !== 'unavailable';
    // A flag is code, so that it is copied without the full stop.
    const refusal = `The connection was refused (${status}): ${sentence.replace(/--\S+/, '`$&`')}.`;
    this.cause = isExplained ? refusal : null;
  }
}
