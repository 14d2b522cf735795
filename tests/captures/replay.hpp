#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "tests/captures/capture_file.hpp"

namespace faultline::capture {

/// Holds what Faultline concludes from a capture.
struct Replayed {
  /// The last `concluded`, `state` and `pages`, and the `verdicts` in their order.
  /// docs/development/captures.md describes them.
  nlohmann::json result;
  /// One sentence for each answer that does not parse, and for each difference from the live run.
  std::vector<std::string> problems;
};

/// Runs a WatchedCluster over the capture in virtual time, without threads or sockets. Each source
/// reads when it did in the live run.
[[nodiscard]] Replayed replay(const CaptureFile& file);

/// Returns the problems that `expectation` does not accept, and one more problem for each expected
/// value that the result does not match.
[[nodiscard]] std::vector<std::string> unexpected(const Replayed& replayed,
                                                  const nlohmann::json& expectation);

}  // namespace faultline::capture
