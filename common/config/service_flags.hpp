#pragma once

#include <optional>
#include <string>
#include <utility>

#include "common/config/options.hpp"
#include "common/net/http_service.hpp"

namespace faultline::config {

/// Holds the flags --NAME.address, .user, .password-file, .ca-file, .cert-file and .key-file of a
/// server that a daemon queries. It must outlive the options that it is added to.
class ServiceFlags {
 public:
  ServiceFlags(std::string name, std::string example)
      : name_(std::move(name)), example_(std::move(example)) {}

  void add_to(Options& options, const std::string& address_help);
  /// Adds --NAME.token-file and .headers-file, for a server that is not Faultline's own.
  void add_header_flags_to(Options& options);
  /// Sets `service` from the parsed flags, or leaves it empty if no address was given. Returns an
  /// error message, or an empty string on success.
  [[nodiscard]] std::string read_into(std::optional<net::HttpService>& service) const;
  bool operator==(const ServiceFlags&) const = default;

 private:
  [[nodiscard]] Result<net::HttpService> service_at(const std::string& address) const;
  [[nodiscard]] std::string read_headers_into(net::HttpService& service) const;
  [[nodiscard]] std::string flag(const char* part) const { return name_ + "." + part; }

  std::string name_;
  std::string example_;
  std::string address_;
  std::string user_;
  std::string password_file_;
  std::string token_file_;
  std::string headers_file_;
  net::TlsFiles tls_{net::kSystemCaFile};
};

}  // namespace faultline::config
