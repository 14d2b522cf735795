// The components of the second script. Neither the first picture nor a report may need them.
export { default as AskPanel } from './panels/AskPanel.svelte';
export { default as BreakPanel } from './panels/BreakPanel.svelte';
export { Lesson } from '../state/lesson.svelte';
export { default as LessonCard } from './lesson/LessonCard.svelte';
export { default as CounterClients } from './lesson/CounterClients.svelte';
export { default as Disc } from './lesson/Disc.svelte';
export { default as OneTable } from './lesson/OneTable.svelte';
export { default as TripWires } from './lesson/TripWires.svelte';
export { default as MapMenu } from './cluster/MapMenu.svelte';
export { default as NextAction } from './operate/NextAction.svelte';
export { default as RestartPlan } from './operate/RestartPlan.svelte';
export { default as ScenarioList } from './tests/ScenarioList.svelte';
export { default as Suggestions } from './panels/Suggestions.svelte';
export { default as SurvivalTable } from './operate/SurvivalTable.svelte';
export { default as TestsView } from './tests/TestsView.svelte';
