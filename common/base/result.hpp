#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

namespace faultline {

/// Writes where and why to stderr and aborts.
[[noreturn]] void ensure_failed(const char* condition, const char* why, const char* file, int line);

}  // namespace faultline

/// For our own mistakes, never for input. Stays on in release builds: going on
/// with a broken promise in a tool that stops databases is worse than stopping.
#define FAULTLINE_ENSURE(condition, why)               \
  (static_cast<bool>(condition) ? static_cast<void>(0) \
                                : ::faultline::ensure_failed(#condition, why, __FILE__, __LINE__))

namespace faultline {

/// Every way in which something expected can go wrong. Closed on purpose: each
/// code has one HTTP status (chaosd/http/reply.cpp) and one meaning for callers.
enum class ErrorCode : std::uint8_t {
  malformed,     ///< The input cannot be read at all (JSON syntax, a flag without value).
  invalid,       ///< Readable, but a field has a value that cannot be used.
  unauthorized,  ///< No token, or a wrong one.
  forbidden,     ///< Known, but not allowed (role, Origin, Host).
  not_found,     ///< The thing named does not exist.
  conflict,      ///< It exists, and its state forbids this now.
  too_large,     ///< A limit on size was passed.
  unsupported,   ///< This machine or build cannot do it.
  unavailable,   ///< The other side refused or went away.
  timeout,       ///< No answer before the deadline.
  upstream,      ///< The other side answered with an error of its own.
  internal,      ///< Our own mistake. The detail goes to the log only.
};

/// Spelled as on the wire.
[[nodiscard]] std::string_view to_string(ErrorCode code);

/// What a caller must tell apart, and neither the code nor the SQLSTATE does. It is set once, where
/// the answer of the other side is read.
enum class ErrorCause : std::uint8_t {
  other,
  socket_denied,     ///< The system does not let this user open the socket.
  closed_by_server,  ///< The server closed the connection without giving a reason.
  login_refused,     ///< The user or the password is wrong; a certificate is another matter.
  draining,          ///< The node accepts no clients.
  no_such_cluster,   ///< The node or proxy has no virtual cluster of that name.
  turned_away,       ///< The server refused the login for another reason, such as too many clients.
  internals_closed,  ///< The session may not use crdb_internal, whatever its privileges.
  virtual_cluster,   ///< Only the system virtual cluster runs the statement.
  no_other_node,     ///< Nothing was asked: other sessions have all the nodes.
  user_not_read,     ///< The node says that it could not look the user up.
  untrusted,         ///< The certificate of an HTTPS server is not trusted. Captures leave it out.
};

/// The five characters by which an SQL server names an error; the first two are its class.
class SqlState {
 public:
  constexpr SqlState() = default;
  constexpr explicit SqlState(std::string_view text) { text.copy(text_.data(), text_.size() - 1); }

  [[nodiscard]] constexpr std::string_view text() const { return text_.data(); }
  [[nodiscard]] constexpr std::string_view error_class() const { return text().substr(0, 2); }
  constexpr bool operator==(std::string_view other) const { return text() == other; }

 private:
  std::array<char, 6> text_{};
};

/// An expected failure. `message` is one sentence for a person, and no code decides by it. `field`
/// names the flag or the JSON pointer at fault and is empty when there is none.
struct Error {
  ErrorCode code = ErrorCode::internal;
  std::string message;
  std::string field = {};
  SqlState sqlstate = {};  ///< Empty unless an SQL server refused a statement.
  ErrorCause cause = ErrorCause::other;
};

/// Begins the message of every error that a certificate has caused.
inline constexpr auto kCertificateProblem = "certificate problem: ";

/// What a function returns that has nothing to return but success.
struct Done {};
inline constexpr Done kDone{};

/// A value or the reason why there is none. Unlike a bare std::expected, it can be made from an
/// Error, and a wrong access always aborts.
template <class T>
class [[nodiscard]] Result {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  Result(T value) : held_(std::in_place, std::move(value)) {}
  Result(Error error) : held_(std::unexpect, std::move(error)) {}
  // NOLINTEND(google-explicit-constructor)

  [[nodiscard]] bool has_value() const { return held_.has_value(); }
  explicit operator bool() const { return has_value(); }

  template <class Self>
  [[nodiscard]] auto&& value(this Self&& self) {
    FAULTLINE_ENSURE(self.has_value(), "the caller checks before it takes the value");
    return *std::forward<Self>(self).held_;
  }
  [[nodiscard]] const Error& error() const {
    FAULTLINE_ENSURE(!has_value(), "the caller checks before it takes the error");
    return held_.error();
  }

  const T& operator*() const& { return value(); }
  T& operator*() & { return value(); }
  const T* operator->() const { return &value(); }
  T* operator->() { return &value(); }

 private:
  std::expected<T, Error> held_;
};

using Status = Result<Done>;

}  // namespace faultline
