import type { FaultKind } from '../api/chaos_api';
import { kFaults } from './catalogue';

const kPanes = ['scenario', 'reports', 'manual'] as const;
const kPanels = ['story', 'break', 'ask', 'node', 'help'] as const;
export const kTabs = ['cluster', 'operate', 'tests'] as const;

/** What the main area shows. */
export type Tab = (typeof kTabs)[number];

/** What the right column shows. */
export type Panel = (typeof kPanels)[number];

/** The part of the page's state that its address keeps. */
export interface View {
  tab: Tab;
  panel: Panel;
  /** Node ids: of the open node or zone, or those that were chosen. */
  nodes: number[];
  /** The fault that "Break…" offers. */
  fault: FaultKind;
  /** What the tab Tests shows. */
  pane: (typeof kPanes)[number];
  /** The name of the chosen scenario. */
  scenario: string | null;
  /** The reports whose manual faults are shown as a scenario; null: the latest. */
  reports: string[] | null;
  /** The moment that is replayed; null: live. */
  at: number | null;
  /** The part of time that the axis shows; null: chosen by the page. */
  span: { from: number; to: number } | null;
  wall: boolean;
  /** The grid of ranges in place of the map. */
  grid: boolean;
  /** The table that the map follows; null: chosen by the page. */
  follow: string | null;
}

export const kStartView: View = readAddress('');

export function readAddress(search: string): View {
  const query = new URLSearchParams(search);
  const time = (name: string) => {
    const value = Number(query.get(name) ?? NaN);
    return Number.isFinite(value) && value > 0 ? value : null;
  };
  const nodes = (query.get('nodes') ?? '')
    .split(',')
    .map(Number)
    .filter((id) => Number.isInteger(id) && id > 0);
  const panel = kPanels.find((one) => one === query.get('panel'));
  const [from, to] = [time('from'), time('to')];
  const needsNodes = panel === 'node' && nodes.length === 0;
  return {
    tab: kTabs.find((one) => one === query.get('tab')) ?? 'cluster',
    panel: panel && !needsNodes ? panel : 'story',
    nodes,
    fault: kFaults.find(({ kind }) => kind === query.get('fault'))?.kind ?? 'kill',
    pane: kPanes.find((one) => one === query.get('pane')) ?? 'scenario',
    scenario: query.get('scenario'),
    reports: query.get('reports')?.split(',').filter(Boolean) ?? null,
    at: time('at'),
    span: from !== null && to !== null && from < to ? { from, to } : null,
    wall: query.get('mode') === 'wall',
    grid: query.get('view') === 'ranges',
    follow: query.get('follow'),
  };
}

/** Returns the view without what the page cannot offer, and without choices that it does not show. */
export function shownView(view: View, canAct: boolean): View {
  const panel = view.panel === 'break' && !canAct ? 'story' : view.panel;
  const pane = view.tab !== 'tests' ? 'scenario' : view.pane === 'manual' && !canAct ? 'reports' : view.pane;
  return {
    ...{ ...view, panel, pane },
    ...(panel === 'story' && { nodes: kStartView.nodes }),
    ...(panel !== 'break' && { fault: kStartView.fault }),
    ...((view.tab !== 'tests' || pane !== 'scenario') && { scenario: null }),
    ...(pane !== 'manual' && { reports: null }),
  };
}

/** Returns whether the address asks for a tab, or for something that only the tab Cluster has. */
export function choosesTab(search: string): boolean {
  const query = new URLSearchParams(search);
  return ['tab', 'view', 'follow', 'mode', 'at'].some((name) => query.has(name));
}

/** The query for `view`; other parameters of the address stay. `home` is the page's default tab. */
export function writeAddress(view: View, search: string, home: Tab = 'cluster'): string {
  const query = new URLSearchParams(search);
  const set = (name: string, value: string | null) => {
    if (value === null) query.delete(name);
    else query.set(name, value);
  };
  set('tab', view.tab === 'cluster' && home === 'cluster' ? null : view.tab);
  set('panel', view.panel === 'story' ? null : view.panel);
  set('nodes', view.nodes.length > 0 ? view.nodes.join() : null);
  set('fault', view.fault === 'kill' ? null : view.fault);
  set('pane', view.pane === 'scenario' ? null : view.pane);
  set('scenario', view.scenario);
  set('reports', view.reports?.join() ?? null);
  set('at', view.at === null ? null : String(Math.round(view.at)));
  set('from', view.span ? String(Math.round(view.span.from)) : null);
  set('to', view.span ? String(Math.round(view.span.to)) : null);
  set('mode', view.wall ? 'wall' : null);
  set('view', view.grid ? 'ranges' : null);
  set('follow', view.follow);
  const text = query.toString().replaceAll('%2C', ',');
  return text === '' ? '' : `?${text}`;
}
