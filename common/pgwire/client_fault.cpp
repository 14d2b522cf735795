#include "common/pgwire/client_fault.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <linux/filter.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline {

namespace {

constexpr std::chrono::seconds kIdleAfter{5};
constexpr std::size_t kUnsettledMax = 10'000;
constexpr std::size_t kApplicationsMax = 16;

std::uint64_t next_fault_id() {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

std::string shown_name(const std::string& application) {
  constexpr std::size_t kNameMax = 63;  // As in PostgreSQL.
  return application.empty() ? "(unnamed)" : printable(application.substr(0, kNameMax));
}

}  // namespace

bool silence(int socket) {
  sock_filter drop{BPF_RET, 0, 0, 0};
  const sock_fprog filter{1, &drop};
  return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

void listen_again(int socket) {
  const int one = 1;
  if (::setsockopt(socket, SOL_SOCKET, SO_DETACH_FILTER, &one, sizeof one) != 0) return;
  (void)::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
  (void)::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &one, sizeof one);
}

ClientFault::ClientFault(Order asked)
    : order(std::move(asked)), id(next_fault_id()), left_(order.count), random_(order.seed) {
  draw();
}

void ClientFault::draw() {
  // A distribution of the standard library would give each library other hits for one seed.
  is_chosen_ = std::cmp_less(random_() % 100, order.percent);
}

bool ClientFault::is_near(std::size_t candidates) const {
  return is_armed() && order.percent > 0 && std::cmp_less(order.skip - seen_, candidates);
}

void ClientFault::disarm() {
  const std::lock_guard lock(mutex_);
  left_ = 0;
  is_disarmed_ = true;
  rolled_back_.notify_all();
}

bool ClientFault::matches(std::string_view text) const {
  return order.match.empty() || contains(lower(text), lower(order.match));
}

bool ClientFault::excludes(const pg::Statement& statement) const {
  return std::ranges::any_of(order.exclude, [&](const std::string& text) {
    return contains(lower(statement.text), lower(text)) ||
           contains(lower(statement.label), lower(text));
  });
}

bool ClientFault::takes(const std::string& label, bool can_be_hit) {
  const std::lock_guard lock(mutex_);
  const bool is_hit = can_be_hit && is_due();
  if (is_hit || (seen_ >= order.skip && !is_chosen_)) draw();
  seen_ += 1;
  if (candidates_.size() < kCandidatesKept) candidates_.push_back({label, is_hit});
  if (is_hit) left_ -= 1;
  if (is_hit && order.within.count() > 0) {
    const auto now = std::chrono::steady_clock::now();
    if (!first_hit_at_) first_hit_at_ = now;
    if (now - *first_hit_at_ >= order.within) left_ = 0;
  }
  if (is_hit && order.hits_transactions()) settled_.commits += 1;
  return is_hit;
}

void ClientFault::count(const Client& client, ClientHits& hits) const {
  if (!client.application) hits.unread = hits.unread.value_or(0) + 1;
  if (!client.application && doubted_.contains(client.address)) return;
  hits.connections += 1;
  if (client.quiet_for >= kIdleAfter) hits.idle = hits.idle.value_or(0) + 1;
  auto& names = hits.applications;
  if (!client.application || names.size() >= kApplicationsMax) return;
  const auto name = shown_name(*client.application);
  if (std::ranges::count(names, name) == 0) names.push_back(name);
}

void ClientFault::note_hit(Client client) {
  const std::lock_guard lock(mutex_);
  const bool is_clear = client.application && client.quiet_for < kIdleAfter;
  if (is_clear || unsettled_.size() >= kUnsettledMax) return count(client, settled_);
  unsettled_.push_back(std::move(client));
}

void ClientFault::note_unread() {
  const std::lock_guard lock(mutex_);
  settled_.unread = settled_.unread.value_or(0) + 1;
}

/// Whoever logs in from the address of a hit is taken for its client. Where the hits may be our
/// own, each application accounts for only one of them.
void ClientFault::note_login(const std::string& application, const std::string& address) {
  const std::lock_guard lock(mutex_);
  const auto hit = std::ranges::find_if(unsettled_, [&](const Client& one) {
    return one.address == address && one.application.value_or(application) == application;
  });
  const bool is_known = std::ranges::count(settled_.applications, shown_name(application)) > 0;
  if (hit == unsettled_.end() || (is_known && doubted_.contains(address))) return;
  unsettled_.erase(hit);
  count({application}, settled_);
}

void ClientFault::doubt(const std::string& address) {
  const std::lock_guard lock(mutex_);
  doubted_.insert(address);
}

void ClientFault::note_end(pg::Transaction ended) {
  const std::lock_guard lock(mutex_);
  ended.is_late = is_disarmed_;
  // Reads only help to find a statement again, so they must not use up the room for writes.
  if (log_.size() < (ended.writes.empty() ? kLogMax / 2 : kLogMax))
    log_.push_back(std::move(ended));
}

void ClientFault::note_names(const pg::Statement& statement) {
  const std::lock_guard lock(mutex_);
  if (names_.size() < kLogMax) names_.insert(statement.names.begin(), statement.names.end());
}

void ClientFault::note_dialect(const pg::Statement& statement, bool has_failed) {
  constexpr std::array kOwnWords{"crdb_", "unique_rowid", "as of system time", "[show ",
                                 "upsert into"};
  if (statement.touches_data()) may_need_cockroachdb_ = false;
  if (!has_failed && (statement.touches_data() || statement.label != "SELECT")) return;
  const auto has = [text = lower(statement.text)](const char* word) {
    return contains(text, word);
  };
  const bool is_setting = statement.label == "SET" || statement.label == "SHOW";
  if (has_failed ? is_setting || std::ranges::any_of(kOwnWords, has) : has(" version()"))
    may_need_cockroachdb_ = true;
}

pg::Names ClientFault::names() const {
  const std::lock_guard lock(mutex_);
  return names_;
}

std::int64_t ClientFault::note_rollback() {
  const std::lock_guard lock(mutex_);
  rolled_back_.notify_all();
  return ++rollbacks_;
}

bool ClientFault::await_rollback(std::int64_t number) {
  std::unique_lock lock(mutex_);
  rolled_back_.wait(lock, [&] { return is_disarmed_ || rollbacks_ >= number; });
  return !is_disarmed_;
}

std::vector<pg::Transaction> ClientFault::log() const {
  const std::lock_guard lock(mutex_);
  return log_;
}

ClientHits ClientFault::hits() const {
  const std::lock_guard lock(mutex_);
  auto all = settled_;
  for (const Client& client : unsettled_) count(client, all);
  return all;
}

std::vector<ClientFault::Candidate> ClientFault::candidates() const {
  const std::lock_guard lock(mutex_);
  return candidates_;
}

}  // namespace faultline
