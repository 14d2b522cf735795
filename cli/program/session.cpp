#include "cli/program/session.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "cli/client/interrupt.hpp"
#include "cli/client/node_choice.hpp"
#include "common/base/printable.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/url_secrets.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

bool terminal_has_colours() {
  const char* no_colour = std::getenv("NO_COLOR");
  const char* terminal = std::getenv("TERM");
  return isatty(STDOUT_FILENO) == 1 && (no_colour == nullptr || *no_colour == '\0') &&
         terminal != nullptr && std::string_view{terminal} != "dumb";
}

}  // namespace

Session::Session(Context& context, bool wants_json)
    : context_(context),
      paint_{terminal_has_colours(), isatty(STDOUT_FILENO) == 1},
      wants_json_(wants_json) {}

void Session::name_cluster(ClusterSource* source) {
  const auto read_directly = [&]() -> ConnectionIdentity {
    const auto state = source->state();
    return {"its URL", state ? identity_of(*state) : ClusterIdentity{}};
  };
  const bool is_direct = source != nullptr && source->exporter_url().empty();
  const auto [connection, cluster] = is_direct ? read_directly() : context_.acted_on();
  cluster_id_ = cluster.id;
  say("Cluster " + cluster.text() + ", through " + printable(connection) + ".");
}

void Session::print(const std::string& text, const nlohmann::json& document) const {
  if (!wants_json_) return print_out(text);
  auto whole = document;
  if (cluster_id_) whole["cluster_id"] = *cluster_id_;
  print_out(wire::dump(whole) + "\n");
}

void Session::say(const std::string& line) const {
  if (!wants_json_) print(line + "\n", nullptr);
}

ExitCode exit_code_of(const Error& error) {
  const bool is_input = error.code == ErrorCode::invalid || error.code == ErrorCode::malformed ||
                        error.code == ErrorCode::not_found;
  return is_input ? kUsage : kCouldNotRun;
}

ExitCode exit_code_of_answer(const Advice& advice) {
  if (advice.answer == YesNo::yes) return kOk;
  return advice.answer == YesNo::no ? kNo : kCouldNotRun;
}

int final_exit_code(int code) {
  return finish_output(code, code == kOk || code == kInterrupted ? kCouldNotRun : code,
                       !was_interrupted());
}

int fail(const Error& error) { return fail(exit_code_of(error), error.message); }

int fail(ExitCode code, const std::string& sentence) {
  std::fprintf(stderr, "faultline: %s\n", printable(without_secrets(sentence)).c_str());
  return code;
}

void note_several_zones(ClusterSource& cluster, const std::vector<std::string>& locality) {
  if (locality.empty()) return;
  const auto state = cluster.state();
  const auto note = state ? note_on_zones(*state, locality) : "";
  if (!note.empty()) std::fputs((note + "\n").c_str(), stderr);
}

}  // namespace faultline::cli
