import type { ClientLoad } from './types';

/** What clients do and experience, and who says so. */
export interface Load {
  /** probe: writes of the exporter's probe. cluster: all statements, as the nodes count them. */
  source: 'probe' | 'cluster' | null;
  /** Per second. */
  rate: number | null;
  /** Percent. */
  failing: number | null;
  p99: number | null;
  readAt: number | null;
  /** Why nothing is known; otherwise empty. */
  reason: string;
}

/** A snapshot, or one of its nodes. */
interface Loaded {
  clients_balanced?: ClientLoad;
  clients?: ClientLoad;
  traffic?: ClientLoad;
}

/** The probe's load, because it is the same before and during a fault; else the cluster's. */
export function loadOf({ clients_balanced: balanced, clients, traffic }: Loaded): Load {
  const probe = balanced ?? clients;
  const load = probe?.valid ? probe : traffic?.valid ? traffic : null;
  if (!load) {
    const reason = probe?.reason || traffic?.reason || 'the exporter does not report it';
    return { source: null, rate: null, failing: null, p99: null, readAt: null, reason };
  }
  const { rate, errors } = load;
  // The probe always writes: if none of its writes has ended, all of them hang.
  const idle = load === probe ? 100 : null;
  return {
    source: load === probe ? 'probe' : 'cluster',
    rate,
    failing: rate === null || errors === null ? null : rate === 0 ? idle : (100 * errors) / rate,
    p99: load.p99_ms,
    readAt: load.at_ms,
    reason: '',
  };
}
