#include <algorithm>
#include <memory>

#include "cli/capture/capture_run.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/direct_flags.hpp"
#include "cli/commands/run_preview.hpp"
#include "cli/doctor/assumptions.hpp"
#include "cli/doctor/from_here.hpp"
#include "cli/doctor/grants.hpp"
#include "cli/doctor/range_checks.hpp"
#include "cli/doctor/wiring_checks.hpp"
#include "cli/program/program.hpp"
#include "common/cluster/fault_kinds.hpp"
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

/// An earlier exporter does not say.
std::vector<Check> check_access(client::ExporterClient& exporter) {
  const auto access = exporter.access();
  if (!access || access->has_tokens || !access->listens_beyond_loopback) return {};
  return {{Finding::warning,
           "the exporter listens beyond loopback, and whoever can read it can reserve and release "
           "nodes",
           "give it --web.token-file, and use --exporter-token-file here"}};
}

/// An earlier exporter does not say.
std::vector<Check> check_gate(client::ExporterClient& exporter) {
  const auto gate = exporter.gate();
  if (!gate || gate->mode == "off") return {};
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

/// A kind that the machine supports also counts as unsupported if its plan refuses some target.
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
    if (!kind || one.support == api::Support::unsupported) continue;
    nlohmann::json fault{{"kind", one.kind.spelling}, {"select", select}, {"duration_s", 1}};
    for (const auto& number : row_of(*kind).numbers) {
      if (number.usual) fault[std::string{number.name}] = *number.usual;
    }
    // A kind that needs peers is possible where isolating a node is.
    if (row_of(*kind).peers == PeerRule::required) fault["kind"] = "net.isolate";
    nlohmann::json order{{"name", "doctor"}};
    order["steps"][0]["faults"][0] = std::move(fault);
    const auto plan = chaosd.plan_experiment(order, false);
    if (plan || !plan.error().field.ends_with("/kind")) continue;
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

/// `asked` is null with an exporter. `last` are further lines to show.
int examine(Session& session, DirectSource* asked, const std::vector<Check>& last = {}) {
  const auto state = asked != nullptr ? asked->state() : session.cluster().state();
  const auto assumptions =
      test_assumptions(asked != nullptr ? *asked : session.cluster(), asked, state);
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
  }
  if (asked == nullptr) {
    if (state) add(check_access(session.exporter()));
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

/// The texts of --capture and --for.
struct CaptureFlags {
  std::optional<std::string> path;
  std::optional<std::string> duration;
};

/// The checks go on with the capture's sources, so that nothing is read a second time for them.
int capture_and_examine(Session& session, const DirectFlags& flags, const CaptureFlags& given) {
  const auto order = capture::order_of(given.path.value_or(""), given.duration);
  if (!order) return fail(order.error());
  const SystemClock clock;
  capture::Capture capture{clock};
  const auto direct = flags.source(session, is_read, DirectSource::Purpose::examination, &capture);
  if (!direct) return fail(direct.error());
  if (!*direct)
    return fail(kUsage, "--capture reads the nodes themselves; name the cluster with --url");
  std::optional<Interrupt> interrupt{std::in_place};
  const auto saved = capture::watch_and_save(**direct, capture, *order, *interrupt, session);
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
  return examine(session, direct->get(), checks);
}

int run_doctor(Session& session, const DirectFlags& flags, const CaptureFlags& given) {
  if (given.path) return capture_and_examine(session, flags, given);
  const auto direct = flags.source(session, is_read, DirectSource::Purpose::examination);
  if (direct && !*direct) (void)use_names_of_running_faultline();
  return direct ? examine(session, direct->get()) : fail(direct.error());
}

}  // namespace

void add_doctor(Program& program) {
  const auto flags = std::make_shared<DirectFlags>();
  const auto given = std::make_shared<CaptureFlags>();
  auto& command = program.add(
      "doctor", "Check the nodes, their version and licence, missing grants, and the daemons",
      [flags, given](Session& session) { return run_doctor(session, *flags, *given); });
  auto* const path = command.add_option_function<std::string>(
      "--capture", [given](const std::string& text) { given->path = text; },
      "First save what the nodes answer, with names replaced, for a bug report; needs --url");
  auto* const duration = command.add_option_function<std::string>(
      "--for", [given](const std::string& text) { given->duration = text; },
      "How long to capture, such as 10m for a restart; otherwise about 15 s");
  duration->type_name("DURATION")->needs(path->type_name("FILE"));
  flags->add_to(command);
  command.footer(
      "It checks that the daemons reach each other, whether the guard and the probe are on,\n"
      "which kinds of fault work, and that no fault hangs.\n"
      "With --url or a --cockroach flag, it checks only the cluster, and also tests each\n"
      "assumption that a yes of can-i rests on. That only reads, and takes under a minute.\n"
      "It exits with 1 if it finds a problem or an assumption does not hold, and otherwise with "
      "0.\n"
      "--output json: {checks: [{result: ok|warning|problem, sentence, advice}], assumptions:\n"
      "[{name, result: holds|does_not_hold|cannot_be_tested, sentence}]}.");
}

}  // namespace faultline::cli
