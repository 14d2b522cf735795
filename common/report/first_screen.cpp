#include <algorithm>
#include <cmath>
#include <format>
#include <map>

#include "common/base/text.hpp"
#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

/// Names the nodes. A long list has only their number, so that it leaves room for the rest.
std::string every_name(const std::set<std::string>& names) {
  constexpr std::size_t kNamedMax = 16;
  if (names.size() > kNamedMax) return counted(std::ssize(names), "node");
  std::vector in_order(names.begin(), names.end());
  std::ranges::stable_sort(in_order, {}, &std::string::size);
  return listed(in_order);
}

/// Returns the end of the last fault, or nothing if there is none or one goes on.
std::optional<WallTime> last_end_of(const std::vector<Fault>& faults) {
  std::optional<WallTime> end;
  for (const auto& fault : faults) {
    if (!fault.ended_at) return std::nullopt;
    end = std::max(end, fault.ended_at);
  }
  return end;
}

/// Returns "Killing n4 and n5, on purpose, for 30 s."
std::string test_sentence(std::vector<Fault> faults) {
  constexpr std::size_t kKindsMax = 3;
  std::erase_if(faults, [](const Fault& one) { return one.foreign == true; });
  if (faults.empty()) return "Nothing.";
  std::map<FaultKind, std::set<std::string>> by_kind;
  std::set<std::string> all;
  for (const auto& fault : faults) {
    by_kind[fault.kind].insert(node_name(fault));
    all.insert(node_name(fault));
  }
  std::string text;
  for (const auto& [kind, names] : by_kind) {
    const auto subject = row_of(kind).words.subject;
    add_item(text, "; ",
             (text.empty() ? std::string{subject} : lower(subject)) + " " + every_name(names));
  }
  if (by_kind.size() > kKindsMax || (by_kind.size() > 1 && all.size() > 2 * kKindsMax))
    text = counted(std::ssize(faults), "fault") + " on " + every_name(all);
  const auto end = last_end_of(faults);
  if (!end) return text + ", on purpose.";
  const bool is_one_step =
      faults.back().started_at < faults.front().ended_at.value_or(WallTime::max());
  return text + ", on purpose, " + (is_one_step ? "for " : "within ") +
         duration(*end - faults.front().started_at) + ".";
}

/// Returns "n2 and n3 failed at 02:13:05 UTC, and the last was back at 02:13:40."
std::string failure_sentence(const Report& report) {
  const auto all = report.absences.value_or(std::vector<Absence>{});
  if (all.empty()) {
    const auto first = report.story.empty() ? "" : " " + report.story.front().sentence + ".";
    return "Trouble was first seen at " + time_of_day(report.started_at) + " UTC." + first;
  }
  std::set<std::string> names;
  std::map<NodeId, std::int64_t> times;
  std::int64_t most = 0;
  WallTime end;
  for (const auto& one : all) {
    names.insert(faultline::node_name(one.node_id));
    most = std::max(most, ++times[one.node_id]);
    end = std::max(end, one.to.value_or(WallTime::max()));
  }
  const bool is_one = names.size() == 1;
  const auto often = most == 1 ? "" : std::format(" {}{} times,", is_one ? "" : "up to ", most);
  return std::format("{} {} out of service{} from {} UTC{}.", every_name(names),
                     is_one ? "was" : "were", often, time_of_day(all.front().from),
                     end == WallTime::max() ? is_one ? ", and was not seen to return"
                                                     : ", and not all were seen to return"
                                            : " until " + time_of_day(end));
}

std::string disturbance_sentence(const Report& report, const Answer& answer) {
  constexpr std::size_t kCausesMax = 3;
  if (disturbance_in(report).empty()) return "";
  std::set<std::string> names;
  for (const NodeId id : answer.failed) names.insert(faultline::node_name(id));
  return "Apart from the test, " +
         (names.size() > kCausesMax ? every_name(names) + " failed" : report.layout->other_causes) +
         ".";
}

/// Returns "Your workload and 2 checks ran meanwhile."
std::string checks_sentence(const std::vector<Check>& all) {
  const auto workloads = std::ranges::count(all, CheckKind::workload, &Check::kind);
  std::string text = workloads > 0 ? "workload" : "";
  if (std::ssize(all) > workloads)
    add_item(text, " and ", counted(std::ssize(all) - workloads, "check"));
  return all.empty() ? "" : "Your " + text + " ran too.";
}

/// Returns what failed first of the user's checks, or else of the expectations.
std::string first_failure(const Report& report) {
  for (const auto& one : checks_of(report)) {
    if (one.state != YesNo::no) continue;
    return one.kind == CheckKind::workload ? "your workload ended early"
                                           : "“" + first_words(one.name) + "” failed";
  }
  for (const auto& one : report.expectations) {
    if (one.met == false) return "“" + first_words(promise_text(one)) + "” was not met";
  }
  return "";
}

bool hits_only_clients(const Report& report) {
  return !is_unplanned(report) && std::ranges::all_of(report.faults, spares_node, &Fault::kind);
}

/// Returns the longest pause of a table, if that is the worst that happened to clients.
const DurationSpan* worst_pause(const Report& report) {
  const auto& clients = report.clients;
  const auto failed_for = clients.all ? clients.all->affected : clients.affected;
  if (has_outage(report) || !report.downtime || !report.downtime->paused) return nullptr;
  const auto& pause = *report.downtime->paused;
  return failed_for > pause.at_least ? nullptr : &pause;
}

/// Says what became of the clients' statements.
std::string clients_sentence(const Report& report) {
  constexpr double kSlower = 2;
  constexpr double kNoticedMs = 100;
  const auto& clients = report.clients;
  if (hits_only_clients(report)) {
    const auto hit = std::ranges::find_if(
        report.faults, [](const Fault& one) { return one.hits && one.hits->connections > 0; });
    if (hit == report.faults.end()) return "";
    return "The " + std::string{row_of(hit->kind).words.noun} + " on " + node_name(*hit) + " " +
           describe(
               ClientHits{.connections = hit->hits->connections, .commits = hit->hits->commits}) +
           ".";
  }
  if (const auto* pause = worst_pause(report))
    return "Some queries had to wait for " + pause->text + ".";
  const auto failed_for = clients.all ? clients.all->affected : clients.affected;
  if (is_unplanned(report) && !failed_for)
    return "Clients were not measured, which needs the probe.";
  // Test writes go to one table, so their figures would seem to contradict an outage of others.
  if (has_outage(report) || !failed_for) return "";
  const std::string what = clients.source == ClientSource::probe ? "test writes" : "statements";
  const bool is_partly = is_unseen(report, UnseenPart::clients);
  if (failed_for->count() > 0) {
    if (clients.all) return capital(what) + " failed for " + clients.all->sentence + ".";
    return "Up to " + percent(clients.failed_share_max.value_or(0)) + " of " + what +
           " failed, for " + (is_partly ? "at least " : "") + duration(*failed_for) + ".";
  }
  if (is_partly) return "";
  if (!clients.p99_before_ms || !clients.p99_max_ms ||
      *clients.p99_max_ms < std::max(kNoticedMs, kSlower * *clients.p99_before_ms))
    return "No " + what + " failed.";
  return "No " + what + " failed, but some took " + latency(*clients.p99_max_ms) + " instead of " +
         latency(*clients.p99_before_ms) + ".";
}

/// Returns the most urgent step. It is never one that cannot be undone.
std::string advice(const Report& report, const Answer& answer) {
  if (report.writes && report.writes->lost > 0)
    return "Keep the nodes' logs, and find out why writes were lost.";
  if (report.reads && report.reads->stale > 0) return "Find out why reads returned stale data.";
  const auto remedy = answer.survived == false ? remedy_for(answer.worst_loss, report) : "";
  if (is_unplanned(report)) {
    std::string text = report.healed_at
                           ? "Faultline did not see the cause. Read the nodes' logs from before " +
                                 time_of_day(report.started_at) + " UTC."
                           : "The cluster had not healed. `faultline status` shows the next step.";
    if (!remedy.empty()) add_item(text, " ", remedy);
    return text;
  }
  if (!disturbance_in(report).empty())
    return "Find out what disturbed the test, and then repeat it.";
  if (report.state == State::running && result_of(report) == YesNo::open)
    return "Wait for the end of the test.";
  if (report.faults.empty() && answer.survived == false)
    return "Find out what harmed the cluster, which was no fault of this run.";
  if (!remedy.empty()) return remedy + " Then repeat the test.";
  if (answer.survived == false) return "Find out why this fault made data unavailable.";
  if (const auto failure = first_failure(report); !failure.empty())
    return "Find out why " + failure + ".";
  // The same run would be aborted again.
  if (const auto& run = report.experiment; run && run->state == "aborted") {
    constexpr std::int64_t kReasonWordsMax = 40;
    if (run->reason.empty() || std::ranges::count(run->reason, ' ') > kReasonWordsMax)
      return "Remove what stopped the test. The details name it.";
    return "Remove what stopped the test: " + run->reason + ".";
  }
  if (!answer.survived || result_of(report) == YesNo::cannot_tell)
    return "Repeat the test. The details say why it has no result.";
  if (report.faults.empty()) return "Add a fault to learn what the cluster survives.";
  if (!report.healed_at) return "Check that the cluster has healed.";
  if (!shutdowns_in(report).empty()) return "Make sure that a node which shuts down is restarted.";
  return answer.warning.empty() ? "Nothing." : "Nothing about this fault.";
}

/// Returns the figures that this test set out to measure.
std::vector<KeyFigure> key_figures(const Report& report) {
  std::vector<KeyFigure> all;
  if (report.faults.empty() && report.experiment) return all;
  if (const auto& writes = report.writes) {
    const bool is_known =
        writes->lost > 0 || (writes->read_back == true && writes->acknowledged > 0);
    all.push_back({is_known ? with_commas(writes->lost) : "?",
                   "of " + with_commas(writes->acknowledged) + " test writes lost"});
    if (is_known) all.back().is_good = writes->lost == 0;
  }
  const auto& clients = report.clients;
  const auto failed_for = clients.all ? clients.all->affected : clients.affected;
  if (has_outage(report) || outage_span(report) != nullptr) {
    const auto time = outage_time(report);
    all.push_back({time.empty() ? "?" : time, outage_label(report), false});
  } else if (const auto* pause = worst_pause(report)) {
    all.push_back({pause->text, "of waiting, at worst"});
  } else if (failed_for && !is_unseen(report, UnseenPart::clients) && !hits_only_clients(report)) {
    all.push_back({duration(*failed_for), clients.source == ClientSource::probe
                                              ? "of failed test writes"
                                              : "of failed statements"});
  }
  const auto end = is_unplanned(report) ? report.started_at : last_end_of(report.faults);
  KeyFigure healing{"?", is_unplanned(report) ? "from the first failure until healthy"
                                              : "from the fault's end until healthy"};
  if (report.state == State::complete && report.healed_at && end) {
    constexpr double kSecondsMax = 1e9;
    auto took = std::max(*report.healed_at, *end) - *end;
    // The expectation counts from when the fault was seen to have ended, which can be later.
    const auto healed =
        std::ranges::find(report.expectations, "healed_within_s", &Expectation::name);
    if (healed != report.expectations.end() && healed->actual)
      took = milliseconds{std::llround(1'000 * std::clamp(*healed->actual, 0.0, kSecondsMax))};
    healing.value = duration(took);
  }
  all.push_back(healing);
  return all;
}

}  // namespace

FirstScreen first_screen_of(const Report& report, const Answer& answer) {
  // The titles of the sections, and the links of HTML or the marks of Markdown.
  constexpr std::int64_t kFixedWords = 19;
  FirstScreen screen;
  screen.words_left -= kFixedWords;
  const auto fits = [&](const std::string& text) {
    const auto words = std::ranges::count(text, ' ') + 1;
    if (text.empty() || words > screen.words_left) return false;
    screen.words_left -= words;
    return true;
  };
  fits(origin_of(report) + " " + result_text(report) + " " + answer.headline);
  const auto add = [&](FirstScreen::Section& section, const std::string& sentences) {
    if (fits(sentences)) add_item(section.text, " ", sentences);
  };
  // The most important sentences come first. Whatever does not fit is in the details.
  auto& [tested, noticed, to_do] = screen.sections;
  if (is_unplanned(report)) tested.title = "What happened";
  add(tested, is_unplanned(report) ? failure_sentence(report) : test_sentence(report.faults));
  add(tested, disturbance_sentence(report, answer));
  add(noticed, answer.harm);
  add(to_do, advice(report, answer));
  add(tested, checks_sentence(checks_of(report)));
  add(noticed, clients_sentence(report));
  const bool has_failed_check = std::ranges::count(checks_of(report), YesNo::no, &Check::state) > 0;
  if (const auto failure = first_failure(report); has_failed_check && !to_do.text.contains(failure))
    add(noticed, capital(failure) + ".");
  if (report.alerts) {
    const bool is_missed = report.alerts->outcome == AlertOutcome::missed;
    if (is_missed && to_do.text.starts_with("Nothing")) to_do.text.clear();
    add(is_missed ? to_do : noticed,
        is_missed ? "Add an alert, because an outage made none fire."
                  : std::string{trimmed(report.alerts->title.substr(
                        has_outage(report) ? report.alerts->title.find(". ") + 1 : 0))});
  }
  if (!answer.warning.empty())
    add(to_do, "By calculation, t" + answer.warning.substr(1) + " Decide whether it must.");
  for (auto& figure : key_figures(report)) {
    if (fits(figure.value + " " + figure.label)) screen.figures.push_back(std::move(figure));
  }
  return screen;
}

}  // namespace faultline::report
