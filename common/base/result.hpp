#pragma once

#include <array>
#include <cstdint>
#include <new>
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

/// A value or the reason why there is none. Member names as in std::expected, but an Error
/// converts to it, and a wrong access always aborts.
/// It is a plain union, because a std::variant for each T is a tenth of all that is compiled.
template <class T>
class [[nodiscard]] Result {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  Result(T value) : value_(std::move(value)), has_value_(true) {}
  Result(Error error) : error_(std::move(error)), has_value_(false) {}
  // NOLINTEND(google-explicit-constructor)

  Result(const Result& other) { construct_from(other); }
  Result(Result&& other) noexcept { construct_from(std::move(other)); }
  Result& operator=(Result other) noexcept {
    destroy();
    construct_from(std::move(other));
    return *this;
  }
  ~Result() { destroy(); }

  [[nodiscard]] bool has_value() const { return has_value_; }
  explicit operator bool() const { return has_value(); }

  [[nodiscard]] const T& value() const& {
    FAULTLINE_ENSURE(has_value(), "the caller checks before it takes the value");
    return value_;
  }
  [[nodiscard]] T& value() & {
    FAULTLINE_ENSURE(has_value(), "the caller checks before it takes the value");
    return value_;
  }
  [[nodiscard]] T&& value() && {
    FAULTLINE_ENSURE(has_value(), "the caller checks before it takes the value");
    return std::move(value_);
  }
  [[nodiscard]] const Error& error() const {
    FAULTLINE_ENSURE(!has_value(), "the caller checks before it takes the error");
    return error_;
  }

  const T& operator*() const& { return value(); }
  T& operator*() & { return value(); }
  const T* operator->() const { return &value(); }
  T* operator->() { return &value(); }

 private:
  template <class Other>
  void construct_from(Other&& other) {
    has_value_ = other.has_value_;
    if (has_value_) {
      new (&value_) T(std::forward<Other>(other).value_);
    } else {
      new (&error_) Error(std::forward<Other>(other).error_);
    }
  }

  void destroy() {
    if (has_value_) {
      value_.~T();
    } else {
      error_.~Error();
    }
  }

  union {
    T value_;
    Error error_;
  };
  bool has_value_;
};

using Status = Result<Done>;

}  // namespace faultline
