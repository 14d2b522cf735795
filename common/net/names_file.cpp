#include "common/net/names_file.hpp"

#include <cstdlib>

#include "common/base/renewed.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/net/address_book.hpp"

namespace faultline::net {

namespace {

constexpr const char* kNamesVariable = "FAULTLINE_NAMES_FILE";

Result<Renewed<NamedAddresses>> open_names_file() {
  const char* variable = std::getenv(kNamesVariable);
  const std::string path = variable == nullptr ? "" : variable;
  if (path.empty()) return Renewed<NamedAddresses>{};
  return Renewed<NamedAddresses>::create({path}, [path]() -> Result<NamedAddresses> {
    const auto text = input::read_text_file(path);
    auto names = text ? parse_names(*text) : text.error();
    if (names) return names;
    return Error{ErrorCode::invalid, "--names.file " + path + ": " + names.error().message};
  });
}

const Result<Renewed<NamedAddresses>>& names_of_process() {
  static const auto kNames = open_names_file();
  return kNames;
}

}  // namespace

Result<NamedAddresses> parse_names(std::string_view text) {
  NamedAddresses names;
  int number = 0;
  for (const auto line : split(text, '\n')) {
    number += 1;
    const auto text_of_line = line.substr(0, line.find('#'));
    const auto words = input::words_in(text_of_line);
    if (words.empty()) continue;
    const auto wrong = [&](std::string_view what) {
      return Error{ErrorCode::invalid, "line " + std::to_string(number) + " " + std::string{what}};
    };
    const std::string name{words[0]};
    const std::string address{words.size() > 1 ? words[1] : ""};
    if (is_numeric(name) || words.size() > 2 || !(address.empty() || is_numeric(address))) {
      return wrong("must be a name, or a name and then its IP address");
    }
    if (names.emplace(lower(name), address).first->second != address) {
      return wrong("has a name that is given twice; give it once");
    }
  }
  return names;
}

Status use_names_file(const std::string& path) {
  if (path.empty()) return kDone;
  ::setenv(kNamesVariable, path.c_str(), 1);
  return names_of_process() ? Status{kDone} : names_of_process().error();
}

std::optional<std::string> address_in_names_file(const std::string& host) {
  if (!names_of_process()) return std::nullopt;
  const auto names = names_of_process()->current();
  const auto found = names->find(lower(host));
  return found == names->end() ? std::nullopt : std::optional{found->second};
}

}  // namespace faultline::net
