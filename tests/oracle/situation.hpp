#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Plays the lines of a situation on one cluster. situations/README.md lists what a line can say.
class Situation {
 public:
  using Words = std::vector<std::string>;

  /// Returns the history that the words of a `cluster` line describe.
  [[nodiscard]] static Result<History> cluster_of(const Words& words);

  /// Runs the cluster until the exporter has read all of it.
  explicit Situation(History history);

  [[nodiscard]] Status act(const Words& words);
  [[nodiscard]] static bool is_question(const Words& words);
  /// Returns what `faultline` prints. Time passes while the question waits for evidence.
  [[nodiscard]] std::string answer(const Words& words);
  void wait(milliseconds time);
  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] milliseconds now() const { return stage_.now(); }

 private:
  [[nodiscard]] bool act_on_host(const std::string& verb, int host);
  [[nodiscard]] bool act_on_node(const std::string& verb, NodeId node);
  [[nodiscard]] bool act_on_cluster(const Words& words);
  /// Gives every running node this entry of gossip.
  void tell_nodes(const std::string& key, const std::string& value);
  [[nodiscard]] std::string can_i(const Words& words);
  template <class Request>
  [[nodiscard]] Result<typename Request::Answer> ask(const Request& request);

  const History history_;
  Stage stage_{history_};
  World& world_ = stage_.world();
};

}  // namespace faultline::oracle
