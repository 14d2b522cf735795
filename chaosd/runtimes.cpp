#include "chaosd/runtimes.hpp"

#include <unistd.h>

#include <array>

#include "chaosd/kubernetes/kubernetes_runtime.hpp"
#include "chaosd/lifecycle/mark_folder.hpp"
#include "chaosd/lifecycle/reconcile.hpp"
#include "chaosd/process/process_runtime.hpp"
#include "chaosd/store/digest.hpp"
#include "chaosd/systemd/systemd_runtime.hpp"

namespace faultline::chaos {

namespace {

/// Returns a word for this chaosd that is the same at its next start, even if its journal is lost.
std::string owner_of(const ChaosdConfig& config) {
  std::array<char, 256> machine{};
  ::gethostname(machine.data(), machine.size() - 1);
  return sha256_hex(machine.data() + journal_name(config)).substr(0, 12);
}

}  // namespace

Result<Runtimes> Runtimes::create(const ChaosdConfig& config, net::AddressBook& book) {
  Runtimes made;
  if (config.runtime == RuntimeKind::process) {
    const auto processes = read_process_file(config.process_file);
    if (!processes) return processes.error();
    const auto marks = std::make_shared<MarkFolder>(config.state_dir + "/marks");
    made.hosts_.push_back({"", [&config, marks, processes = *processes](bool) {
                             return std::make_unique<ProcessRuntime>(processes, config.process_file,
                                                                     marks);
                           }});
    return made;
  }
  if (config.runtime == RuntimeKind::systemd) {
    for (const auto& unit : systemd::make_units(config.units)) {
      made.hosts_.push_back({unit->address.name, [unit, owner = owner_of(config)](bool) {
                               return std::make_unique<systemd::SystemdRuntime>(unit, owner);
                             }});
    }
    return made;
  }
  // Each is tried here. What becomes unusable since is reported by the next request.
  if (config.runtime == RuntimeKind::kubernetes) {
    const auto factory = kubernetes_runtimes(config.kubernetes, book);
    if (!factory) return factory.error();
    made.hosts_.push_back({"", [make = *factory](bool) { return make(); }});
    return made;
  }
  FAULTLINE_ENSURE(config.runtime == RuntimeKind::docker, "every kind of runtime is made here");
  const auto hosts = read_docker_hosts(config.docker);
  if (!hosts) return hosts.error();
  *made.only_ = config.docker_containers;
  for (const auto& host : *hosts) {
    HostAccess access{host.name};
    if (hosts->size() > 1) {
      made.gates_.push_back(std::make_unique<HostGate>(host.name, make_logger("chaosd.docker")));
      access.gate = made.gates_.back().get();
    }
    DockerOptions options{host.address, config.docker_label, config.docker_helper_image, host.tls,
                          std::move(access)};
    options.state_folder = config.state_dir;
    if (auto tried = make_docker_runtime(options, book); !tried) return tried.error();
    made.hosts_.push_back(
        {host.name, [options, &book, only = made.only_.get()](bool always) mutable {
           options.only = *only;
           options.access.always = always;
           return make_docker_runtime(options, book).value();
         }});
  }
  return made;
}

std::vector<Recovered> Runtimes::recover(std::vector<FaultRecord> journal, const Now& now) {
  auto records = reconcile(with_hosts(std::move(journal)), now);
  for (auto& one : records) {
    const std::string id = split_host(one.record.target_id).first;
    if (!only_->is_used() || only_->ids.contains(id) || !is_open(one.record.view.state)) continue;
    only_->left_over.insert(id);
    one.progress.undo_requested = true;
    one.progress.undo_reason = "its target is no longer in --docker.containers";
  }
  return records;
}

std::vector<std::string> Runtimes::hosts() const {
  std::vector<std::string> names;
  for (const auto& host : hosts_) names.push_back(host.name);
  return names;
}

Hosts Runtimes::make() const {
  std::vector<Hosts::Host> all;
  for (const auto& host : hosts_) all.push_back({host.name, host.make(false)});
  return Hosts{std::move(all)};
}

std::vector<FaultRecord> Runtimes::with_hosts(std::vector<FaultRecord> records) const {
  if (hosts().front().empty()) return records;
  const Hosts all = make();
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{2};
  const auto name = [&](std::string& id, std::string& target) {
    if (!split_host(id).second.empty()) return;
    if (const auto found = all.inspect(id, until)) {
      id = found->id;
      target = found->name;
    }
  };
  for (auto& record : records) {
    if (!is_open(record.view.state)) continue;
    name(record.target_id, record.view.target);
    for (auto& peer : record.params.peers) name(peer.id, peer.name);
  }
  return records;
}

}  // namespace faultline::chaos
