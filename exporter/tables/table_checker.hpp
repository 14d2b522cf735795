#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "common/base/log.hpp"
#include "common/cluster/table_checks.hpp"
#include "common/poll/poller.hpp"
#include "exporter/tables/check_gateways.hpp"
#include "exporter/tables/table_keys.hpp"

namespace faultline::sources {

/// Holds what the checks of one key have shown. Checks that say nothing about its range, such as
/// those that were refused or never sent, change neither the times nor the silence.
struct KeyResults {
  std::optional<ObserverTime> answered_at;  ///< When the last check that got an answer was sent.
  /// Only after an answer. The observer sets `is_outage`.
  std::optional<Silence<ObserverTime>> silence;
  std::string error;      ///< That of the last check; empty if it got an answer.
  SteadyTime checked_at;  ///< When the last check was sent.
  std::string refusal;    ///< The error, if every gateway has refused it since then.

  [[nodiscard]] bool is_failing() const { return silence && !silence->back_at; }
};

/// The reading of the source `tables`.
struct TablesPart {
  std::shared_ptr<const KeyChoice> choice;
  std::vector<KeyResults> results;  ///< In the order of the chosen keys.
};

/// Asks ranges of the user's tables who holds their lease, which reads no row. One thread serves
/// all sessions, and any thread may set the pace or take the reading.
class TableChecker final : public poll::Pace {
 public:
  /// The server's limit for one check. A node that has not said so a second later hangs itself.
  static constexpr milliseconds kTimeout{2'000};
  static constexpr milliseconds kDeadline{3'000};
  /// The server's limit for a range that is computed to have no quorum. Such a range does not wait
  /// for a lease to move, and the checks of all other ranges queue behind it.
  static constexpr milliseconds kBriefTimeout{500};
  /// The time between two checks of a key: during changes, while somebody watches, and otherwise.
  static constexpr milliseconds kFast{1'000};
  static constexpr milliseconds kWatched{5'000};
  static constexpr milliseconds kRest{30'000};

  struct Wiring {
    const Roster& roster;  ///< It outlives the checker, and so does the clock.
    const ObserverClock& clock;
    sql::AsyncFactory dial;  ///< Its sessions have `kTimeout` as their statement timeout.
    std::function<std::shared_ptr<const PlacementPart>()> placement;  ///< Null until it is read.
    std::function<bool()> is_watched;
    std::function<void()> on_news;  ///< It must return at once.
  };
  /// `named` are the tables that are always checked.
  TableChecker(std::vector<std::string> named, Wiring wiring, Logger log);

  void start();
  void request_stop();
  void set_fast(bool fast) override;
  /// Has every key checked again as soon as `kFast` allows.
  void hurry() override;
  /// Takes the keys whose ranges are computed to have no quorum. They get `kBriefTimeout`.
  void set_without_quorum(std::set<std::string> keys);

  /// Takes the answers and sends what is due. Returns when to come again, unless an answer arrives
  /// sooner. Only the thread calls it, or a test in its place.
  SteadyTime step();

  [[nodiscard]] poll::Reading<TablesPart> latest() const;

 private:
  using Gateway = CheckGateways::Gateway;

  /// Holds the results and the schedule of one key.
  struct Key {
    KeyResults results;
    SteadyTime sent_at = SteadyTime::min();
    bool is_open = false;
    std::set<std::int64_t> failed_through;  ///< The gateways that have had their turn, by serial.
  };
  /// Identifies one check that was sent.
  struct Check {
    std::string key;
    ObserverTime sent_at;
  };

  void follow_placement();
  [[nodiscard]] bool can_ask(const Gateway& gateway) const;
  [[nodiscard]] bool can_ask(const Gateway& gateway, const std::string& key) const;
  [[nodiscard]] SteadyTime due_at(const Key& key) const;
  /// Sends the checks that are due through an idle gateway. Returns when the next one is due.
  SteadyTime send_due(Gateway& gateway);
  /// Sends one check, after setting the session's statement timeout if the key needs another.
  void send_check(Gateway& gateway, const std::string& key);
  void take(Gateway& gateway, const Check& check, const sql::Answer& answer);
  void note_result(Gateway& gateway, const Check& check, const std::string& error);
  void note_refusal(Gateway& gateway, const std::string& key, const sql::Answer& answer);
  void note_obstacle(Gateway& gateway, const std::string& key, const sql::Answer& answer);
  void publish();

  const std::vector<std::string> named_;
  const Wiring wiring_;
  const Logger log_;
  // Only the thread uses these members.
  CheckGateways gateways_;
  std::shared_ptr<const KeyChoice> choice_;
  std::map<std::string, Key> keys_;
  poll::ReadHealth health_;
  milliseconds interval_ = kRest;
  bool has_news_ = false;

  std::atomic<bool> fast_{false};
  std::atomic<SteadyTime> hurried_at_{SteadyTime::min()};
  mutable std::mutex mutex_;  // Guards without_quorum_ and reading_.
  std::set<std::string> without_quorum_;
  poll::Reading<TablesPart> reading_;
  poll::Wakeup wakeup_;
  std::jthread thread_;  // It comes last, so that it ends before the other members go.
};

}  // namespace faultline::sources
