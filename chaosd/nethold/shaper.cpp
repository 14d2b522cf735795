#include "chaosd/nethold/shaper.hpp"

#include <algorithm>

#include <linux/pkt_sched.h>
#include <net/if.h>
#include <netlink/errno.h>
#include <netlink/netlink.h>
#include <netlink/route/class.h>
#include <netlink/route/link.h>
#include <netlink/route/qdisc.h>
#include <netlink/route/qdisc/htb.h>
#include <netlink/route/tc.h>

#include "chaosd/nethold/netlink.hpp"

namespace faultline::nethold {

using chaos::NetEffect;
using chaos::NetRules;

namespace {

constexpr std::uint32_t kRoot = 0xFFFFFFFFU;               // TC_H_ROOT
constexpr std::uint64_t kUnlimited = 10'000'000'000U / 8;  // Bytes a second; more than veth does.
constexpr std::uint32_t kLeastQueue = 64'000;              // Bytes: a segment of the largest.

template <class Object, void (*put)(Object*)>
struct Put {
  void operator()(Object* object) const { put(object); }
};
using Qdisc = std::unique_ptr<rtnl_qdisc, Put<rtnl_qdisc, rtnl_qdisc_put>>;
using Class = std::unique_ptr<rtnl_class, Put<rtnl_class, rtnl_class_put>>;
using Cache = std::unique_ptr<nl_cache, Put<nl_cache, nl_cache_free>>;

std::uint32_t handle(std::uint32_t major, std::uint32_t minor) { return (major << 16U) | minor; }

Error failed(const std::string& what, int code) {
  return {ErrorCode::upstream, what + ": " + nl_geterror(code)};
}

void place(rtnl_tc* object, int device, std::uint32_t parent, std::uint32_t own, const char* kind) {
  rtnl_tc_set_ifindex(object, device);
  rtnl_tc_set_parent(object, parent);
  rtnl_tc_set_handle(object, own);
  rtnl_tc_set_kind(object, kind);
}

// The options of both leaves are encoded here, as libnl can set neither netem's rate nor tbf's
// burst.

/// Returns the options of netem. With a rate it keeps packets in order, however high that rate is.
/// TCP takes packets that jitter has reordered for lost, and then sends next to nothing.
std::string netem_options(const NetRules& rules) {
  using netlink::bytes_of;
  using std::chrono::nanoseconds;
  tc_netem_qopt basic{};
  basic.limit = 100'000;  // The default of 1000 packets drops silently where much is under way.
  return bytes_of(basic) +
         netlink::raw(TCA_NETEM_LATENCY64, bytes_of(nanoseconds{rules.delay}.count())) +
         netlink::raw(TCA_NETEM_JITTER64, bytes_of(nanoseconds{rules.jitter}.count())) +
         netlink::raw(TCA_NETEM_RATE, bytes_of(tc_netem_rate{kUnlimited, 0, 0, 0}));
}

/// Returns the options of tbf, which drops every packet that is larger than its burst.
std::string tbf_options(const NetRules& rules, std::uint32_t mtu) {
  constexpr std::uint32_t kLinkHeader = 64;
  tc_tbf_qopt basic{};
  basic.rate.linklayer = TC_LINKLAYER_ETHERNET;
  basic.rate.rate = static_cast<std::uint32_t>(rules.rate_kbit * 1000 / 8);
  const auto burst = std::max(burst_of(basic.rate.rate), mtu + kLinkHeader);
  // A tenth of a second's worth: a longer queue would be a latency fault in disguise. tbf cuts a
  // segment that is larger than the burst into packets; with a queue that drops it as a whole,
  // one connection got a fifth of 1 Mbit/s.
  basic.limit = std::max({kLeastQueue, basic.rate.rate / 10, 4 * burst});
  return netlink::raw(TCA_TBF_PARMS, netlink::bytes_of(basic)) +
         netlink::raw(TCA_TBF_BURST, netlink::bytes_of(burst));
}

}  // namespace

std::uint32_t burst_of(std::uint64_t rate) {
  constexpr std::uint64_t kPacket = 2'000;
  return static_cast<std::uint32_t>(std::max(kPacket, rate / 100));
}

Result<Shaper> Shaper::create(const Marks& marks, Devices which) {
  Socket socket{nl_socket_alloc(), nl_socket_free};
  if (!socket) return Error{ErrorCode::unavailable, "no netlink socket"};
  const int code = nl_connect(socket.get(), NETLINK_ROUTE);
  if (code < 0) return failed("netlink", code);
  return Shaper{std::move(socket), marks.major, which};
}

Result<std::vector<int>> Shaper::devices() {
  nl_cache* all = nullptr;
  if (const int code = rtnl_link_alloc_cache(socket_.get(), AF_UNSPEC, &all); code < 0) {
    return failed("the devices cannot be listed", code);
  }
  const Cache cache{all};
  std::vector<int> found;
  for (nl_object* item = nl_cache_get_first(all); item != nullptr; item = nl_cache_get_next(item)) {
    auto* link = reinterpret_cast<rtnl_link*>(item);
    const unsigned flags = rtnl_link_get_flags(link);
    const bool is_loopback = (flags & IFF_LOOPBACK) != 0;
    const bool wanted = which_ == Devices::loopback ? is_loopback : !is_loopback;
    if (wanted && (flags & IFF_UP) != 0) found.push_back(rtnl_link_get_ifindex(link));
  }
  return found;
}

Status Shaper::install(const NetRules& rules) {
  if (auto removed = remove(); !removed) return removed;
  auto installed = extend(rules);
  if (installed && !shaped_.empty()) return installed;
  (void)remove();  // The first failure is the one to report.
  if (!installed) return installed;
  return Error{ErrorCode::conflict, "there is no network device to slow down"};
}

Status Shaper::extend(const NetRules& rules) {
  const auto found = devices();
  if (!found) return found.error();
  for (const int device : *found) {
    // If a device has lost ours, packets() reports it.
    if (std::find(shaped_.begin(), shaped_.end(), device) != shaped_.end()) continue;
    if (auto installed = install_on(device, rules); !installed) return installed;
  }
  return kDone;
}

Status Shaper::install_on(int device, const NetRules& rules) {
  const Qdisc root{rtnl_qdisc_alloc()};
  place(TC_CAST(root.get()), device, kRoot, handle(major_, 0), "htb");
  rtnl_htb_set_defcls(root.get(), 0);  // What has no class is sent as if we were not there.
  int code = rtnl_qdisc_add(socket_.get(), root.get(), NLM_F_CREATE | NLM_F_EXCL);
  if (code == -NLE_EXIST) {
    return Error{
        ErrorCode::conflict,
        "a network device has a queueing discipline that Faultline did not set; remove it first"};
  }
  if (code < 0) return failed("htb", code);
  shaped_.push_back(device);

  const Class shaped{rtnl_class_alloc()};
  place(TC_CAST(shaped.get()), device, handle(major_, 0), handle(major_, 1), "htb");
  // The class only sorts out what is meant; its leaf slows it down.
  rtnl_htb_set_rate64(shaped.get(), kUnlimited);
  rtnl_htb_set_ceil64(shaped.get(), kUnlimited);
  rtnl_htb_set_rbuffer(shaped.get(), burst_of(kUnlimited));
  rtnl_htb_set_cbuffer(shaped.get(), burst_of(kUnlimited));
  code = rtnl_class_add(socket_.get(), shaped.get(), NLM_F_CREATE | NLM_F_EXCL);
  if (code < 0) return failed("htb class", code);
  return add_leaf(device, rules);
}

Status Shaper::add_leaf(int device, const NetRules& rules) {
  const bool delays = rules.effect == NetEffect::delay;
  rtnl_link* link = nullptr;
  int code = rtnl_link_get_kernel(socket_.get(), device, nullptr, &link);
  if (code < 0) return failed("a network device cannot be read", code);
  const auto options = delays ? netem_options(rules) : tbf_options(rules, rtnl_link_get_mtu(link));
  rtnl_link_put(link);
  tcmsg place{};
  place.tcm_ifindex = device;
  place.tcm_parent = handle(major_, 1);
  auto request = netlink::bytes_of(place) + netlink::text(TCA_KIND, delays ? "netem" : "tbf") +
                 netlink::raw(TCA_OPTIONS, options);
  code = nl_send_simple(socket_.get(), RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL, request.data(),
                        request.size());
  if (code >= 0) code = nl_wait_for_ack(socket_.get());
  if (code == -NLE_OBJ_NOTFOUND) {
    return Error{ErrorCode::unsupported, std::string{"this kernel has no "} +
                                             (delays ? "netem (sch_netem)" : "tbf (sch_tbf)")};
  }
  if (code < 0) return failed(delays ? "netem" : "tbf", code);
  return kDone;
}

Status Shaper::remove() {
  const auto found = devices();
  if (!found) return found.error();
  nl_cache* all = nullptr;
  if (const int code = rtnl_qdisc_alloc_cache(socket_.get(), &all); code < 0) {
    return failed("the queueing disciplines cannot be listed", code);
  }
  const Cache cache{all};
  for (const int device : *found) {
    rtnl_qdisc* root = rtnl_qdisc_get(all, device, handle(major_, 0));
    if (root == nullptr) continue;
    const Qdisc ours{root};
    const int code = rtnl_qdisc_delete(socket_.get(), ours.get());
    if (code < 0 && code != -NLE_OBJ_NOTFOUND && code != -NLE_NODEV) return failed("htb", code);
  }
  shaped_.clear();
  return kDone;
}

Result<std::int64_t> Shaper::packets() {
  const auto found = devices();
  if (!found) return found.error();
  std::int64_t packets = 0;
  for (const int device : *found) {
    nl_cache* all = nullptr;
    if (const int code = rtnl_class_alloc_cache(socket_.get(), device, &all); code < 0) {
      return failed("the classes cannot be listed", code);
    }
    const Cache cache{all};
    const Class ours{rtnl_class_get(all, device, handle(major_, 1))};
    if (!ours) return Error{ErrorCode::not_found, "our queueing discipline was removed"};
    for (const auto counter : {RTNL_TC_PACKETS, RTNL_TC_QLEN})
      packets += static_cast<std::int64_t>(rtnl_tc_get_stat(TC_CAST(ours.get()), counter));
  }
  return packets;
}

}  // namespace faultline::nethold
