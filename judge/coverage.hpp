#pragma once

#include <optional>
#include <string>
#include <vector>

#include "judge/clients.hpp"
#include "judge/incident.hpp"

namespace faultline::judge {

/// While all is well there is a snapshot every ten seconds; a longer pause is a gap.
inline constexpr milliseconds kGap{12'000};

/// Durations and peaks are lower bounds then.
[[nodiscard]] bool is_partly_seen(const std::vector<UnseenPeriod>& unseen);

/// Which seconds of an incident were not seen.
class Coverage {
 public:
  explicit Coverage(WallTime started) : started_(started), clients_until_(started) {}

  /// `before`: the sample before, or null. Returns whether there is a gap between the two.
  bool add(const Sample* before, const Sample& sample, const Incident& incident);
  void add(const ClientRow& row);
  /// Nothing more comes. Clients had to be measured until `healed`.
  void finish(WallTime to, WallTime healed, ClientSource source);
  void add(WallTime from, WallTime to, UnseenPart what, const std::string& why);

  [[nodiscard]] const std::vector<UnseenPeriod>& unseen() const { return unseen_; }
  /// The first time in which `what`, or everything, was not seen; null: there is none.
  [[nodiscard]] const UnseenPeriod* first(UnseenPart what) const;

 private:
  struct Stray {
    WallTime since;
    WallTime others_live_since;
    bool is_told = false;
  };

  void follow_stray(const Sample& sample, const Incident& incident);
  void end_doubt(WallTime to);

  WallTime started_;
  WallTime clients_until_;
  std::optional<WallTime> doubt_since_;  ///< About quorum.
  bool suspected_ = false;               ///< During that doubt.
  std::optional<WallTime> lapse_since_;  ///< The verdict settles, and no node is live.
  std::optional<Stray> stray_;
  std::vector<UnseenPeriod> unseen_;
};

}  // namespace faultline::judge
