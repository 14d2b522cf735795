#include "exporter/sql/system_cluster.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "exporter/sql/access.hpp"

namespace faultline::sql {

namespace {

/// Rewords an error from the system virtual cluster for a user who did not ask for that cluster.
Error said_in_system_cluster(Error error, bool logged_in) {
  const bool not_routed = error.cause == ErrorCause::no_such_cluster;
  if (!logged_in && (not_routed || error.code == ErrorCode::unauthorized)) {
    error.code = ErrorCode::unauthorized;
    error.message =
        "this is a virtual cluster, and only the system virtual cluster shows the nodes: create "
        "the user there too (options=-ccluster=system); CockroachDB Cloud Basic and Standard "
        "have none for users and cannot be watched (" +
        error.message + ")";
  }
  if (error.code == ErrorCode::forbidden)
    error.message.insert(0, "in the system virtual cluster, ");
  return error;
}

/// Returns whether `words` are in the options of the URL or in a session setting.
bool is_asked_for(const SessionOptions& options, const std::string& words) {
  return options.login.options.contains(words) ||
         std::any_of(options.settings.begin(), options.settings.end(),
                     [&](const std::string& each) { return each.starts_with(words); });
}

}  // namespace

/// A session that moves to the system virtual cluster once any session has found that necessary.
class SystemCluster::Following final : public Session {
 public:
  Following(std::atomic<bool>& needed, std::unique_ptr<Session> as_given,
            std::unique_ptr<Session> system)
      : needed_(needed), as_given_(std::move(as_given)), system_(std::move(system)) {}

  [[nodiscard]] Result<Rows> query(const std::string& statement, Deadline deadline) override {
    if (!needed_) {
      auto rows = as_given_->query(statement, deadline);
      if (rows || rows.error().cause != ErrorCause::virtual_cluster) return rows;
      needed_ = true;
    }
    as_given_.reset();
    auto rows = system_->query(statement, deadline);
    if (rows) return rows;
    return said_in_system_cluster(rows.error(), system_->generation() > 0);
  }

  /// An earlier query has shown which cluster this is.
  [[nodiscard]] Status scan(const std::string& statement, Deadline deadline,
                            const OnRow& on_row) override {
    if (!needed_) return as_given_->scan(statement, deadline, on_row);
    const auto scanned = system_->scan(statement, deadline, on_row);
    return scanned ? scanned : said_in_system_cluster(scanned.error(), system_->generation() > 0);
  }

  [[nodiscard]] Status open(Deadline deadline) override {
    if (needed_) as_given_.reset();
    if (as_given_) return as_given_->open(deadline);
    const auto opened = system_->open(deadline);
    return opened ? opened : said_in_system_cluster(opened.error(), false);
  }

  [[nodiscard]] bool was_heard() const override { return current().was_heard(); }

  [[nodiscard]] bool was_closed() const override { return current().was_closed(); }

  [[nodiscard]] bool is_expired() const override { return current().is_expired(); }

  [[nodiscard]] std::int64_t generation() const override {
    constexpr std::int64_t kAfterAllGiven = 1LL << 31U;
    if (as_given_) return as_given_->generation();
    return system_->generation() == 0 ? 0 : kAfterAllGiven + system_->generation();
  }

  [[nodiscard]] std::string server_version() const override { return current().server_version(); }

 private:
  [[nodiscard]] const Session& current() const { return as_given_ ? *as_given_ : *system_; }

  std::atomic<bool>& needed_;
  std::unique_ptr<Session> as_given_;  ///< Null once the session has moved to the system cluster.
  std::unique_ptr<Session> system_;    ///< Dials when it is first used.
};

SessionFactory SystemCluster::sessions(const SessionOptions& options, net::AddressBook& book,
                                       const poll::Wakeup& stop) {
  if (is_asked_for(options, kSetting)) needed_ = true;
  auto in_system = options;
  in_system.settings.emplace_back(kSetting);
  return [this, options, in_system, &book,
          &stop](const std::string& address) -> std::unique_ptr<Session> {
    auto as_given = std::make_unique<PqxxSession>(address, options, book, stop);
    if (is_asked_for(options, "cluster=")) return as_given;
    return std::make_unique<Following>(
        needed_, std::move(as_given),
        std::make_unique<PqxxSession>(address, in_system, book, stop));
  };
}

}  // namespace faultline::sql
