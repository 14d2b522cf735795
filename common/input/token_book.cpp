#include "common/input/token_book.hpp"

#include <algorithm>
#include <memory>

#include <fcntl.h>

#include "common/base/descriptor.hpp"
#include "common/base/log.hpp"
#include "common/base/text.hpp"
#include "common/input/text.hpp"

namespace faultline {

namespace {

constexpr std::size_t kTokenSizeMin = 16;

std::optional<Role> role_named(std::string_view name) {
  for (const Role role : {Role::viewer, Role::fault_operator, Role::admin}) {
    if (to_string(role) == name) return role;
  }
  return std::nullopt;
}

std::string mistake_in_line(int number, bool has_role) {
  const std::string where = "line " + std::to_string(number) + " of the token file ";
  if (!has_role) return where + "does not begin with viewer, operator or admin";
  return where + "needs one token of at least " + std::to_string(kTokenSizeMin) +
         " characters after the role, without blanks";
}

/// Returns whether this process can open no file at all, which says nothing about the token file.
bool lacks_descriptors() {
  const Descriptor any{::open("/", O_PATH | O_CLOEXEC)};
  return !any;
}

}  // namespace

bool equal_in_constant_time(std::string_view given, std::string_view secret) {
  // Loop over `given`, so that the time depends only on what the caller already knows.
  unsigned difference = given.size() == secret.size() ? 0U : 1U;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const char other = secret[i % secret.size()];
    difference |= static_cast<unsigned>(static_cast<unsigned char>(given[i]) ^
                                        static_cast<unsigned char>(other));
  }
  return difference == 0;
}

std::string_view to_string(Role role) {
  switch (role) {
    case Role::anyone: return "none";
    case Role::viewer: return "viewer";
    case Role::fault_operator: return "operator";
    case Role::admin: return "admin";
  }
  FAULTLINE_ENSURE(false, "every role has a name");
}

Result<TokenBook> TokenBook::parse(std::string_view text) {
  auto [tokens, mistake] = read_lines(text);
  if (!mistake.empty()) return Error{ErrorCode::invalid, mistake};
  return TokenBook{Renewed<Tokens>{std::move(tokens)}};
}

Result<TokenBook> TokenBook::from_file(const std::string& path) {
  const auto is_first = std::make_shared<bool>(true);
  auto renewed = Renewed<Tokens>::create({path}, [path, is_first]() -> Result<Tokens> {
    const std::string where = "--web.token-file " + path;
    const bool is_start = std::exchange(*is_first, false);
    const auto text = input::read_text_file(path);
    auto [tokens, mistake] = text ? read_lines(*text) : Lines{{}, text.error().message};
    if (mistake.empty()) return std::move(tokens);
    const auto message = where + (text ? ": " : " ") + mistake;
    // After an error, the tokens that were read before stay in use, and the file is tried again.
    if (is_start || (!text && lacks_descriptors())) return Error{ErrorCode::invalid, message};
    make_logger("files").warn("only the tokens on valid lines of the token file are accepted",
                              {{"tokens", tokens.size()}, {"error", message}});
    return std::move(tokens);
  });
  if (!renewed) return renewed.error();
  return TokenBook{std::move(renewed).value()};
}

TokenBook::Lines TokenBook::read_lines(std::string_view text) {
  Lines lines;
  for (int number = 1; !text.empty(); ++number) {
    const auto end = std::min(text.find('\n'), text.size());
    const std::string_view line = input::without_blanks_around(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#')) continue;
    const auto words = input::words_in(line);
    const auto role = role_named(words.empty() ? "" : words.front());
    if (role && words.size() == 2 && words[1].size() >= kTokenSizeMin) {
      lines.tokens.emplace_back(Entry{*role, number}, words[1]);
    } else if (lines.mistake.empty()) {
      lines.mistake = mistake_in_line(number, role.has_value());
    }
  }
  if (lines.tokens.empty() && lines.mistake.empty())
    lines.mistake = "the token file has no token; write lines such as \"operator TOKEN\"";
  return lines;
}

std::optional<TokenBook::Entry> TokenBook::find(std::string_view token) const {
  std::optional<Entry> found;
  const auto tokens = tokens_.current();
  for (const auto& [entry, secret] : *tokens) {  // Compare every token, even after a match.
    if (equal_in_constant_time(token, secret) && (!found || entry.role > found->role))
      found = entry;
  }
  return found;
}

std::optional<Role> TokenBook::role_of(std::string_view token) const {
  const auto found = find(token);
  return found ? std::optional{found->role} : std::nullopt;
}

std::optional<Role> role_of_caller(Credential caller, const std::optional<TokenBook>& tokens,
                                   bool allows_owner) {
  if (!tokens) return caller.is_owner ? Role::fault_operator : Role::viewer;
  if (caller.token.empty() && caller.is_owner && allows_owner) return Role::fault_operator;
  return tokens->role_of(caller.token);
}

std::string_view bearer_token(std::string_view authorization) {
  constexpr std::string_view kScheme = "bearer ";
  if (lower(authorization.substr(0, kScheme.size())) != kScheme) return {};
  return trimmed(authorization.substr(kScheme.size()));
}

}  // namespace faultline
