#include "exporter/sql/session_options.hpp"

#include <algorithm>
#include <string_view>

namespace faultline::sql {

std::string check_session_setting(const std::string& text) {
  constexpr auto kWhatWillDo =
      "use name=value of letters, digits and _.-:/ as statement_timeout=5s";
  const auto equals = text.find('=');
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"_.-:/"}.find(c) != std::string_view::npos;
  };
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size()) return kWhatWillDo;
  const auto name = text.substr(0, equals);
  const auto value = text.substr(equals + 1);
  const bool good = std::all_of(name.begin(), name.end(), plain) &&
                    std::all_of(value.begin(), value.end(), plain);
  return good ? "" : kWhatWillDo;
}

Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                              const std::string& numeric) {
  const bool is_users = !options.users_database.empty();
  // v26.1 closes crdb_internal by default; older servers ignore what they do not know. Ours come
  // after those of a URL, which was written for an application, and so take precedence.
  // With follower reads, which a role may have, now() lies seconds back and nothing can be written.
  auto startup = options.login.options +
                 " -c statement_timeout=" + std::to_string(options.statement_timeout.count()) +
                 " -c allow_unsafe_internals=true" +
                 (is_users ? "" : " -c default_transaction_use_follower_reads=off") +
                 " -c default_transaction_read_only=" + (options.read_only ? "on" : "off");
  for (const auto& setting : options.settings) startup += " -c " + setting;
  // libpq looks names up without a deadline, so it gets the number; the name stays
  // for the certificate.
  return {{"host", to.host},
          {"hostaddr", numeric},
          {"port", to.port},
          {"dbname", is_users ? options.users_database : "system"},
          {"application_name", is_users ? "faultline-run" : "faultline-exporter"},
          {"gssencmode", "disable"},
          {"keepalives", "1"},
          {"keepalives_idle", "2"},
          {"keepalives_interval", "1"},
          {"keepalives_count", "3"},
          {"tcp_user_timeout", "3000"},
          {"options", startup.substr(startup.find_first_not_of(' '))}};
}

}  // namespace faultline::sql
