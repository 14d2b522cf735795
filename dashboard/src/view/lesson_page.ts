import type { Counter, CounterAction, CounterResult } from '../api/exporter_api';
import type { Fault, Snapshot } from '../stream/types';
import type { Cut } from './cut_clients';
import type { LeaveDead } from './leave_dead';
import type { Place } from './places';
import type { Write } from './write';

/** The lesson's chapters, by the step that chaosd keeps. At `none`, no chapter is open. */
export const kStep = { none: 1, write: 2, lose: 3, cut: 4, rebuild: 5 } as const;

/** What a button of the lesson does. With a `step`, it also opens that chapter. */
export type Action =
  | { does: 'open'; step: number }
  | { does: 'kill'; step: number; nodes: number[] }
  | { does: 'cut'; step: number; place: Place }
  | { does: 'start' | 'finish'; nodes: number[] }
  | { does: 'end'; faults: Fault[] }
  | { does: 'press'; node: number; action: CounterAction };

/** Holds what this browser tab has seen of the open chapter. */
export interface Notes {
  /** When the chapter was opened, by the exporter's clock. */
  sinceMs: number;
  /** The chapter has made its point, so a healthy cluster leads on to the next one. */
  isDone: boolean;
  guess: string;
}

/** Holds the state of the cluster that a chapter explains. */
export interface Seen extends Partial<Notes> {
  snapshot: Snapshot;
  /** The nodes that a fault or anything else has stopped, and that can be started. */
  down: number[];
  /** A write to the followed table; undefined if it is not known where its replicas are. */
  write: Write | undefined;
  /** What can be cut off; undefined if nothing can. */
  place: Place | undefined;
  leaveDead: LeaveDead;
  /** undefined while it is being read; null if there is none that can be used. */
  counter: Counter | null | undefined;
  /** The last write to the counter in this chapter. */
  added: CounterResult | undefined;
  cut: Cut | null;
  results: CounterResult[];
}

/** A chapter's one button. It has no action while the lesson waits for the cluster. */
export interface Offer {
  button: string;
  action: Action | null;
}

/** What the open chapter says. */
export interface Page extends Offer {
  /** Its paragraphs. Words between asterisks are stressed. */
  text: string[];
  isDone?: boolean;
  /** The answers to its question. */
  choices?: string[];
  points?: [letter: string, claim: string, evidence: string][];
  /** The unanswered read, which shows consistency to be kept and availability to be given up. */
  refusal?: CounterResult;
}
