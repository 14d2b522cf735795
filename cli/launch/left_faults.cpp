#include "cli/launch/left_faults.hpp"

#include <unistd.h>

#include "cli/launch/folders.hpp"
#include "cli/launch/readiness.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::launch {

namespace {

constexpr const char* kChaosdArgumentsFile = "chaosd-arguments.json";

struct NotedArguments {
  std::vector<std::string> arguments;
  FAULTLINE_FIELDS(arguments);
};

std::string faults_in_words(const client::ChaosClient::Faults& faults) {
  std::vector<std::string> names;
  names.reserve(faults.size());
  for (const auto& fault : faults) names.push_back(fault.kind.spelling + " of " + fault.target);
  return listed(names);
}

Status heal_through(Supervisor& supervisor, const Wiring& wiring) {
  LocalClient local;
  auto chaosd = local.chaosd(wiring);
  client::ChaosClient::Faults open;
  const auto answered = [&](const auto& faults) {
    if (faults) open = *faults;
    return faults.has_value();
  };
  auto status = supervisor.await("chaosd", [&] { return answered(chaosd.heal()); });
  if (!status) return status;
  if (!open.empty()) supervisor.tell("reverting what was left active: " + faults_in_words(open));
  status =
      supervisor.await("chaosd", [&] { return answered(chaosd.open_faults()) && open.empty(); });
  if (status || open.empty()) return status;
  return Error{status.error().code, "chaosd has not reverted " + faults_in_words(open)};
}

}  // namespace

Status note_faults_may_be_left(const StateFolder& folder,
                               const std::vector<std::string>& arguments) {
  return write_private_file(folder.file(kChaosdArgumentsFile),
                            wire::dump(wire::to_json(NotedArguments{arguments})) + "\n");
}

Status revert_left_faults(Supervisor& supervisor, const Installation& installation,
                          int chaosd_port) {
  const auto& run = supervisor.folder().run();
  const auto file = supervisor.folder().file(kChaosdArgumentsFile);
  const auto text = read_own_file(file);
  if (!text) return kDone;
  const auto noted = wire::read_document<NotedArguments>(*text);
  if (!noted || noted->arguments.empty()) {
    return Error{ErrorCode::malformed, file +
                                           " is damaged; remove it, and run `faultline heal` "
                                           "when the same nodes are attached again"};
  }
  const auto program = installation.program("faultline-chaosd");
  if (!program) return program.error();
  const auto token = write_tokens(run.folder);
  if (!token) return token.error();
  const Wiring wiring{{}, *program, run.folder, kLoopback, run.port, 0, chaosd_port, *token};
  auto chaosd = wiring.healing_chaosd();
  chaosd.argv.insert(chaosd.argv.end(), noted->arguments.begin(), noted->arguments.end());
  auto status = supervisor.start(chaosd);
  if (status) status = heal_through(supervisor, wiring);
  supervisor.stop("chaosd");
  if (status) unlink(file.c_str());
  return status;
}

}  // namespace faultline::cli::launch
