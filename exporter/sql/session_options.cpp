#include "exporter/sql/session_options.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "exporter/sql/dialect.hpp"

namespace faultline::sql {

std::string check_session_setting(const std::string& text) {
  const auto plain = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view{"_.-:/="}.find(static_cast<char>(c)) != std::string_view::npos;
  };
  const bool good = std::ranges::count(text, '=') == 1 && text.front() != '=' &&
                    text.back() != '=' && std::ranges::all_of(text, plain);
  return good ? "" : "use name=value of letters, digits and _.-:/ as statement_timeout=5s";
}

Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                              const std::string& numeric) {
  const auto& database = options.users_database;
  const bool is_users = !database.empty() && database != kProbeDatabase;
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
          {"dbname", database.empty() ? "system" : database},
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
