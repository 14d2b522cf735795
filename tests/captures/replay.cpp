#include "tests/captures/replay.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <span>

#include "cli/capture/capture.hpp"
#include "cli/doctor/from_here.hpp"
#include "common/base/log.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_write.hpp"
#include "exporter/watched_cluster.hpp"
#include "tests/captures/recorded_nodes.hpp"
#include "tests/unit/exporter/sources/parse_vars.hpp"

namespace faultline::capture {

namespace {

using nlohmann::json;

template <class Parsed>
Status status_of(const Result<Parsed>& parsed) {
  return parsed ? Status{kDone} : parsed.error();
}

/// The sources pass over some answers that they cannot read, so each is also parsed by itself.
Status parse_rows(const Exchange& exchange) {
  using namespace sources;  // NOLINT(google-build-using-namespace): its parsers are the subject.
  const auto& name = exchange.asked;
  if (name == kLeftOut) return Error{ErrorCode::invalid, "no rule says what a capture keeps of it"};
  const auto known = std::ranges::find(known_statements(), name, &KnownStatement::name);
  // The server does not know a table, a column or a function. Only a database may have gone.
  if (const auto& error = exchange.error; error && error->sqlstate.error_class() == "42" &&
                                          error->code != ErrorCode::forbidden &&
                                          exchange.database.empty()) {
    return Error{error->code, "the server refused it with " + std::string{error->sqlstate.text()}};
  }
  if (exchange.error || known == known_statements().end()) return kDone;
  const auto rows = rows_for(known->text, exchange);
  if (name == "gossip") return status_of(parse_gossip(rows));
  if (name == "identity") return status_of(parse_identity(rows));
  if (name == "http_address") return status_of(parse_runtime_info(exchange.address, rows));
  if (name == "node_gauges") return status_of(parse_node_metrics(NodeId{1}, rows));
  if (name == "node_status") return status_of(parse_node_status(rows));
  if (name == "store_status") return status_of(parse_store_status(rows));
  if (name == "ranges" || name == "shown_ranges") return status_of(parse_placement(rows));
  if (name == "zones") return status_of(parse_zones(rows));
  if (name == "namespace") return status_of(parse_table_names(rows));
  for (const auto& row : rows) {
    if (std::ranges::count(row, sql::Cell{kLeftOut}) > 0)
      return Error{ErrorCode::invalid, "a cell had a form that Faultline does not know"};
  }
  return kDone;
}

json figures_of(const sources::NodeVars& vars, std::string_view page) {
  const auto of = [](const std::optional<std::int64_t>& value) {
    return value ? json(*value) : json{};
  };
  const auto median = vars.latencies.quantile(0.5);
  const auto lines = split(page, '\n');
  const auto is_bucket = [](std::string_view line) { return line.contains("_bucket{"); };
  return {{"live_nodes", of(vars.live_nodes)},
          {"ranges", of(vars.ranges)},
          {"ranges_unavailable", of(vars.ranges_unavailable)},
          {"ranges_underreplicated", of(vars.ranges_underreplicated)},
          {"replicas", of(vars.replicas)},
          {"leaseholders", of(vars.leaseholders)},
          {"leader_leases", of(vars.leader_leases)},
          {"connections_good", of(vars.connections_good)},
          {"connections_bad", of(vars.connections_bad)},
          {"statements", of(vars.statements)},
          {"latency_p50_ms", median ? json(std::round(*median * 10) / 10) : json{}},
          {"latency_buckets", std::ranges::count_if(lines, is_bucket)},
          {"commands_applied", of(vars.commands_applied)},
          {"entries_behind", of(vars.entries_behind)},
          {"followers_in_snapshot", of(vars.followers_in_snapshot)},
          {"bytes_held_back", of(vars.bytes_held_back)},
          {"writes_stuck", of(vars.writes_stuck)},
          {"breakers_tripped", of(vars.breakers_tripped)},
          {"licence_seconds", of(cli::licence_in(page))}};
}

/// A node that starts gives pages without its id for a while, so one good page of each is enough.
void parse_answers(const CaptureFile& file, Replayed& into) {
  std::map<std::string, std::string> first_problems;  // By statement, or by the page's address.
  std::set<std::string> with_good_page;
  into.result["pages"] = json::object();
  for (const auto& exchange : file.exchanges) {
    const auto note = [&](const std::string& subject, const Error& error) {
      first_problems.try_emplace(subject, "the answer to " + exchange.asked + " in line " +
                                              std::to_string(exchange.line) +
                                              " cannot be used: " + error.message);
    };
    if (exchange.is_sql) {
      if (const auto parsed = parse_rows(exchange); !parsed) note(exchange.asked, parsed.error());
    } else if (exchange.asked == "/_status/vars" && exchange.status == 200) {
      const auto vars = sources::parse_vars(exchange.body);
      if (!vars) {
        note(exchange.address, vars.error());
        continue;
      }
      with_good_page.insert(exchange.address);
      into.result["pages"][node_name(vars->node_id.value_or(NodeId{}))] =
          figures_of(*vars, exchange.body);
    }
  }
  for (const auto& [subject, problem] : first_problems) {
    if (!with_good_page.contains(subject)) into.problems.push_back(problem);
  }
}

/// Returns what the replay concluded at the start, whenever the live run did, and at the end.
/// Without conclusions of a live run, it concludes once a second.
std::vector<Conclusion> watch_again(const CaptureFile& file, Replayed& into) {
  constexpr milliseconds kLookEvery{1'000};
  RecordedNodes nodes{file};
  net::AddressBook book;
  exporter::CollectorConfig collect{.is_examination = true};
  // The release that made the capture may not have read the zone configurations.
  std::ranges::find(collect.switches, "zones", &exporter::CollectorSwitch::name)->on =
      std::ranges::count(file.reads, "zones", &Read::source) > 0;
  exporter::ClusterConfig config;
  config.sql = file.sql;
  config.http = file.http;
  config.catch_up_limit = file.catch_up_limit;
  config.catch_up_backlog = file.catch_up_backlog.value_or(config.catch_up_backlog);
  exporter::WatchedCluster cluster{
      "", config, {.book = book, .clock = nodes, .collect = collect, .transport = &nodes}};
  std::vector<Conclusion> found;
  const auto look = [&](milliseconds now) {
    nodes.set_time(now);
    cluster.step("");
    cluster.look();
    found.push_back({now, conclusions(cluster, RecordedNodes::kStart)});
  };
  auto live = file.conclusions.begin();
  const auto look_until = [&](milliseconds end) {
    for (; live != file.conclusions.end() && live->at < end; ++live) look(live->at);
    while (file.conclusions.empty() && found.back().at + kLookEvery < end)
      look(found.back().at + kLookEvery);
  };
  look(milliseconds{0});
  for (const auto& read : file.reads) {
    look_until(read.ended);
    nodes.begin(read);
    cluster.step(read.source);
  }
  look_until(file.duration);
  look(std::max(file.duration, file.reads.empty() ? milliseconds{0} : file.reads.back().ended));
  into.result["state"] = wire::to_json(*cluster.board().latest());
  for (const auto& statement : nodes.without_rule())
    into.problems.push_back("cli/capture/redactor.cpp has no rule for " + statement);
  return found;
}

/// Returns the values that `field` had at some moment between `from` and `until`.
std::set<json> values_of(const std::vector<Conclusion>& all, const std::string& field,
                         milliseconds from, milliseconds until) {
  std::set<json> values;
  for (auto one = all.begin(); one != all.end() && one->at <= until; ++one) {
    if (one + 1 == all.end() || (one + 1)->at >= from)
      values.insert(one->fields.value(field, json{}));
  }
  return values;
}

/// Compares the replay with the live run, which noted its conclusions once a second. A value that
/// lasts only a moment may depend on which of two threads came first. So of any four notes in a
/// row, one must agree with the replay in that time. The last difference of each field is reported.
void compare(const std::vector<Conclusion>& live, const std::vector<Conclusion>& replayed,
             std::vector<std::string>& problems) {
  constexpr std::size_t kNotes = 4;
  if (live.size() < kNotes) return;
  for (const auto& [field, last] : live.back().fields.items()) {
    for (auto end = live.size(); end >= kNotes; --end) {
      const auto until = live[end - 1].at;
      const auto values = values_of(replayed, field, live[end - kNotes].at, until);
      const auto agrees = [&, &name = field](const Conclusion& note) {
        return values.contains(note.fields.value(name, json{}));
      };
      if (std::ranges::any_of(std::span{live}.subspan(end - kNotes, kNotes), agrees)) continue;
      problems.push_back(field + " was " + live[end - 1].fields.value(field, json{}).dump() +
                         " in the live run after " + std::to_string(until.count() / 1000) +
                         " s, and is " + json(values).dump() + " in the replay");
      break;
    }
  }
}

void find_differences(const json& expected, const json& actual, const std::string& path,
                      std::vector<std::string>& problems) {
  if (expected.is_object() && actual.is_object()) {
    for (const auto& [name, value] : expected.items()) {
      const json found = actual.value(name, json("(missing)"));
      find_differences(value, found, (path + "/").append(name), problems);
    }
  } else if (expected.is_array() && actual.is_array() && expected.size() == actual.size()) {
    for (std::size_t i = 0; i < expected.size(); ++i)
      find_differences(expected[i], actual[i], path + "/" + std::to_string(i), problems);
  } else if (expected != actual) {
    problems.push_back(path + " is " + actual.dump() + ", and should be " + expected.dump());
  }
}

}  // namespace

Replayed replay(const CaptureFile& file) {
  static_cast<void>(configure_logging({"error", "logfmt"}));
  Replayed replayed;
  parse_answers(file, replayed);
  const auto found = watch_again(file, replayed);
  const auto& last = replayed.result["concluded"] = found.back().fields;
  auto& verdicts = replayed.result["verdicts"] = json::array();
  for (const auto& each : found) {
    const auto& verdict = each.fields.at("verdict");
    if (verdict != "unknown" && (verdicts.empty() || verdicts.back() != verdict))
      verdicts.push_back(verdict);
  }
  if (replayed.result["state"]["nodes"].empty()) replayed.problems.emplace_back("no node is known");
  if (last.at("restart_plan") == "refused")
    replayed.problems.emplace_back("no question is answered");
  compare(file.conclusions, found, replayed.problems);
  return replayed;
}

std::vector<std::string> unexpected(const Replayed& replayed, const json& expectation) {
  auto problems = replayed.problems;
  auto figures = expectation;
  const auto accepted = expectation.value("accepted", json::object());
  for (const auto& [words, reason] : accepted.items()) {
    const auto is_meant = [&words = words](const auto& one) { return one.contains(words); };
    if (std::erase_if(problems, is_meant) == 0)
      problems.push_back("an accepted problem is gone: " + words);
  }
  figures.erase("accepted");
  figures.erase("about");
  find_differences(figures, replayed.result, "", problems);
  return problems;
}

}  // namespace faultline::capture
