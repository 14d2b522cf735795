import { isObject } from '../stream/conform';

/** What both daemons' APIs have in common. No call throws: errors are returned as text. */
export interface Failure {
  ok: false;
  sentence: string;
  status: number | null;
  /** The body of the error, for callers that know more about it. */
  body: unknown;
}

export type Outcome<T> = { ok: true; value: T } | Failure;

export interface Request {
  method?: 'GET' | 'POST' | 'PUT' | 'DELETE';
  url: string;
  /** Sent as JSON, unless it is a file. */
  body?: unknown;
  deadlineMs?: number;
  headers?: Record<string, string>;
  /** The program that answers, for the texts of errors. */
  program: string;
}

const kDeadlineMs = 10_000;

export async function call<T>(
  fetcher: typeof fetch,
  { method = 'GET', url, body, program, deadlineMs = kDeadlineMs, headers: own }: Request,
  read: (answer: Response) => Promise<T | null>,
): Promise<Outcome<T>> {
  // Caddy adds the operator's token only where a page of another site cannot send this header.
  // Reads from the exporter have none, or the browser would not use what index.html preloads.
  const headers: Record<string, string> = program === 'chaosd' || method !== 'GET' ? { ...own, 'X-Faultline': 'page' } : { ...own };
  const init: RequestInit = { method, headers, signal: AbortSignal.timeout(deadlineMs) };
  if (body instanceof Blob) init.body = body;
  else if (body !== undefined) {
    headers['Content-Type'] = 'application/json';
    init.body = JSON.stringify(body);
  }
  try {
    const answer = await fetcher(url, init);
    if (!answer.ok) {
      const problem: unknown = await answer.json().catch(() => null);
      return failure(problemSentence(program, answer.status, problem), answer.status, problem);
    }
    const value = await read(answer);
    return value === null
      ? failure(`unexpected response from ${program}`, answer.status)
      : { ok: true, value };
  } catch (error) {
    const late = error instanceof DOMException && error.name === 'TimeoutError';
    return failure(
      late
        ? `${program} did not respond within ${deadlineMs / 1000} s`
        : `cannot connect to ${program}`,
      null,
    );
  }
}

/** Whether a call may have acted although it failed: only the daemon's own errors have an id. */
export function isUnknown({ status, body }: Failure): boolean {
  return status === null || (status >= 500 && !(isObject(body) && body['request_id']));
}

/** Reads JSON; null if it is none, or if `isValid` refuses it. */
export function json<T>(isValid: (body: unknown) => boolean = () => true) {
  return async (answer: Response): Promise<T | null> => {
    const body: unknown = await answer.json().catch(() => null);
    return body !== null && isValid(body) ? (body as T) : null;
  };
}

/** Whether `body` is an object that has a list under `name`. */
export function hasList(name: string) {
  return (body: unknown) => Array.isArray((body as Record<string, unknown> | null)?.[name]);
}

function failure(sentence: string, status: number | null, body: unknown = null): Failure {
  return { ok: false, sentence, status, body };
}

/** The text of an RFC 9457 problem+json, with its field errors. */
export function problemSentence(program: string, status: number, body: unknown): string {
  const { detail, title, errors } = isObject(body) ? body : {};
  const text = (value: unknown) => (typeof value === 'string' && value !== '' ? value : null);
  const details = Array.isArray(errors) ? errors.map((one) => text(one?.detail)) : [];
  const said = [text(detail) ?? text(title), ...details].filter((one) => one !== null);
  if (said.length > 0) return [...new Set(said)].join('; ');
  if (status === 401) return `${program} requires a token that the web server did not send (401)`;
  if (status === 403) return 'the web UI is not allowed to do that (403)';
  if ([502, 503, 504].includes(status)) return `${program} does not respond (${status})`;
  return `${program} returned status ${status}`;
}
