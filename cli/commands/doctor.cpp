#include <algorithm>
#include <memory>
#include <utility>

#include "cli/capture/capture.hpp"
#include "cli/client/interrupt.hpp"
#include "cli/commands/commands.hpp"
#include "cli/doctor/assumptions.hpp"
#include "cli/doctor/checks.hpp"
#include "cli/doctor/from_here.hpp"
#include "cli/machines/node_units.hpp"
#include "cli/program/output_file.hpp"
#include "cli/program/program.hpp"
#include "cli/view/words.hpp"
#include "common/base/files.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"
#include "common/cluster/fault_kinds.hpp"
#include "common/config/options.hpp"
#include "exporter/cadences.hpp"
#include "exporter/reservations/reservation_files.hpp"
#include "exporter/sql/dialect.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::cli {

namespace {

/// For a user who cannot log in.
Check login_advice(const std::string& user) {
  auto statements = sql::make_user(user);
  std::replace(statements.begin(), statements.end(), '\n', ' ');
  return {Finding::problem, "the user " + user + " cannot log in",
          "if there is no such user, run as an admin " + statements};
}

/// Tries what `faultline up` would with the same --ssh and --unit.
std::vector<Check> check_units(const UnitChoice& choice, const ClusterSnapshot& state) {
  if (choice.unit.empty()) return {};
  const auto units = find_units(choice, state);
  if (!units) return {{Finding::problem, units.error().message, ""}};
  std::vector<Check> checks;
  for (const auto& one : *units) {
    const bool works = one.problem.empty();
    checks.push_back({works ? Finding::ok : Finding::problem,
                      node_name(one.node) + (works ? " can be broken through " + one.place
                                                   : " cannot be broken: " + one.problem),
                      ""});
  }
  return checks;
}

/// `asked` is null with an exporter.
std::vector<Check> check_ranges(Session& session, DirectSource* asked,
                                const ClusterSnapshot& state) {
  auto checks = check_stores(state);
  for (auto& check : check_scan_cost(state)) checks.push_back(std::move(check));
  const auto exporter_lacks_names = [&] {
    const auto ranges = session.exporter().ranges();
    return ranges && !are_tables_named(*ranges);
  };
  if (asked != nullptr ? asked->lacks_table_names() : exporter_lacks_names())
    checks.push_back(missing_table_names());
  return checks;
}

std::vector<Check> check_gate(client::ExporterClient& exporter) {
  const auto gate = exporter.gate();
  if (!gate)
    return {{Finding::problem,
             "cannot tell whether the gate protects the nodes: " + gate.error().message, ""}};
  if (gate->mode == "off") return {};
  std::vector<Check> checks;
  for (const auto& [kind, sentence] : gate->problems) {
    const bool still_protects = kind == to_string(api::GateProblemKind::one_replica);
    checks.push_back({still_protects ? Finding::warning : Finding::problem, sentence, ""});
  }
  if (!checks.empty()) return checks;
  return {{Finding::ok,
           "the gate is in the mode " + gate->mode + ", can decide, and finds the nodes' pods",
           ""}};
}

/// Without an exporter, commands keep their reservations in the user's own folder.
std::vector<Check> check_reservations(Session& session, bool has_exporter) {
  std::string problem;
  if (has_exporter) {
    if (const auto list = session.exporter().reservations()) problem = list->disk_problem;
  } else if (const auto folder = exporter::default_reservations_folder(); !folder.empty()) {
    if (const auto room = check_room(folder); !room) problem = room.error().message;
  }
  if (problem.empty()) return {};
  return {{Finding::problem, "a reservation that cannot be stored is refused, and " + problem,
           "make room there, or mend that disk"}};
}

/// A kind that the machine supports also counts as unsupported if its plan refuses some target. A
/// plan for an unsupported kind makes chaosd look at the machine again.
Result<api::Capabilities> capabilities_of(client::ChaosClient& chaosd) {
  const auto answer = chaosd.capabilities();
  if (!answer) return answer.error();
  api::Capabilities able = *answer;
  const auto listed = chaosd.targets();
  if (!listed) return able;
  nlohmann::json select{{"mode", "all"}};
  for (const auto& target : listed->targets) select["names"].push_back(target.name);
  for (auto& one : able.faults) {
    const auto kind = one.kind.known();
    if (!kind) continue;
    nlohmann::json fault{{"kind", one.kind.spelling}, {"select", select}, {"duration_s", 1}};
    for (const auto& number : row_of(*kind).numbers) {
      if (number.usual) fault[std::string{number.name}] = *number.usual;
    }
    // A kind that needs peers is possible where isolating a node is.
    if (row_of(*kind).peers == PeerRule::required) fault["kind"] = "net.isolate";
    nlohmann::json order{{"name", "doctor"}};
    order["steps"][0]["faults"][0] = std::move(fault);
    const auto plan = chaosd.plan_experiment(order, false);
    const bool was_refused = one.support == api::Support::unsupported;
    if (was_refused && plan) one.support = api::Support::supported;
    if (was_refused || plan || !plan.error().field.ends_with("/kind")) continue;
    one.support = api::Support::unsupported;
    // "db1 cannot have kill: …" loses its kind, so that kinds with one reason share a line.
    const std::string& why = plan.error().message;
    const auto colon = why.find(": ");
    one.reason = colon == std::string::npos
                     ? why
                     : "on " + why.substr(0, why.find(' ')) + "," + why.substr(colon + 1);
  }
  return able;
}

std::vector<Check> check_open_faults(client::ChaosClient& chaosd) {
  const auto open = chaosd.open_faults();
  if (open) return check_faults({open->begin(), open->end()});
  return {{Finding::warning, "the active faults are not known: " + open.error().message, ""}};
}

/// `asked` is null with an exporter. `last` are further lines to show. The assumptions are tested
/// unless they are given.
int examine(Session& session, DirectSource* asked, const UnitChoice& units,
            const std::vector<Check>& last = {}, std::vector<Assumption> assumptions = {}) {
  const auto state = asked != nullptr ? asked->state() : session.cluster().state();
  if (assumptions.empty())
    assumptions = test_assumptions(asked != nullptr ? *asked : session.cluster(), asked, state);
  const auto able = asked == nullptr ? capabilities_of(session.chaosd())
                                     : Error{ErrorCode::unavailable, "chaosd was not asked"};
  const auto advice = setup_advice_for(state, able);
  auto checks = check_exporter(state, advice);
  const auto add = [&](std::vector<Check> more) {
    checks.insert(checks.end(), more.begin(), more.end());
  };
  using Refusals = std::vector<std::string>;
  const auto refusals = asked != nullptr ? asked->refusals() : Result<Refusals>{Refusals{}};
  if (!refusals && sql::is_login_refused(refusals.error())) {
    add({login_advice(asked->login().user)});
  } else if (!refusals && state) {
    add({{Finding::warning, "the user's privileges are unknown: " + refusals.error().message,
          refusals.error().code == ErrorCode::timeout ? "run it again with a longer --timeout"
                                                      : ""}});
  }
  add(check_grants(state ? *state : ClusterSnapshot{}, refusals ? *refusals : Refusals{}));
  if (state) {
    add(check_ranges(session, asked, *state));
    const auto seen = look_from_here(
        *state, session.book(), asked != nullptr ? asked->login().http_trust() : net::TlsFiles{});
    add(check_reach(*state, seen));
    add({check_licence(*state, seen.licence_seconds)});
    add(check_units(units, *state));
    add(check_reservations(session, asked == nullptr));
  }
  if (asked == nullptr) {
    if (state) add(check_gate(session.exporter()));
    add(check_chaosd(able, advice));
    if (able) add(check_open_faults(session.chaosd()));
    const auto listed = session.chaosd().targets();
    const auto targets = listed ? Result<api::TargetList>{*listed} : listed.error();
    add(check_targets(targets, advice));
    if (state) add(check_wiring(*state, targets, advice));
  }
  add(check_assumptions(assumptions, state));
  add(last);
  auto document = checks_json(checks);
  document["assumptions"] = assumptions_json(assumptions);
  session.print(
      checks_text(checks, session.paint()) + "\n" + assumptions_text(assumptions, session.paint()),
      document);
  const bool problem = std::any_of(checks.begin(), checks.end(), [](const Check& check) {
    return check.finding == Finding::problem;
  });
  return problem ? kNo : kOk;
}

/// Holds the values of --capture and --for.
struct CaptureOrder {
  std::string path;
  std::optional<milliseconds> duration;  ///< If empty, until each node's metrics were read twice.
};

constexpr milliseconds kConcludeEvery{1'000};
/// The time to read each node's metrics twice. A node whose address must be asked for comes later.
constexpr milliseconds kTimeForTwoPages = exporter::kMetrics.rest + milliseconds{3'000};

bool is_each_source_read(const ClusterSnapshot& state) {
  return std::ranges::all_of(state.sources,
                             [](const auto& one) { return one.took_ms.has_value(); });
}

/// Reads the two flags. Fails with `invalid`.
Result<CaptureOrder> order_of(const std::string& path, const std::optional<std::string>& duration) {
  if (path == "-")
    return Error{ErrorCode::invalid, "--capture needs the name of a file, such as capture.gz"};
  if (!duration) return CaptureOrder{path, {}};
  const auto read = config::parse_duration(*duration);
  if (read && read->count() > 0 && *read <= std::chrono::hours{24})
    return CaptureOrder{path, *read};
  return Error{ErrorCode::invalid, "--for is \"" + printable(without_secrets(*duration)) +
                                       "\"; use a duration of up to 24h, such as 30s or 10m"};
}

/// Watches the cluster through `source`, whose transport is `capture`, until the time is up, the
/// capture is full or a signal comes. Meanwhile it shows the headline. Returns how long that took,
/// or fails if no node answers.
Result<milliseconds> watch_for_capture(DirectSource& source, capture::Capture& capture,
                                       const CaptureOrder& order, const Interrupt& interrupt,
                                       const Session& session) {
  auto& cluster = source.cluster();
  const auto& clock = cluster.clock();
  const auto began = clock.steady();
  capture.begin(cluster.config());
  // A capture is also useful if the server refuses our statements.
  const auto read = source.state();
  if (!read && !(capture.has_answers() && cluster.board().latest()))
    return Error{read.error().code, "nothing was captured: " + read.error().message};
  session.say("Capturing for " + duration_text(order.duration.value_or(kTimeForTwoPages)) +
              ". Ctrl-C saves the capture sooner.");
  auto all_read_at = clock.steady();
  for (std::string shown;;) {
    cluster.look();  // Otherwise the nodes' metrics would be read in turns, not all at once.
    capture.conclude(cluster);
    const auto now = clock.steady();
    const auto state = cluster.board().latest();
    const auto& title = state->judgement.headline.title;
    if (std::exchange(shown, title) != title) session.say("  " + printable(title));
    if (!is_each_source_read(*state)) all_read_at = now;
    const auto end = order.duration ? began + *order.duration : all_read_at + kTimeForTwoPages;
    if (now >= end || capture.is_full() || interrupt.seen()) break;
    interrupt.wait(std::min(kConcludeEvery, std::chrono::ceil<milliseconds>(end - now)));
  }
  return milliseconds{std::chrono::round<std::chrono::seconds>(clock.steady() - began)};
}

/// Saves the capture, and returns a sentence that says so.
Result<std::string> save_capture(capture::Capture& capture, const CaptureOrder& order,
                                 OutputFile& file, milliseconds took) {
  auto saved = file.write(capture.finish());
  if (saved) saved = file.finish();
  if (!saved) return saved.error();
  return "a capture of " + duration_text(took) + " is in " + order.path +
         (capture.is_full() ? " (it ended at its limit of " +
                                  std::to_string(capture::kTextBytesMax >> 20U) + " MiB of text)"
                            : "") +
         "; you can read it with zless before you send it";
}

/// The texts of --capture and --for, and the units to check.
struct CaptureFlags {
  std::optional<std::string> path;
  std::optional<std::string> duration;
  UnitChoice units;
};

/// The checks go on with the capture's sources, so that nothing is read a second time for them.
int capture_and_examine(Session& session, const CaptureFlags& given) {
  const auto order = order_of(given.path.value_or(""), given.duration);
  if (!order) return fail(order.error());
  OutputFile file{order->path, OutputFile::Readers::only_owner};
  if (const auto opened = file.open(); !opened) return fail(opened.error());
  const SystemClock clock;
  capture::Capture capture{clock};
  const auto direct = session.context().examined(&capture);
  if (!direct) return fail(direct.error());
  std::optional<Interrupt> interrupt{std::in_place};
  const auto took = watch_for_capture(**direct, capture, *order, *interrupt, session);
  if (!took) return fail(took.error());
  std::vector<Assumption> assumptions;
  if (!interrupt->seen()) {
    session.say("Testing the assumptions, which the capture also keeps.");
    (*direct)->begin_question(milliseconds::max());
    assumptions = test_assumptions(**direct, direct->get(), (*direct)->state(), &*interrupt);
    if (!interrupt->seen()) capture.note_assumptions(assumptions_json(assumptions));
  }
  const auto saved = save_capture(capture, *order, file, *took);
  if (!saved) return fail(saved.error());
  const std::vector<Check> checks{{Finding::ok, *saved, ""}};
  if (interrupt->seen()) {
    auto document = checks_json(checks);
    document["assumptions"] = assumptions_json({});
    session.print(checks_text(checks, session.paint()), document);
    return kInterrupted;
  }
  interrupt.reset();
  session.say("The capture is saved. Checking the cluster.");
  (*direct)->begin_question(milliseconds::max());
  return examine(session, direct->get(), given.units, checks, std::move(assumptions));
}

int run_doctor(Session& session, const CaptureFlags& given) {
  if (given.path) return capture_and_examine(session, given);
  const auto direct = session.context().examined();
  return direct ? examine(session, direct->get(), given.units) : fail(direct.error());
}

}  // namespace

void add_doctor(Program& program) {
  const auto given = std::make_shared<CaptureFlags>();
  auto& command = program.add("doctor", "Check the nodes, their licence, grants, and the daemons",
                              [given](Session& session) { return run_doctor(session, *given); });
  auto* const path = command.add_option_function<std::string>(
      "--capture", [given](const std::string& text) { given->path = text; },
      "First save the nodes' responses, with names replaced, for a bug report; needs --url");
  auto* const duration = command.add_option_function<std::string>(
      "--for", [given](const std::string& text) { given->duration = text; },
      "How long to capture, such as 10m for a restart; otherwise about 15 s");
  duration->type_name("DURATION")->needs(path->type_name("FILE"));
  given->units.add_to(command, "To check that `faultline up` could break the nodes' units");
  program.add_source_flags(command, Needs::daemons_or_url);
  command.footer(
      "It checks that the daemons reach each other, whether the guard and the probe are on,\n"
      "which kinds of fault work, and that no fault is overdue.\n"
      "With --url or a --cockroach flag, it checks only the cluster, and also tests each\n"
      "assumption that can-i relies on. That only reads, and takes under a minute.\n"
      "It exits with 1 if it finds a problem or an assumption is false, and otherwise with 0.\n"
      "--output json: {checks: [{result: ok|warning|problem, sentence, advice}], assumptions:\n"
      "[{name, result: holds|does_not_hold|cannot_be_tested, sentence}]}.");
}

}  // namespace faultline::cli
