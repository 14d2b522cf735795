#include "common/input/token_book.hpp"

#include <algorithm>
#include <memory>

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
  auto tokens = read_lines(text, false);
  if (!tokens) return tokens.error();
  return TokenBook{Renewed<Tokens>{std::move(tokens).value()}};
}

Result<TokenBook> TokenBook::from_file(const std::string& path) {
  const auto is_first = std::make_shared<bool>(true);
  auto tokens = Renewed<Tokens>::create({path}, [path, is_first]() -> Result<Tokens> {
    const std::string where = "--web.token-file " + path;
    const auto text = input::read_text_file(path);
    if (!text) return Error{ErrorCode::invalid, where + " " + text.error().message};
    // An empty file may be about to be written, so only a file with a comment revokes all tokens.
    auto read = read_lines(*text, !std::exchange(*is_first, false) && text->contains("#"));
    if (!read) return Error{ErrorCode::invalid, where + ": " + read.error().message};
    return read;
  });
  if (!tokens) return tokens.error();
  return TokenBook{std::move(tokens).value()};
}

Result<TokenBook::Tokens> TokenBook::read_lines(std::string_view text, bool may_be_none) {
  Tokens tokens;
  for (int number = 1; !text.empty(); ++number) {
    const auto end = std::min(text.find('\n'), text.size());
    const std::string_view line = input::without_blanks_around(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#')) continue;
    const std::string where = "line " + std::to_string(number) + " of the token file ";
    const auto words = input::words_in(line);
    const auto role = role_named(words.empty() ? "" : words.front());
    if (!role) {
      return Error{ErrorCode::invalid, where + "does not begin with viewer, operator or admin"};
    }
    if (words.size() != 2 || words[1].size() < kTokenSizeMin) {
      return Error{ErrorCode::invalid, where + "needs one token of at least " +
                                           std::to_string(kTokenSizeMin) +
                                           " characters after the role, without blanks"};
    }
    tokens.emplace_back(Entry{*role, number}, words[1]);
  }
  if (tokens.empty() && !may_be_none) {
    return Error{ErrorCode::invalid,
                 "the token file has no token; write lines such as \"operator TOKEN\""};
  }
  return tokens;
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
