import type { FeedStatus } from '../stream/feed';
import type { Snapshot } from '../stream/types';
import { countdown, dayAndTime, duration } from './format';
import { kUnsure, type Headline } from './headline';

export interface Contact {
  status: FeedStatus;
  everConnected: boolean;
  /** How old the last snapshot is; null: there is none. */
  dataAgeMs: number | null;
  /** Until the next attempt to connect; null: it is connected, or just connecting. */
  retryInMs: number | null;
}

/** Until the recording has been read. */
export const kOpening: Headline = {
  ...kUnsure,
  title: 'Opening the recording',
  text: 'The replay starts in a moment.',
};

/** For a moment that the recording does not have. `hasOther`: another moment is shown instead. */
export function notRecorded(at: number, hasOther: boolean): Headline {
  const text = hasOther
    ? 'The exporter was not recording then. Everything below shows the nearest known state.'
    : 'The exporter was not recording then, or no longer keeps that time.';
  return { ...kUnsure, title: `There is no recording of ${dayAndTime(at)}`, text };
}

/** For a moment of which it is not known whether it was recorded. The time bar says why. */
export const kNotRead: Headline = {
  ...kUnsure,
  title: 'The recording cannot be read',
  text: 'Reload the page to try again.',
};

/** Instead of the sentence about the cluster, while the page has no current data for `cause`. */
export function contactHeadline(
  { status, everConnected, dataAgeMs, retryInMs }: Contact,
  cause: string | null = null,
): Headline {
  const retry = retryInMs === null ? '' : ` Next attempt in ${countdown(retryInMs)}.`;
  if (dataAgeMs !== null)
    return {
      ...kUnsure,
      title:
        status.phase === 'live'
          ? `The exporter's data is ${duration(dataAgeMs)} old`
          : `No contact with the exporter for ${duration(dataAgeMs)}`,
      text: `${cause ?? 'The cluster itself may be fine.'} Everything below shows the last known state.${retry}`,
    };
  if (status.phase === 'live')
    return {
      ...kUnsure,
      title: 'Waiting for data',
      text: 'The exporter has not read the cluster yet.',
    };
  if (status.phase === 'connecting' && !everConnected && !cause)
    return { ...kUnsure, title: 'Connecting', text: 'Connecting to the exporter.' };
  return {
    ...kUnsure,
    title: 'Cannot connect to the exporter',
    text: `${cause ?? 'Check that faultline-exporter is running and that the web server forwards /ws to it.'}${retry}`,
  };
}

/** For a cluster without nodes: what the exporter could not read. */
export function withoutNodes(snapshot: Snapshot): Headline {
  const errors = [...new Set(snapshot.sources.map((source) => source.error).filter(Boolean))];
  const trouble = errors.length > 0 || snapshot.verdict.state === 'unreachable';
  return {
    ...kUnsure,
    ...(trouble && ({ tone: 'hurt', colour: 'hurt', icon: 'no' } as const)),
    title: trouble ? 'The exporter cannot read the cluster' : 'No nodes yet',
    text: trouble
      ? `It keeps trying. A new cluster must be initialized once with “cockroach init”. ${errors.slice(0, 2).join('; ')}`
      : 'The exporter has not found any nodes.',
  };
}
