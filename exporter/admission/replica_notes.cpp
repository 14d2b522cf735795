#include "exporter/admission/replica_notes.hpp"

#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::exporter {

void NoteSource::publish(ReplicaNote own) {
  const std::scoped_lock lock{mutex_};
  own_ = std::move(own);
}

Result<std::vector<ReplicaNote>> NoteSource::read(Deadline deadline) {
  const auto path = server_.in_space("api/v1", "configmaps/" + config_map_);
  const auto text = server_.get(path, deadline);
  auto object = text ? wire::parse_json(*text) : text.error();
  if (!object) return object.error();
  std::unique_lock lock{mutex_};
  auto own = own_;
  lock.unlock();

  const auto now = std::exchange(own.at, {});
  bool is_stored = own.replica.empty();
  std::vector<ReplicaNote> others;
  auto kept = nlohmann::json::object();
  for (const auto& item : wire::at(*object, "data").items()) {
    if (!item.value().is_string()) continue;
    auto note = wire::read_document<ReplicaNote>(item.value().get<std::string>());
    if (!note || note->has_expired(now)) continue;
    if (note->replica != own.replica) {
      kept[item.key()] = item.value();
      others.push_back(std::move(note).value());
    } else if (now < std::exchange(note->at, {}) + ReplicaNote::kRenewedEvery) {
      is_stored = *note == own;
    }
  }
  if (is_stored || !object->is_object()) return others;
  own.at = now;
  kept[own.replica] = wire::dump(wire::to_json(own));
  (*object)["data"] = std::move(kept);
  // After a conflict with the other replica, the next read tries again.
  const auto written = server_.call("PUT", path, deadline, wire::dump(*object));
  if (!written && written.error().code != ErrorCode::conflict) return written.error();
  return others;
}

}  // namespace faultline::exporter
