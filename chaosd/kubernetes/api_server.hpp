#pragma once

#include <string>
#include <utility>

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

}  // namespace faultline::chaos::kubernetes
