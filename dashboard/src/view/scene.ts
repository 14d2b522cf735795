import type { Capabilities, ExperimentOrder } from '../api/chaos_api';
import type { History } from '../stream/history';
import type { Fault, Incident, Maintenance, Ranges, Snapshot } from '../stream/types';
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
  /** The same as of the end of the history. */
  whole: Incident | null;
  /** The run of a scenario that goes on, or that the incident belongs to. */
  run: Run | null;
  /** The maintenance, while the axis and the story are about it and not about the incident. */
  maintenance: Maintenance | null;
}

type Given = Pick<Scene, 'snapshot' | 'ranges' | 'history' | 'now' | 'past'>;

/** `definition`: of the experiment that runs, if it is known. */
export function sceneOf(given: Given, definition: ExperimentOrder | null = null): Scene {
  const incident = given.snapshot.judgement?.incident ?? null;
  const whole = incident && (given.history.incidents.get(incident.id) ?? incident);
  const told = given.snapshot.judgement?.maintenance;
  const maintenance = told?.is_main_story ? told : null;
  return { ...given, incident, whole, maintenance, run: runOf(given, definition) };
}

/** From where the axis and the story count their seconds. */
export function zeroOf({ maintenance, incident }: Scene): number | undefined {
  return (maintenance ?? incident)?.started_at_ms;
}

/** In a replay, also what comes later. */
export function wholeMaintenance({ snapshot, history, past }: Scene): Maintenance | null {
  const told = snapshot.judgement?.maintenance ?? null;
  return (past && told && history.maintenances.get(told.started_at_ms)) || told;
}

/** Returns whether a fault or a run is part of the incident. Earlier releases reported only those. */
export function isPlanned(incident: Incident): boolean {
  return incident.has_report && !incident.unplanned;
}

/** Returns the id of the incident if its faults were injected by hand, so that they can be saved. */
export function idByHand({ incident, run }: Scene): string | null {
  return incident && isPlanned(incident) && !incident.of_run && !run ? incident.id : null;
}

/** Returns whether the incident is that of a run which has no result yet. */
export function isBeingJudged(incident: Incident | null | undefined): boolean {
  return incident?.closed_at_ms === null && incident.of_run === true;
}

export function isActive({ incident }: Scene): boolean {
  return incident?.closed_at_ms === null;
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
  if (!source) return 'The exporter is not connected to chaosd, so you cannot inject faults here.';
  if (!source.ok || source.stale) {
    const why = source.error === '' ? '' : ` (${source.error})`;
    return `chaosd does not respond${why}, so you cannot inject or heal faults right now. Check that faultline-chaosd is running.`;
  }
  if (capabilities?.lever_engaged)
    return 'The emergency stop is engaged: chaosd refuses new faults.';
  if (capabilities && capabilities.mode !== 'normal')
    return `chaosd is in mode ${capabilities.mode} and refuses new faults.`;
  return null;
}
