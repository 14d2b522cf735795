#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/launch/supervisor.hpp"
#include "cli/launch/wiring.hpp"
#include "common/client/chaos_client.hpp"
#include "common/client/exporter_client.hpp"
#include "common/net/http_call.hpp"

namespace faultline::cli::launch {

/// Sends requests to the children on this machine. Each ends within seconds. Use it on one thread.
class LocalClient {
 public:
  /// Returns whether a GET of `path` is answered with status 200.
  [[nodiscard]] bool answers(int port, const std::string& path);
  /// Returns the body of the answer to a GET of `path`, or an empty string without an answer.
  [[nodiscard]] std::string page(int port, const std::string& path);
  /// These two return API clients, which must not outlive this object.
  [[nodiscard]] client::ExporterClient exporter(int port);
  [[nodiscard]] client::ChaosClient chaosd(const Wiring& wiring);

 private:
  net::AddressBook book_;
  net::HttpClient client_{book_};
  std::optional<client::Connection> to_chaosd_;
};

/// Waits until the exporter, the web UI and, if it was started, chaosd answer.
[[nodiscard]] Status await_daemons(Supervisor& supervisor, const Wiring& wiring);

/// Returns the text to print before the headline, or nothing if the ranges must still move.
using Preface = std::function<std::optional<std::string>(const Ranges&)>;

/// Prints the exporter's headline once all is well and the cluster can lose a node, or in any case
/// after two minutes. Prints nothing if a fault is injected first, since then nobody is waiting.
/// With a `preface` it makes the exporter read the ranges sooner than every ten seconds, by asking
/// what a fault would do. That adds load only to print a line sooner, so it is for the demo.
void say_when_well(Supervisor& supervisor, int exporter_port, SteadyTime began,
                   const Preface& preface = {});

[[nodiscard]] double seconds_since(SteadyTime began);

/// Returns what to type so that a command reaches this run. That is "faultline", with its folder if
/// it is not in PATH, and preceded by two variables if it would not find this run by itself.
[[nodiscard]] std::string command_for(const RunRecord& run, const Installation& installation);

}  // namespace faultline::cli::launch
