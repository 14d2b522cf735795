#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/report/tables.hpp"

namespace faultline::report {

/// Holds one of the three numbers on a report's first screen.
struct KeyFigure {
  std::string value;  ///< "5 s", or "?" if it is not known.
  std::string label;  ///< "of disruption".
  std::string text;   ///< How it was measured, or why it was not.
  std::optional<bool> is_good = {};
};

/// Holds one row of the table of what the cluster survives.
struct LossRow {
  std::string place;  ///< "Zone eu-b", "Any other zone".
  std::optional<bool> survived;
  bool is_tested = false;
  std::string effect = {};

  /// Returns words such as "Survived" or "Would not survive".
  [[nodiscard]] std::string result() const;
  [[nodiscard]] std::string source() const {
    return is_tested ? "Tested in this run" : "Computed, not tested";
  }
};

/// Answers the question "does the cluster survive?" for a reader who is no engineer.
struct Answer {
  std::string headline;  ///< "The cluster survived the loss of zone eu-b (n2)".
  std::string text;      ///< What was done, and what stopped.
  std::string warning;   ///< The losses that would not be survived; empty if none is known.
  std::string lacks;     ///< Why nothing was computed; empty if it was.
  std::vector<KeyFigure> figures;
  std::vector<LossRow> losses;
  std::set<NodeId> lost;      ///< The nodes that a fault stopped or cut off.
  std::set<NodeId> hindered;  ///< The other nodes with a fault.
};

/// Returns the answer of a report of any release. A cluster has survived if every range was seen to
/// keep its quorum, no table was silent, and no write was lost. Pure.
[[nodiscard]] Answer answer_of(const Report& report);

/// Returns the answer's losses as a table of text.
[[nodiscard]] Table loss_table(const Answer& answer);

/// Returns the answer as the first screen of an HTML report. `links` is markup for its end.
[[nodiscard]] std::string answer_html(const Report& report, const Answer& answer,
                                      const std::string& links);

}  // namespace faultline::report
