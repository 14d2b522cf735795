#include "chaosd/http/access.hpp"

#include <algorithm>
#include <memory>

#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::chaos {

namespace {

constexpr std::size_t kTokenSizeMin = 16;

bool equal_in_constant_time(std::string_view given, std::string_view secret) {
  // Walks the given one, so that the time depends on what the caller knows already.
  unsigned difference = given.size() == secret.size() ? 0U : 1U;
  for (std::size_t i = 0; i < given.size(); ++i) {
    const char other = secret[i % secret.size()];
    difference |= static_cast<unsigned>(static_cast<unsigned char>(given[i]) ^
                                        static_cast<unsigned char>(other));
  }
  return difference == 0;
}

std::optional<Role> role_named(std::string_view name) {
  for (const Role role : {Role::viewer, Role::fault_operator, Role::admin}) {
    if (to_string(role) == name) return role;
  }
  return std::nullopt;
}

}  // namespace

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
    // An empty file may be about to be written.
    auto read = read_lines(*text, !std::exchange(*is_first, false) && contains(*text, "#"));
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
    if (input::has_other_encoding(line)) {
      return Error{ErrorCode::invalid, where + std::string{input::kOtherEncoding}};
    }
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
    tokens.emplace_back(*role, words[1]);
  }
  if (tokens.empty() && !may_be_none) {
    return Error{ErrorCode::invalid,
                 "the token file has no token; write lines such as \"operator TOKEN\""};
  }
  return tokens;
}

std::optional<Role> TokenBook::role_of(std::string_view token) const {
  std::optional<Role> found;
  const auto tokens = tokens_.current();
  for (const auto& [role, secret] : *tokens) {  // All of them, whatever the first says.
    if (equal_in_constant_time(token, secret)) found = std::max(found.value_or(role), role);
  }
  return found;
}

Status AccessControl::check_source(const HttpRequestIn& request) const {
  if (!request.host || request.host->empty()) {
    return Error{ErrorCode::malformed, "the request has no Host"};
  }
  if (!net::host_is_allowed(*request.host, rules_.hosts)) {
    return Error{ErrorCode::forbidden, "this Host is not allowed; add it with --web.allow-host"};
  }
  if (net::origin_allowed(request.origin, *request.host, rules_.origins)) return kDone;
  return Error{
      ErrorCode::forbidden,
      "requests from pages of this Origin are not allowed; add it with --web.allow-origin"};
}

Result<Role> AccessControl::identify(const HttpRequestIn& request) const {
  if (!rules_.tokens) return Role::fault_operator;
  const Error refused{ErrorCode::unauthorized,
                      request.authorization ? "the token is not valid"
                                            : "a token is needed: Authorization: Bearer TOKEN"};
  if (!request.authorization) return refused;
  constexpr std::string_view kScheme = "bearer ";
  const std::string_view value = *request.authorization;
  if (lower(value.substr(0, kScheme.size())) != kScheme) return refused;
  const auto role = rules_.tokens->role_of(trimmed(value.substr(kScheme.size())));
  if (!role) return refused;
  return *role;
}

}  // namespace faultline::chaos
