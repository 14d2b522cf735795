#pragma once

#include <map>
#include <string>

#include "common/kubernetes/api_server.hpp"
#include "exporter/reservations/reservation_store.hpp"

namespace faultline::exporter {

/// Keeps reservations in a ConfigMap in the login's namespace, each under the key PREFIX + ID.json.
/// Every write names the resourceVersion that was read, so of two exporters only one succeeds.
class ReservationConfigMap final : public questions::ReservationStore {
 public:
  /// Says in which ConfigMap, and under which keys, the reservations are kept.
  struct Place {
    std::string name;
    std::string prefix;  ///< Clusters that share the ConfigMap leave each other's keys alone.
  };

  ReservationConfigMap(const Renewed<kube::Login>& logins, Place place, net::AddressBook& book);

  [[nodiscard]] Result<questions::ReservationContents> load() override;
  [[nodiscard]] Status save(const questions::ReservationChange& change) override;

 private:
  /// Maps our keys, without the prefix, to their values.
  using Entries = questions::StoredEntries;

  [[nodiscard]] Status read();
  [[nodiscard]] Status write(const Entries& entries);

  kube::ApiServer server_;
  const Place place_;
  std::string object_;  // The ConfigMap as the API server last sent it; empty if there is none.
  Entries entries_;
  bool is_loaded_ = false;                      // `load` has returned this version's contents.
  std::map<std::string, WallTime> first_seen_;  // By key.
};

}  // namespace faultline::exporter
