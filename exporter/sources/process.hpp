#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/cluster/states.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/node_http.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sql/certificates.hpp"

namespace faultline::sources {

/// Whether one process answers us.
struct ProcessProbe {
  std::string sql;  ///< As in the roster; empty when only the HTTP address is known.
  std::optional<std::string> http;
  ProcessState state = ProcessState::unknown;
  std::string reason;             ///< Empty when all is well.
  std::optional<bool> ready;      ///< Empty when not asked, or not answered.
  bool refused = false;           ///< Its machine answers that nothing listens there.
  bool is_draining = false;       ///< That is why it is not ready.
  bool awaits_init = false;       ///< It says that it has no cluster yet.
  std::optional<NodeId> id = {};  ///< As in the roster.
  std::optional<sql::CertificateFlaw> certificate = {};  ///< Of the SQL port.
  bool untrusted = false;  ///< The certificate of the HTTP port is not trusted, as `reason` says.
  bool operator==(const ProcessProbe&) const = default;
};

struct ProcessPart {
  std::vector<ProcessProbe> probes;
};
[[nodiscard]] inline bool is_news(const ProcessPart& before, const ProcessPart& now) {
  return before.probes != now.probes;
}

using HttpAnswer = std::optional<Result<net::HttpResponse>>;

/// What the answers of a node mean; pure. `ready`: to GET /health?ready=1. `greeted`: of the SQL
/// port. Empty optionals: not asked. `connect_error`: errno of the last port without a connection.
[[nodiscard]] ProcessProbe judge_process(const Member& member, const HttpAnswer& ready,
                                         const HttpAnswer& greeted, int connect_error);

/// The SQL addresses, with those first that answer a greeting in time.
[[nodiscard]] std::vector<std::string> answering_first(std::vector<std::string> sql,
                                                       net::AddressBook& book, Deadline deadline);

/// Tier T0: asks all processes at the same time for GET /health?ready=1, each on a connection that
/// stays open, so that the kernel reports at once when a process has ended. Now and then, and
/// whenever HTTP gave no answer, it also asks the SQL port whether it speaks TLS, which every node
/// answers before a login. Never fails as a whole.
class ProcessSource final : public poll::Source<ProcessPart> {
 public:
  using OnRead = std::function<void(const ProcessPart&)>;

  /// All outlive this. `on_read` gets every reading, also one without news. The SQL ports'
  /// certificates are verified as `login` does it.
  ProcessSource(Roster& roster, NodeHttp& nodes, const Clock& clock, OnRead on_read = {},
                sql::Login login = {})
      : roster_(roster),
        nodes_(nodes),
        clock_(clock),
        on_read_(std::move(on_read)),
        client_(nodes.book()),
        certificates_(std::move(login), nodes.book(), clock) {}

  [[nodiscard]] Result<ProcessPart> read(Deadline deadline) override;
  [[nodiscard]] std::vector<int> idle_sockets() const override { return client_.idle_sockets(); }

 private:
  static constexpr milliseconds kGreetEvery{60'000};

  /// The last answer of an SQL port, and when to ask again.
  struct Greeting {
    HttpAnswer answer;
    SteadyTime due = SteadyTime::min();
  };

  void add_certificates(ProcessPart& part, Deadline deadline);

  Roster& roster_;
  NodeHttp& nodes_;
  const Clock& clock_;
  const OnRead on_read_;
  net::HttpClient client_;
  sql::CertificateChecks certificates_;
  std::map<std::string, Greeting> greetings_;  ///< By SQL address.
};

}  // namespace faultline::sources
