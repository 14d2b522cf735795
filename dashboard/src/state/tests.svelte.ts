import type { ChaosApi } from '../api/chaos_api';
import type { ExporterApi, ReportEntry } from '../api/exporter_api';
import { kScenarios, type Scenario } from '../view/scenarios';

const kSavedMax = 10;

/** What the tab Tests shows: the scenarios, their reports, and which scenario is chosen. */
export class Tests {
  /** The latest first; null: not read yet. */
  reports = $state.raw<ReportEntry[] | null>(null);
  problem = $state.raw<string | null>(null);
  /** The scenarios that chaosd has run, apart from those that ship with Faultline. */
  saved = $state.raw<Scenario[]>([]);
  /** The name of the scenario that the user chose. */
  chosen = $state.raw<string | null>(null);
  readonly #exporter: ExporterApi;
  readonly #chaos: ChaosApi;

  constructor(exporter: ExporterApi, chaos: ChaosApi) {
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
      .filter(({ name }) => !kScenarios.some((one) => one.order.name === name))
      .filter((order) => order === orders.findLast(({ name }) => name === order.name))
      .map((order) => ({ title: order.name, teaches: order.hypothesis ?? '', order }));
  }

  lastReportOf({ order }: Scenario): ReportEntry | undefined {
    return this.reports?.find((report) => report.experiment === order.name);
  }
}
