#include "cli/program/guide.hpp"

#include "cli/view/words.hpp"
#include "common/config/man_page.hpp"
#include "common/config/options.hpp"

namespace faultline::cli {

namespace {

using config::troff;
using config::troff_options;

/// The option that `word` names in a command or in those above it, whose flags it takes, too.
const CLI::Option* option_named(const CLI::App& command, const std::string& word) {
  if (!word.starts_with('-')) return nullptr;
  for (const auto* one = &command; one != nullptr; one = one->get_parent()) {
    if (const auto* option = one->get_option_no_throw(word)) return option;
  }
  return nullptr;
}

bool takes_value(const CLI::Option* option) {
  return option != nullptr && option->get_items_expected_max() > 0;
}

/// "{text,json}" names the only values that an option takes.
std::vector<std::string> choices_of(const CLI::Option& option) {
  const auto type = option.get_type_name();
  if (!type.starts_with('{') || !type.ends_with('}')) return {};
  return split_commas(std::string_view{type}.substr(1, type.size() - 2));
}

std::string commands_below(const CLI::App& command) {
  std::string text;
  for (const auto* one : command.get_subcommands({})) {
    if (one->get_require_subcommand_min() == 0) {
      text += ".SS " + troff(full_name(*one)) + "\n" + troff(one->get_description()) + ".\n" +
              troff_options(*one);
      if (const auto footer = one->get_footer(); !footer.empty()) {
        text += ".PP\n.nf\n" + troff(footer) + "\n.fi\n";
      }
    }
    text += commands_below(*one);
  }
  return text;
}

}  // namespace

std::string full_name(const CLI::App& command) {
  const auto* parent = command.get_parent();
  return (parent == nullptr ? "" : full_name(*parent) + " ") + command.get_name();
}

std::vector<Candidate> complete(const CLI::App& app, const std::vector<std::string>& words,
                                const KnownNames& known) {
  const std::string last = words.empty() ? "" : words.back();
  const CLI::App* command = &app;
  const CLI::Option* open = nullptr;  // Its value comes next.
  std::size_t arguments = 0;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (open != nullptr) {
      open = nullptr;
      continue;
    }
    const auto* option = option_named(*command, words[i]);
    if (takes_value(option)) open = option;
    const auto below =
        command->get_subcommands([&](const CLI::App* one) { return one->get_name() == words[i]; });
    if (!below.empty()) command = below.front();
    if (below.empty() && !words[i].starts_with('-')) ++arguments;
  }
  std::vector<Candidate> candidates;
  const auto offer = [&](const std::string& word, const std::string& description) {
    if (word.starts_with(last)) candidates.push_back({word, description});
  };
  const auto positionals =
      command->get_options([](const auto* one) { return one->get_positional(); });
  const auto* taker = open;
  if (taker == nullptr && !positionals.empty() && !last.starts_with('-'))
    taker = positionals[std::min(arguments, positionals.size() - 1)];
  if (taker != nullptr && known) {
    for (const auto& name : known(*command, *taker)) offer(name.word, name.description);
  }
  if (open != nullptr) {
    for (const auto& choice : choices_of(*open)) offer(choice, "");
    return candidates;
  }
  for (const auto* one : command->get_subcommands({}))
    offer(one->get_name(), one->get_description());
  if (!last.starts_with('-')) return candidates;
  for (const auto* one = command; one != nullptr; one = one->get_parent()) {
    for (const auto* option : one->get_options()) {
      for (const auto& name : option->get_lnames()) offer("--" + name, option->get_description());
    }
  }
  return candidates;
}

std::string manual_page(const CLI::App& app, std::string_view version) {
  std::string text = config::troff_head("faultline", app.get_description(), version);
  text += ".SH SYNOPSIS\n.B faultline\n\\fICOMMAND\\fR [\\fIARGUMENTS\\fR]\n";
  text += ".SH COMMANDS\n" + commands_below(app);
  text += ".SH OPTIONS OF EVERY COMMAND\n" + troff_options(app);
  text += ".SH EXIT CODES AND SETTINGS\n.nf\n" + troff(app.get_footer()) + "\n.fi\n";
  return text;
}

}  // namespace faultline::cli
