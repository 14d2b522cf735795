import type { Capabilities, ExperimentOrder } from '../api/chaos_api';
import type { History } from '../stream/history';
import { loadOf } from '../stream/load';
import type { Fault, Ranges, Snapshot } from '../stream/types';
import { incidentAt, incidentsOf, type Incident } from './incident';
import { runOf, type Run } from './run';
import { isOpen } from './words';

/**
 * The cluster at a moment, and the history around it: live, replayed from the recorder, or from a
 * file. Everything on the page is drawn from it.
 */
export interface Scene {
  snapshot: Snapshot;
  ranges: Ranges | null;
  history: History;
  /** The moment. Live, it moves between two snapshots. */
  now: number;
  /** It is replayed, so the history also has what came later. */
  past: boolean;
  /** The current incident, or else the last one. */
  incident: Incident | null;
  /** The run of a scenario that goes on, or that the incident belongs to. */
  run: Run | null;
}

type Given = Pick<Scene, 'snapshot' | 'ranges' | 'history' | 'now' | 'past'>;

/** `definition`: of the experiment that runs, if it is known. */
export function sceneOf(given: Given, definition: ExperimentOrder | null = null): Scene {
  const { history, now, past } = given;
  const incident = incidentAt(incidentsOf(history, past ? (history.to ?? now) : now), now);
  return { ...given, incident, run: runOf({ ...given, incident }, definition) };
}

export function isActive({ incident, now }: Scene): boolean {
  return incident !== null && (incident.end === null || incident.end > now);
}

/** The share of writes, or statements, that fail, in percent; null if it is not known. */
export function failingNow({ snapshot, history, now }: Scene): number | null {
  const { failing } = loadOf(snapshot);
  return failing === 0 ? (history.column('failing')[history.rowAt(now)] ?? 0) : failing;
}

/** Open at the moment of the scene, by their planned end. */
export function openFaults({ snapshot }: Scene): Fault[] {
  return snapshot.faults.filter(isOpen).sort((a, b) => a.expires_at_ms - b.expires_at_ms);
}

/** There is no chaosd: the page can only watch. */
export function isWatchOnly(snapshot: Snapshot): boolean {
  return !snapshot.sources.some((source) => source.name === 'containers');
}

/** Why chaosd cannot inject faults now; null if it can. */
export function whyNoFaults(
  snapshot: Snapshot | null,
  capabilities: Capabilities | null,
): string | null {
  const source = snapshot?.sources.find((one) => one.name === 'containers');
  if (!source) return 'The exporter is not connected to chaosd, so nothing can be broken here.';
  if (!source.ok || source.stale) {
    const why = source.error === '' ? '' : ` (${source.error})`;
    return `chaosd does not respond${why}, so nothing can be broken now.`;
  }
  if (capabilities?.lever_engaged) return 'The safety lever is engaged: chaosd refuses new faults.';
  if (capabilities && capabilities.mode !== 'normal')
    return `chaosd is in mode ${capabilities.mode} and refuses new faults.`;
  return null;
}
