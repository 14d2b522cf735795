#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// Where answers about the cluster come from: an exporter, or whatever else can write the same
/// documents.
class ClusterSource {
 public:
  virtual ~ClusterSource() = default;
  /// A Snapshot of schema/stream.schema.json.
  [[nodiscard]] virtual Result<nlohmann::json> state() = 0;
  /// A page of exporter/stream/question_pages.hpp, from evidence that is newer than the question.
  [[nodiscard]] virtual Result<nlohmann::json> ask(const std::string& path,
                                                   const std::string& query) = 0;
  /// What is asked from now on is a new question, which waits for its evidence `at_most`.
  virtual void begin_question(milliseconds at_most) = 0;
};

}  // namespace faultline::cli
