#pragma once

#include <array>
#include <string_view>

namespace faultline {

// The simulator counts these metrics of a node, and keeps all others constant. The demo warns of
// alerting rules over the others. List a newly counted metric here.

inline constexpr auto kSimulatedHistograms = std::to_array<std::string_view>(
    {"sql.service.latency", "round-trip-latency", "liveness.heartbeatlatency"});

/// The beginnings of the names of gauges and counters.
inline constexpr auto kSimulatedMetrics =
    std::to_array<std::string_view>({"build.",
                                     "capacity",
                                     "kv.replica_circuit_breaker.",
                                     "leases.",
                                     "livebytes",
                                     "liveness.",
                                     "node-id",
                                     "queue.replicate.",
                                     "queue.raftsnapshot.pending",
                                     "raft.commandsapplied",
                                     "raft.flows.state_",
                                     "raftlog.behind",
                                     "admission.io.overload",
                                     "admission.raft.paused_replicas",
                                     "distsender.rpc.err.replicaunavailableerrtype",
                                     "kvflowcontrol.send_queue.bytes",
                                     "range.",
                                     "ranges",
                                     "replicas",
                                     "requests.slow.",
                                     "rpc.connection.",
                                     "rpc.heartbeats.",
                                     "sql.failure.",
                                     "sql.query.",
                                     "storeliveness.",
                                     "sys.uptime"});

}  // namespace faultline
