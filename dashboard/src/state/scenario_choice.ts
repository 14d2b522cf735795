// Which scenarios the page offers. This is apart from the Desk, so that the first script lacks them.
import { inOrder, isSameTest, kScenarios, whyNotHere, type Scenario } from '../view/scenarios';
import type { Desk } from './desk.svelte';

/** Says why a scenario cannot run on this cluster; null if it can. */
export function whyNotOn({ chaosd, cluster }: Desk, scenario: Scenario): string | null {
  return whyNotHere(scenario, chaosd.capabilities, Boolean(cluster.snapshot?.alerts));
}

/** Returns the scenarios that ship with Faultline, and the others that chaosd has run. */
export function scenariosOf(desk: Desk): Scenario[] {
  const others = desk.tests.saved.filter(
    (one) => !kScenarios.some(({ title }) => title === one.title),
  );
  return inOrder([...kScenarios, ...others], (one) => whyNotOn(desk, one));
}

/** Returns the scenario that the tab Tests shows, if it shows one. */
export function shownScenario(desk: Desk): Scenario | undefined {
  const { tests, testRun, view } = desk;
  if (view.pane !== 'scenario') return undefined;
  const all = scenariosOf(desk);
  const name = testRun?.experiment.name;
  if (name === undefined) return all.find(({ title }) => title === view.scenario) ?? all[0];
  // An edited copy may have kept the title of a shipped scenario.
  const [shipped, ran] = [kScenarios, tests.saved].map((some) =>
    some.find(({ title }) => title === name),
  );
  if (shipped && (!ran || isSameTest(shipped.order, ran.order))) return shipped;
  return ran ?? { title: name, teaches: '', order: { name, steps: [] } };
}
