#pragma once

#include <optional>
#include <string>

#include "common/net/calls.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sources {

/// Intercepts all traffic between the sources and the nodes. A capture records the traffic, and the
/// replay of a capture answers in place of the nodes. Each source calls from its own thread.
class Transport {
 public:
  virtual ~Transport() = default;
  /// Returns the sessions that `source` is to use in place of those of `dial`.
  [[nodiscard]] virtual sql::SessionFactory sessions(const std::string& source,
                                                     sql::SessionFactory dial) = 0;
  /// Returns the call to send in place of `call`, or nothing if the transport answers it itself.
  [[nodiscard]] virtual std::optional<net::Call> pass(const std::string& source,
                                                      net::Call call) = 0;
  /// Tells the transport that a read of `source` has ended.
  virtual void read_ended(const std::string& source, SteadyTime began) = 0;
};

}  // namespace faultline::sources
