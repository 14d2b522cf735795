#include "common/config/man_page.hpp"

#include <cctype>

namespace faultline::config {

std::string troff(std::string_view text) {
  std::string out;
  bool line_starts = true;
  for (const char c : text) {
    if (line_starts && (c == '.' || c == '\'')) out += "\\&";
    if (c == '\\')
      out += "\\e";
    else if (c == '-')
      out += "\\-";
    else
      out += c;
    line_starts = c == '\n';
  }
  return out;
}

std::string troff_options(const CLI::App& command) {
  std::string text;
  for (const auto* option : command.get_options()) {
    const bool takes_value = option->get_items_expected_max() > 0;
    const auto value = takes_value ? " \\fI" + troff(option->get_type_name()) + "\\fR" : "";
    auto name = option->get_positional() ? option->get_name(true) : option->get_name(false, true);
    // How CLI11 writes --no-FLAG.
    if (const auto value_of_no = name.find("{false}"); value_of_no != std::string::npos) {
      name.erase(value_of_no);
    }
    text += ".TP\n\\fB" + troff(name) + "\\fR" + (option->get_positional() ? "" : value) + "\n" +
            troff(option->get_description());
    if (const auto fallback = option->get_default_str(); !fallback.empty()) {
      text += " (default: " + troff(fallback) + ")";
    }
    if (const auto variable = option->get_envname(); !variable.empty()) {
      text += " [" + troff(variable) + "]";
    }
    text += "\n";
  }
  return text;
}

std::string troff_head(const std::string& program, const std::string& purpose,
                       std::string_view version) {
  std::string title;
  for (const char c : program) {
    title += static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  // .nh: without hyphens in long names, which are copied.
  return ".TH " + troff(title) + " 1 \"\" \"" + program + " " + std::string{version} +
         "\" \"User Commands\"\n.nh\n.SH NAME\n" + troff(program) + " \\- " + troff(purpose) + "\n";
}

}  // namespace faultline::config
