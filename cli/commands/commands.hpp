#pragma once

namespace faultline::cli {

class Program;

// Each one adds its command, with its flags.

void add_demo(Program& program);
void add_up(Program& program);
void add_can_i(Program& program);
void add_release(Program& program);
void add_restart_plan(Program& program);
void add_rolling_restart(Program& program);
void add_survival(Program& program);
void add_status(Program& program);
void add_fault(Program& program);
void add_plan(Program& program);
void add_heal(Program& program);
void add_run(Program& program);
void add_proxy(Program& program);
void add_scenarios(Program& program);
void add_record(Program& program);
void add_report(Program& program);
void add_compare(Program& program);
void add_doctor(Program& program);
void add_helper_image(Program& program);
void add_completion(Program& program);
void add_manual(Program& program);

}  // namespace faultline::cli
