#include "cli/containers/name_keeper.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <memory>
#include <utility>

#include "cli/containers/wiring.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/poll/wakeup.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::cli {

namespace {

/// Returns a short deadline, because the program cannot exit until the request has ended.
Deadline keeper_deadline() { return std::chrono::steady_clock::now() + std::chrono::seconds{5}; }

/// Returns whether a container in the Engine's list is a found node, or may be in the same cluster.
bool may_be_member(const Discovery& found, const nlohmann::json& item) {
  const bool is_cockroach = wire::text_at(item, "Command").contains("cockroach");
  const auto& networks = wire::at(item, "NetworkSettings/Networks");
  const auto is_in = [&](const auto& network) { return networks.contains(network.first); };
  return std::ranges::any_of(found.nodes, [&](const FoundNode& node) {
    return node.container.id == wire::text_at(item, "Id") ||
           (is_cockroach && std::ranges::any_of(node.container.addresses, is_in));
  });
}

}  // namespace

NameKeeper::NameKeeper(EngineAddress address, Discovery found, std::string path)
    : address_(std::move(address)),
      found_(std::move(found)),
      path_(std::move(path)),
      engine_(address_.client(book_)) {}

void NameKeeper::follow() {
  // Signals are for the thread that supervises the daemons.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  thread_ = std::jthread{[this](const std::stop_token& stop) { run(stop); }};
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

Result<std::vector<Container>> NameKeeper::present_nodes(const std::stop_token& stop) {
  const auto running = engine_.list("/containers/json", keeper_deadline());
  if (!running) return running.error();
  std::vector<Container> present;
  for (const auto& item : *running) {
    if (stop.stop_requested()) return Error{ErrorCode::unavailable, "stopping"};
    if (!may_be_member(found_, item)) continue;
    const auto inspected = engine_.inspect(wire::text_at(item, "Id"), keeper_deadline());
    if (!inspected && inspected.error().code == ErrorCode::not_found) continue;
    auto container = inspected ? container_from(*inspected, address_.machine()) : inspected.error();
    if (!container) return container.error();
    present.push_back(std::move(container).value());
  }
  return present;
}

Status NameKeeper::step(const std::stop_token& stop) {
  const auto present = present_nodes(stop);
  if (!present) return present.error();
  const std::string text =
      "# Kept by `faultline up`: the nodes' containers.\n" + names_file_text(found_, *present);
  if (text == written_) return kDone;
  if (const auto file = replace_file(path_, text); !file) return file.error();
  written_ = text;
  return kDone;
}

void NameKeeper::run(const std::stop_token& stop) {
  using namespace std::chrono_literals;
  const auto feed =
      "/events?filters=" + percent_encoded(R"({"type":["container","network"],"event":)"
                                           R"(["start","die","connect","disconnect"]})");
  poll::Wakeup pause;  // Never rung.
  std::unique_ptr<net::HttpLineStream> events;
  while (!stop.stop_requested()) {
    if (!events) {
      // Subscribe before listing the containers, so that no change in between is missed.
      auto opened =
          net::HttpLineStream::open(book_, engine_.request("GET", feed), keeper_deadline(), stop);
      if (opened) events = std::move(opened).value();
    }
    const bool is_current = step(stop).has_value();
    const auto now = std::chrono::steady_clock::now();
    if (!events || !is_current) {
      (void)pause.wait(stop, now + 1s);
      continue;
    }
    auto line = events->next(now + 10s, stop);
    // One start causes several events, so all events that have arrived count as one change.
    while (line && line->has_value()) line = events->next(now, stop);
    if (line) continue;
    events.reset();
    (void)pause.wait(stop, now + 1s);
  }
}

}  // namespace faultline::cli
