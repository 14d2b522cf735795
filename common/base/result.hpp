#pragma once

#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/ensure.hpp"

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

/// An expected failure. `message` is one sentence for a person. `field` names the
/// flag or the JSON pointer at fault and is empty when there is none.
struct Error {
  ErrorCode code = ErrorCode::internal;
  std::string message;
  std::string field = {};
};

/// What a function returns that has nothing to return but success.
struct Done {};
inline constexpr Done kDone{};

/// A value or the reason why there is none. Member names as in std::expected,
/// which GCC 12 has only in C++23 mode; this type goes when we move there.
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
