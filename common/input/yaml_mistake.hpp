#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <yaml.h>

#include "common/base/result.hpp"

namespace faultline::input {

/// Returns an error such as "line 4: what". `line` counts from 0, as in libyaml.
[[nodiscard]] Error mistake_in_line(std::size_t line, const std::string& what,
                                    ErrorCode code = ErrorCode::malformed);

/// Turns libyaml's errors into messages that say what the author did wrong. Use it from one thread.
class YamlMistakes {
 public:
  /// `source` is the text that libyaml reads, and must outlive this object.
  explicit YamlMistakes(std::string_view source);

  /// Records a scalar; call it for each one, with the column of the list or map around it. Fails
  /// for a quote that was left open and is closed by chance, with other keys in between.
  [[nodiscard]] Status see_text(const yaml_event_t& event, std::size_t column);

  /// Returns an error that says why the parser has failed.
  [[nodiscard]] Error explain(const yaml_parser_t& parser) const;

 private:
  [[nodiscard]] std::string_view line_at(std::size_t line) const;
  [[nodiscard]] std::optional<Error> explain_line(std::size_t line) const;

  std::vector<std::string_view> lines_;
  /// The lines where the last text began and ended, and whether it had quotes.
  std::size_t text_begins_ = 0;
  std::size_t text_ends_ = 0;
  bool is_quoted_ = false;
};

}  // namespace faultline::input
