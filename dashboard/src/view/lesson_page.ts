import type { FaultOrder } from '../api/chaos_api';
import type { Counter, CounterAction, CounterResult } from '../api/exporter_api';
import type { Fault, Snapshot, StoryLine } from '../stream/types';
import type { Cut } from './cut_clients';
import type { Place } from './places';
import type { Write } from './write';

/** Opens the chapter `step` and injects its fault. `isRisky`: the fault is meant to lose quorum. */
export interface Injection {
  does: 'inject';
  step: number;
  title: string;
  order: FaultOrder | null;
  isRisky?: boolean;
}

/** What a button of the lesson does. With a `step`, it also opens that chapter. */
export type Action =
  | { does: 'open'; step: number }
  | Injection
  | { does: 'start'; nodes: number[] }
  | { does: 'finish'; nodes: number[]; faults: Fault[] }
  | { does: 'end'; faults: Fault[] }
  | { does: 'press'; node: number; action: CounterAction };

/** Holds the state of the cluster that a chapter explains. */
export interface Seen {
  snapshot: Snapshot;
  /** The nodes that a fault or anything else has stopped, and that can be started. */
  down: number[];
  /** What the exporter has told of the last 15 minutes. */
  story: StoryLine[];
  /** When the last fault that stops a node or cuts the network was ordered. */
  brokenAtMs: number;
  /** A write to the followed table; undefined if it is not known where its replicas are. */
  write: Write | undefined;
  /** What can be cut off; undefined if nothing can. */
  place: Place | undefined;
  /** The longest that chaosd lets a fault last. */
  maxS: number;
  guess: string | undefined;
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
  /** Says what the button waits for. */
  waits?: string;
  /** A lesser link that leaves out what the button leads to. */
  skip?: Offer | undefined;
  /** The answers to its question. */
  choices?: string[];
  points?: [letter: string, claim: string, evidence: string][];
  /** The unanswered read, which shows consistency to be kept and availability to be given up. */
  refusal?: CounterResult;
}

/** The exporter sees the effect of a fault within this time, or it probably never will. */
const kEffectMs = 30_000;

/** Returns `offer`, or while the last fault may yet show what is `awaited`, a wait for that. */
export function afterEffect(seen: Seen, awaited: string, offer: Offer): Omit<Page, 'text'> {
  if (!offer.action || seen.snapshot.timestamp - seen.brokenAtMs > kEffectMs) return offer;
  return { button: `Waiting for ${awaited}…`, action: null, skip: offer };
}
