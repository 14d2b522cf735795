#include <algorithm>
#include <ctime>
#include <optional>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/nft_table.hpp"
#include "chaosd/nethold/shaper.hpp"
#include "chaosd/nethold/sockets.hpp"
#include "chaosd/nethold/witness.hpp"

namespace faultline::nethold {

namespace {

class NetHeld final : public Held {
 public:
  NetHeld(chaos::NetRules rules, NftTable table, std::optional<Shaper> shaper)
      : rules_(std::move(rules)), table_(std::move(table)), shaper_(std::move(shaper)) {}

  [[nodiscard]] Status install() override {
    // The queue first: a packet that is given the priority of no class is not slowed down.
    if (shaper_) {
      if (auto shaped = shaper_->install(rules_); !shaped) return shaped;
    }
    return table_.install(packet_chains(table_.marks(), rules_));
  }

  [[nodiscard]] Status replace(chaos::NetRules rules) override {
    if (shaper_) {
      if (auto extended = shaper_->extend(rules); !extended) return extended;
      const auto shaped = shaper_->packets();
      if (!shaped) return shaped.error();
      shaped_before_ = *shaped;
    }
    if (auto replaced = table_.replace(packet_chains(table_.marks(), rules)); !replaced)
      return replaced;
    rules_ = std::move(rules);
    return kDone;
  }

  [[nodiscard]] Status remove() override {
    auto removed = table_.remove();
    if (removed && !shaper_) resume(affected_links());
    return removed && shaper_ ? shaper_->remove() : removed;
  }

  [[nodiscard]] Result<std::int64_t> met(bool first) override {
    constexpr int kLooks = 30;
    constexpr timespec kBetween{0, 5'000'000};
    if (shaper_) {
      if (auto extended = shaper_->extend(rules_); !extended) return extended.error();
    }
    // Packets that match at once, and not with the next heartbeat of the database.
    const auto witnesses = begin_connections(rules_.witnesses, {rules_.ports.front()});
    // What the target receives is met only when the other side answers.
    const int looks = first && rules_.direction == chaos::NetDirection::in ? kLooks : 1;
    auto seen = packets();
    for (int look = 1; look < looks && seen && *seen == 0; ++look) {
      nanosleep(&kBetween, nullptr);
      seen = packets();
    }
    return seen;
  }

  [[nodiscard]] std::string laid() const override { return chaos::to_word(rules_); }
  [[nodiscard]] int parts() const override { return table_.rules(); }
  [[nodiscard]] bool owned() const override { return table_.owned(); }

 private:
  [[nodiscard]] std::set<Link> affected_links() const {
    using std::ranges::count;
    auto links = list_sockets().links;
    std::erase_if(links, [&](const Link& link) {
      const auto peer = link.remote.address().to_string();
      const bool is_peer = rules_.peers.empty()
                               ? !rules_.no_peers && count(rules_.exempt, peer) == 0
                               : count(rules_.peers, peer) > 0;
      return !is_peer ||
             count(rules_.ports, link.local.port()) + count(rules_.ports, link.remote.port()) == 0;
    });
    return links;
  }

  [[nodiscard]] Result<std::int64_t> packets() {
    const auto packets = table_.packets();
    if (!packets || !shaper_) return packets;
    const auto shaped = shaper_->packets();
    if (!shaped) return shaped;
    return std::min(*packets, *shaped - shaped_before_);
  }

  chaos::NetRules rules_;
  NftTable table_;
  std::optional<Shaper> shaper_;
  std::int64_t shaped_before_ = 0;  ///< Packets that the queue delayed for earlier rules.
};

}  // namespace

Result<std::unique_ptr<Held>> hold_packets(const std::string& fault_id, chaos::NetRules rules) {
  auto table = NftTable::create(fault_id);
  if (!table) return table.error();
  std::optional<Shaper> shaper;
  if (rules.effect == chaos::NetEffect::rate || rules.effect == chaos::NetEffect::delay) {
    auto made = Shaper::create(table->marks(), Shaper::Devices::all_but_loopback);
    if (!made) return made.error();
    shaper = std::move(made).value();
  }
  return std::unique_ptr<Held>{
      std::make_unique<NetHeld>(std::move(rules), std::move(table).value(), std::move(shaper))};
}

Status clean(const std::string& fault_id) {
  auto table = NftTable::create(fault_id);
  if (!table) return table.error();
  if (auto removed = table->remove(); !removed) return removed;
  auto shaper = Shaper::create(table->marks(), Shaper::Devices::all_but_loopback);
  if (!shaper) return shaper.error();
  return shaper->remove();
}

}  // namespace faultline::nethold
