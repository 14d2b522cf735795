#include "simulator/pgwire/connection.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "common/base/encodings.hpp"

namespace faultline::sim::pgwire {
namespace {

constexpr std::uint64_t kHeader = 5;

sql::SqlError no_tls_in_tls() { return {"08P01", "unexpected SSLRequest inside TLS"}; }

sql::SqlError login_timed_out(std::chrono::steady_clock::duration waited) {
  std::string took = std::to_string(std::chrono::duration<double>(waited).count());
  took.resize(took.find('.') + 4);
  return {
      "28000",
      "internal error while retrieving user account memberships: operation \"get-user-timeout\" "
      "timed out after 10s (took " +
          took +
          "s): internal error while retrieving user account: aborted during range descriptor "
          "lookup: context deadline exceeded",
      "", 0, "GetUserSessionInitInfo"};
}

constexpr std::uint32_t kAuthenticated = 0, kSasl = 10, kSaslContinue = 11, kSaslFinal = 12;
constexpr std::string_view kMechanism = "SCRAM-SHA-256";

}  // namespace

Connection::Connection(sql::Catalog& catalog, ConnectionFlags& flags, ConnectionOptions options)
    : catalog_(catalog), flags_(flags), options_(std::move(options)) {}

bool Connection::step() {
  switch (phase_) {
    case Phase::startup: return first_message();
    case Phase::waiting: log_in(); return phase_ != Phase::waiting;
    case Phase::password: return next_message();
    case Phase::ready: return next_message();
    case Phase::foreign:
      input_.clear();  // A real server would speak HTTP/2 here.
      return false;
    case Phase::closed: return false;
  }
  return false;
}

bool Connection::first_message() {
  if (input_.size() < kFirstBytes) return false;
  const FirstMessage kind = classify(input_);
  const std::size_t length = read_integer(std::string_view(input_).substr(0, 4));
  if (kind != FirstMessage::foreign && input_.size() < length) return false;
  const std::string message = kind == FirstMessage::foreign
                                  ? std::string()
                                  : input_.substr(kFirstBytes, length - kFirstBytes);
  if (kind != FirstMessage::foreign) input_.erase(0, length);
  switch (kind) {
    case FirstMessage::foreign:
      out_.raw(http2_greeting());
      phase_ = Phase::foreign;
      return true;
    case FirstMessage::tls:
      if (options_.tls) return refuse(no_tls_in_tls()), true;
      out_.raw(options_.secure ? "S" : "N");
      wants_tls_ = options_.secure;
      return true;
    case FirstMessage::gss:
      refuse({"08P01", "GSS encryption is not yet supported", "server.go", 656, "ServeConn"});
      return true;
    case FirstMessage::cancel: {
      PayloadReader reader(message);
      CancelKey key;
      key.pid = static_cast<std::uint32_t>(reader.integer(4));
      key.secret = static_cast<std::uint32_t>(reader.integer(4));
      if (options_.cancel) options_.cancel(key);
      phase_ = Phase::closed;  // No answer, whether the key was right or not.
      return true;
    }
    case FirstMessage::startup: break;
  }
  auto parsed = parse_startup(message);
  if (!parsed) {
    refuse({"08P01", "malformed startup message"});
    return true;
  }
  startup_ = std::move(*parsed);
  if (options_.secure && !options_.tls) {
    refuse({"08P01", "node is running secure mode, SSL connection required", "server.go", 1122,
            "maybeUpgradeToSecureConn"});
    return true;
  }
  phase_ = Phase::waiting;
  return true;
}

void Connection::refuse(const sql::SqlError& error) {
  out_.error(error);
  phase_ = Phase::closed;
}

void Connection::log_in() {
  if (options_.draining && options_.draining()) {
    return refuse({"57P01", "server is not accepting clients, try another node"});
  }
  if (options_.accepts_logins && !options_.accepts_logins()) return;
  if (!choose_cluster()) return;
  std::optional<sql::Account> account;
  if (!find_account(account)) return;  // Refused.
  if (options_.secure) return authenticate(account);
  if (!account) return refuse(password_failed());
  start_session(*account);
}

// There are two virtual clusters at most: system, and the default one if that is another.
bool Connection::choose_cluster() {
  const auto usual = catalog_.cluster_setting("server.controller.default_target_cluster");
  if (!usual) return true;
  cluster_ = *usual;
  for (const auto& [name, value] : startup_.settings) {
    if (name == "cluster") cluster_ = value;
  }
  if (cluster_ == *usual || cluster_ == "system") return true;
  refuse({"08000", "service unavailable for target tenant (" + cluster_ + ")", "", 0,
          "SendRoutingError"});
  return false;
}

sql::SqlError Connection::password_failed() const {
  return {"28000", "password authentication failed for user " + startup_.user, "auth.go", 196,
          "NewErrPasswordUserAuthFailed"};
}

// root is found without the cluster. Looking up other users may wait ten seconds for it.
bool Connection::find_account(std::optional<sql::Account>& account) {
  sql::Context context;
  context.cancelled = &flags_.cancelled;
  const auto started = std::chrono::steady_clock::now();
  context.deadline = started + options_.login_timeout;
  try {
    account = catalog_.find_account(context, startup_.user);
  } catch (const sql::Failure& thrown) {
    const auto waited = std::chrono::steady_clock::now() - started;
    refuse(thrown.error.sqlstate == "57014" ? login_timed_out(waited) : thrown.error);
    return false;
  }
  if (!account || account->may_login) return true;
  refuse({"28000", startup_.user + " does not have login privilege"});
  return false;
}

void Connection::start_session(const sql::Account& account) {
  sql::SessionOptions options;
  options.user = startup_.user;
  options.database = startup_.database.empty() ? "defaultdb" : startup_.database;
  options.cancelled = &flags_.cancelled;
  session_ = std::make_unique<sql::Session>(catalog_, options);
  prepared_.emplace(*session_, out_, [this](const auto& statement, auto& parameters) {
    // As on the server, a statement commits by itself only if its Sync has already arrived.
    if (!input_.starts_with('S')) session_->begin_implicit();
    return run(statement, &parameters);
  });
  for (const auto& settings : {account.variables, startup_.settings}) {
    for (const auto& [name, value] : settings) session_->settings().set_at_startup(name, value);
  }
  if (!cluster_.empty()) session_->settings().add("virtual_cluster_name", cluster_);
  out_.authentication(kAuthenticated, "");
  const auto current = [&](const char* name) {
    return session_->settings().get(name).value_or("");
  };
  for (const auto& [name, variable] :
       {std::pair{"server_version", "server_version"},
        {"server_encoding", "server_encoding"},
        {"client_encoding", "client_encoding"},
        {"application_name", "application_name"},
        {"DateStyle", "datestyle"},
        {"IntervalStyle", "intervalstyle"},
        {"is_superuser", "is_superuser"},
        {"TimeZone", "timezone"},
        {"integer_datetimes", "integer_datetimes"},
        {"standard_conforming_strings", "standard_conforming_strings"},
        {"crdb_version", "crdb_version"},
        {"session_authorization", "session_authorization"}}) {
    out_.parameter_status(name, current(variable));
  }
  out_.backend_key(options_.key.pid, options_.key.secret);
  out_.ready('I');
  phase_ = Phase::ready;
}

bool Connection::next_message() {
  if (input_.size() < kHeader) return false;
  const char type = input_[0];
  const std::size_t length = read_integer(std::string_view(input_).substr(1, 4));
  if (length < 4 || length > kMessageMax) {
    refuse({"08P01",
            "message size " + std::to_string(length) + " is out of bounds, at most " +
                std::to_string(kMessageMax),
            "encoding.go", 283, "NewProtocolViolationErrorf"});
    return true;
  }
  if (input_.size() < length + 1) return false;
  const std::string payload = input_.substr(kHeader, length - 4);
  input_.erase(0, length + 1);
  dispatch(type, payload);
  return true;
}

void Connection::dispatch(char type, std::string_view payload) {
  if (phase_ == Phase::password) return password_message(type, payload);
  if (type == 'X') {
    phase_ = Phase::closed;
    return;
  }
  if (skips_to_sync_ && type != 'S') return;
  switch (type) {
    case 'Q':
      (void)succeeds([&] {
        prepared_->admit(type, payload);
        query(payload);
      });
      return become_ready();
    case 'S':
      skips_to_sync_ = false;
      (void)succeeds([&] { prepared_->admit(type, payload); });
      return become_ready();
    case 'P':
    case 'B':
    case 'D':
    case 'E':
    case 'C':
      skips_to_sync_ = !succeeds([&] {
        prepared_->admit(type, payload);
        prepared_->answer(type, payload);
      });
      return;
    case 'H':  // Flush: everything is sent at once anyway.
    case 'c':  // Copy messages are ignored, as after a failed COPY.
    case 'd':
    case 'f': return;
    default:
      return refuse({"08P01", std::string("unrecognized client message type ") + type,
                     "encoding.go", 283, "NewProtocolViolationErrorf"});
  }
}

void Connection::query(std::string_view payload) {
  prepared_->forget_unnamed();
  PayloadReader reader(payload);
  auto parsed = session_->parse(reader.text());
  if (const auto* error = std::get_if<sql::SqlError>(&parsed)) throw sql::Failure{*error};
  const auto& statements = std::get<std::vector<sql::Statement>>(parsed);
  if (statements.empty()) out_.empty('I');
  for (const sql::Statement& statement : statements) {
    const auto outcome = run(statement, nullptr);
    if (outcome.returns_rows) out_.row_description(outcome.fields);
    for (const sql::Row& row : outcome.rows) out_.data_row(row, outcome.fields);
    out_.command_complete(outcome.tag);
  }
}

void Connection::become_ready() {
  flags_.cancelled = flags_.gone.load();
  (void)succeeds([&] { session_->commit_implicit(); });
  if (session_->status() != sql::TransactionStatus::open) {
    prepared_->close_portals();
    transaction_.reset();
  }
  flags_.in_transaction = session_->status() != sql::TransactionStatus::idle;
  out_.ready(static_cast<char>(session_->status()));
}

bool Connection::succeeds(const std::function<void()>& act) {
  const auto error = session_->error_of(act);
  if (error) out_.error(*error);
  return !error;
}

sql::Outcome Connection::run(const sql::Statement& statement, sql::Parameters* parameters) {
  flags_.cancelled = flags_.gone.load();
  flags_.running = true;
  const auto started = std::chrono::steady_clock::now();
  auto result = execute(statement, parameters);
  flags_.running = false;
  const auto* error = std::get_if<sql::SqlError>(&result);
  if (options_.executed) {
    options_.executed(error == nullptr, std::chrono::steady_clock::now() - started);
  }
  if (error != nullptr) throw sql::Failure{*error};
  if (const auto* order = std::get_if<sql::Deallocate>(&statement)) prepared_->deallocate(*order);
  return std::get<sql::Outcome>(std::move(result));
}

sql::SqlResult<sql::Outcome> Connection::execute(const sql::Statement& statement,
                                                 sql::Parameters* parameters) {
  if (!options_.throttle) return session_->execute(statement, parameters);
  if (!transaction_) transaction_.emplace(*options_.throttle);
  if (const auto refusal = options_.throttle->refuse(statement)) return *refusal;
  auto result = session_->execute(statement, parameters);
  if (session_->status() != sql::TransactionStatus::open) transaction_.reset();
  return result;
}

void Connection::shut_down() {
  if (phase_ == Phase::ready) {
    out_.error({"57P01", "server is shutting down", "server.go", 1252, "newAdminShutdownErr"});
  }
  phase_ = Phase::closed;
}

// A client certificate must be the user's own. A password does not replace it.
void Connection::authenticate(const std::optional<sql::Account>& account) {
  const std::string& shown = options_.tls->certificate_user;
  if (!shown.empty()) {
    if (shown != startup_.user) {
      return refuse(
          {"28000",
           "requested user is " + startup_.user + ", but certificate is for [" + shown + "]",
           "auth.go", 145, "func1"});
    }
    return account ? start_session(*account) : refuse(password_failed());
  }
  // Users without a password, and unknown users, are asked for one, too.
  account_ = account.value_or(sql::Account{});
  out_.authentication(kSasl, std::string(kMechanism) + '\0' + '\0');
  phase_ = Phase::password;
}

void Connection::password_message(char type, std::string_view payload) {
  if (type != 'p') return refuse(password_failed());
  if (scram_ != nullptr) {
    const auto last = scram_->final(payload);
    scram_.reset();
    if (!last) return refuse(password_failed());
    out_.authentication(kSaslFinal, *last);
    return start_session(account_);
  }
  PayloadReader reader(payload);
  const std::string mechanism = reader.text();
  const auto length = static_cast<std::uint32_t>(reader.integer(4));
  const bool fits = reader.ok() && mechanism == kMechanism && length <= reader.left();
  const auto verifier = sql::parse_verifier(account_.verifier);
  if (!fits || !verifier) return refuse(password_failed());
  scram_ = std::make_unique<ScramServer>(*verifier, base64(sql::random_bytes(18)));
  const auto first = scram_->first(reader.bytes(length));
  if (!first) return refuse(password_failed());
  out_.authentication(kSaslContinue, *first);
}

std::optional<sql::SqlError> Throttle::refuse(const sql::Statement& statement) const {
  // A licence is installed with SET CLUSTER SETTING, and a transaction can always be ended.
  const bool exempt = std::holds_alternative<sql::SetClusterSetting>(statement) ||
                      std::holds_alternative<sql::Transaction>(statement);
  if (exempt || open_ <= kOpenMax || std::chrono::steady_clock::now() < grace_ends_) {
    return std::nullopt;
  }
  return sql::SqlError{
      .sqlstate = "XXC02",
      .message =
          "No license installed. The maximum number of concurrently open transactions has "
          "been reached.",
      .hint = "Obtain and install a valid license to continue."};
}

}  // namespace faultline::sim::pgwire
