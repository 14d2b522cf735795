#include "exporter/sources/node_http.hpp"

#include <filesystem>

#include "common/base/maps.hpp"

namespace faultline::sources {

Result<net::HttpRequest> NodeHttp::request(const std::string& address, const std::string& target,
                                           std::size_t response_limit) {
  net::HttpRequest request{
      .endpoint = address, .target = target, .response_limit = response_limit, .keep_open = true};
  if (virtualised_ != nullptr && *virtualised_) {
    request.target += target.find('?') == std::string::npos ? "?cluster=system" : "&cluster=system";
  }
  if (!over_tls(address)) return request;
  auto trusted = trust();
  if (!trusted) return trusted.error();
  request.tls = std::move(*trusted);
  return request;
}

void NodeHttp::send(const std::string& source, net::Call call, net::Calls& calls) const {
  if (transport_ == nullptr) return calls.add(std::move(call));
  if (auto passed = transport_->pass(source, std::move(call))) calls.add(*std::move(passed));
}

bool NodeHttp::over_tls(const std::string& address) const {
  const std::lock_guard lock(mutex_);
  return is_secure() && value_at(in_clear_, address) != true;
}

void NodeHttp::expect_clear(const std::string& address, bool is_clear) {
  const std::lock_guard lock(mutex_);
  in_clear_[address] = is_clear;
}

Result<std::shared_ptr<const net::TlsTrust>> NodeHttp::trust() {
  const std::lock_guard lock(mutex_);
  if (clock_.steady() < read_due_) return trust_;
  read_due_ = clock_.steady() + kReadCaEvery;
  std::error_code ignored;
  auto files = tls_;
  if (auto& ca = files.authority; std::filesystem::is_directory(ca, ignored)) {
    ca += std::filesystem::exists(ca + "/ca-ui.crt", ignored) ? "/ca-ui.crt" : "/ca.crt";
  }
  trust_ = net::TlsTrust::from_files(files);
  return trust_;
}

}  // namespace faultline::sources
