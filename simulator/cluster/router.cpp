#include "simulator/cluster/router.hpp"

#include <algorithm>
#include <utility>

#include "simulator/cluster/node.hpp"

namespace faultline::sim::cluster {

std::uint64_t Router::call(KvRequest request, Done done, Time give_up_at, bool fails_fast) {
  const std::uint64_t id = ++last_id_;
  request.id = id;
  request.from = host_.self();
  Call& call = calls_[id];
  call.request = std::move(request);
  call.done = std::move(done);
  call.started_at = host_.now();
  call.give_up_at = give_up_at;
  call.fails_fast = fails_fast;
  attempt(call);
  return id;
}

void Router::forward(const KvRequest& request) {
  const auto answer = [this, id = request.id, range = request.range,
                       to = request.from](const KvReply* reply) {
    KvReply back;
    back.status = KvStatus::not_forwarded;
    if (reply != nullptr && reply->status != KvStatus::not_leaseholder &&
        reply->status != KvStatus::not_here)
      back = *reply;
    back.id = id;
    back.range = range;
    host_.send(to, std::move(back));
  };
  if (!host_.reachable(request.forward_to)) return answer(nullptr);
  Call& call = calls_[++last_id_];
  call.request = request;
  call.request.id = last_id_;
  call.request.from = host_.self();
  call.target = std::exchange(call.request.forward_to, 0);
  call.done = answer;
  call.started_at = call.sent_at = host_.now();
  call.is_for_other = true;
  host_.send(call.target, call.request);
}

NodeNumber Router::choose_forwarder(Call& call, const Route& route) const {
  const auto is_cut_off = [&](NodeNumber node) {
    return node != host_.self() && !host_.reachable(node);
  };
  if (!host_.profile().forwards_requests() || route.holder == 0 || !is_cut_off(route.holder))
    return 0;
  for (const NodeNumber node : route.descriptor.replicas) {
    if (node != host_.self() && !is_cut_off(node) && call.asked_to_forward.insert(node).second)
      return node;
  }
  return 0;
}

void Router::cancel(std::uint64_t id) { calls_.erase(id); }

void Router::learn(const Descriptor& descriptor) {
  Route& route = routes_[descriptor.range];
  if (descriptor.generation >= route.descriptor.generation) route.descriptor = descriptor;
}

std::optional<Descriptor> Router::route(RangeNumber range) const {
  const auto it = routes_.find(range);
  if (it == routes_.end()) return std::nullopt;
  return it->second.descriptor;
}

// Local replicas and the gossiped first range do not need meta2.
void Router::load(RangeNumber range) {
  if (const auto local = host_.local_descriptor(range)) learn(*local);
  if (range != 1) return;
  if (const auto first = host_.first_range()) learn(*first);
}

NodeNumber Router::choose(const Call& call, const Route& route) const {
  const auto usable = [&](NodeNumber node) {
    return node != 0 && !call.tried.contains(node) &&
           (node == host_.self() || host_.reachable(node));
  };
  if (usable(route.holder)) return route.holder;
  for (const NodeNumber node : route.descriptor.replicas) {
    if (node == host_.self() && usable(node)) return node;
  }
  for (const NodeNumber node : route.descriptor.replicas) {
    if (usable(node)) return node;
  }
  return 0;
}

void Router::attempt(Call& call) {
  const Time now = host_.now();
  load(call.request.range);
  const auto it = routes_.find(call.request.range);
  if (it == routes_.end()) {
    call.target = 0;
    call.next_at = now + host_.timing().of(0.3);
    if (call.request.range != 1) refresh({});
    return;
  }
  const Replica* local = call.request.as_of == 0 ? nullptr : host_.replica(call.request.range);
  const bool is_local = local != nullptr && local->can_read_at(call.request.as_of);
  call.target = is_local ? 0 : choose_forwarder(call, it->second);
  call.request.forward_to = call.target == 0 ? 0 : it->second.holder;
  if (call.target == 0) call.target = is_local ? host_.self() : choose(call, it->second);
  if (call.target == 0) {
    // All replicas were tried. Later the list may have changed.
    call.tried.clear();
    call.asked_to_forward.clear();
    call.next_at = now + host_.timing().of(0.2);
    return;
  }
  call.sent_at = now;
  host_.send(call.target, call.request);
}

void Router::receive(NodeNumber from, const KvReply& reply) {
  const auto it = calls_.find(reply.id);
  if (it == calls_.end()) return;
  Call& call = it->second;
  if (call.is_for_other) return calls_.extract(it).mapped().done(&reply);
  Route& route = routes_[call.request.range];
  switch (reply.status) {
    case KvStatus::not_forwarded:
      if (from == call.target) attempt(call);
      return;
    case KvStatus::not_leaseholder:
    case KvStatus::not_here:
      call.tried.insert(from);
      if (reply.status == KvStatus::not_leaseholder) {
        route.holder = reply.hint;
      } else {
        if (route.holder == from) route.holder = 0;
        if (call.request.range != 1) refresh({});
      }
      // Ignores hints to nodes that were already tried, to avoid a loop.
      call.target = 0;
      call.next_at = call.tried.contains(route.holder) ? host_.now() + host_.timing().of(0.1) : 0;
      if (call.next_at != 0) call.tried.clear();
      if (call.next_at == 0) attempt(call);
      return;
    case KvStatus::unavailable:
      if (!call.fails_fast) {
        call.target = 0;
        call.next_at = host_.now() + host_.timing().of(1);
        return;
      }
      [[fallthrough]];
    case KvStatus::done:
    case KvStatus::was_split:
    case KvStatus::conflict: {
      if (call.request.forward_to == 0 && call.request.as_of == 0) route.holder = from;
      const Done done = std::move(call.done);
      const KvReply answer = reply;
      calls_.erase(it);
      if (done) done(&answer);
      return;
    }
  }
}

void Router::refresh(std::function<void()> done) {
  if (done) refreshed_.push_back(std::move(done));
  if (refresh_call_ != 0) return;
  KvRequest request;
  request.range = 1;
  request.prefix = "meta2/";
  refresh_call_ = last_id_ + 1;
  call(request, [this](const KvReply* reply) {
    refresh_call_ = 0;
    if (reply == nullptr) return;
    for (const auto& [key, value] : reply->rows) {
      if (const auto descriptor = decode_descriptor(value)) learn(*descriptor);
    }
    refreshed_at_ = host_.now();
    std::vector<std::function<void()>> waiting;
    waiting.swap(refreshed_);
    for (const auto& waiter : waiting) waiter();
  });
}

std::optional<std::int64_t> Router::count_replicas(NodeNumber node) {
  refresh({});
  if (host_.now() - refreshed_at_ > kSecond) return std::nullopt;
  return std::ranges::count_if(
      routes_, [&](const auto& route) { return route.second.descriptor.store_on(node) != 0; });
}

void Router::step() {
  const Time now = host_.now();
  std::vector<std::uint64_t> ids;
  for (const auto& [id, call] : calls_) ids.push_back(id);
  for (const std::uint64_t id : ids) {
    const auto it = calls_.find(id);
    if (it == calls_.end()) continue;
    Call& call = it->second;
    if (call.give_up_at != 0 && now >= call.give_up_at) {
      const Done done = std::move(call.done);
      calls_.erase(it);
      if (done) done(nullptr);
      continue;
    }
    const bool silent =
        call.target != 0 && (now - call.sent_at > host_.timing().of(4) ||
                             (call.target != host_.self() && !host_.reachable(call.target)));
    if (silent && call.is_for_other) {
      calls_.extract(it).mapped().done(nullptr);
    } else if (silent) {
      call.tried.insert(call.target);
      attempt(call);
    } else if (call.target == 0 && now >= call.next_at) {
      attempt(call);
    }
  }
}

std::size_t Router::slow_count() const {
  std::size_t count = 0;
  for (const auto& [id, call] : calls_) {
    if (host_.now() - call.started_at > host_.timing().slow_request()) ++count;
  }
  return count;
}

}  // namespace faultline::sim::cluster
