import { fetchBesidePage } from './beside_page';
import { call, hasList, json, type Outcome } from './call';
import type { ExperimentOrder, FaultKind, Plan } from './chaos_api';
import type { Incident } from '../stream/types';

const kRecordingMsMax = 60_000;

/** As in schema/impact.schema.json, without what the page does not use. */
export interface Impact {
  answer: 'yes' | 'no' | 'cannot_tell';
  answer_sentence: string;
  wait_for: string;
  note: string;
  at_ms: number;
  /** The forecast in words. */
  sentence: string;
  /** What happens if the nodes stay down. */
  rebuild?: string;
  /** Evidence that may change the answer is on its way. */
  pending?: boolean;
  conditions?: Plan['conditions'];
  /** The user's tables that would be unavailable. */
  tables: string[];
  quorum_lost: number | null;
  /** Present if running nodes count as unavailable, so that `quorum_lost` is an upper bound. */
  quorum_lost_min?: number;
  /** The kinds of the system's ranges that would lose quorum. */
  system_ranges?: string[];
  /** At most 200, the worst first. The system's ranges have no table. */
  ranges: { range_id: number; table?: string; loses: 'quorum' | 'lease' | 'replica' }[];
}

/** With `from`, the nodes are cut off from those, or from all others if it is empty. */
export interface ImpactQuestion {
  nodes: number[];
  from?: number[];
  /** Only the ranges are drawn, as in chaosd's plan: it need not wait for the evidence of a yes. */
  forecast?: boolean;
}

export type AdviceAnswer = 'yes' | 'no' | 'unknown';

/** Says whether one node could stop, if no other did. */
export interface NodeAnswer {
  node_id: number;
  answer: AdviceAnswer;
  /** After a no: the ranges that need the node. */
  ranges: number;
  reason: string;
}

export const kLevels = ['node', 'zone', 'region'] as const;
type Survives = Record<(typeof kLevels)[number], { survives: AdviceAnswer; lost_with: string[] }>;

/** As in schema/advice.schema.json, without what the page does not use. */
export interface Overview {
  at_ms: number;
  evidence_age_ms: number | null;
  nodes: NodeAnswer[];
  restart_plan: {
    answer: AdviceAnswer;
    reason: string;
    batches: { nodes: number[] }[];
    left_out: number[];
  };
  survival: {
    reason: string;
    note: string;
    undivided: string[];
    databases: ({ name: string; can_lose_nodes: number; alike: number } & Survives)[];
  };
}

export interface ReportEntry {
  id: string;
  title: string;
  state: 'running' | 'complete' | 'incomplete';
  result: NonNullable<Incident['result']>;
  /** Explains a pass in spite of an outage. */
  result_note?: string;
  started_at_ms: number;
  ended_at_ms: number | null;
  experiment?: string | null;
  headline?: string;
  unplanned?: boolean;
}

/** As in schema/report.schema.json, without what the page does not use. */
export interface Report extends Pick<Incident, 'healed_at_ms' | 'downtime'> {
  closed_at_ms?: number;
  unseen?: Incident['unseen'];
  times: { clients_back_ms: number | null };
  ranges: { without_quorum_max: number | null };
  writes: { acknowledged: number; lost: number; read_back?: boolean } | null;
  reads?: { stale: number };
  experiment?: { scenario?: ExperimentOrder } | null;
  faults: ReportedFault[];
}

export interface ReportedFault {
  id: string;
  kind: FaultKind;
  target: string;
  node_id: number | null;
  started_at_ms: number;
  /** Absent if it never took effect. */
  active_at_ms?: number;
  planned_end_ms: number;
  ended_at_ms: number | null;
  /** Why the fault says nothing about the cluster. */
  doubt?: string;
  peers?: string[];
  parameters?: Record<string, string | number>;
}

export type CounterAction = 'add' | 'read' | 'read_old';

/** Describes a statement that was sent to the counter, as in docs/API.md. */
export interface CounterResult {
  node_id: number;
  action: CounterAction;
  statement: string;
  sent_at_ms: number;
  took_ms: number;
  outcome: 'answered' | 'no_answer' | 'failed' | 'not_sent';
  value: number | null;
  error: string;
  cut_since_ms: number | null;
}

export interface Counter {
  problem: string;
  value: number | null;
  statements: string[];
  results: CounterResult[];
}

/** The calls to the exporter, apart from the stream. */
export class ExporterApi {
  readonly #fetch: typeof fetch;

  constructor(fetcher: typeof fetch = fetchBesidePage) {
    this.#fetch = fetcher;
  }

  /** What would happen to the ranges if these nodes were stopped, or cut off. */
  impact({ nodes, from, forecast }: ImpactQuestion, waits = !forecast): Promise<Outcome<Impact>> {
    const fault = !from ? 'stop' : from.length > 0 ? `partition&from=${from.join()}` : 'partition';
    return this.#get(
      `/api/v1/impact?nodes=${nodes.join()}&fault=${fault}${waits ? '' : '&wait_ms=300'}${forecast ? '&chaosd=ignore' : ''}`,
      json<Impact>(hasList('tables')),
    );
  }

  /** The answers that the exporter's evidence at hand gives. They cost the cluster nothing. */
  overview(): Promise<Outcome<Overview>> {
    return this.#get('/api/v1/overview', json<Overview>(hasList('nodes')));
  }

  /** Asks whether this page would get the stream. */
  admits(): Promise<Outcome<unknown>> {
    const headers = { 'X-Faultline-Origin': location.origin };
    return call(this.#fetch, { url: '/ws', headers, program: 'the exporter' }, json());
  }

  /** Fails with status 404 if the exporter has no counter. */
  counter(): Promise<Outcome<Counter>> {
    return this.#get('/api/v1/counter', json<Counter>(hasList('results')));
  }

  sendToCounter(node: number, action: CounterAction): Promise<Outcome<CounterResult>> {
    const url = `/api/v1/counter?node=${node}&action=${action}`;
    return call(this.#fetch, { method: 'POST', url, program: 'the exporter' }, json());
  }

  /** The recording as NDJSON, with at least `stepMs` from one snapshot to the next. */
  recording(fromMs: number, toMs: number, stepMs: number): Promise<Outcome<string>> {
    const query = `from=${Math.floor(fromMs)}&to=${Math.ceil(toMs)}&step=${Math.round(stepMs)}`;
    return this.#getRecording(query);
  }

  /** The same without nodes and ranges, for the last 15 minutes. */
  summary(): Promise<Outcome<string>> {
    return this.#getRecording('detail=summary');
  }

  /** A recording of an earlier release, with its judgement. */
  judge(file: Blob & { name: string }): Promise<Outcome<string>> {
    const type = file.name.endsWith('.gz') ? 'application/gzip' : 'application/x-ndjson';
    const request = {
      method: 'POST',
      url: '/api/v1/judgement',
      body: new Blob([file], { type }),
      deadlineMs: kRecordingMsMax,
    } as const;
    return call(this.#fetch, { ...request, program: 'the exporter' }, (answer) => answer.text());
  }

  reports(): Promise<Outcome<{ reports: ReportEntry[] }>> {
    return this.#get('/api/v1/reports', json<{ reports: ReportEntry[] }>(hasList('reports')));
  }

  report(id: string): Promise<Outcome<Report>> {
    return this.#get(reportUrl(id, 'json'), json<Report>(hasList('faults')));
  }

  /** The exporter reads one recording or report at a time, so this may have to wait for others. */
  #getRecording(query: string): Promise<Outcome<string>> {
    const request = { url: `/api/v1/recording?${query}`, deadlineMs: kRecordingMsMax };
    return call(this.#fetch, { ...request, program: 'the exporter' }, (answer) => answer.text());
  }

  #get<T>(url: string, read: (answer: Response) => Promise<T | null>): Promise<Outcome<T>> {
    return call(this.#fetch, { url, program: 'the exporter' }, read);
  }
}

export function reportUrl(id: string, format: 'html' | 'json' | 'md' | 'junit'): string {
  return `/api/v1/reports/${encodeURIComponent(id)}?format=${format}`;
}
