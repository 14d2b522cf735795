#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>

namespace faultline {

/// The traffic class (DSCP 7, which is for local use) of Faultline's own SQL connections. Faults of
/// clients spare them by it, even with TLS and from the application's own address.
inline constexpr int kOwnTrafficClass = 0x1c;

/// A fault of a node's SQL clients, and what it has hit. Any thread may use it.
struct ClientFault {
  enum class Effect : std::uint8_t { reset, silence, ambiguous };

  Effect effect = Effect::ambiguous;
  std::chrono::seconds every{0};         ///< The time between resets; 0: there is one.
  std::atomic<std::int64_t> percent{0};  ///< The share of commits whose reply is lost.
  bool as_error = false;                 ///< Error 40003 replaces the reply. Else the session ends.
  std::atomic<std::int64_t> connections{0};
  std::atomic<std::int64_t> commits{0};
};

/// Follows one connection of PostgreSQL's protocol, and loses the replies to some of its commits.
/// A commit is the end of a transaction in which a command's tag has counted written rows.
///
/// It reads the startup message, the types and lengths of messages, and the tags, but no statement
/// or value. What it cannot parse passes unchanged, and so do Faultline's own connections.
class CommitWatch {
 public:
  /// Takes note of bytes that the client sends. They pass unchanged.
  void from_client(std::string_view bytes);
  /// Returns what the client gets in place of these bytes. The tag of a command that may have
  /// committed is held back until the next message tells. `fault` may be null.
  [[nodiscard]] std::string from_server(std::string_view bytes, ClientFault* fault);
  /// Returns what is held back, for when the server has closed the connection.
  [[nodiscard]] std::string rest();

  /// Returns whether the connection must end. The client then gets nothing more, so the commits
  /// that it has already sent are counted too.
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// Returns whether the session has begun, and is not Faultline's own.
  [[nodiscard]] bool is_users() const { return phase_ == Phase::messages; }
  /// Returns whether the client has sent something since the server was last ready.
  [[nodiscard]] bool awaits_reply() const { return is_users() && awaits_reply_; }

 private:
  enum class Phase : std::uint8_t { startup, messages, opaque };
  /// The position in the messages of one direction.
  struct Frame {
    std::string begun;     ///< The part of a message that is being collected.
    std::size_t left = 0;  ///< The bytes of a message that pass without being read.
  };

  void read_startup(std::string_view& bytes);
  /// Moves the next part of a message from `bytes` to `out`, or collects it.
  void read_reply(std::string_view& bytes, ClientFault* fault, std::string& out);
  void take_reply(const std::string& message, ClientFault* fault, std::string& out);
  /// Decides whether the reply to a commit is lost, and counts it.
  bool loses_reply(ClientFault* fault);

  Phase phase_ = Phase::startup;
  Frame client_;
  Frame server_;
  int refusals_due_ = 0;  ///< The server answers each request for encryption with one byte.
  bool awaits_reply_ = false;
  bool ready_follows_ = false;  ///< The server will become ready without another request.
  bool copies_in_ = false;
  bool has_written_ = false;  ///< The current transaction has changed rows.
  std::string tag_;           ///< The CommandComplete that is held back,
  std::string after_tag_;     ///< and the notices that have followed it.
  bool was_hit_ = false;
  bool has_ended_ = false;
  std::minstd_rand random_{std::random_device{}()};
};

}  // namespace faultline
