#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "exporter/sources/transport.hpp"
#include "tests/captures/capture_file.hpp"

namespace faultline::capture {

/// Answers the sources from a capture, in place of the nodes, and is the clock of the replay.
///
/// A source gets what it got in the recorded read. It may ask a little more than it did, because
/// threads met in another order or because Faultline has changed. Then it gets the nearest answer
/// in time. One thread.
class RecordedNodes final : public sources::Transport, public Clock {
 public:
  /// `file` outlives this.
  explicit RecordedNodes(const CaptureFile& file);

  /// Sets the clock to the start of `read`, which the source is to make next.
  void begin(const Read& read);
  void set_time(milliseconds since_start) { now_ = since_start; }
  /// The statements that the sources sent and that a capture would leave out.
  [[nodiscard]] const std::set<std::string>& without_rule() const { return without_rule_; }

  [[nodiscard]] WallTime wall() const override { return file_.began_at + now_; }
  [[nodiscard]] SteadyTime steady() const override { return kStart + now_; }
  /// Decades ahead of the real clock, which some sources compare with their deadlines.
  static constexpr SteadyTime kStart{std::chrono::hours{24 * 365 * 50}};

  [[nodiscard]] sql::SessionFactory sessions(const std::string& source,
                                             sql::SessionFactory dial) override;
  [[nodiscard]] std::optional<net::Call> pass(const std::string& source, net::Call call) override;
  void read_ended(const std::string& source, SteadyTime began) override;

 private:
  class Session;
  /// What is asked, and of which database.
  using Subject = std::pair<std::string, std::string>;

  /// Returns the next exchange of the current read about that, and moves the clock to its end.
  [[nodiscard]] const Exchange* take(const std::string& address, const Subject& subject);
  /// An empty address stands for any.
  [[nodiscard]] const Exchange* nearest(const std::string& address, const Subject& subject) const;
  /// Whether the current read chose a gateway, and not the one at this address.
  [[nodiscard]] bool went_elsewhere(const std::string& address) const;
  /// Returns the error that makes a source leave such a gateway.
  [[nodiscard]] Error not_here(const std::string& address) const;
  void answer_waiting_pages();

  const CaptureFile& file_;
  std::map<Subject, std::vector<const Exchange*>> by_subject_;
  const Read* read_ = nullptr;
  std::set<const Exchange*> taken_;  ///< In the current read.
  std::vector<net::Call> waiting_pages_;
  std::set<std::string> without_rule_;
  milliseconds now_{0};
};

/// Returns the rows with the columns that `statement` selects. What was not recorded is NULL.
[[nodiscard]] sql::Rows rows_for(const std::string& statement, const Exchange& exchange);

}  // namespace faultline::capture
