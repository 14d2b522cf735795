// The judgement of a made-up cluster (fake_cluster.mjs): as much to draw as the exporter's.

function line(at, code, tone, sentence, nodeId) {
  return {
    at_ms: at,
    code,
    tone,
    sentence,
    nodes: [nodeId],
    faults: [],
    count: null,
  };
}

function incidentOf({ nodeId, from }, at) {
  return {
    id: `f-${nodeId}-${from}`,
    has_report: true,
    started_at_ms: from,
    healed_at_ms: null,
    closed_at_ms: null,
    title: `Killing n${nodeId}`,
    summary: '',
    clients_affected_ms: Math.max(0, at - from),
    clients_back_ms: null,
    failed_share_max: null,
    p99_before_ms: 21,
    without_quorum_ms: 0,
    without_quorum_max: 0,
    writes_lost: null,
    at_least: false,
    result: 'open',
    expectations: [],
    unseen: [],
    story: [
      line(from, 'fault_began', 'did', `Kill n${nodeId}`, nodeId),
      line(from, 'node_gone', 'risk', `n${nodeId} is down`, nodeId),
    ],
  };
}

/** `down`: the open faults. `lost`: ranges without quorum. `load`: a ClientLoad. */
export function judgementOf(down, lost, load) {
  const [fault] = down;
  const headline = fault
    ? { code: 'node_down', tone: 'risk', title: `n${fault.nodeId} is down` }
    : { code: 'all_well', tone: 'none', title: 'All is well' };
  return {
    headline: { ...headline, unsure: false, text: '', nodes: [] },
    clients: {
      source: 'probe',
      failed_share: load.errors / load.rate,
      rate: load.rate - load.errors,
      p99_ms: load.p99_ms,
    },
    ranges_without_quorum: lost,
    at_least: false,
    partitioned: false,
    writes: [{ with_quorum: 'commits', without_quorum: 'waits' }],
    tables_with_quorum: 'available',
    next: down.map(({ nodeId, to }) =>
      line(to, 'fault_ended', 'did', `n${nodeId} starts again`, nodeId),
    ),
    incident: fault ? incidentOf(fault, load.at_ms) : null,
  };
}
