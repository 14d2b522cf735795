#include "simulator/cluster/message.hpp"

#include <concepts>
#include <type_traits>
#include <utility>

#include "simulator/cluster/codec.hpp"

namespace faultline::sim::cluster {
namespace {

// The structured binding does not compile if a field is left out.
#define CRDBSIM_SENT(Type, ...)                    \
  template <class Codec, class Record>             \
  requires std::same_as<const Record, const Type>  \
  void pass_fields(Codec& codec, Record& record) { \
    auto& [__VA_ARGS__] = record;                  \
    codec.pass_all(__VA_ARGS__);                   \
  }
CRDBSIM_SENT(Ballot, round, node)
CRDBSIM_SENT(Descriptor, range, start_key, start_pretty, end_key, end_pretty, table_id, database,
             schema, table, factor, replicas, stores, generation)
CRDBSIM_SENT(Lease, holder, epoch, expiration, sequence)
CRDBSIM_SENT(OldRow, until, key, value)
CRDBSIM_SENT(History, known_from, replaced, bytes)
CRDBSIM_SENT(RangeState, descriptor, lease, rows, written_at, history)
CRDBSIM_SENT(Change, sets_lease, lease, sets_descriptor, descriptor, puts, erases, at)
CRDBSIM_SENT(Copy, promised, accepted, index, state)
CRDBSIM_SENT(ConditionalPut, key, value, expect)
CRDBSIM_SENT(KvRequest, id, from, range, op, prefix, keys, puts, erases, amount, target, forward_to,
             as_of, known_end)
CRDBSIM_SENT(KvReply, id, range, status, hint, rows, conflict_key, actual, number, store)
CRDBSIM_SENT(Prepare, range, ballot, against, index)
CRDBSIM_SENT(Promise, range, ballot, promised, granted, copy)
CRDBSIM_SENT(Accept, range, ballot, index, whole, change, state, snapshot_takes)
CRDBSIM_SENT(Accepted, range, ballot, promised, index, granted, awaits_snapshot)
CRDBSIM_SENT(TakeLease, range, sequence)
CRDBSIM_SENT(DropReplica, range, generation)
CRDBSIM_SENT(Info, key, value, written_at, ttl)
CRDBSIM_SENT(GossipInfos, infos)
CRDBSIM_SENT(ClosedTime, range, ballot, index, time)
CRDBSIM_SENT(Ping, sent_at, reply, stores, closed)
CRDBSIM_SENT(Hello, node, cluster_id, address)
CRDBSIM_SENT(JoinRequest, address, token)
CRDBSIM_SENT(JoinReply, node, store, cluster_id)
CRDBSIM_SENT(DrainNode, node)
#undef CRDBSIM_SENT

/// Numbers take seven bits a byte, the lowest first. Texts and lists begin with their length.
class MessageWriter {
 public:
  template <class... Fields>
  void pass_all(const Fields&... fields) {
    (pass(fields), ...);
  }
  [[nodiscard]] std::string take() { return std::move(bytes_); }

 private:
  void pass(std::uint64_t number) {
    for (; number >= 0x80U; number >>= 7U) bytes_ += static_cast<char>(number | 0x80U);
    bytes_ += static_cast<char>(number);
  }
  void pass(const std::string& text) {
    pass(text.size());
    bytes_ += text;
  }
  template <class T>
  void pass(const T& field) {
    if constexpr (std::is_scalar_v<T>) {
      pass(static_cast<std::uint64_t>(field));
    } else if constexpr (requires { field.size(); }) {
      pass(field.size());
      for (const auto& item : field) pass(item);
    } else if constexpr (requires { field.first; }) {
      pass_all(field.first, field.second);
    } else {
      pass_fields(*this, field);
    }
  }

  std::string bytes_;
};

/// After a failure it reads only zeros and empty lists.
class MessageReader {
 public:
  explicit MessageReader(std::string_view bytes) : rest_(bytes) {}
  template <class... Fields>
  void pass_all(Fields&... fields) {
    (pass(fields), ...);
  }
  [[nodiscard]] bool has_read_all() const { return !failed_ && rest_.empty(); }

 private:
  std::uint64_t number() {
    std::uint64_t sum = 0;
    for (unsigned shift = 0; shift < 64 && !failed_ && !rest_.empty(); shift += 7) {
      const std::uint64_t byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      sum |= (byte & 0x7fU) << shift;
      if (byte < 0x80U) return sum;
    }
    failed_ = true;
    return 0;
  }
  std::size_t length() {
    const auto claimed = number();
    failed_ = failed_ || claimed > rest_.size();
    return failed_ ? 0 : claimed;
  }
  void pass(std::string& text) {
    const auto size = length();
    text = rest_.substr(0, size);
    rest_.remove_prefix(size);
  }
  void pass(Rows& rows) {
    for (auto left = length(); left > 0 && !failed_; --left) {
      std::string key;
      pass(key);
      pass(rows[key]);
    }
  }
  template <class T>
  void pass(T& field) {
    if constexpr (std::is_scalar_v<T>) {
      field = static_cast<T>(number());
    } else if constexpr (requires { field.size(); }) {
      for (auto left = length(); left > 0 && !failed_; --left) pass(field.emplace_back());
    } else if constexpr (requires { field.first; }) {
      pass_all(field.first, field.second);
    } else {
      pass_fields(*this, field);
    }
  }

  std::string_view rest_;
  bool failed_ = false;
};

template <std::size_t... I>
bool read_message(MessageReader& reader, Message& message, std::index_sequence<I...> /*all*/) {
  std::size_t kind = 0;
  reader.pass_all(kind);
  ((kind == I ? reader.pass_all(message.emplace<I>()) : void()), ...);
  return kind < sizeof...(I) && reader.has_read_all();
}

}  // namespace

std::string encode(const Message& message) {
  MessageWriter writer;
  std::visit([&](const auto& body) { writer.pass_all(message.index(), body); }, message);
  return writer.take();
}

std::optional<Message> decode(std::string_view text) {
  MessageReader reader(text);
  Message message;
  if (!read_message(reader, message, std::make_index_sequence<std::variant_size_v<Message>>())) {
    return std::nullopt;
  }
  return message;
}

std::string encode_liveness(const Liveness& record) { return to_text(record); }
std::optional<Liveness> decode_liveness(const std::string& text) {
  return from_text<Liveness>(text);
}
std::string encode_descriptor(const Descriptor& descriptor) { return to_text(descriptor); }
std::optional<Descriptor> decode_descriptor(const std::string& text) {
  return from_text<Descriptor>(text);
}
std::string encode_store(const StoreDescriptor& store) { return to_text(store); }
std::optional<StoreDescriptor> decode_store(const std::string& text) {
  return from_text<StoreDescriptor>(text);
}
std::string encode_node(const NodeDescriptor& node) { return to_text(node); }
std::optional<NodeDescriptor> decode_node(const std::string& text) {
  return from_text<NodeDescriptor>(text);
}

}  // namespace faultline::sim::cluster
