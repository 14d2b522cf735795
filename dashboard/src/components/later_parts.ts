// The components of the second script. Neither the first picture nor a report may need them.
export { default as BreakPanel } from './BreakPanel.svelte';
export { Lesson } from '../state/lesson.svelte';
export { default as LessonCard } from './lesson/LessonCard.svelte';
export { default as SideClients } from './lesson/SideClients.svelte';
export { default as MapMenu } from './MapMenu.svelte';
export { default as NextAction } from './NextAction.svelte';
export { default as RestartPlan } from './RestartPlan.svelte';
export { default as ScenarioList } from './tests/ScenarioList.svelte';
export { default as Suggestions } from './Suggestions.svelte';
export { default as SurvivalTable } from './SurvivalTable.svelte';
export { default as TestsView } from './tests/TestsView.svelte';
