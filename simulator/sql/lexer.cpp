#include "simulator/sql/lexer.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "common/base/text.hpp"
#include "simulator/sql/failure.hpp"

namespace faultline::sim::sql {
namespace {

bool is_digit(char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; }
bool is_word_start(char c) {
  return std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '_' ||
         (static_cast<unsigned char>(c) & 0x80U) != 0;
}
bool is_word_part(char c) { return is_word_start(c) || is_digit(c); }

constexpr std::array<std::string_view, 9> kLongSymbols{
    "->>", "->", "::", "<=", ">=", "<>", "!=", "||", "!~"};

class Lexer {
 public:
  explicit Lexer(std::string_view sql) : sql_(sql) {}

  std::vector<Token> run() {
    std::vector<Token> tokens;
    for (skip_blank(); at_ < sql_.size(); skip_blank()) {
      const std::size_t start = at_;
      tokens.push_back(next());
      tokens.back().position = start;
    }
    tokens.push_back({TokenKind::end, "", sql_.size()});
    return tokens;
  }

 private:
  void skip_blank() {
    while (at_ < sql_.size()) {
      if (std::isspace(static_cast<unsigned char>(sql_[at_])) != 0) {
        ++at_;
      } else if (sql_.substr(at_).starts_with("--")) {
        at_ = std::min(sql_.find('\n', at_), sql_.size());
      } else if (sql_.substr(at_).starts_with("/*")) {
        skip_comment();
      } else {
        return;
      }
    }
  }

  // Such comments nest.
  void skip_comment() {
    const std::size_t start = at_;
    int depth = 0;
    do {
      if (at_ >= sql_.size()) throw syntax_error(sql_, start);
      const auto two = sql_.substr(at_, 2);
      if (two == "/*") ++depth;
      if (two == "*/") --depth;
      at_ += two == "/*" || two == "*/" ? 2U : 1U;
    } while (depth > 0);
  }

  std::string_view take_while(bool (*matches)(char)) {
    const std::size_t start = at_;
    while (at_ < sql_.size() && matches(sql_[at_])) ++at_;
    return sql_.substr(start, at_ - start);
  }

  Token next() {
    const char c = sql_[at_];
    if ((c == 'e' || c == 'E' || c == 'b') && sql_.substr(at_ + 1).starts_with('\'')) {
      ++at_;
      if (c == 'b') throw unsupported("byte array literals");
      return {TokenKind::string, quoted('\'', true), 0};
    }
    if (c == '$') return after_dollar();
    if (is_word_start(c)) {
      return {TokenKind::word,
              lower(take_while([](char each) { return is_word_part(each) || each == '$'; })), 0};
    }
    if (is_digit(c)) {
      const auto text = take_while([](char each) { return is_word_part(each) || each == '.'; });
      const bool is_plain = std::ranges::none_of(text, is_word_start);
      return {is_plain ? TokenKind::number : TokenKind::other, std::string(text), 0};
    }
    if (c == '\'') return {TokenKind::string, quoted(c), 0};
    if (c == '"') return {TokenKind::quoted_word, quoted(c), 0};
    for (const std::string_view symbol : kLongSymbols) {
      if (!sql_.substr(at_).starts_with(symbol)) continue;
      at_ += symbol.size();
      return {TokenKind::symbol, std::string(symbol), 0};
    }
    if (std::string_view("+-*/%^<>=~()[],.;:!?@#&|{}").find(c) == std::string_view::npos) {
      throw syntax_error(sql_, at_);
    }
    ++at_;
    return {TokenKind::symbol, std::string(1, c), 0};
  }

  // $1, or $tag$text$tag$.
  Token after_dollar() {
    const std::size_t start = at_++;
    std::string tag = "$" + std::string(take_while(is_word_part));
    if (parse_integer<std::uint16_t>(tag.substr(1)) > 0) return {TokenKind::parameter, tag, 0};
    if (!sql_.substr(at_).starts_with('$')) return {TokenKind::other, tag, 0};
    tag += '$';
    const std::size_t begin = at_ + 1;
    const std::size_t end = sql_.find(tag, begin);
    if (end == std::string_view::npos) throw syntax_error(sql_, start);
    at_ = end + tag.size();
    return {TokenKind::string, std::string(sql_.substr(begin, end - begin)), 0};
  }

  static char escaped(char c) {
    if (is_digit(c) || c == 'x' || c == 'X' || c == 'u' || c == 'U')
      throw unsupported("numeric escapes");
    const auto at = std::string_view("abfnrtv").find(c);
    return at == std::string_view::npos ? c : "\a\b\f\n\r\t\v"[at];
  }

  // A doubled quote stands for itself.
  std::string quoted(char quote, bool has_escapes = false) {
    const std::size_t start = at_++;
    std::string text;
    while (true) {
      if (at_ >= sql_.size()) throw syntax_error(sql_, start);
      const char c = sql_[at_++];
      if (c == quote) {
        if (at_ >= sql_.size() || sql_[at_] != quote) return text;
        ++at_;
      }
      text.push_back(has_escapes && c == '\\' && at_ < sql_.size() ? escaped(sql_[at_++]) : c);
    }
  }

  std::string_view sql_;
  std::size_t at_ = 0;
};

}  // namespace

std::vector<Token> tokenize(std::string_view sql) { return Lexer(sql).run(); }

}  // namespace faultline::sim::sql
