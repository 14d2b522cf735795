import type { ChaosReader } from '../api/chaos_api';
import type { ExporterApi, ReportEntry } from '../api/exporter_api';
import type { Scenario } from '../view/scenarios';

const kSavedMax = 10;

/** Holds the scenarios and reports that the tab Tests has read. */
export class Tests {
  /** The latest first; null: not read yet. */
  reports = $state.raw<ReportEntry[] | null>(null);
  problem = $state.raw<string | null>(null);
  /** The scenarios that chaosd has run. */
  saved = $state.raw<Scenario[]>([]);
  /** The faults that were made by hand are to be downloaded as soon as their scenario is complete. */
  wantsFile = $state.raw(false);
  readonly #exporter: ExporterApi;
  readonly #chaos: ChaosReader;

  constructor(exporter: ExporterApi, chaos: ChaosReader) {
    this.#exporter = exporter;
    this.#chaos = chaos;
  }

  async loadReports(): Promise<void> {
    const outcome = await this.#exporter.reports();
    if (outcome.ok) this.reports = outcome.value.reports;
    this.problem = outcome.ok ? null : `Reports cannot be read: ${outcome.sentence}.`;
  }

  async loadSaved(): Promise<void> {
    const known = await this.#chaos.experiments();
    if (!known.ok) return;
    const records = await Promise.all(
      known.value.experiments.slice(-kSavedMax).map((one) => this.#chaos.experiment(one.id)),
    );
    const orders = records.flatMap((record) => (record.ok && record.value.definition) || []);
    this.saved = orders
      .filter((order) => order === orders.findLast(({ name }) => name === order.name))
      .map((order) => ({ title: order.name, teaches: order.hypothesis ?? '', order }));
  }

  reportsOf({ order }: Scenario): ReportEntry[] {
    return this.reports?.filter((report) => report.experiment === order.name) ?? [];
  }
}
