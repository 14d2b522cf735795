#include <optional>

#include "chaosd/nethold/holder.hpp"
#include "chaosd/nethold/nft_table.hpp"
#include "chaosd/nethold/sockets.hpp"
#include "chaosd/nethold/witness.hpp"
#include "common/pgwire/relay.hpp"

namespace faultline::nethold {

using namespace std::chrono_literals;
using relay::Lateness;
using relay::Relay;
using std::chrono::milliseconds;

namespace {

// Beyond the delay itself, for the database to answer.
constexpr milliseconds kForTheAnswer = 2s;
constexpr milliseconds kGlance = 100ms;

class RelayHeld final : public Held {
 public:
  RelayHeld(chaos::NetRules rules, NftTable table, std::unique_ptr<Relay> relay)
      : rules_(std::move(rules)), table_(std::move(table)), relay_(std::move(relay)) {}

  /// `unsupported` if the kernel does not remove rules with their owner: they would redirect
  /// clients to a closed port.
  [[nodiscard]] Status install() override {
    auto laid = table_.install(chains_for(rules_));
    if (laid && !table_.owned()) {
      return Error{ErrorCode::unsupported,
                   "this kernel does not remove a table when its owner ends"};
    }
    return laid;
  }

  /// Open connections through the relay continue.
  [[nodiscard]] Status replace(chaos::NetRules rules) override {
    if (auto laid = table_.replace(chains_for(rules)); !laid) return laid;
    rules_ = std::move(rules);
    witness_.reset();
    try_again_ = proven_;
    return kDone;
  }

  [[nodiscard]] Status remove() override {
    // First no more clients are redirected. Then the open connections are reset, which needs the
    // address translation of the rules. Then the rules go; they may already be gone.
    (void)table_.empty(kClientsChain);
    witness_.reset();
    relay_.reset();
    return table_.remove();
  }

  /// Connections that were redirected to the relay; 0 until one of the helper's own was answered
  /// with the delay.
  [[nodiscard]] Result<std::int64_t> met(bool first) override {
    if (!proven_ || try_again_) {
      try_it(first ? rules_.delay + rules_.jitter + kForTheAnswer : kGlance);
    }
    const auto packets = table_.packets();
    if (!packets) return packets;
    return proven_ ? *packets : 0;
  }

  [[nodiscard]] std::string laid() const override { return chaos::to_word(rules_); }
  [[nodiscard]] int parts() const override { return table_.rules(); }
  [[nodiscard]] bool owned() const override { return table_.owned(); }
  [[nodiscard]] std::string note() const override { return note_; }

 private:
  [[nodiscard]] std::vector<Chain> chains_for(const chaos::NetRules& rules) const {
    return relay_chains(rules, relay_->port(), relay_->hears_ipv6());
  }

  void try_it(milliseconds patience) {
    if (!witness_) {
      witness_.emplace(begin_connections(rules_.witnesses, rules_.ports, kWitnessMark));
    }
    const auto took = witness_->await(patience);
    note_ = took ? "" : "the SQL port does not answer through the relay";
    if (took) {
      try_again_ = false;
      proven_ = *took >= rules_.delay - rules_.jitter;
      const auto ms = std::chrono::duration_cast<milliseconds>(*took).count();
      if (!proven_) {
        note_ = "a test through the relay was answered after " + std::to_string(ms) + " ms already";
      }
    }
    if (took || witness_->failed()) witness_.reset();
  }

  chaos::NetRules rules_;
  NftTable table_;
  std::unique_ptr<Relay> relay_;
  std::optional<RoundTrip> witness_;
  bool proven_ = false;
  bool try_again_ = false;  ///< Proven for earlier rules.
  std::string note_;
};

}  // namespace

Result<std::unique_ptr<Held>> hold_relay(const std::string& fault_id, chaos::NetRules rules) {
  auto table = NftTable::create(fault_id);
  if (!table) return table.error();
  // Half of the delay in each direction.
  const Lateness late{std::chrono::microseconds{rules.delay} / 2,
                      std::chrono::microseconds{rules.jitter} / 2};
  auto relay = Relay::create(
      late, [ports = rules.ports](int client) { return original_destination(client, ports); });
  if (!relay) return relay.error();
  return std::unique_ptr<Held>{std::make_unique<RelayHeld>(
      std::move(rules), std::move(table).value(), std::move(relay).value())};
}

}  // namespace faultline::nethold
