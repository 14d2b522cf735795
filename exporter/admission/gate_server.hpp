#pragma once

#include <cstdint>
#include <memory>

#include "exporter/admission/eviction_gate.hpp"

namespace faultline::exporter {

/// Serves the gate's own port, to which the API server posts its reviews over TLS. The HTTP thread
/// never waits for the API server, so every review gets its answer in time. The port is open only
/// while the gate is ready, so the kubelet can check readiness without a certificate.
class GateServer {
 public:
  /// `cluster` and `book` outlive this. Fails with `invalid` or `unavailable`.
  [[nodiscard]] static Result<std::unique_ptr<GateServer>> create(
      const GateOptions& options, questions::Cluster& cluster, const Renewed<kube::Login>& logins,
      net::AddressBook& book, GateHistory::Show show);
  virtual ~GateServer() = default;

  [[nodiscard]] virtual metrics::GateStats stats() const = 0;
};

}  // namespace faultline::exporter
