#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/report/tables.hpp"

namespace faultline::report {

/// Holds one of the large numbers on a report's first screen.
struct KeyFigure {
  std::string value;  ///< "5 s", or "?" if it is not known.
  std::string label;  ///< "of disruption".
  std::optional<bool> is_good = {};
};

/// Says in one sentence whether the cluster survived, and what else it would survive.
struct Answer {
  std::string headline;  ///< "The cluster survived the loss of zone eu-b (n2)".
  std::optional<bool> survived;
  std::string harm;     ///< What became of the data: "All data stayed available."
  std::string warning;  ///< The losses that would not be survived; empty if none is known.
  Table losses{
      "What the cluster can survive", {"If this is lost", "The cluster", "How we know"}, {}};
  std::set<NodeId> lost;        ///< The nodes that the test stopped or cut off.
  std::set<NodeId> hindered;    ///< The other nodes with a fault of the test.
  std::set<NodeId> failed;      ///< The nodes that something else has hit.
  std::set<NodeId> worst_loss;  ///< The most nodes that were away together, in an outage if any.
};

/// Returns the answer of a report of any release. A cluster has survived if nothing disturbed the
/// test, every range was seen to keep its quorum, no table was silent, and no write was lost. Pure.
[[nodiscard]] Answer answer_of(const Report& report);

/// Returns the nodes of each zone, or of each region, by its name.
[[nodiscard]] std::map<std::string, std::set<NodeId>> nodes_by_place(const Layout& layout,
                                                                     SurvivalLevel level);

/// Says what would have kept data available without the nodes `lost`: more replicas, more nodes or
/// another locality. Returns an empty string if no node was lost. Pure.
[[nodiscard]] std::string remedy_for(const std::set<NodeId>& lost, const Report& report);

/// Holds a report's first screen, which is for a reader who is no engineer.
struct FirstScreen {
  static constexpr std::int64_t kWordsMax = 150;
  struct Section {
    std::string title;
    std::string text = {};
  };
  std::array<Section, 3> sections{
      {{"What was tested"}, {"What users would have noticed"}, {"What to do"}}};
  std::vector<KeyFigure> figures = {};
  std::int64_t words_left = kWordsMax;  ///< After these, the result, the headline and the origin.
};
[[nodiscard]] FirstScreen first_screen_of(const Report& report, const Answer& answer);

/// Returns the first screen as HTML, from the headline on. `links` is markup for its end. The
/// picture of the cluster follows the screen if it has too many words.
[[nodiscard]] std::string answer_html(const Report& report, const Answer& answer,
                                      const std::string& links);

}  // namespace faultline::report
