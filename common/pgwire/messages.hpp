#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

/// Reads and writes the parts of PostgreSQL's protocol that the relay and the proxy need.
namespace faultline::pg {

inline constexpr std::size_t kLengthBytes = 4;
inline constexpr std::size_t kHeaderBytes = 5;         ///< A type, and a length that counts itself.
inline constexpr std::size_t kStartupHeaderBytes = 8;  ///< A length, and a version or a request.
inline constexpr std::size_t kStartupMax = 10'000;
inline constexpr std::uint32_t kVersion3 = 3U << 16U;
inline constexpr std::uint32_t kCancelRequest = 80'877'102;
inline constexpr std::uint32_t kSslRequest = 80'877'103;
inline constexpr std::uint32_t kGssRequest = 80'877'104;
inline constexpr char kTlsHandshake = 0x16;

/// Returns whether an application_name is that of Faultline's own SQL connections.
inline bool is_own_application(std::string_view name) {
  return name == "faultline-exporter" || name == "faultline-run";
}

inline bool is_one_of(char type, std::string_view types) {
  return std::ranges::count(types, type) > 0;
}

inline std::size_t number_at(std::string_view bytes, std::size_t at) {
  std::size_t number = 0;
  for (const char byte : bytes.substr(at, kLengthBytes))
    number = (number << 8U) | static_cast<unsigned char>(byte);
  return number;
}

/// Returns the size of the message that `bytes` begin with, or that of a header if it is
/// incomplete.
inline std::size_t size_of(std::string_view bytes) {
  return bytes.size() < kHeaderBytes ? kHeaderBytes : 1 + number_at(bytes, 1);
}

inline std::string number(std::size_t value) {
  return {static_cast<char>(value >> 24U), static_cast<char>(value >> 16U),
          static_cast<char>(value >> 8U), static_cast<char>(value)};
}

/// Returns the text with the zero byte that ends it.
inline std::string text(std::string_view value) { return std::string{value} + '\0'; }

/// Removes a text and its zero byte from the front of `bytes`, and returns the text.
inline std::string_view take_text(std::string_view& bytes) {
  const auto found = bytes.substr(0, bytes.find('\0'));
  bytes.remove_prefix(found.size() + (found.size() < bytes.size() ? 1 : 0));
  return found;
}

inline std::string message(char type, std::string_view body = {}) {
  return (type + number(kLengthBytes + body.size())).append(body);
}

inline std::string error(const char* severity, std::string_view code, std::string_view sentence) {
  return message('E', 'S' + text(severity) + 'V' + text(severity) + 'C' + text(code) + 'M' +
                          text(sentence) + '\0');
}

/// Returns a field of an ErrorResponse's body, such as 'C' for the SQLSTATE.
inline std::string_view error_field(std::string_view body, char name) {
  auto field = take_text(body);
  while (!field.empty() && field.front() != name) field = take_text(body);
  return field.substr(field.empty() ? 0 : 1);
}

/// Returns a startup message of protocol 3.0. `parameters` has names and values as `text` makes
/// them.
inline std::string startup(std::string_view parameters) {
  return number(kStartupHeaderBytes + parameters.size() + 1) + number(kVersion3) + text(parameters);
}

/// Returns the parameters of a startup message, such as user and application_name.
inline std::map<std::string, std::string> parameters_of(std::string_view startup) {
  std::map<std::string, std::string> all;
  startup.remove_prefix(kStartupHeaderBytes);
  for (auto name = take_text(startup); !name.empty(); name = take_text(startup))
    all[std::string{name}] = take_text(startup);
  return all;
}

}  // namespace faultline::pg
