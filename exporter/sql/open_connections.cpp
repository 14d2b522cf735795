#include "exporter/sql/open_connections.hpp"

#include <algorithm>
#include <utility>

#include <fcntl.h>
#include <sys/socket.h>

namespace faultline::sql {

void OpenConnections::leave(Drains drains) {
  const auto now = clock_.steady();
  const std::lock_guard lock(mutex_);
  drains_ = std::move(drains);
  is_informed_ = true;
  for (const auto* entry : entries_) {
    const auto& connection = entry->connection_;
    const bool is_idle = entry->used_since_ == SteadyTime::min();
    const bool must_go =
        drains_.nodes.contains(connection.address)
            ? entry->used_since_ + kGrace <= now
            : is_idle && !connection.is_replaced_by_owner && entry->has_outlived(now);
    // This does not block, and under the lock the socket cannot be closed and its number reused.
    if (must_go) ::shutdown(entry->socket_.get(), SHUT_RDWR);
  }
}

bool OpenConnections::may_be_balancer(const std::string& address) const {
  const std::lock_guard lock(mutex_);
  return !is_informed_ || drains_.balancers.contains(address);
}

OpenConnections::Entry::Entry(OpenConnections& all, Connection connection)
    : all_(all),
      connection_(std::move(connection)),
      socket_(::fcntl(connection_.socket, F_DUPFD_CLOEXEC, 0)),
      opened_at_(all.clock_.steady()),
      used_since_(opened_at_) {
  const std::lock_guard lock(all_.mutex_);
  all_.entries_.push_back(this);
}

OpenConnections::Entry::~Entry() {
  const std::lock_guard lock(all_.mutex_);
  all_.entries_.remove(this);
}

void OpenConnections::Entry::set_in_use(bool in_use) {
  const std::lock_guard lock(all_.mutex_);
  used_since_ = in_use ? all_.clock_.steady() : SteadyTime::min();
}

bool OpenConnections::Entry::is_expired() const {
  const std::lock_guard lock(all_.mutex_);
  return all_.drains_.nodes.contains(connection_.address) || has_outlived(all_.clock_.steady());
}

bool OpenConnections::Entry::has_outlived(SteadyTime now) const {
  const auto& drains = all_.drains_;
  if (!drains.balancers.contains(connection_.address)) return false;
  if (!drains.any && !drains.may_be_unseen) return false;
  const auto slowness = std::max(connection_.login_took, kUsualLogin) / kUsualLogin;
  return now - opened_at_ >= slowness * (drains.any ? kLifetimeInDrain : kLifetime);
}

}  // namespace faultline::sql
