import type { Counter, CounterResult } from '../api/exporter_api';
import type { Snapshot } from '../stream/types';
import type { Cut } from './cut_clients';
import type { LeaveDead } from './leave_dead';
import type { Refill } from './lesson_refill';
import type { Action, Progress } from './lesson_steps';
import type { TableLook } from './tables';
import type { Write } from './write';

/** One line of a list: its letter or number, its claim, and the evidence. */
export type Point = [mark: string, claim: string, evidence: string];

/** Holds what this browser has seen of the lesson, and what its reader has guessed. */
export interface Notes {
  /** By step, the chosen answer; empty if the question was skipped. */
  guesses: Record<number, string>;
  /** By step, its line of the recap. */
  findings: Record<number, [claim: string, evidence: string]>;
  /** The killed nodes whose copies were rebuilt elsewhere, and how many they had. */
  emptied: { nodes: number[]; had: number } | null;
}

/** Holds the state of the cluster and of the lesson that a step explains. */
export interface Seen extends Progress, Partial<Notes> {
  snapshot: Snapshot;
  table: TableLook;
  /** One write for each side of a partition, and the first of them. */
  writes: Write[];
  write: Write;
  canCut: boolean;
  leaveDead: LeaveDead;
  /** The table that the lesson is about; null before its first click. */
  subject: TableLook | null;
  refill: Refill | null;
  /** undefined while it is being read; null if there is none that can be used. */
  counter: Counter | null | undefined;
  cut: Cut | null;
  results: CounterResult[];
}

/** A text, with the words that matter most in the middle. */
export type Text = [before: string, point?: string, after?: string];

/** The content of one step. It has no action until the map shows what the step teaches. */
export interface Page {
  title: string;
  text: Text;
  button: string;
  action: Action | null;
  /** Orders the pages of one step. A page without it may come and go at any time. */
  rank?: number;
  /** The answers to its question. */
  choices?: string[];
  points?: Point[];
  /** What the recap will say of this step. */
  finding?: Notes['findings'][number];
  /** The clients' buttons wait. */
  locksClients?: boolean;
  /** The results that show consistency to be kept, and availability to be given up. */
  evidence?: { kept?: CounterResult | undefined; givenUp?: CounterResult | undefined };
}

/** What a step says. Its title and its button are the usual ones unless they are given. */
export type Said = Pick<Page, 'text'> & Partial<Page>;

/** While the banner says that clients suffer, or may, the lesson gives no good news. */
export function isCalm({ judgement }: Snapshot): boolean {
  return judgement !== undefined && judgement?.headline.tone !== 'hurt';
}

/** A page is kept for at most this long after the picture has stopped showing it. */
const kHeldMsMax = 20_000;

/** Keeps a step's text from going back while readings waver, as they do whenever a lease moves. */
export class ForwardOnly {
  #held: { situation: string; page: Page; atMs: number } | null = null;

  /** Returns the page to show. A new `situation`, such as one more node down, begins anew. */
  follow(page: Page, situation: string, nowMs: number): Page {
    if (page.rank === undefined) return page;
    const held = this.#held;
    const isHeld = held?.situation === situation && nowMs - held.atMs < kHeldMsMax;
    if (isHeld && page.rank < (held.page.rank ?? 0)) {
      const does = held.page.action?.does;
      return does === 'kill' || does === 'cut' ? { ...held.page, action: null } : held.page;
    }
    this.#held = { situation, page, atMs: nowMs };
    return page;
  }
}
