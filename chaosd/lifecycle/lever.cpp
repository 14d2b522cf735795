#include "chaosd/lifecycle/lever.hpp"

#include "chaosd/store/durable_file.hpp"
#include "common/api/codec.hpp"
#include "common/base/files.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

LeverState Lever::read(const std::string& path, WallTime now) {
  const auto text = read_file(path);
  if (!text && text.error().code == ErrorCode::not_found) return {false, "", now};
  const LeverState unreadable{
      true, path + " cannot be read, so the emergency stop counts as engaged", now};
  if (!text) return unreadable;
  const auto state = wire::read_document<LeverState>(*text);
  return state ? *state : unreadable;
}

LeverState Lever::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

Status Lever::set(bool engaged, const std::string& reason,
                  const std::function<void()>& on_engaged) {
  std::unique_lock lock(mutex_);
  const LeverState wanted{engaged, reason, clock_.now().wall};
  if (engaged) state_ = wanted;  // Engaging must work without the disk.
  const auto call = ++calls_;
  auto pending = save(wanted);
  lock.unlock();
  if (engaged) on_engaged();
  auto written = pending.await(kIoWaitOfAnswer);
  lock.lock();
  const bool decides_release = !engaged && call == calls_;
  if (written && decides_release) state_ = wanted;
  if (written || written.error().code != ErrorCode::timeout) return written;
  // A release that was refused must not take effect after a restart.
  if (decides_release) save(state_);
  return Error{ErrorCode::unavailable, written.error().message};
}

IoQueue::Pending Lever::save(const LeverState& state) {
  const auto line = wire::dump(api::encode(state)) + "\n";
  return disk_.post([this, line] { return DurableFile{path_}.replace(line); });
}

}  // namespace faultline::chaos
