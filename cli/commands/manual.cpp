
#include "cli/commands/commands.hpp"
#include "cli/program/guide.hpp"
#include "cli/program/program.hpp"
#include "common/base/standard_output.hpp"
#include "common/config/options.hpp"

namespace faultline::cli {

void add_manual(Program& program) {
  program.add_offline(
      "manual", "Print the man page; read it with `faultline manual | man -l -`", [&program] {
        const auto page = manual_page(program.definitions(), config::program_version());
        print_out(page);
        return static_cast<int>(kOk);
      });
}

}  // namespace faultline::cli
