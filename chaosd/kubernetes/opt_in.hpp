#pragma once

#include <string>
#include <utility>

#include "chaosd/kubernetes/pod_json.hpp"
#include "common/kubernetes/api_server.hpp"

namespace faultline::chaos::kubernetes {

/// The client of the Kubernetes API server, with the label that makes pods this chaosd's targets.
class ApiServer : public kube::ApiServer {
 public:
  ApiServer(Renewed<kube::Login> logins, std::string space, std::string label,
            net::AddressBook& book)
      : kube::ApiServer(std::move(logins), std::move(space), book), label_(std::move(label)) {}

  [[nodiscard]] const std::string& label() const { return label_; }

 private:
  const std::string label_;
};

/// Asks Kubernetes which objects have the opt-in label: the namespace, StatefulSets, and the
/// CockroachDB operator's objects, if any. Only one thread may call it at a time.
class OptInReader {
 public:
  /// `server` outlives this.
  explicit OptInReader(ApiServer& server) : server_(server) {}

  [[nodiscard]] Result<OptedIn> ask(Deadline deadline);
  /// Returns whether the API server served the operator's CrdbNode objects when it was last asked.
  [[nodiscard]] bool knows_crdb_nodes() const { return !crdb_nodes_.version.empty(); }

 private:
  /// A kind of the operator's objects.
  struct Resource {
    std::string name;
    std::string version = {};  ///< The API version that was served last; empty if none was.
    SteadyTime not_before{};   ///< The earliest time of the next search for a version.
  };
  [[nodiscard]] Status ask_operator(Resource& resource, PodOwners& all, Deadline deadline);

  ApiServer& server_;
  Resource crdb_nodes_{"crdbnodes"};
  Resource crdb_clusters_{"crdbclusters"};
};

}  // namespace faultline::chaos::kubernetes
