#include <algorithm>
#include <optional>
#include <vector>

#include "chaosd/nethold/disks.hpp"
#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/io_trial.hpp"
#include "chaosd/nethold/standby.hpp"

namespace faultline::nethold {

using namespace std::chrono_literals;
using chaos::IoLimit;
using std::chrono::milliseconds;

namespace {

constexpr milliseconds kWindow = 500ms;
constexpr milliseconds kStallWindow = 200ms;  // A disk that stalls lets nothing through at all.
constexpr int kFreeTries = 3;  // A disk with others to serve may be slow for a moment.
constexpr milliseconds kLetOut = 2s;
/// What an earlier limit left unused can still pass in the kernel's first slices after a change.
constexpr milliseconds kCreditLasts = 400ms;

/// What goes through a limit in one window, in times of `each`.
std::int64_t in_window(std::int64_t per_second, std::int64_t each) {
  return per_second * kWindow.count() / 1000 / each;
}

/// Of bytes, so large that about sixteen of them go through in one window.
std::size_t block_for(std::int64_t bytes_per_second) {
  const auto wanted = static_cast<std::size_t>(in_window(bytes_per_second, 16));
  const auto block = wanted / IoTrial::kBlockLeast * IoTrial::kBlockLeast;
  return std::clamp(block, IoTrial::kBlockLeast, IoTrial::kBlockMost);
}

class ThrottleHeld final : public Held {
 public:
  ThrottleHeld(chaos::DiskThrottle throttle, Places places)
      : throttle_(std::move(throttle)), places_(std::move(places)) {}

  /// Sets nothing if the effect could not be proven.
  [[nodiscard]] Status install() override {
    const auto cgroup = IoCgroup::open(places_.cgroup);
    if (!cgroup) return cgroup.error();
    if (auto met_standby = meet_standby(); !met_standby) return met_standby;
    auto trial = IoTrial::create(places_.volume);
    if (!trial) return trial.error();
    trial_ = std::move(trial).value();
    if (auto tried = try_freely(*cgroup); !tried) return tried;
    auto set = cgroup->change(throttle_.device, throttle_.before, throttle_.ours);
    if (!set) return set;
    if (auto tried = try_held_back(*cgroup); !tried) return tried;
    const auto stands = met(true);
    return stands ? Status{kDone} : stands.error();
  }

  [[nodiscard]] Status remove() override {
    if (auto back = put_back(throttle_, places_); !back) return back;
    if (trial_) (void)trial_->ended(kLetOut);
    trial_.reset();
    presence_.reset();
    return kDone;
  }

  /// Fails if the limits need a standby and it is gone.
  [[nodiscard]] Status tend() override {
    if (!presence_ || presence_->sees_other()) return kDone;
    return Error{ErrorCode::upstream, "the helper that stood by to lift the limits has exited"};
  }

  /// How many limits are lowered.
  [[nodiscard]] int parts() const override {
    return static_cast<int>(std::count_if(chaos::kIoLimits.begin(), chaos::kIoLimits.end(),
                                          [this](IoLimit which) { return lowered(which) != 0; }));
  }
  [[nodiscard]] bool owned() const override { return false; }

  /// In how many ways I/O was slower; 0 if not in all of them. An error if someone else has changed
  /// the limits.
  [[nodiscard]] Result<std::int64_t> met(bool /*first*/) override {
    const auto cgroup = IoCgroup::open(places_.cgroup);
    if (!cgroup) return cgroup.error();
    const auto now = cgroup->read(throttle_.device);
    if (!now) return now.error();
    for (const auto which : chaos::kIoLimits) {
      if (lowered(which) == 0 || (*now)[which] == throttle_.ours[which]) continue;
      return Error{ErrorCode::conflict, "its limits on the disk are not those that were set"};
    }
    return shown_;
  }

 private:
  /// Reading or writing, and what the limits leave of it in one window.
  struct Way {
    IoTask task;               ///< As often as would be too often.
    std::int64_t allowed = 0;  ///< So often, and a little more.
    bool gets_on = false;      ///< Without the limits it is done more often than that.
  };

  [[nodiscard]] Status meet_standby() {
    if (throttle_.shared_with == chaos::DiskUser::nobody) return kDone;
    auto presence = Presence::create(places_.cgroup, Presence::Role::holder);
    if (!presence) return presence.error();
    presence_ = std::move(presence).value();
    return tend();
  }

  /// Our limit; 0 if it is none of ours.
  [[nodiscard]] std::int64_t lowered(IoLimit which) const {
    return throttle_.ours[which] == throttle_.before[which] ? 0 : throttle_.ours[which];
  }

  [[nodiscard]] std::optional<Way> way_of(IoWay way) const {
    const bool reads = way == IoWay::read;
    const auto bytes = lowered(reads ? IoLimit::read_bytes : IoLimit::write_bytes);
    const auto ops = lowered(reads ? IoLimit::read_ops : IoLimit::write_ops);
    if (bytes == 0 && ops == 0) return std::nullopt;
    Way one;
    one.task.way = way;
    // With both, blocks are of the size at which the bytes are what holds it back.
    one.task.block = bytes == 0 ? IoTrial::kBlockLeast : block_for(bytes);
    const auto by_bytes = in_window(bytes, static_cast<std::int64_t>(one.task.block));
    const auto by_ops = in_window(ops, 1);
    const auto through = bytes == 0 ? by_ops : ops == 0 ? by_bytes : std::min(by_bytes, by_ops);
    // The kernel gives in slices of a tenth of a second, and a window is not exact.
    one.allowed = through == 0 ? 0 : through + through / 2 + 2;
    one.task.most = one.allowed + std::max<std::int64_t>(one.allowed / 4, 4);
    return one;
  }

  [[nodiscard]] Status try_freely(const IoCgroup& cgroup) {
    for (const auto which : {IoWay::read, IoWay::write}) {
      auto way = way_of(which);
      if (!way) continue;
      for (int i = 0; i < kFreeTries && !way->gets_on; ++i) {
        const auto done = trial_->run(cgroup, way->task, kWindow);
        if (!done) return done.error();
        way->gets_on = *done >= way->task.most;
        if (!trial_->ended(kLetOut)) {
          return Error{ErrorCode::conflict,
                       "its disk did not respond to a small test before the fault began"};
        }
      }
      ways_.push_back(*way);
    }
    return kDone;
  }

  [[nodiscard]] Status try_held_back(const IoCgroup& cgroup) {
    bool all = true;
    for (const auto& way : ways_) {
      const auto window = way.allowed == 0 ? kStallWindow : kWindow;
      const auto credit_ends = std::chrono::steady_clock::now() + kCreditLasts;
      bool is_held = false;
      for (bool may_have_credit = true; !is_held && may_have_credit;) {
        may_have_credit = std::chrono::steady_clock::now() < credit_ends;
        const auto done = trial_->run(cgroup, way.task, window);
        if (!done) return done.error();
        is_held = *done <= way.allowed;
        if (auto out = let_out(cgroup); !out) return out;
      }
      all = all && way.gets_on && is_held;
    }
    shown_ = all ? static_cast<std::int64_t>(ways_.size()) : 0;
    return kDone;
  }

  /// Nothing else ends what the kernel holds back, and a helper that cannot be killed would be
  /// worse than limits that are off for some milliseconds at their beginning.
  [[nodiscard]] Status let_out(const IoCgroup& cgroup) const {
    if (trial_->ended(50ms)) return kDone;
    auto lifted = cgroup.change(throttle_.device, throttle_.ours, throttle_.before);
    if (!lifted) return lifted;
    (void)trial_->ended(kLetOut);
    return cgroup.change(throttle_.device, throttle_.before, throttle_.ours);
  }

  const chaos::DiskThrottle throttle_;
  const Places places_;
  std::unique_ptr<IoTrial> trial_;    ///< Its file is closed only when the limits are gone.
  std::optional<Presence> presence_;  ///< Only on a disk that an undo needs.
  std::vector<Way> ways_;
  std::int64_t shown_ = 0;
};

}  // namespace

std::unique_ptr<Held> hold_limits(chaos::DiskThrottle throttle, Places places) {
  return std::make_unique<ThrottleHeld>(std::move(throttle), std::move(places));
}

Result<chaos::DiskThrottle> look_at_disk(const Places& places) {
  const auto device = disk_of_store(places);
  if (!device) return device.error();
  const auto cgroup = IoCgroup::open(places.cgroup);
  if (!cgroup) return cgroup.error();
  const auto limits = cgroup->read(*device);
  if (!limits) return limits.error();
  return chaos::DiskThrottle{*device, *limits, *limits, needed_by_undo(places, *device)};
}

Status put_back(const chaos::DiskThrottle& throttle, const Places& places) {
  const auto cgroup = IoCgroup::open(places.cgroup);
  if (!cgroup) return cgroup.error().code == ErrorCode::not_found ? Status{kDone} : cgroup.error();
  return cgroup->change(throttle.device, throttle.ours, throttle.before);
}

}  // namespace faultline::nethold
