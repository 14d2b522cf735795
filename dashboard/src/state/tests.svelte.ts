import type { ChaosApi, ExperimentOrder } from '../api/chaos_api';
import type { ExporterApi, ReportEntry } from '../api/exporter_api';
import type { Scenario } from '../view/scenarios';

const kSavedMax = 10;

function scenarioOf(order: ExperimentOrder): Scenario {
  return { title: order.name, teaches: order.hypothesis ?? '', order };
}

/** What the tab Tests shows: the scenarios, their reports, and which scenario is chosen. */
export class Tests {
  /** The latest first; null: not read yet. */
  reports = $state.raw<ReportEntry[] | null>(null);
  problem = $state.raw<string | null>(null);
  /** The scenarios that chaosd has run. */
  saved = $state.raw<Scenario[]>([]);
  /** The name of the scenario that the user chose. */
  chosen = $state.raw<string | null>(null);
  /** What the main area shows. */
  pane = $state.raw<'scenario' | 'reports' | 'by_hand'>('scenario');
  /** The faults that were made by hand are to be downloaded as soon as their scenario is complete. */
  wantsFile = $state.raw(false);
  /** The reports whose faults that scenario repeats; null: the latest. */
  included = $state.raw<string[] | null>(null);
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
      .filter((order) => order === orders.findLast(({ name }) => name === order.name))
      .map(scenarioOf);
  }

  /** Shows the scenario of this name. */
  choose(name: string): void {
    this.chosen = name;
    this.pane = 'scenario';
  }

  /** Shows the scenario of a run that was just ordered, before the stream tells of that run. */
  follow(order: ExperimentOrder): void {
    this.saved = [...this.saved.filter(({ title }) => title !== order.name), scenarioOf(order)];
    this.choose(order.name);
  }

  reportsOf({ order }: Scenario): ReportEntry[] {
    return this.reports?.filter((report) => report.experiment === order.name) ?? [];
  }
}
