#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/program/guide.hpp"
#include "cli/program/program.hpp"
#include "common/base/standard_output.hpp"
#include "common/config/options.hpp"

namespace faultline::cli {

namespace {

// The scripts hold no words of their own: they ask the program (guide.hpp), so that what they offer
// is what it takes.

constexpr const char* kBash = R"(_faultline() {
  local IFS=$'\n'
  COMPREPLY=($(faultline __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f1))
}
complete -o default -F _faultline faultline
)";

constexpr const char* kZsh = R"(#compdef faultline
_faultline() {
  local -a candidates
  local word description
  while IFS=$'\t' read -r word description; do
    candidates+=("${word//:/\\:}:$description")
  done < <(faultline __complete "${(@)words[2,CURRENT]}" 2>/dev/null)
  if (( $#candidates )); then _describe faultline candidates; else _files; fi
}
if [[ $funcstack[1] == _faultline ]]; then _faultline "$@"; else compdef _faultline faultline; fi
)";

constexpr const char* kFish =
    R"(complete -c faultline -f -a '(faultline __complete (commandline -opc)[2..-1] (commandline -ct))'
complete -c faultline -l token-file -r -F
complete -c faultline -l exporter-token-file -r -F
complete -c faultline -l ca-file -r -F
)";

}  // namespace

void add_completion(Program& program) {
  const auto shell = std::make_shared<std::string>();
  auto& command = program.add_offline(
      "completion", "Print a script that completes commands, flags and names in a shell", [shell] {
        const char* script = *shell == "bash" ? kBash : *shell == "zsh" ? kZsh : kFish;
        print_out(script);
        return static_cast<int>(kOk);
      });
  command.add_option("SHELL", *shell, "bash, zsh or fish")
      ->required()
      ->transform(CLI::IsMember({"bash", "zsh", "fish"}, CLI::ignore_case));
  command.footer("For bash: source <(faultline completion bash)");
}

void add_manual(Program& program) {
  program.add_offline("manual", "Print the man page", [&program] {
    const auto page = manual_page(program.definitions(), config::program_version());
    print_out(page);
    return static_cast<int>(kOk);
  });
}

}  // namespace faultline::cli
