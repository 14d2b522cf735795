#include "common/cluster/hit_counter.hpp"

#include <algorithm>

#include "common/base/printable.hpp"

namespace faultline {

namespace {

constexpr std::chrono::seconds kIdleAfter{5};
constexpr std::size_t kUnsettledMax = 10'000;
constexpr std::size_t kApplicationsMax = 16;

std::string shown_name(const std::string& application) {
  constexpr std::size_t kNameMax = 63;  // As in PostgreSQL.
  return application.empty() ? "(unnamed)" : printable(application.substr(0, kNameMax));
}

}  // namespace

void HitCounter::note_commit() {
  const std::lock_guard lock(mutex_);
  settled_.commits += 1;
}

void HitCounter::count(const Client& client, ClientHits& hits) const {
  if (!client.application) hits.unread = hits.unread.value_or(0) + 1;
  if (!client.application && doubted_.contains(client.address)) return;
  hits.connections += 1;
  if (client.quiet_for >= kIdleAfter) hits.idle = hits.idle.value_or(0) + 1;
  auto& names = hits.applications;
  if (!client.application || names.size() >= kApplicationsMax) return;
  const auto name = shown_name(*client.application);
  if (std::ranges::count(names, name) == 0) names.push_back(name);
}

void HitCounter::note_hit(Client client) {
  const std::lock_guard lock(mutex_);
  const bool is_clear = client.application && client.quiet_for < kIdleAfter;
  if (is_clear || unsettled_.size() >= kUnsettledMax) return count(client, settled_);
  unsettled_.push_back(std::move(client));
}

void HitCounter::note_unread() {
  const std::lock_guard lock(mutex_);
  settled_.unread = settled_.unread.value_or(0) + 1;
}

/// Whoever logs in from the address of a hit is taken for its client. Where the hits may be our
/// own, each application accounts for only one of them.
void HitCounter::note_login(const std::string& application, const std::string& address) {
  const std::lock_guard lock(mutex_);
  const auto hit = std::ranges::find_if(unsettled_, [&](const Client& one) {
    return one.address == address && one.application.value_or(application) == application;
  });
  const bool is_known = std::ranges::count(settled_.applications, shown_name(application)) > 0;
  if (hit == unsettled_.end() || (is_known && doubted_.contains(address))) return;
  unsettled_.erase(hit);
  count({application}, settled_);
}

void HitCounter::doubt(const std::string& address) {
  const std::lock_guard lock(mutex_);
  doubted_.insert(address);
}

ClientHits HitCounter::hits() const {
  const std::lock_guard lock(mutex_);
  auto all = settled_;
  for (const Client& client : unsettled_) count(client, all);
  return all;
}

}  // namespace faultline
