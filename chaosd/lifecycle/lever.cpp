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

Status Lever::set(bool engaged, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  const LeverState wanted{engaged, reason, clock_.now().wall};
  auto written = DurableFile{path_}.replace(wire::dump(api::encode(wanted)) + "\n");
  // Engaging must work without the disk.
  if (written || engaged) state_ = wanted;
  return written;
}

}  // namespace faultline::chaos
