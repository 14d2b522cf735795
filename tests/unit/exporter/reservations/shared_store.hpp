#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "exporter/reservations/reservation_store.hpp"

namespace faultline::test {

/// Gives one exporter access to a fake reservation store that is versioned, as a ConfigMap is.
class SharedStore final : public questions::ReservationStore {
 public:
  /// Holds the content that all exporters share, and the switches that make the store fail.
  struct Shared {
    std::map<std::string, questions::ReservationRecord> records;
    std::vector<std::string> released;
    int version = 0;
    bool refuses_reads = false;
    bool refuses_writes = false;
    bool loses_replies = false;
  };

  explicit SharedStore(Shared& shared) : shared_(shared) {}

  Result<questions::ReservationContents> load() override {
    if (shared_.refuses_reads) return Error{ErrorCode::forbidden, "no reading"};
    version_ = shared_.version;
    questions::ReservationContents contents{.released = shared_.released};
    for (const auto& each : shared_.records) contents.records.push_back(each.second);
    return contents;
  }
  Status save(const questions::ReservationChange& change) override {
    if (shared_.refuses_writes) return Error{ErrorCode::forbidden, "no writing"};
    if (version_ != shared_.version) return Error{ErrorCode::conflict, "changed"};
    for (const auto& record : change.written) shared_.records[record.reservation.id] = record;
    for (const auto& id : change.removed) shared_.records.erase(id);
    shared_.released = change.released;
    ++shared_.version;
    if (shared_.loses_replies) return Error{ErrorCode::timeout, "no reply"};
    version_ = shared_.version;
    return kDone;
  }

 private:
  Shared& shared_;
  int version_ = -1;
};

}  // namespace faultline::test
