#include "exporter/reservations/reservation_config_map.hpp"

#include <chrono>
#include <utility>

#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::exporter {

namespace {

Deadline config_map_deadline() { return std::chrono::steady_clock::now() + milliseconds{3'000}; }

std::map<std::string, std::string> entries_in(const nlohmann::json& object,
                                              const std::string& prefix) {
  std::map<std::string, std::string> entries;
  for (const auto& item : wire::at(object, "data").items()) {
    if (!item.key().starts_with(prefix) || !item.value().is_string()) continue;
    const auto name = item.key().substr(prefix.size());
    if (questions::is_entry_name(name)) entries[name] = item.value();
  }
  return entries;
}

}  // namespace

ReservationConfigMap::ReservationConfigMap(const Renewed<kube::Login>& logins, Place place,
                                           net::AddressBook& book)
    : server_(logins, kube::namespace_of(*logins.current()), book), place_(std::move(place)) {}

Result<questions::ReservationContents> ReservationConfigMap::load() {
  const auto status = read();
  is_loaded_ = status.has_value();
  if (!status) return status.error();

  std::erase_if(first_seen_, [&](const auto& each) { return !entries_.contains(each.first); });
  return questions::contents_of(entries_, [this](const std::string& name) {
    return first_seen_.try_emplace(name, SystemClock{}.wall()).first->second;
  });
}

Status ReservationConfigMap::save(const questions::ReservationChange& change) {
  if (!is_loaded_) return Error{ErrorCode::conflict, "the ConfigMap must be read first"};
  return write(questions::with_change(entries_, change));
}

Status ReservationConfigMap::read() {
  const auto text =
      server_.get(server_.in_space("api/v1", "configmaps/" + place_.name), config_map_deadline());
  if (!text && text.error().code != ErrorCode::not_found) return text.error();
  const auto object = wire::parse_json(text ? *text : "{}");
  if (!object || (text && wire::text_at(*object, "metadata/resourceVersion").empty()))
    return Error{ErrorCode::upstream, "the Kubernetes API server's response is not a ConfigMap"};
  object_ = text ? *text : "";
  entries_ = entries_in(*object, place_.prefix);
  return kDone;
}

Status ReservationConfigMap::write(const Entries& entries) {
  const bool exists = !object_.empty();
  auto object = exists ? wire::parse_json(object_)
                       : nlohmann::json{{"apiVersion", "v1"},
                                        {"kind", "ConfigMap"},
                                        {"metadata", {{"name", place_.name}}}};
  if (!object) return object.error();
  for (const auto& each : entries_in(*object, place_.prefix))
    (*object)["data"].erase(place_.prefix + each.first);
  for (const auto& [name, text] : entries) (*object)["data"][place_.prefix + name] = text;
  const auto path = server_.in_space("api/v1", exists ? "configmaps/" + place_.name : "configmaps");
  auto written =
      server_.call(exists ? "PUT" : "POST", path, config_map_deadline(), wire::dump(*object));
  if (!written) {
    const bool was_deleted = exists && written.error().code == ErrorCode::not_found;
    return Error{was_deleted ? ErrorCode::conflict : written.error().code, written.error().message};
  }
  object_ = std::move(written).value();
  entries_ = entries;
  return kDone;
}

}  // namespace faultline::exporter
