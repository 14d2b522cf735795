#include "cli/client/direct_source.hpp"

#include <algorithm>
#include <utility>

#include "cli/client/evidence_wait.hpp"
#include "cli/view/words.hpp"
#include "common/api/codec.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/questions/ask.hpp"
#include "exporter/reservations/reservation_files.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/table_names.hpp"
#include "exporter/sql/dialect.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::cli {

namespace {

/// Readings that change nothing in the snapshot are not published.
constexpr milliseconds kLookEvery{25};

/// One that is switched off counts as not read.
SourceHealth health_of(const ClusterSnapshot& snapshot, std::string_view name) {
  const auto found = std::find_if(snapshot.sources.begin(), snapshot.sources.end(),
                                  [&](const SourceHealth& one) { return one.name == name; });
  return found == snapshot.sources.end() ? SourceHealth{} : *found;
}

/// Why the nodes are not known. All sources that use SQL meet the same obstacle.
SourceHealth obstacle_in(const ClusterSnapshot& snapshot) {
  for (const auto* name : {"gossip", "placement"}) {
    auto source = health_of(snapshot, name);
    // Two sessions want the same node, and it is the other one's turn.
    const bool waits = !source.took_ms || source.cause == ErrorCause::no_other_node;
    if (!source.ok && !waits) return source;
  }
  return {};
}

/// A refusal says itself what is wrong.
std::string advice_for(ErrorCause obstacle, const observe::ReadingTimes& looks) {
  if (looks.is_refused || sql::is_turned_away(obstacle)) return "";
  if (looks.nothing_listens) return "; check the address";
  if (obstacle == ErrorCause::closed_by_server) {
    return "; check that this is an SQL port, and behind a load balancer that some node is ready";
  }
  return "; check the address, or wait longer with --timeout";
}

}  // namespace

DirectSource::DirectSource(exporter::ClusterConfig cluster, Patience patience, Purpose purpose,
                           sources::Transport* transport)
    : patience_(std::move(patience)),
      transport_(transport),
      collect_{.is_examination = purpose == Purpose::examination},
      reservations_folder_(purpose == Purpose::questions ? exporter::default_reservations_folder()
                                                         : ""),
      cluster_("", std::move(cluster),
               {.book = book_,
                .clock = clock_,
                .collect = collect_,
                .state_dir = reservations_folder_,
                .transport = transport}) {
  cluster_.board().subscribe([this](const auto&, const auto&) { published_.ring(); });
}

Result<ClusterSnapshot> DirectSource::state() {
  if (!std::exchange(is_started_, true)) cluster_.start();
  const SteadyTime deadline = asked_ + longest_;
  const auto is_listed = [&] { return snapshot_ && health_of(*snapshot_, "gossip").read_at; };
  observe::ReadingTimes looks;
  std::vector<Problem> closed;
  bool was_said = false;
  for (;; published_.wait({}, std::min(deadline, clock_.steady() + kLookEvery))) {
    snapshot_ = cluster_.board().latest();
    const auto basis = cluster_.board().basis();
    if (snapshot_) looks = basis->looks;
    if (snapshot_) closed = basis->closed_ports;
    const bool is_explained = !closed.empty() && closed.front().code == ProblemCode::awaits_init;
    const bool is_hopeless = looks.is_refused || looks.nothing_listens || is_explained ||
                             (snapshot_ && cluster_.config().sql.size() == 1 &&
                              sql::is_turned_away(obstacle_in(*snapshot_).cause));
    const bool is_over = is_listed() ? patience_.enough(*snapshot_, *basis)
                                     : is_hopeless && looks.processes != SteadyTime{} &&
                                           !obstacle_in(*snapshot_).error.empty();
    if (is_over || clock_.steady() >= deadline) break;
    const auto waited = std::chrono::floor<milliseconds>(clock_.steady() - asked_);
    if (waited < kSilentWait || std::exchange(was_said, true)) continue;
    say(waiting_line(waited, is_listed() ? "more readings" : "the cluster to list its nodes"));
  }
  if (is_listed()) return *snapshot_;
  const auto obstacle = snapshot_ ? obstacle_in(*snapshot_) : SourceHealth{};
  const auto& why = obstacle.error;
  const bool may_be_slow = closed.empty() || closed.front().code == ProblemCode::logins_hang;
  auto advice = may_be_slow ? advice_for(obstacle.cause, looks) : "";
  for (const auto& problem : closed) advice += ". " + judge::step_text(problem);
  return Error{ErrorCode::unavailable,
               "the cluster cannot be read at " + cluster_.config().sql.front() + " (" +
                   (why.empty() ? "no response within " + duration_text(patience_.longest) : why) +
                   ")" + advice};
}

Result<std::vector<std::string>> DirectSource::refusals() {
  const auto& config = cluster_.config();
  if (config.login.user == "root") return std::vector<std::string>{};  // It has them all.
  const auto dial = sessions();
  Result<std::vector<std::string>> found = Error{};
  // If nothing has answered in all that time, this only finds what is wrong with the login.
  constexpr milliseconds kAfterSilence{2000};
  const bool was_read = snapshot_ && health_of(*snapshot_, "gossip").read_at;
  const auto deadline = clock_.steady() + (was_read ? patience_.longest : kAfterSilence);
  for (const auto& address : config.sql) {
    found = sql::refusals(*dial(address), config.login.user, deadline);
    if (found) break;
  }
  return found;
}

bool DirectSource::lacks_table_names() {
  // Without the key-value layer they would only be waited for.
  if (!snapshot_ || snapshot_->verdict.state == VerdictState::unavailable) return false;
  sources::Roster roster{cluster_.config().sql, {}};
  sources::GatewaySession session{"names", roster, sessions(), patience_.longest, false};
  const auto deadline = clock_.steady() + patience_.longest;
  if (!session.query(std::string{sql::kSeesNodes.statement}, deadline)) return false;
  sources::TableNameReader reader{session, clock_};
  reader.read(deadline);
  return reader.known() == sources::NamesKnown::some && clock_.steady() < deadline;
}

DirectSource::Look DirectSource::look() {
  return {cluster_.board().latest(), cluster_.board().basis(), cluster_.readings()};
}

bool DirectSource::keep_watching(Deadline deadline) {
  constexpr milliseconds kNewQuestionEvery{3'000};
  constexpr milliseconds kPause{200};
  const auto now = clock_.steady();
  if (now - asked_ > kNewQuestionEvery) asked_ = now;
  cluster_.read_again({.nodes = {}, .from = {}, .asked = asked_});
  never_.wait({}, now + kPause);
  return now < deadline;
}

Result<sql::Rows> DirectSource::query(const std::string& statement) {
  constexpr milliseconds kAttempt{2'000};
  sources::Roster roster{cluster_.config().sql, {}};
  const auto dial = transport_ != nullptr ? transport_->sessions("doctor", sessions()) : sessions();
  sources::GatewaySession session{"doctor", roster, dial, kAttempt, false};
  return session.query(statement, clock_.steady() + (2 * kAttempt));
}

sql::SessionFactory DirectSource::sessions() {
  const auto& config = cluster_.config();
  return system_cluster_.sessions({.login = config.login,
                                   .statement_timeout = patience_.longest,
                                   .settings = config.session_settings},
                                  book_, never_);
}

void DirectSource::begin_question(milliseconds at_most) {
  asked_ = clock_.steady();
  longest_ = std::min(at_most, patience_.longest);
}

milliseconds DirectSource::patience_now() {
  // With few ranges that read ends within a minute, one way or the other.
  const bool is_reading = patience_.awaits_many_ranges && longest_ == patience_.longest &&
                          cluster_.board().basis()->placement_on &&
                          !health_of(*cluster_.board().latest(), "placement").took_ms;
  if (is_reading) read_until_ = clock_.steady();
  const auto reading = std::chrono::ceil<milliseconds>(std::max(read_until_, asked_) - asked_);
  return longest_ + std::min(reading, sources::PlacementSource::kLongRead);
}

void DirectSource::say(const std::string& line) const {
  if (patience_.say && !line.empty()) patience_.say(line);
}

template <class Request>
ClusterSource::Reply<typename Request::Answer> DirectSource::await_answer(const Request& request,
                                                                          bool shares_nodes) {
  if (!snapshot_) {
    if (const auto read = state(); !read) return read.error();
  }
  EvidenceWait wait{patience_.awaits_due_evidence};
  for (;; published_.wait({}, clock_.steady() + kLookEvery)) {
    // Without a `wait_max`, this returns the answer as it stands.
    auto attempt =
        questions::ask(cluster_, request,
                       {.asked = asked_, .sees_reservations = false, .shares_nodes = shares_nodes});
    if (!attempt) continue;
    if (!attempt->has_value()) {
      const Error& error = attempt->error();
      return error.field.empty() ? error : Error{error.code, error.field + " " + error.message};
    }
    auto& answer = attempt->value();
    using Word = decltype(answer.answer);
    const bool is_open = answer.pending && answer.answer != Word::yes && answer.answer != Word::no;
    const EvidenceWait::Pending pending{
        answer.conditions,
        cluster_.board().latest()->healing.catch_up.state == CatchUpState::checking,
        std::chrono::floor<milliseconds>(clock_.steady() - asked_)};
    const auto usual = patience_now();
    if (answer.pending && pending.waited < (is_open ? wait.limit(pending, usual) : usual)) {
      if (is_open) say(wait.news(pending));
      cluster_.read_again({.nodes = {},
                           .from = {},
                           .asked = asked_,
                           .needs_zones = std::is_same_v<Request, api::DecommissionRequest> ||
                                          std::is_same_v<Request, api::SurvivalRequest>});
      continue;
    }
    if (is_open) answer.wait_for = EvidenceWait::advice(pending).value_or(answer.wait_for);
    return client::Received<typename Request::Answer>{answer, api::encode(answer)};
  }
}

ClusterSource::Reply<Impact> DirectSource::ask(const api::ImpactRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<Decommission> DirectSource::ask(const api::DecommissionRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<RestartPlan> DirectSource::ask(const api::RestartPlanRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<Survival> DirectSource::ask(const api::SurvivalRequest& request) {
  return await_answer(request);
}

ClusterSource::Reply<api::Reserved> DirectSource::reserve(const api::ReserveRequest& request) {
  if (reservations_folder_.empty())
    return Error{ErrorCode::unsupported, questions::Reservations::kNoFolder};
  // Nothing is reserved while evidence is awaited, because that may still turn a yes into a no.
  const auto plain = await_answer(api::ImpactRequest{request.nodes, ImpactFault::stop}, true);
  if (!plain) return plain.error();
  const auto answer =
      *questions::ask(cluster_, request, {.asked = asked_, .sees_reservations = false});
  if (!answer) return answer.error();
  return client::Received<api::Reserved>{*answer, api::encode(*answer)};
}

Status DirectSource::renew(const api::ReserveRequest& request) {
  const auto renewed = questions::renew(cluster_, request);
  return renewed ? Status{kDone} : renewed.error();
}

ClusterSource::Reply<api::ReservationList> DirectSource::reservations() {
  if (const auto read = snapshot_ ? ClusterSnapshot{} : state(); !read) return read.error();
  const auto asked = clock_.steady();
  for (;; never_.wait({}, clock_.steady() + kLookEvery)) {
    const auto why = cluster_.reservations().why_unknown(asked);
    if (why.empty()) break;
    if (clock_.steady() - asked >= kIoWaitOfAnswer) return Error{ErrorCode::unavailable, why};
  }
  const api::ReservationList list{cluster_.reservations().list()};
  return client::Received<api::ReservationList>{list, api::encode(list)};
}

Status DirectSource::release(const std::string& id) {
  const auto released = cluster_.reservations().release(id);
  return released ? Status{kDone} : released.error();
}

bool is_read(const ClusterSnapshot& snapshot, const observe::ImpactBasis& basis) {
  const auto is_open = [&](const NodeView& node) {
    const auto state = node.process.state;
    const bool hangs = state == ProcessState::unresponsive && basis.looks.hangs > SteadyTime{};
    return is_member(node) && ((state == ProcessState::unknown && !node.process.read_at) ||
                               (!node.up && is_silent(node.process) && !hangs));
  };
  // The first read includes the login, and may miss its deadline where the second does not.
  return health_of(snapshot, "gossip").ok && std::ranges::none_of(snapshot.nodes, is_open) &&
         // An answer that needs the zone configurations waits for them itself.
         std::ranges::all_of(snapshot.sources,
                             [](const auto& one) { return one.took_ms || one.name == "zones"; });
}

}  // namespace faultline::cli
