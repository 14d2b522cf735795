#include "cli/workload/check_attempts.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/workload/command.hpp"
#include "common/base/encodings.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/net/http_service.hpp"
#include "common/pgwire/statements.hpp"
#include "common/report/sentences.hpp"

#include <poll.h>

namespace faultline::cli::workload {

namespace {

/// Returns a number's canonical form, such as "-15e-1" for -1.50, or nothing if it is not a number.
std::optional<std::string> exact_number(std::string_view written) {
  std::string text = lower(written);
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.erase(0, 1);
  std::int64_t exponent = 0;
  if (const auto e = text.find('e'); e != std::string::npos) {
    const std::size_t digits = e + (text.compare(e, 2, "e+") == 0 ? 2 : 1);
    const auto given = parse_integer<std::int32_t>(std::string_view{text}.substr(digits));
    if (!given) return std::nullopt;
    exponent = *given;
    text.erase(e);
  }
  if (const auto point = text.find('.'); point != std::string::npos) {
    text.erase(point, 1);
    exponent -= static_cast<std::int64_t>(text.size() - point);
  }
  if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos) {
    return std::nullopt;
  }
  text.erase(0, text.find_first_not_of('0'));
  if (text.empty()) return "0";
  for (; text.back() == '0'; text.pop_back()) ++exponent;
  return (is_negative ? "-" : "") + text + "e" + std::to_string(exponent);
}

std::string shown_value(const sql::Cell& cell) {
  constexpr std::size_t kBytesMost = 200;
  if (!cell) return "NULL";
  if (cell->empty()) return "an empty text";
  return cell->size() > kBytesMost ? "a text of " + std::to_string(cell->size()) + " bytes" : *cell;
}

/// Returns "false" or "NULL" if the rows hold only booleans and one is not true, and otherwise "".
/// NULL counts because a comparison with the sum of no rows is NULL.
std::string denial_in(const sql::Rows& rows) {
  std::string denial;
  for (const auto& row : rows) {
    for (const auto& cell : row) {
      if (cell && cell != "t" && cell != "f") return "";
      if (cell != "t" && denial.empty()) denial = cell ? "false" : "NULL";
    }
  }
  return denial;
}

/// Returns whether every node would give this error, because the statement or the login is wrong.
bool is_same_everywhere(const Error& error) {
  constexpr std::array<std::string_view, 5> kClasses{"0A", "22", "25", "3D", "42"};
  return error.code == ErrorCode::too_large || sql::is_login_refused(error) ||
         std::ranges::count(kClasses, error.sqlstate.error_class()) > 0;
}

/// The server runs a query AS OF SYSTEM TIME only outside a transaction, and never lets it write.
bool reads_the_past(const std::string& text) {
  const pg::GeneratedNames none;
  const auto statements = pg::read_statements(text, 0, &none);
  if (statements.empty() || !statements.front().reads_table) return false;
  std::string words;
  for (const auto& name : statements.front().names) words += " " + name;
  return words.contains(" as of system time");
}

}  // namespace

bool is_expected(const std::string& value, const Expected& expected) {
  if (value == expected.text) return true;
  if (expected.is_quoted) return false;
  if (lower(expected.text) == "true") return value == "t";
  if (lower(expected.text) == "false") return value == "f";
  std::string digits = expected.text;
  std::erase(digits, '_');
  const auto number = exact_number(digits);
  return number && number == exact_number(value);
}

Attempt judge_rows(const sql::Rows& rows, const std::optional<Expected>& expected,
                   bool has_only_boolean_columns) {
  Attempt attempt{Attempt::End::passed, "returned " + counted(std::ssize(rows), "row")};
  for (const auto& row : rows) {
    std::string line;
    for (const auto& cell : row) add_item(line, " | ", cell.value_or("NULL"));
    keep_end(attempt.output, line + "\n");
  }
  const bool is_one = rows.size() == 1 && rows.front().size() == 1;
  if (is_one) attempt.sentence = "returned " + shown_value(rows.front().front());
  if (!expected) {
    if (rows.empty() && has_only_boolean_columns) {
      return {Attempt::End::wrong, "returned 0 rows, not true"};
    }
    const auto denial = denial_in(rows);
    if (denial.empty()) return attempt;
    return {Attempt::End::wrong, "returned " + denial, attempt.output};
  }
  if (!is_one) {
    if (rows.size() == 1) attempt.sentence += " of " + counted(std::ssize(rows.front()), "column");
    return {Attempt::End::wrong, attempt.sentence + ", not a single value", attempt.output};
  }
  const sql::Cell& value = rows.front().front();
  if (value && is_expected(*value, *expected)) return attempt;
  return {Attempt::End::wrong, attempt.sentence + ", not " + shown_value(expected->text),
          attempt.output};
}

SqlCheck::SqlCheck(const Check& check, const SqlAccess& access, net::AddressBook& book,
                   const poll::Wakeup& cancel)
    : check_(check), addresses_(access.addresses()), book_(book), cancel_(cancel) {
  options_.login = access.login;
  options_.settings = access.settings;
  options_.users_database = access.database;
  options_.preamble = reads_the_past(check.sql) ? "" : "BEGIN READ ONLY";
}

Attempt SqlCheck::attempt(milliseconds timeout) {
  options_.statement_timeout = timeout;
  const auto judged = ask_nodes(std::chrono::steady_clock::now() + timeout);
  if (judged) return *judged;
  const Error& error = judged.error();
  return {Attempt::End::failed, error.code == ErrorCode::timeout
                                    ? "got no response within " + report::duration(timeout)
                                    : "got an error: " + error.message};
}

Result<Attempt> SqlCheck::ask_nodes(Deadline deadline) {
  constexpr std::size_t kAtOnceMost = 3;
  constexpr std::chrono::seconds kHeadStart{2};
  std::vector<Asked> asked;
  std::optional<Error> error;
  std::size_t begun = 0;
  SteadyTime next_at{};
  const std::size_t first = first_;
  do {
    const auto now = std::chrono::steady_clock::now();
    if (begun < addresses_.size() && now >= next_at && now < deadline &&
        asked.size() < kAtOnceMost) {
      const std::size_t node = (first + begun++) % addresses_.size();
      first_ = node + 1;  // If no node answers, the next attempt starts with other nodes.
      asked.push_back(
          {node, std::make_unique<sql::PqxxSession>(addresses_[node], options_, book_, cancel_)});
      asked.back().session->start(check_.sql, deadline);
      next_at = now + kHeadStart;
    }
    for (auto& one : asked) {
      auto answer = one.session->poll();
      if (!answer) continue;
      if (*answer || is_same_everywhere(answer->error())) {
        first_ = one.node;
        if (!*answer) return answer->error();
        return judge_rows(**answer, check_.equals, one.session->has_only_boolean_columns());
      }
      // An error from a server is more useful than the news that another server is unreachable.
      if (!error || error->code == ErrorCode::unavailable) error = answer->error();
      one.session.reset();
      next_at = now;
    }
    std::erase_if(asked, [](const Asked& one) { return !one.session; });
    if (asked.empty() && (begun == addresses_.size() || now >= deadline)) break;
  } while (wait(asked));
  return error.value_or(Error{ErrorCode::unavailable, "no node's address is known; give --url"});
}

bool SqlCheck::wait(const std::vector<Asked>& asked) const {
  std::vector<pollfd> waits{{cancel_.descriptor(), POLLIN, 0}};
  for (const auto& one : asked) {
    const auto [socket, events] = one.session->waits_for();
    waits.push_back({socket, events, 0});
  }
  ::poll(waits.data(), waits.size(), asked.empty() ? 0 : 50);
  return waits.front().revents == 0;
}

Result<net::HttpRequest> request_of(const Check& check) {
  const std::string_view url = check.url;
  const auto path = std::min(url.find_first_of("/?#", url.find("://") + 3), url.size());
  const auto service =
      net::HttpService::from_url(url.substr(0, path), "http://localhost:3000/health");
  if (!service) return Error{ErrorCode::invalid, "http is not valid; " + service.error().message};
  net::HttpRequest request{service->endpoint, "GET", "", {{"Accept", "*/*"}}};
  for (const char c : url.substr(path, url.find('#') - path)) {
    request.target += c > ' ' && c <= '~' ? std::string{c} : percent_encoded({&c, 1});
  }
  if (!request.target.starts_with('/')) request.target.insert(0, 1, '/');
  if (!service->user.empty()) {
    const auto login = service->user + ":" + service->password.current().reveal();
    request.headers.emplace_back("Authorization", "Basic " + base64(login));
  }
  if (!service->is_https) return request;
  const auto trust =
      net::TlsTrust::from_file(check.ca_file.empty() ? net::find_system_ca_file() : check.ca_file);
  if (!trust) return trust.error();
  request.tls = *trust;
  return request;
}

Attempt attempt_http(const Check& check, net::HttpClient& client, milliseconds timeout) {
  const auto request = request_of(check);
  if (!request) return {Attempt::End::unknown, "could not be run: " + request.error().message};
  const auto response = client.call(*request, std::chrono::steady_clock::now() + timeout);
  if (!response) {
    return {Attempt::End::failed, response.error().code == ErrorCode::timeout
                                      ? "got no response within " + report::duration(timeout)
                                      : "got no response: " + response.error().message};
  }
  const int status = response->status;
  const bool passed = check.status ? status == *check.status : status >= 200 && status <= 299;
  Attempt attempt{passed ? Attempt::End::passed : Attempt::End::failed,
                  "got status " + std::to_string(status)};
  if (!passed && check.status) attempt.sentence += ", not " + std::to_string(*check.status);
  keep_end(attempt.output, response->body);
  return attempt;
}

}  // namespace faultline::cli::workload
