import type { ClientLoad, ClientsOfNode, Node, RecentClients, Snapshot } from './types';

/** The figures of a node's clients, from the same source as the judge's for the whole cluster. */
export function loadOf(node: Node, { judgement }: Snapshot): ClientLoad | undefined {
  return judgement?.clients.source === 'cluster' ? node.traffic : node.clients;
}

/** In percent; null while no statement has ended. */
export function failingOf(load: ClientLoad | undefined): number | null {
  return load?.valid && load.rate && load.errors !== null ? (100 * load.errors) / load.rate : null;
}

/** The same of the whole cluster. Earlier releases counted only behind a load balancer. */
export function failingNow({ judgement }: Snapshot): number | null {
  const share = (judgement?.all_clients ?? judgement?.clients)?.failed_share ?? null;
  return share === null ? null : 100 * share;
}

/** Returns how all clients have fared lately. Earlier releases summed up only the last second. */
export function recentClients({ judgement }: Snapshot): RecentClients {
  return (
    judgement?.recent_clients ?? {
      failed_share: (judgement?.all_clients ?? judgement?.clients)?.failed_share ?? null,
      in_outage: judgement?.headline.code === 'quorum_lost',
    }
  );
}

/** Returns how the clients of one node have fared in the same time as `recentClients`. */
export function recentClientsOf({ status }: Node, { judgement }: Snapshot): ClientsOfNode | undefined {
  return judgement?.recent_clients ? status?.clients : (status?.clients_now ?? status?.clients);
}
