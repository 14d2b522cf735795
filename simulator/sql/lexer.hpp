#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::sim::sql {

enum class TokenKind : std::uint8_t {
  word,         ///< An identifier or keyword, in lower case.
  quoted_word,  ///< A "quoted" identifier; never a keyword.
  number,
  string,     ///< 'text', unescaped.
  symbol,     ///< An operator or punctuation, the longest that matches.
  parameter,  ///< $1
  other,      ///< A constant that the simulator does not read: 1e5.
  end,
};

struct Token {
  TokenKind kind = TokenKind::end;
  std::string text;
  std::size_t position = 0;  ///< Byte offset in the statement.
};

/// The last token is always `end`. Throws 42601 for unknown characters and open quotes.
[[nodiscard]] std::vector<Token> tokenize(std::string_view sql);

}  // namespace faultline::sim::sql
