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

/// Asks the children on this machine. Each question is over within seconds. One thread.
class LocalClient {
 public:
  /// Whether the status is 200.
  [[nodiscard]] bool answers(int port, const std::string& path);
  /// This outlives what these two return.
  [[nodiscard]] client::ExporterClient exporter(int port);
  [[nodiscard]] client::ChaosClient chaosd(const Wiring& wiring);

 private:
  net::AddressBook book_;
  net::HttpClient client_{book_};
  std::optional<client::Connection> to_chaosd_;
};

/// Waits until chaosd, if there is one, the exporter and the page answer.
[[nodiscard]] Status await_daemons(Supervisor& supervisor, const Wiring& wiring);

/// The exporter reads where the ranges are only every ten seconds, unless somebody asks what a
/// fault would do. That is load, which only a simulated cluster gets for the sake of a line.
enum class Haste { none, asks_for_ranges };

/// What to print before the headline; nothing if the ranges must still move.
using Preface = std::function<std::optional<std::string>(const Ranges&)>;

/// Prints the judge's headline once all is well and a node can fail, or whatever it is after two
/// minutes. Whoever injects a fault meanwhile does not wait for this line, and gets none.
void say_when_well(Supervisor& supervisor, int exporter_port, SteadyTime began, Haste haste,
                   const Preface& preface = {});

[[nodiscard]] double seconds_since(SteadyTime began);

/// What to type so that a command reaches this run: "faultline", with its folder if PATH does not
/// lead there, and behind two variables if it would not find this run by itself.
[[nodiscard]] std::string command_for(const RunRecord& run, const Installation& installation);

}  // namespace faultline::cli::launch
