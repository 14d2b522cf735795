#include "exporter/reservations/reservation_store.hpp"

#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::questions {

namespace {

bool is_plausible(const ReservationRecord& record, const std::string& id) {
  const auto& stored = record.reservation;
  return record.v == ReservationRecord{}.v && stored.id == id &&
         stored.nodes.size() == record.started.size() && WallTime{} <= stored.since &&
         stored.since < stored.until;
}

}  // namespace

std::optional<std::string> id_in_record_name(std::string_view name) {
  if (!name.ends_with(kRecordSuffix)) return std::nullopt;
  name.remove_suffix(kRecordSuffix.size());
  return api::is_reservation_id(name) ? std::optional{std::string{name}} : std::nullopt;
}

std::string record_text(const ReservationRecord& record) {
  return wire::dump(wire::to_json(record)) + "\n";
}

ReservationRecord read_record(const std::string& id, std::string_view text, WallTime written) {
  const auto record = wire::read_document<ReservationRecord>(text);
  if (record && is_plausible(*record, id)) return *record;
  return {{id, {}, "unknown", written, written + api::ReserveRequest::kDurationMax}, {}};
}

}  // namespace faultline::questions
