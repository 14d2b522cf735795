#include "common/base/url_secrets.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include "common/base/secret.hpp"
#include "common/base/text.hpp"

namespace faultline {

namespace {

constexpr std::string_view kAfterScheme = "://";
constexpr std::string_view kSpaces = " \t\n\r\f\v";
constexpr auto kNowhere = std::string::npos;

/// Replaces the range with "[secret]", and returns the position after the replacement.
std::size_t hide_between(std::string& text, std::size_t begin, std::size_t end) {
  text.replace(begin, std::min(end, text.size()) - begin, Secret::kShown);
  return begin + Secret::kShown.size();
}

/// Whether the text behind the first colon of a URL begins as a port does.
bool begins_with_port(std::string_view text) {
  const auto port = text.substr(0, text.find_first_of("/?#,;\"') \n"));
  const auto digits = port.substr(0, port.find_last_not_of(".:") + 1);  // A sentence may end here.
  return digits.empty() || parse_integer<std::uint32_t>(digits).has_value();
}

/// Hides each URL's password, which runs from the first colon to the last @ before the next URL.
void hide_in_urls(std::string& text) {
  for (auto at = text.find(kAfterScheme); at != kNowhere; at = text.find(kAfterScheme, at)) {
    at += kAfterScheme.size();
    const auto colon = text.find_first_of(":/[ \"", at);
    if (colon == kNowhere || text[colon] != ':') continue;
    const auto next_url = text.find(kAfterScheme, text.find('@', colon));
    const auto host = text.rfind('@', next_url);
    const bool is_port = begins_with_port(std::string_view{text}.substr(colon + 1));
    const bool has_host = host != kNowhere && host > colon;
    if (has_host && (!is_port || host < text.find(' ', colon))) {
      at = hide_between(text, colon + 1, host);
    } else if (!is_port) {  // The URL was cut off, for example by a shell.
      at = hide_between(text, colon + 1, text.find_first_of("\"\n", colon));
    }
  }
}

/// Hides the password in a word without a scheme, such as user:PASSWORD@host.
void hide_in_words(std::string& text) {
  constexpr std::string_view kBetweenWords = " \t\n\"";
  for (std::size_t at = 0; at < text.size();) {
    const auto end = std::min(text.find_first_of(kBetweenWords, at), text.size());
    const auto word = std::string_view{text}.substr(at, end - at);
    const auto colon = word.find(':');
    const auto host = word.rfind('@');
    const bool is_login = host != kNowhere && colon < host && !word.contains(kAfterScheme);
    at = is_login ? hide_between(text, at + colon + 1, at + host) : end + 1;
  }
}

/// Returns where libpq ends a keyword's value, leaving out a closing quote that a message added.
std::size_t end_of_value(const std::string& text, std::size_t begin) {
  bool is_quoted = text[begin] == '\'';
  auto end = begin + (is_quoted ? 1 : 0);
  for (; end < text.size() && (is_quoted || kSpaces.find(text[end]) == kNowhere); ++end) {
    if (text[end] == '\'') is_quoted = false;
    if (text[end] == '\\') ++end;
  }
  const auto last = text.find_last_not_of(";,:.)", end - 1);
  return text[last] == '"' && text.find('"') < begin ? last : end;
}

/// Hides passwords in libpq's keyword form, `password = 'it\'s'`, where & does not end the value.
void hide_in_keywords(std::string& text) {
  constexpr std::string_view kKeyword = "password";
  for (auto at = text.find(kKeyword); at != kNowhere; at = text.find(kKeyword, at)) {
    const auto before = text.find_last_not_of("abcdefghijklmnopqrstuvwxyz_", at);
    const bool is_in_query = before != kNowhere && (text[before] == '?' || text[before] == '&');
    at = text.find_first_not_of(kSpaces, at + kKeyword.size());
    if (is_in_query || at == kNowhere || text[at] != '=') continue;
    const auto value = text.find_first_not_of(kSpaces, at + 1);
    if (value != kNowhere) at = hide_between(text, at + 1, end_of_value(text, value));
  }
}

/// Hides values such as `token=...` in a URL's query or among other words. They may be quoted.
void hide_in_parameters(std::string& text) {
  constexpr std::array<std::string_view, 6> kEndings{
      "password=", "passwd=", "pwd=", "token=", "secret=", "apikey="};
  for (const auto ending : kEndings) {
    for (auto at = lower(text).find(ending); at != kNowhere; at = lower(text).find(ending, at)) {
      at += ending.size();
      const auto quote = text.compare(at, 1, "'") == 0 ? text.find('\'', at + 1) : at;
      at = hide_between(text, at, text.find_first_of("& \"\n", quote));
    }
  }
}

}  // namespace

std::string without_secrets(std::string_view text) {
  std::string shown{text};
  hide_in_keywords(shown);
  hide_in_parameters(shown);
  hide_in_urls(shown);
  hide_in_words(shown);
  return shown;
}

}  // namespace faultline
