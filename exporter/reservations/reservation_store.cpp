#include "exporter/reservations/reservation_store.hpp"

#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::questions {

namespace {

constexpr auto kRecordSuffix = ".json";

bool is_plausible(const ReservationRecord& record, const std::string& id) {
  const auto& stored = record.reservation;
  return record.v == ReservationRecord{}.v && stored.id == id &&
         stored.nodes.size() == record.started.size() && WallTime{} <= stored.since &&
         stored.since < stored.until;
}

std::string id_in_name(std::string_view name) {
  return std::string{name.substr(0, name.find('.'))};
}

}  // namespace

bool is_entry_name(std::string_view name) {
  const auto id = id_in_name(name);
  return name == kReleasedEntry || (api::is_reservation_id(id) && name == id + kRecordSuffix);
}

ReservationContents contents_of(const StoredEntries& entries,
                                const std::function<WallTime(const std::string&)>& written) {
  ReservationContents contents;
  for (const auto& [name, text] : entries) {
    const auto id = id_in_name(name);
    if (name == kReleasedEntry) {
      for (const auto line : split(text, '\n')) {
        if (api::is_reservation_id(line)) contents.released.emplace_back(line);
      }
    } else if (const auto record = wire::read_document<ReservationRecord>(text);
               record && is_plausible(*record, id)) {
      contents.records.push_back(*record);
    } else {
      const auto since = written(name);
      contents.records.push_back(
          {{id, {}, "unknown", since, since + api::ReserveRequest::kDurationMax}, {}});
    }
  }
  return contents;
}

StoredEntries with_change(StoredEntries entries, const ReservationChange& change) {
  for (const auto& record : change.written)
    entries[record.reservation.id + kRecordSuffix] = wire::dump(wire::to_json(record)) + "\n";
  for (const auto& id : change.removed) entries.erase(id + kRecordSuffix);
  auto& released = entries[kReleasedEntry] = "";
  for (const auto& id : change.released) released += id + "\n";
  return entries;
}

}  // namespace faultline::questions
