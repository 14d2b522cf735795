#include "common/pgwire/commit_watch.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline {

namespace {

using namespace std::string_view_literals;

constexpr std::size_t kLengthBytes = 4;
constexpr std::size_t kHeaderBytes = 1 + kLengthBytes;  // A type, and a length that counts itself.
constexpr std::size_t kStartupHeaderBytes = 8;          // A length, and a version or a request.
constexpr std::size_t kStartupMax = 10'000;
constexpr std::size_t kHeldMax = 4'096;
constexpr std::size_t kSslRequest = 80'877'103;
constexpr std::size_t kGssRequest = 80'877'104;

constexpr auto kAmbiguous =
    "E\0\0\0\x49SERROR\0VERROR\0C40003\0Mresult is ambiguous: Faultline lost the reply\0\0"sv;
static_assert(static_cast<std::size_t>(kAmbiguous[kLengthBytes]) == kAmbiguous.size() - 1);

std::size_t number_at(std::string_view bytes, std::size_t at) {
  std::size_t number = 0;
  for (const char byte : bytes.substr(at, kLengthBytes))
    number = (number << 8U) | static_cast<unsigned char>(byte);
  return number;
}

std::string_view take(std::string_view& bytes, std::size_t most) {
  const auto taken = bytes.substr(0, most);
  bytes.remove_prefix(taken.size());
  return taken;
}

/// Moves bytes to `begun` until it has at least `size`, and returns whether it has.
bool collect(std::string& begun, std::size_t size, std::string_view& bytes) {
  begun += take(bytes, size - std::min(size, begun.size()));
  return begun.size() >= size;
}

bool is_one_of(char type, std::string_view types) { return types.find(type) != types.npos; }

/// Returns whether a tag, such as "INSERT 0 3", counts written rows. UPSERT has the tag of INSERT.
bool counts_writes(std::string_view tag, bool copies_in) {
  const auto command = tag.substr(0, tag.find(' '));
  const bool writes = command == "INSERT" || command == "UPDATE" || command == "DELETE" ||
                      command == "MERGE" || (command == "COPY" && copies_in);
  return writes && !tag.ends_with(" 0");
}

}  // namespace

void CommitWatch::read_startup(std::string_view& bytes) {
  if (!collect(client_.begun, kStartupHeaderBytes, bytes)) return;
  const auto length = number_at(client_.begun, 0);
  const auto code = number_at(client_.begun, kLengthBytes);
  if (length == kStartupHeaderBytes && (code == kSslRequest || code == kGssRequest)) {
    refusals_due_ = std::min(refusals_due_ + 1, 2);
  } else if (code >> 16U != 3 || length > kStartupMax || length < kStartupHeaderBytes) {
    phase_ = Phase::opaque;
  } else if (collect(client_.begun, length, bytes)) {
    const bool is_own = contains(client_.begun, "application_name\0faultline-exporter\0"sv) ||
                        contains(client_.begun, "application_name\0faultline-run\0"sv);
    phase_ = is_own ? Phase::opaque : Phase::messages;
  } else {
    return;
  }
  client_ = {};
}

void CommitWatch::from_client(std::string_view bytes) {
  while (!bytes.empty() && phase_ != Phase::opaque) {
    if (phase_ == Phase::startup) {
      read_startup(bytes);
    } else if (client_.left > 0) {
      client_.left -= take(bytes, client_.left).size();
    } else if (collect(client_.begun, kHeaderBytes, bytes)) {
      const auto header = std::exchange(client_.begun, {});
      const auto length = number_at(header, 1);
      if (length < kLengthBytes) phase_ = Phase::opaque;
      client_.left = length - kLengthBytes;
      awaits_reply_ = true;
      // After anything but Query, Sync or CopyDone, the client may wait for a tag before it goes
      // on.
      ready_follows_ = is_one_of(header.front(), "QSc");
    }
  }
}

std::string CommitWatch::from_server(std::string_view bytes, ClientFault* fault) {
  std::string out;
  std::string unsent;
  while (!bytes.empty()) {
    auto& to = has_ended_ ? unsent : out;
    if (refusals_due_ > 0 && bytes.front() == 'N') {
      refusals_due_ -= 1;
      to += take(bytes, 1);
    } else if (refusals_due_ > 0 || phase_ != Phase::messages) {
      phase_ = Phase::opaque;
      to += rest();
      to += take(bytes, bytes.size());
    } else {
      read_reply(bytes, fault, to);
    }
  }
  return out;
}

std::string CommitWatch::rest() {
  const auto held = std::exchange(tag_, {}) + std::exchange(after_tag_, {});
  return has_ended_ ? "" : held + std::exchange(server_.begun, {});
}

void CommitWatch::read_reply(std::string_view& bytes, ClientFault* fault, std::string& out) {
  if (server_.left > 0) {
    const auto part = take(bytes, server_.left);
    server_.left -= part.size();
    out += part;
    return;
  }
  if (!collect(server_.begun, kHeaderBytes, bytes)) return;
  const char type = server_.begun.front();
  const auto size = 1 + number_at(server_.begun, 1);
  // A parameter, notice, notification or CloseComplete may lie between a tag and ReadyForQuery.
  const bool is_read = is_one_of(type, tag_.empty() ? "CZ" : "CZSNA3");
  if (is_read && size >= kHeaderBytes && after_tag_.size() + size <= kHeldMax) {
    if (collect(server_.begun, size, bytes))
      take_reply(std::exchange(server_.begun, {}), fault, out);
    return;
  }
  if (size < kHeaderBytes) phase_ = Phase::opaque;
  if (type == 'G') copies_in_ = true;
  if (is_one_of(type, "ECZ")) has_written_ = copies_in_ = false;
  out += rest();
  server_ = {"", size - kHeaderBytes};
}

void CommitWatch::take_reply(const std::string& message, ClientFault* fault, std::string& out) {
  const auto body = std::string_view{message}.substr(kHeaderBytes);
  if (message.front() == 'C') {
    const auto tag = body.substr(0, body.find('\0'));
    const bool is_undone = tag == "ROLLBACK" || tag == "PREPARE TRANSACTION";
    has_written_ =
        counts_writes(tag, std::exchange(copies_in_, false)) || (has_written_ && !is_undone);
    out += rest();
    (has_written_ && ready_follows_ ? tag_ : out) += message;
  } else if (message.front() != 'Z') {
    after_tag_ += message;
  } else {
    awaits_reply_ = false;
    const bool has_committed = body == "I" && std::exchange(has_written_, false);
    if (has_committed && (has_ended_ || !tag_.empty()) && loses_reply(fault)) {
      tag_.clear();
      after_tag_ += kAmbiguous;
      has_ended_ = has_ended_ || !fault->as_error;
    }
    out += rest();
    if (!has_ended_) out += message;
  }
}

bool CommitWatch::loses_reply(ClientFault* fault) {
  if (fault == nullptr) return false;
  if (!has_ended_ && std::uniform_int_distribution{1, 100}(random_) > fault->percent) return false;
  fault->commits += 1;
  if (!std::exchange(was_hit_, true)) fault->connections += 1;
  return true;
}

}  // namespace faultline
