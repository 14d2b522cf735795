#include "chaosd/lifecycle/lever.hpp"

#include "chaosd/store/durable_file.hpp"
#include "common/api/codec.hpp"
#include "common/base/files.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::chaos {

namespace {

std::string lever_file(const std::string& directory) { return directory + "/lever.json"; }

}  // namespace

LeverState Lever::read(const std::string& directory, WallTime now) {
  const std::string path = lever_file(directory);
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

Status Lever::write(const LeverState& state) const {
  DurableFile file{lever_file(directory_)};
  return file.replace(wire::dump(api::encode(state)) + "\n");
}

Status Lever::set(bool engaged, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  const LeverState wanted{engaged, reason, clock_.now().wall};
  auto written = write(wanted);
  // Engaging must work without the disk.
  if (written || engaged) state_ = wanted;
  return written;
}

}  // namespace faultline::chaos
