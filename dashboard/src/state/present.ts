import type { ExporterApi } from '../api/exporter_api';
import type { View } from '../view/address';
import type { ChaosdState } from './chaosd_state.svelte';
import type { ClusterState } from './cluster_state.svelte';

/** What the parts of the desk read of it about the present. */
export interface Present {
  mode: 'live' | 'past' | 'watching';
  view: View;
  cluster: ClusterState;
  chaosd: ChaosdState;
  exporter: Omit<ExporterApi, 'sendToCounter'>;
  situation: string | null;
  whyNoFaults: string | null;
}
