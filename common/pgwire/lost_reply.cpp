#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

/// Lets a commit take effect, so that its reply can be replaced (`client.ambiguous`).
Decision lost_reply(const SessionView& session, const Request& request) {
  return {.statements = request.type == 'S' ? SIZE_MAX : split_point(session, request, false)};
}

}  // namespace faultline::pg
