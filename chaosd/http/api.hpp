#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/experiments/experiment_service.hpp"
#include "chaosd/http/idempotency.hpp"
#include "chaosd/http/lesson_store.hpp"
#include "chaosd/http/request.hpp"
#include "chaosd/http/router.hpp"
#include "chaosd/lifecycle/chaos_service.hpp"
#include "chaosd/lifecycle/guard.hpp"
#include "chaosd/planning/plan_desk.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/store/audit.hpp"
#include "chaosd/store/event_feed.hpp"
#include "common/base/log.hpp"
#include "common/net/source_refusal.hpp"

namespace faultline::chaos {

/// What a route that is no GET does to the world; decides in which mode it is served.
enum class Effect {
  none,    ///< Changes nothing: always.
  heals,   ///< Undoes or forbids: not with --read-only.
  breaks,  ///< In the normal mode only.
};

/// What the routes work with.
struct ApiParts {
  ChaosService& service;
  EventFeed& feed;
  Audit& audit;
  const ChaosClock& clock;
  Logger log;
  Guard& guard;
  PlanDesk& desk;
  ExperimentService& experiments;
  /// Fails if the state folder has no room.
  std::function<Status()> check_disk = [] { return Status{kDone}; };
};

/// What a handler is given: everything decoded, the caller let through.
struct Call {
  const ApiParts& parts;  ///< Outlives the call, as does `lesson`.
  LessonStore& lesson;
  const HttpRequestIn& request;
  std::string id = {};               ///< What stands for "{id}" in the path.
  std::optional<OnceKey> once = {};  ///< It came with an Idempotency-Key.
  Role role = Role::anyone;

  /// A parameter of the query as a whole number in a range; nothing when it is absent.
  [[nodiscard]] Result<std::optional<std::int64_t>> number(const std::string& name,
                                                           std::int64_t least,
                                                           std::int64_t most) const;
  /// Whether a list leaves out what has ended: the parameter `state` is open (default) or all.
  [[nodiscard]] Result<bool> open_only() const;
};

using Handler = void (*)(const Call&, const Responder&);

/// A handler that answers at once.
template <Reply (*answer)(const Call&)>
void at_once(const Call& call, const Responder& respond) {
  respond(answer(call));
}
/// Answers from the plan desk's thread; 503, with
/// nothing done, when too many wait there already, or when it has waited there for too long.
void answer_later(const Call& call, const Responder& respond, std::function<Reply()> answer);

struct Route {
  std::string method;
  std::string path;  ///< May hold one "{id}" segment.
  Role needs;
  Handler handle;
  Effect effect = Effect::breaks;  ///< Of a GET it means nothing.
};

[[nodiscard]] std::vector<Route> fault_routes();
[[nodiscard]] std::vector<Route> experiment_routes();
[[nodiscard]] std::vector<Route> target_routes();
[[nodiscard]] std::vector<Route> service_routes();

/// The REST API without a server: who may call what, and one reply to each request.
/// A GET changes nothing. Any thread; never blocks.
class Api {
 public:
  /// What `parts` refers to outlives this.
  Api(ApiParts parts, AccessRules rules);

  /// Calls `respond` exactly once: now or, for a long poll and for what is planned first,
  /// later and from another thread.
  void handle(const HttpRequestIn& request, const Responder& respond) const;

  /// For a request that could not be read: counts `reply`, gives it an id and responds.
  void refuse(Reply reply, const Responder& respond) const;

  [[nodiscard]] const std::vector<Route>& routes() const { return routes_; }

 private:
  struct Handling;
  [[nodiscard]] std::string next_id() const;
  /// Returns the reply to a request that is refused or repeated; any other goes to its route.
  [[nodiscard]] std::optional<Reply> dispatch(const HttpRequestIn& request,
                                              const Responder& respond, Handling& handling) const;
  [[nodiscard]] Reply no_route_reply(const HttpRequestIn& request) const;
  [[nodiscard]] Status check_mode(const Route& route, const HttpRequestIn& request) const;
  /// The reply to a call whose Idempotency-Key is known or wrong; empty: it is to be done.
  [[nodiscard]] std::optional<Reply> known_reply(Handling& handling,
                                                 const HttpRequestIn& request) const;
  void finish(Handling& handling, Reply reply, const Responder& respond) const;
  void write_audit(const Handling& handling, const Reply& reply) const;

  const ApiParts parts_;
  const AccessRules access_;
  mutable IdempotencyBook book_;
  mutable LessonStore lesson_;
  mutable net::LoggedRefusals refusals_;
  mutable std::atomic<std::int64_t> next_request_ = 1;
  std::vector<Route> routes_;
  Router router_;
};

}  // namespace faultline::chaos
