#include "exporter/sources/roster.hpp"

#include <algorithm>

namespace faultline::sources {

Roster::Roster(const std::vector<std::string>& sql, const std::vector<std::string>& http)
    : given_(sql) {
  for (const auto& address : sql) members_.push_back({{}, address, {}, Answering::unknown});
  for (const auto& address : http) members_.push_back({{}, {}, address, Answering::unknown});
}

bool Roster::set(std::vector<Member> members) {
  const std::lock_guard lock(mutex_);
  const auto same = [](const Member& a, const Member& b) {
    return a.id == b.id && a.sql == b.sql && a.http == b.http;
  };
  const bool changed = !std::ranges::equal(members, members_, same);
  members_ = std::move(members);
  if (changed) {
    const auto is_gone = [&](const std::string& address) {
      return !std::ranges::contains(members_, address, &Member::sql);
    };
    std::erase_if(unchecked_, is_gone);
    std::erase_if(foreign_, [&](const auto& item) { return is_gone(item.first); });
  }
  return changed;
}

std::vector<Member> Roster::members() const {
  const std::lock_guard lock(mutex_);
  return members_;
}

std::size_t Roster::size() const {
  const std::lock_guard lock(mutex_);
  return members_.size();
}

void Roster::set_out_of_reach(std::set<NodeId> nodes) {
  const std::lock_guard lock(mutex_);
  out_of_reach_ = std::move(nodes);
}

std::vector<Member> Roster::majority() const {
  const std::lock_guard lock(mutex_);
  auto found = members_;
  std::erase_if(found,
                [&](const Member& one) { return one.id && out_of_reach_.contains(*one.id); });
  const bool can_be_asked = std::ranges::any_of(found, [](const Member& one) {
    return !one.sql.empty() && one.answering != Answering::silent;
  });
  return can_be_asked ? found : members_;
}

std::vector<Member> Roster::gateways(const std::optional<std::string>& owner) const {
  const std::lock_guard lock(mutex_);
  const bool are_known =
      std::ranges::any_of(members_, [](auto& one) { return one.id.has_value(); });
  const auto own = owner ? held_.find(*owner) : held_.end();
  const auto is_better = [&](const Member& one) {
    return !one.sql.empty() && one.sql != own->second && one.answering <= Answering::answers;
  };
  const bool may_stay = own != held_.end() && std::ranges::none_of(members_, is_better);
  std::vector<Member> found;
  for (const auto& member : members_) {
    if (!owner && foreign_.contains(member.sql)) continue;
    const bool taken = owner && std::ranges::any_of(held_, [&](const auto& item) {
                         return item.first != *owner && item.second == member.sql;
                       });
    const bool is_shared = (!member.id && (are_known || members_.size() == 1)) ||
                           (may_stay && own->second == member.sql);
    if (!member.sql.empty() && (!taken || is_shared)) found.push_back(member);
  }
  std::ranges::stable_sort(found, {}, &Member::answering);
  return found;
}

void Roster::hold(const std::string& owner, const std::string& address) {
  const std::lock_guard lock(mutex_);
  held_[owner] = address;
}

bool Roster::admit(const std::string& address, const std::string& cluster_id) {
  const std::lock_guard lock(mutex_);
  if (cluster_id_.empty()) cluster_id_ = cluster_id;
  if (!cluster_id.empty() && cluster_id != cluster_id_) {
    foreign_[address] = cluster_id;
    if (!has_taken_over(address)) return false;
    cluster_id_ = cluster_id;
    foreign_.clear();
    for (const auto& member : members_) unchecked_.insert(member.sql);
  }
  foreign_.erase(address);
  unchecked_.erase(address);
  return true;
}

// A cluster that was made anew is followed once it has more of the addresses than the old one.
// Silent nodes count for the old one, so that its outage is not hidden by a healthy stranger,
// unless the user has given this address: a new exporter would watch that cluster too.
bool Roster::has_taken_over(const std::string& address) const {
  const bool is_given = std::ranges::contains(given_, address);
  const auto theirs = std::ranges::count_if(
      foreign_, [&](const auto& item) { return item.second == foreign_.at(address); });
  return theirs > std::ranges::count_if(members_, [&](const Member& member) {
           return member.id && !member.sql.empty() && !foreign_.contains(member.sql) &&
                  (member.answering != Answering::silent || !is_given);
         });
}

std::string Roster::cluster_id() const {
  const std::lock_guard lock(mutex_);
  return cluster_id_;
}

Belonging Roster::belonging(const std::string& address) const {
  const std::lock_guard lock(mutex_);
  if (address.empty() || cluster_id_.empty()) return Belonging::ours;
  if (foreign_.contains(address)) return Belonging::foreign;
  return unchecked_.contains(address) ? Belonging::unchecked : Belonging::ours;
}

void Roster::note_silence(const std::string& address) {
  const std::lock_guard lock(mutex_);
  foreign_.erase(address);
  unchecked_.insert(address);
}

}  // namespace faultline::sources
