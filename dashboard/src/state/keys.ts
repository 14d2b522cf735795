import { tick } from 'svelte';
import type { Tab } from '../view/address';
import type { Desk } from './desk.svelte';

interface Key {
  /** As in KeyboardEvent.key. */
  keys: string[];
  name: string;
  does: string;
  /** Whether it does anything on this page; always, if omitted. */
  works?: (desk: Desk) => boolean;
  /** It opens or closes a panel. The focus follows. */
  panel?: boolean;
  run: (desk: Desk, key: string) => void;
}

const hasServer = (desk: Desk) => !desk.offline;

/** One list for the keyboard and for its help. */
const kKeys: Key[] = [
  {
    keys: ['b'],
    name: 'B',
    does: 'Break something',
    works: (desk) => desk.controls !== null,
    panel: true,
    run: (desk) => desk.toggle('break'),
  },
  {
    keys: ['b'],
    name: 'B',
    does: 'Ask which nodes are safe to stop',
    works: (desk) => hasServer(desk) && !desk.controls,
    panel: true,
    run: (desk) => desk.toggle('ask'),
  },
  {
    keys: ['H'],
    name: 'Shift H',
    does: 'Heal everything',
    works: (desk) => desk.controls !== null,
    run: (desk) => void desk.controls?.healAll(),
  },
  {
    keys: ['n'],
    name: 'N',
    does: 'Go to the lesson’s next button',
    works: (desk) => desk.hasLesson,
    run: (desk) => {
      desk.openLesson();
      void tick().then(() => document.getElementById('lesson-next')?.focus());
    },
  },
  { keys: ['c'], name: 'C', does: 'Cluster', run: (desk) => desk.openTab('cluster') },
  { keys: ['o'], name: 'O', does: 'Operate', run: (desk) => toggleTab(desk, 'operate') },
  {
    keys: ['s', 'r'],
    name: 'S, R',
    does: 'Tests: scenarios and reports',
    works: hasServer,
    run: (desk) => toggleTab(desk, 'tests'),
  },
  {
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9'],
    name: '1 … 9',
    does: 'Open this node',
    panel: true,
    run: (desk, key) => {
      const id = Number(key);
      if (desk.scene?.snapshot.nodes.some((node) => node.node_id === id)) desk.open('node', [id]);
    },
  },
  {
    keys: ['ArrowLeft', 'ArrowRight'],
    name: '← →',
    does: 'In a replay: one step back or forward. Live: look back',
    run: (desk, key) => {
      if (desk.replay.tape) desk.replay.step(key === 'ArrowLeft' ? -1 : 1);
      else if (key === 'ArrowLeft') desk.moveTo(desk.cluster.serverNow - 1_000);
    },
  },
  {
    keys: [' '],
    name: 'Space',
    does: 'Play or pause a replay',
    run: (desk) => desk.replay.toggle(),
  },
  {
    keys: ['l'],
    name: 'L',
    does: 'Back to live',
    works: hasServer,
    run: (desk) => desk.backToLive(),
  },
  {
    keys: ['m'],
    name: 'M',
    does: 'Map or ranges',
    run: (desk) => desk.show({ tab: 'cluster', grid: !desk.view.grid }),
  },
  { keys: ['0'], name: '0', does: 'Zoom out', run: (desk) => desk.show({ span: null }) },
  {
    keys: ['w'],
    name: 'W',
    does: 'Wall display',
    run: (desk) => desk.show({ wall: !desk.view.wall }),
  },
  {
    keys: ['f'],
    name: 'F',
    does: 'Full screen',
    run: toggleFullScreen,
  },
  { keys: ['t'], name: 'T', does: 'Change the theme', run: (desk) => desk.preferences.nextTheme() },
  {
    keys: ['?'],
    name: '?',
    does: 'This list',
    panel: true,
    run: (desk) => desk.toggle('help'),
  },
  {
    keys: ['Escape'],
    name: 'Esc',
    does: 'Close the panel, or go back to Cluster',
    panel: true,
    run: (desk) => desk.openTab(desk.view.panel === 'story' ? 'cluster' : desk.view.tab),
  },
];

/** The key of the tab that is shown leads back to Cluster. */
function toggleTab(desk: Desk, tab: Tab): void {
  desk.openTab(desk.view.tab === tab ? 'cluster' : tab);
}

export function toggleFullScreen(): void {
  void (document.fullscreenElement
    ? document.exitFullscreen()
    : document.documentElement.requestFullscreen());
}

export function keysFor(desk: Desk): Key[] {
  return kKeys.filter((key) => key.works?.(desk) ?? true);
}

/** Keys that an element with the focus uses itself. */
function isUsed(event: KeyboardEvent): boolean {
  const element = event.target instanceof Element ? event.target : null;
  if (element?.closest('dialog, [role=dialog]')) return true;
  if (event.key === 'Escape') return false;
  if (element?.closest('[type=range], [type=radio]'))
    return event.key.startsWith('Arrow') || (event.key === ' ' && element.matches('[type=radio]'));
  if (element?.closest('input:not([type=file]), select, textarea')) return true;
  return event.key === ' ' && element?.closest('button, a, summary, input') != null;
}

/** `focusPanel` is called after a key has opened or closed a panel. */
export function act(event: KeyboardEvent, desk: Desk, focusPanel: () => void): void {
  if (event.ctrlKey || event.metaKey || event.altKey || isUsed(event)) return;
  const found = keysFor(desk).find((one) => one.keys.includes(event.key));
  if (!found) return;
  event.preventDefault();
  found.run(desk, event.key);
  if (found.panel) focusPanel();
}
