#pragma once

#include <string>
#include <vector>

#include "common/cluster/yes_no.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

/// Holds an answer that is written down to be handed on. It is laid out like a report.
struct Document {
  std::string title;
  std::string origin;  ///< When and where the answer was given.
  YesNo result = YesNo::cannot_tell;
  std::string result_words;
  std::vector<std::string> paragraphs = {};
  std::vector<Table> tables = {};
};

[[nodiscard]] std::string to_markdown(const Document& document);
/// Returns one file without scripts, which needs no other file and no network.
[[nodiscard]] std::string to_html(const Document& document);

}  // namespace faultline::report
