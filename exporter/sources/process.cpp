#include "exporter/sources/process.hpp"

#include <algorithm>
#include <array>
#include <cerrno>

namespace faultline::sources {

namespace {

constexpr std::size_t kAnswerMax = 1U << 16U;

/// SSLRequest of the PostgreSQL protocol: its length, and a code in place of the version.
const std::string kSslRequest{"\0\0\0\x08\x04\xd2\x16\x2f", 8};

/// It is there, even if the answer is of no use to us.
bool is_answered(const HttpAnswer& answer) {
  return answer && (answer->has_value() || answer->error().code == ErrorCode::upstream ||
                    answer->error().code == ErrorCode::too_large);
}

/// It accepts connections and does not answer.
bool is_silent(const HttpAnswer& answer) {
  return answer && !answer->has_value() && answer->error().code == ErrorCode::timeout;
}

/// We could not even try: that is about this machine, not about the node.
bool is_our_trouble(int connect_error) {
  constexpr std::array kOurs{EMFILE, ENFILE, ENOBUFS, ENOMEM, EADDRNOTAVAIL};
  return std::ranges::contains(kOurs, connect_error);
}

std::string not_ready_reason(int status) {
  return status == 503 ? "not ready (503): it is draining, or does not consider itself live"
                       : "its readiness check returns " + std::to_string(status);
}

/// A node of another cluster does not answer for the node that had its address.
ProcessProbe unless_foreign(ProcessProbe probe, Roster& roster) {
  if (probe.state == ProcessState::unreachable) roster.note_silence(probe.sql);
  if (roster.belonging(probe.sql) != Belonging::foreign) return probe;
  return {probe.sql, probe.http, ProcessState::unreachable, another_cluster_at(probe.sql), {}};
}

}  // namespace

ProcessProbe judge_process(const Member& member, const HttpAnswer& ready, const HttpAnswer& greeted,
                           int connect_error) {
  ProcessProbe probe{member.sql, member.http, ProcessState::unreachable, {}, {}};
  probe.id = member.id;
  if (!ready && !greeted) {
    probe.state = ProcessState::unknown;
    probe.reason = "it has no known address";
  } else if (is_answered(ready)) {
    probe.state = ProcessState::reachable;
    if (ready->has_value()) {
      const int status = (*ready)->status;
      if (status == 200 || status == 503) probe.ready = status == 200;
      if (status != 200) probe.reason = not_ready_reason(status);
      probe.is_draining = status == 503 && (*ready)->body.contains("shutting down");
      probe.awaits_init = status == 503 && (*ready)->body.contains("waiting for cluster init");
      if (probe.awaits_init)
        probe.reason = "not ready (503): it is waiting for cluster initialization";
    } else {
      probe.reason = "HTTP port: " + ready->error().message;
    }
    if (greeted && !is_answered(greeted)) {
      probe.reason = "SQL port: " + greeted->error().message;
    } else {
      probe.untrusted = !ready->has_value() && ready->error().cause == ErrorCause::untrusted;
    }
  } else if (is_answered(greeted)) {
    probe.state = ProcessState::reachable;
    probe.reason = ready ? "HTTP port: " + ready->error().message
                         : "its HTTP address is unknown: only the SQL port was checked";
  } else if (is_silent(greeted) || (!greeted && is_silent(ready))) {
    probe.state = ProcessState::unresponsive;
    probe.reason = "it accepts connections but does not respond";
  } else {
    probe.reason = (greeted ? greeted : ready)->error().message;
    probe.refused = connect_error == ECONNREFUSED;
    if (is_our_trouble(connect_error)) probe.state = ProcessState::unknown;
  }
  return probe;
}

std::vector<std::string> answering_first(std::vector<std::string> sql, net::AddressBook& book,
                                         Deadline deadline) {
  std::vector<net::HttpRequest> requests;
  for (const auto& address : sql)
    requests.push_back({.endpoint = address, .greeting = kSslRequest});
  const auto answers = net::HttpClient{book}.call_all(requests, deadline);
  std::vector<std::string> silent;
  std::vector<std::string> ordered;
  for (std::size_t i = 0; i < sql.size(); ++i) {
    (is_answered(answers[i]) ? ordered : silent).push_back(std::move(sql[i]));
  }
  ordered.append_range(silent);
  return ordered;
}

Result<ProcessPart> ProcessSource::read(Deadline deadline) {
  const auto members = roster_.members();
  std::vector<HttpAnswer> ready(members.size());
  std::vector<HttpAnswer> greeted(members.size());
  std::vector<int> connect_errors(members.size());
  std::vector<net::Call> due;
  const auto add_call = [&](std::size_t i, net::HttpRequest request, HttpAnswer& to) {
    request.connect_error = &connect_errors[i];
    due.push_back({std::move(request), [&to](auto answer) { to.emplace(std::move(answer)); }});
  };
  const auto greet = [&](std::size_t i) {
    add_call(i, {.endpoint = members[i].sql, .greeting = kSslRequest}, greeted[i]);
  };
  const auto ask_until = [&](Deadline until) {
    const auto left = std::chrono::ceil<milliseconds>(until - std::chrono::steady_clock::now());
    net::Calls calls{client_, {due.size(), left, left, left}};
    for (auto& call : std::exchange(due, {})) nodes_.send("process", std::move(call), calls);
    calls.run(until);
    calls.give_up();
  };

  const auto now = clock_.steady();
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].http) {
      auto request = nodes_.request(*members[i].http, "/health?ready=1", kAnswerMax);
      if (!request) ready[i].emplace(request.error());
      if (request) add_call(i, std::move(*request), ready[i]);
    }
    if (!members[i].sql.empty() && greetings_[members[i].sql].due <= now) greet(i);
  }
  const auto started = std::chrono::steady_clock::now();
  ask_until(started + (deadline - started) * 3 / 4);
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!members[i].sql.empty() && !greeted[i] && !is_answered(ready[i])) greet(i);
  }
  ask_until(deadline);

  ProcessPart part;
  part.probes.reserve(members.size());
  std::map<std::string, Greeting> greetings;  // Without those of nodes that have left.
  for (std::size_t i = 0; i < members.size(); ++i) {
    greetings.insert(greetings_.extract(members[i].sql));
    auto& greeting = greetings[members[i].sql];
    if (greeted[i]) {
      greeting = {greeted[i], is_answered(ready[i]) ? now + kGreetEvery : SteadyTime::min()};
    }
    part.probes.push_back(unless_foreign(
        judge_process(members[i], ready[i], greeting.answer, connect_errors[i]), roster_));
  }
  greetings_ = std::move(greetings);
  if (on_read_) on_read_(part);
  add_certificates(part, deadline);
  return part;
}

void ProcessSource::add_certificates(ProcessPart& part, Deadline deadline) {
  std::vector<sql::CertificateChecks::Port> ports;
  for (const auto& probe : part.probes) {
    if (probe.sql.empty() || roster_.belonging(probe.sql) == Belonging::foreign) continue;
    ports.push_back({probe.sql, probe.state == ProcessState::reachable, !probe.id});
  }
  certificates_.check(ports, deadline);
  for (auto& probe : part.probes) probe.certificate = certificates_.flaw_at(probe.sql);
}

}  // namespace faultline::sources
