#include "chaosd/nethold/nft_table.hpp"

#include <cstdint>
#include <cstring>
#include <set>
#include <utility>

#include <arpa/inet.h>
#include <endian.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>
#include <net/if.h>

namespace faultline::nethold {

namespace netlink {
namespace {

/// The name of the counter in which a table counts the packets that its rules acted on.
constexpr const char* kCounterName = "met";

/// The type of a set's keys. The kernel only stores it, so that `nft list` can print the keys.
enum class KeyType : std::uint8_t { ipv4 = 7, ipv6 = 8, protocol = 12, port = 13 };

/// The kernel numbers anonymous sets itself. Within a transaction, they are known by an id.
constexpr const char* kAnonymousSet = "__set%d";

std::string one_byte(std::uint8_t value) { return bytes_of(value); }
std::string port_bytes(std::int64_t port) {
  return bytes_of(htons(static_cast<std::uint16_t>(port)));
}

/// To the kernel a rule is a list of expressions. Ours load a value into one register, and then
/// compare it or act on it. `nft --debug=netlink list ruleset` shows them.
std::string expression(const std::string& name, const std::string& attributes) {
  return nested(NFTA_LIST_ELEM, text(NFTA_EXPR_NAME, name) + nested(NFTA_EXPR_DATA, attributes));
}

std::string load_meta(nft_meta_keys key) {
  return expression("meta", number(NFTA_META_KEY, key) + number(NFTA_META_DREG, NFT_REG_1));
}

std::string load_field(nft_payload_bases header, std::uint32_t offset, std::uint32_t size) {
  return expression("payload",
                    number(NFTA_PAYLOAD_DREG, NFT_REG_1) + number(NFTA_PAYLOAD_BASE, header) +
                        number(NFTA_PAYLOAD_OFFSET, offset) + number(NFTA_PAYLOAD_LEN, size));
}

std::string immediate(nft_registers to, const std::string& data) {
  return expression("immediate",
                    number(NFTA_IMMEDIATE_DREG, to) + nested(NFTA_IMMEDIATE_DATA, data));
}

std::string load_value(const std::string& bytes) {
  return immediate(NFT_REG_1, raw(NFTA_DATA_VALUE, bytes));
}

std::string verdict(int code) {
  const auto data = number(NFTA_VERDICT_CODE, static_cast<std::uint32_t>(code));
  return immediate(NFT_REG_VERDICT, nested(NFTA_DATA_VERDICT, data));
}

std::string compare(nft_cmp_ops how, const std::string& bytes) {
  return expression("cmp", number(NFTA_CMP_SREG, NFT_REG_1) + number(NFTA_CMP_OP, how) +
                               nested(NFTA_CMP_DATA, raw(NFTA_DATA_VALUE, bytes)));
}

std::string meta_is(nft_meta_keys key, const std::string& bytes) {
  return load_meta(key) + compare(NFT_CMP_EQ, bytes);
}

/// Matches `percent` of the packets. It uses `meta random` from the core of nftables, because some
/// kernels lack the module for `numgen`. The kernel compares bytes, most significant first.
std::string by_chance(std::uint64_t percent) {
  const auto highest = static_cast<std::uint32_t>(percent * UINT32_MAX / 100);
  return load_meta(NFT_META_PRANDOM) + compare(NFT_CMP_LTE, bytes_of(htonl(highest)));
}

std::string match_tcp_flags(const Rule& rule) {
  constexpr std::uint32_t kFlagsAt = 13;
  const auto masked = number(NFTA_BITWISE_SREG, NFT_REG_1) + number(NFTA_BITWISE_DREG, NFT_REG_1) +
                      number(NFTA_BITWISE_LEN, 1) +
                      nested(NFTA_BITWISE_MASK, raw(NFTA_DATA_VALUE, one_byte(rule.tcp_flags))) +
                      nested(NFTA_BITWISE_XOR, raw(NFTA_DATA_VALUE, one_byte(0)));
  return load_field(NFT_PAYLOAD_TRANSPORT_HEADER, kFlagsAt, 1) + expression("bitwise", masked) +
         compare(NFT_CMP_EQ, one_byte(rule.tcp_flags_set));
}

std::string action_of(const Rule& rule) {
  const auto count = expression("objref", number(NFTA_OBJREF_IMM_TYPE, NFT_OBJECT_COUNTER) +
                                              text(NFTA_OBJREF_IMM_NAME, kCounterName));
  switch (rule.action) {
    case Rule::Action::pass: break;
    case Rule::Action::drop: return count + verdict(NF_DROP);
    case Rule::Action::reset:
      return count + expression("reject", number(NFTA_REJECT_TYPE, NFT_REJECT_TCP_RST));
    case Rule::Action::lose: return count + by_chance(rule.argument) + verdict(NF_DROP);
    case Rule::Action::classify:
      return count + load_value(bytes_of(rule.argument)) +
             expression("meta", number(NFTA_META_KEY, NFT_META_PRIORITY) +
                                    number(NFTA_META_SREG, NFT_REG_1));
    case Rule::Action::redirect:
      return count + load_value(port_bytes(rule.argument)) +
             expression("redir", number(NFTA_REDIR_REG_PROTO_MIN, NFT_REG_1));
  }
  return verdict(NFT_RETURN);
}

/// Collects the messages that add rules. Each rule follows the messages of the sets that it uses.
class RuleWriter {
 public:
  explicit RuleWriter(std::string table) : table_(std::move(table)) {}

  void add(const Chain& chain, const Rule& rule) {
    std::string all;
    if (rule.loopback_only) {
      std::string device = "lo";
      device.resize(IF_NAMESIZE);
      all += meta_is(chain.incoming ? NFT_META_IIFNAME : NFT_META_OIFNAME, device);
    }
    if (rule.mark != 0) all += meta_is(NFT_META_MARK, bytes_of(rule.mark));
    if (rule.family != Rule::Family::any) {
      const auto family = rule.family == Rule::Family::ipv4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
      all += meta_is(NFT_META_NFPROTO, one_byte(family));
    }
    if (!rule.peers.empty()) all += match_peers(rule, chain.incoming);
    if (!rule.ports.empty()) all += match_ports(rule);
    messages_ += message(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND,
                         text(NFTA_RULE_TABLE, table_) + text(NFTA_RULE_CHAIN, chain.name) +
                             nested(NFTA_RULE_EXPRESSIONS, all + action_of(rule)));
  }

  [[nodiscard]] const std::string& messages() const { return messages_; }

 private:
  std::string match_peers(const Rule& rule, bool incoming) {
    const bool ipv4 = rule.family == Rule::Family::ipv4;
    const std::uint32_t size = ipv4 ? 4 : 16;
    const std::uint32_t source_at = ipv4 ? 12 : 8;  // The destination address follows the source.
    std::set<std::string> keys;
    for (const auto& peer : rule.peers) {
      std::string key(size, '\0');
      ::inet_pton(ipv4 ? AF_INET : AF_INET6, peer.c_str(), key.data());
      keys.insert(std::move(key));
    }
    return load_field(NFT_PAYLOAD_NETWORK_HEADER, incoming ? source_at : source_at + size, size) +
           is_one_of(ipv4 ? KeyType::ipv4 : KeyType::ipv6, keys);
  }

  std::string match_ports(const Rule& rule) {
    std::set<std::string> protocols{one_byte(IPPROTO_TCP)};
    if (rule.tcp_flags == 0) protocols.insert(one_byte(IPPROTO_UDP));
    std::set<std::string> keys;
    for (const auto port : rule.ports) keys.insert(port_bytes(port));
    std::string all = load_meta(NFT_META_L4PROTO) + is_one_of(KeyType::protocol, protocols);
    const std::uint32_t at = rule.ports_side == Rule::Side::source ? 0 : 2;
    all += load_field(NFT_PAYLOAD_TRANSPORT_HEADER, at, 2) + is_one_of(KeyType::port, keys);
    if (rule.other_port != 0) {
      all += load_field(NFT_PAYLOAD_TRANSPORT_HEADER, 2 - at, 2) +
             compare(NFT_CMP_EQ, port_bytes(rule.other_port));
    }
    return rule.tcp_flags == 0 ? all : all + match_tcp_flags(rule);
  }

  std::string is_one_of(KeyType type, const std::set<std::string>& keys) {
    if (keys.size() == 1) return compare(NFT_CMP_EQ, *keys.begin());
    add_set(type, keys);
    return expression("lookup", number(NFTA_LOOKUP_SREG, NFT_REG_1) +
                                    text(NFTA_LOOKUP_SET, kAnonymousSet) +
                                    number(NFTA_LOOKUP_SET_ID, set_id_));
  }

  /// Adds an anonymous set, which the kernel removes together with its rule.
  void add_set(KeyType type, const std::set<std::string>& keys) {
    constexpr std::size_t kListBytes = 32'768;
    set_id_ += 1;
    const auto size = number(NFTA_SET_DESC_SIZE, static_cast<std::uint32_t>(keys.size()));
    messages_ +=
        message(NFT_MSG_NEWSET, NLM_F_CREATE,
                text(NFTA_SET_TABLE, table_) + text(NFTA_SET_NAME, kAnonymousSet) +
                    number(NFTA_SET_ID, set_id_) +
                    number(NFTA_SET_FLAGS, NFT_SET_ANONYMOUS | NFT_SET_CONSTANT) +
                    number(NFTA_SET_KEY_TYPE, static_cast<std::uint32_t>(type)) +
                    number(NFTA_SET_KEY_LEN, static_cast<std::uint32_t>(keys.begin()->size())) +
                    nested(NFTA_SET_DESC, size));
    const auto set = text(NFTA_SET_ELEM_LIST_TABLE, table_) +
                     text(NFTA_SET_ELEM_LIST_SET, kAnonymousSet) +
                     number(NFTA_SET_ELEM_LIST_SET_ID, set_id_);
    for (auto key = keys.begin(); key != keys.end();) {
      std::string list;
      for (; key != keys.end() && list.size() < kListBytes; ++key) {
        list += nested(NFTA_LIST_ELEM, nested(NFTA_SET_ELEM_KEY, raw(NFTA_DATA_VALUE, *key)));
      }
      messages_ += message(NFT_MSG_NEWSETELEM, NLM_F_CREATE,
                           set + nested(NFTA_SET_ELEM_LIST_ELEMENTS, list));
    }
  }

  std::string table_;
  std::string messages_;
  std::uint32_t set_id_ = 0;
};

std::string about_table(int type, const std::string& table) {
  return message(type, 0, text(NFTA_TABLE_NAME, table));
}

std::string counter_of(const std::string& table) {
  return text(NFTA_OBJ_TABLE, table) + text(NFTA_OBJ_NAME, kCounterName) +
         number(NFTA_OBJ_TYPE, NFT_OBJECT_COUNTER);
}

std::string add_counter_and_rules(const std::string& table, const std::vector<Chain>& chains) {
  RuleWriter writer{table};
  for (const auto& chain : chains) {
    for (const auto& rule : chain.rules) writer.add(chain, rule);
  }
  return message(NFT_MSG_NEWOBJ, NLM_F_CREATE, counter_of(table) + nested(NFTA_OBJ_DATA, "")) +
         writer.messages();
}

std::string add_chain(const std::string& table, const Chain& chain) {
  // A filter comes before connection tracking: a dropped packet must not be known to anybody.
  const int priority = chain.translates ? -100 : -300;
  const auto on_arrival = chain.translates ? NF_INET_PRE_ROUTING : NF_INET_LOCAL_IN;
  const auto hook = number(NFTA_HOOK_HOOKNUM, chain.incoming ? on_arrival : NF_INET_LOCAL_OUT) +
                    number(NFTA_HOOK_PRIORITY, static_cast<std::uint32_t>(priority));
  return message(NFT_MSG_NEWCHAIN, NLM_F_CREATE,
                 text(NFTA_CHAIN_TABLE, table) + text(NFTA_CHAIN_NAME, chain.name) +
                     text(NFTA_CHAIN_TYPE, chain.translates ? "nat" : "filter") +
                     number(NFTA_CHAIN_POLICY, NF_ACCEPT) + nested(NFTA_CHAIN_HOOK, hook));
}

std::string add_table(const std::string& table, const std::vector<Chain>& chains, bool owned) {
  const auto flags = owned ? number(NFTA_TABLE_FLAGS, NFT_TABLE_F_OWNER) : "";
  auto all = message(NFT_MSG_NEWTABLE, NLM_F_CREATE, text(NFTA_TABLE_NAME, table) + flags);
  for (const auto& chain : chains) all += add_chain(table, chain);
  return all + add_counter_and_rules(table, chains);
}

std::string flush_chain(const std::string& table, const std::string& chain) {
  return message(NFT_MSG_DELRULE, 0, text(NFTA_RULE_TABLE, table) + text(NFTA_RULE_CHAIN, chain));
}

}  // namespace
}  // namespace netlink

Result<NftTable> NftTable::create(const std::string& fault_id) {
  const auto marks = marks_of(fault_id);
  if (!marks) return marks.error();
  auto socket = netlink::Socket::create();
  if (!socket) return socket.error();
  return NftTable{std::move(socket).value(), *marks};
}

Status NftTable::install(const std::vector<Chain>& chains) {
  // Where the kernel cannot tie a table to its owner, one may be left of an earlier try.
  if (auto removed = remove(); !removed) return removed;
  auto laid = socket_.commit(netlink::add_table(marks_.table, chains, true));
  owned_ = laid.has_value();
  if (!laid) laid = socket_.commit(netlink::add_table(marks_.table, chains, false));
  if (laid) return check(chains);
  if (laid.error().code != ErrorCode::not_found) return laid;
  return Error{ErrorCode::upstream, "this kernel lacks a module of nftables that the rules need"};
}

Status NftTable::replace(const std::vector<Chain>& chains) {
  // Table and chains stay, so that the kernel asks the tables of several faults in the order in
  // which it did, and a chain that translates is never away. The counter is another one: what met
  // the rules of before proves nothing of these.
  std::string all;
  for (const auto& chain : chains) all += netlink::flush_chain(marks_.table, chain.name);
  all += netlink::message(NFT_MSG_DELOBJ, 0, netlink::counter_of(marks_.table));
  const auto laid = socket_.commit(all + netlink::add_counter_and_rules(marks_.table, chains));
  return laid ? check(chains) : laid.error();
}

Status NftTable::check(const std::vector<Chain>& chains) {
  rules_ = count_rules(chains);
  std::size_t sent = 0;
  for (const auto& chain : chains) sent += chain.rules.size();
  const auto shown = socket_.ask(
      netlink::message(NFT_MSG_GETRULE, NLM_F_DUMP, netlink::text(NFTA_RULE_TABLE, marks_.table)));
  if (!shown) return shown.error();
  if (shown->size() == sent) return kDone;
  return Error{ErrorCode::upstream, "the kernel shows " + std::to_string(shown->size()) +
                                        " rules of " + std::to_string(sent)};
}

Status NftTable::empty(const std::string& chain) {
  return socket_.commit(netlink::flush_chain(marks_.table, chain));
}

Status NftTable::remove() {
  const auto removed = socket_.commit(netlink::about_table(NFT_MSG_DELTABLE, marks_.table));
  if (removed || removed.error().code == ErrorCode::not_found) return kDone;
  const auto found = socket_.ask(netlink::about_table(NFT_MSG_GETTABLE, marks_.table));
  // A kernel without nftables has no table either. It says so to a transaction, and calls the
  // lookup invalid. After any other failed lookup, the table may still be there.
  const bool is_gone = !found && (found.error().code == ErrorCode::not_found ||
                                  removed.error().code == ErrorCode::unsupported);
  return is_gone ? Status{kDone} : removed;
}

Result<std::int64_t> NftTable::packets() {
  const auto found =
      socket_.ask(netlink::message(NFT_MSG_GETOBJ, 0, netlink::counter_of(marks_.table)));
  if (!found && found.error().code != ErrorCode::not_found) return found.error();
  if (!found || found->empty()) {
    return Error{ErrorCode::not_found, "the table " + marks_.table + " was removed"};
  }
  const auto bytes =
      netlink::content_of(NFTA_COUNTER_PACKETS, netlink::content_of(NFTA_OBJ_DATA, found->front()));
  std::uint64_t count = 0;
  if (bytes.size() != sizeof count)
    return Error{ErrorCode::upstream, "nftables: the counter has no value"};
  std::memcpy(&count, bytes.data(), sizeof count);
  return static_cast<std::int64_t>(be64toh(count));
}

}  // namespace faultline::nethold
