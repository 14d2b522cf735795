#include <string>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "cli/commands/commands.hpp"
#include "cli/program/program.hpp"
#include "common/base/standard_output.hpp"
#include "common/base/url_secrets.hpp"

int main(int argc, char** argv) {
  using namespace faultline::cli;
  faultline::reserve_standard_streams();
  end_on_signals_as_process_one();
  Program program;
  add_demo(program);
  add_up(program);
  add_can_i(program);
  add_release(program);
  add_restart_plan(program);
  add_rolling_restart(program);
  add_survival(program);
  add_status(program);
  add_fault(program);
  add_plan(program);
  add_heal(program);
  add_run(program);
  add_proxy(program);
  add_scenarios(program);
  add_record(program);
  add_report(program);
  add_compare(program);
  add_doctor(program);
  add_helper_image(program);
  add_completion(program);
  add_manual(program);
  const std::vector<std::string> arguments{argv, argv + argc};
  faultline::hide_secrets_in_title(argc, argv);
  std::vector<const char*> pointers;
  for (const auto& argument : arguments) pointers.push_back(argument.c_str());
  return final_exit_code(program.run(argc, pointers.data()));
}
