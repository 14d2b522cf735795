#include "cli/capture/capture.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "common/config/options.hpp"

namespace faultline::capture {

namespace {

using nlohmann::json;

template <class Value>
json or_null(const std::optional<Value>& value) {
  return value ? json(*value) : json{};
}

json error_json(const Error& error) {
  json kept{{"code", to_string(error.code)}, {"wording", known_wording(error.message)}};
  const auto cause = static_cast<std::size_t>(error.cause);
  if (cause > 0 && cause < kCauseNames.size()) kept["cause"] = kCauseNames.at(cause);
  const auto sqlstate = error.sqlstate.text();
  if (!sqlstate.empty()) {
    const bool is_code =
        sqlstate.find_first_not_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == sqlstate.npos;
    kept["sqlstate"] = is_code ? sqlstate : "XXUUU";
  }
  return kept;
}

}  // namespace

/// Wraps an SQL session, and records each of its logins and statements.
class Capture::Session final : public sql::Session {
 public:
  Session(Capture& capture, std::string source, const std::string& address,
          std::unique_ptr<sql::Session> inner)
      : capture_(capture),
        source_(std::move(source)),
        address_(capture.redactor_.address(address)),
        inner_(std::move(inner)) {}

  Result<sql::Rows> query(const std::string& statement, Deadline deadline) override {
    begin(recognise(statement));
    auto rows = inner_->query(statement, deadline);
    const auto line = ended(rows ? Status{kDone} : rows.error());
    for (std::size_t i = 0; rows && i < rows->size(); ++i) add((*rows)[i]);
    write(line);
    return rows;
  }
  Status scan(const std::string& statement, Deadline deadline, const sql::OnRow& on_row) override {
    begin(recognise(statement));
    Status taken = kDone;
    auto scanned = inner_->scan(statement, deadline, [&](const sql::Row& row) {
      add(row);
      return taken = on_row(row);
    });
    // If the source rejected a row, the server has not failed, and the row is worth recording.
    write(ended(taken ? scanned : Status{kDone}));
    return scanned;
  }
  Status open(Deadline deadline) override {
    begin({"login"});
    auto opened = inner_->open(deadline);
    write(ended(opened));
    return opened;
  }

  [[nodiscard]] bool was_heard() const override { return inner_->was_heard(); }
  [[nodiscard]] bool was_closed() const override { return inner_->was_closed(); }
  [[nodiscard]] bool is_expired() const override { return inner_->is_expired(); }
  [[nodiscard]] std::int64_t generation() const override { return inner_->generation(); }
  [[nodiscard]] std::string server_version() const override { return inner_->server_version(); }

 private:
  void begin(KnownStatement statement) {
    statement_ = std::move(statement);
    began_ = capture_.clock_.steady();
  }

  void add(const sql::Row& row) {
    if (statement_.columns.empty() || rows_.size() > capture_.text_bytes_max_) return;
    auto cells = json::array();
    for (const auto& cell : capture_.redactor_.row(statement_, row)) cells.push_back(or_null(cell));
    rows_.append(rows_.empty() ? "" : ",").append(cells.dump());
  }

  json ended(const Status& status) {
    auto& redactor = capture_.redactor_;
    auto line = capture_.line_since(began_);
    line.update({{"source", source_}, {"address", address_}});
    line["statement"] = statement_.name.empty() ? kLeftOut : statement_.name;
    if (!statement_.database.empty()) line["database"] = redactor.database(statement_.database);
    if (std::exchange(generation_, generation()) != generation_ && generation_ != 0) {
      line["connection"] = ++capture_.connections_;
      line["server"] = redactor.build(server_version());
    }
    if (!status) line["error"] = error_json(status.error());
    if (status || !status.error().sqlstate.text().empty()) capture_.has_answers_ = true;
    return line;
  }

  void write(const json& line) {
    const auto rows = std::exchange(rows_, {});
    const bool has_rows = !statement_.columns.empty() && !line.contains("error");
    capture_.write(line, capture_.redactor_.text_of(statement_), has_rows ? &rows : nullptr);
  }

  Capture& capture_;
  const std::string source_;
  const std::string address_;
  const std::unique_ptr<sql::Session> inner_;
  std::int64_t generation_ = 0;
  KnownStatement statement_;  ///< The current statement. Its start time and rows follow.
  SteadyTime began_;
  std::string rows_;
};

void Capture::begin(const exporter::ClusterConfig& cluster) {
  const auto redacted = [&](std::vector<std::string> addresses) {
    for (auto& address : addresses) address = redactor_.address(address);
    return addresses;
  };
  write({{"format", kFormat},
         {"version", kVersion},
         {"faultline", config::program_version()},
         {"began_at_ms", to_ms(began_at_)},
         {"sql", redacted(cluster.sql)},
         {"http", redacted(cluster.http)},
         {"catch_up_limit_ms", cluster.catch_up_limit.count()},
         {"catch_up_backlog", cluster.catch_up_backlog}});
}

void Capture::conclude(questions::Cluster& cluster) {
  auto line = line_since(clock_.steady());
  line["concluded"] = conclusions(cluster, began_);
  write(std::move(line));
}

void Capture::note_assumptions(const json& assumptions) {
  auto line = line_since(clock_.steady());
  auto& results = line["assumptions"] = json::object();
  for (const auto& one : assumptions) results[one.at("name").get<std::string>()] = one.at("result");
  write(std::move(line));
}

std::string Capture::finish() {
  auto line = line_since(began_);
  line["end"] = is_full_ ? "full" : "whole";
  const std::lock_guard lock(mutex_);
  is_finished_ = true;
  bytes_ += gzip_.add(line.dump() + "\n");
  return std::move(bytes_.append(gzip_.finish()));
}

sql::SessionFactory Capture::sessions(const std::string& source, sql::SessionFactory dial) {
  return [this, source, dial = std::move(dial)](const std::string& address) {
    return std::make_unique<Session>(*this, source, address, dial(address));
  };
}

std::optional<net::Call> Capture::pass(const std::string& source, net::Call call) {
  struct Page {
    std::string begun;  ///< The unfinished line at the end of the last chunk.
    std::vector<std::string> lines;
    std::optional<SteadyTime> first_byte_at;  ///< The sources date a page by this time.
  };
  const auto page = call.on_text ? std::make_shared<Page>() : nullptr;
  const auto end_line = [this, page] {
    auto kept = redactor_.metric(std::exchange(page->begun, {}));
    if (!kept.empty()) page->lines.push_back(std::move(kept));
  };
  if (page) {
    call.on_text = [this, page, end_line, next = std::move(call.on_text)](std::string_view text) {
      if (!page->first_byte_at) page->first_byte_at = clock_.steady();
      const auto parts = split(text, '\n');
      for (const auto& part : parts) {
        page->begun += part;
        if (&part != &parts.back()) end_line();
      }
      return next(text);
    };
  }
  call.on_answer = [=, this, request = call.request, began = clock_.steady(),
                    next = std::move(call.on_answer)](Result<net::HttpResponse> answer) {
    auto line = line_since(began);
    line.update({{"source", source}, {"address", redactor_.address(request.endpoint)}});
    line["request"] = request.greeting.empty() ? request.target : "greeting";
    if (request.tls) line["tls"] = true;
    if (!answer) {
      line["error"] = error_json(answer.error());
      if (request.connect_error != nullptr) line["errno"] = *request.connect_error;
    } else {
      line["status"] = answer->status;
      if (answer->status > 200) line["wording"] = known_wording(answer->body);
      if (page && answer->status == 200) {
        end_line();
        has_answers_ = has_answers_ || !page->lines.empty();
        line["page"] = std::move(page->lines);
        if (page->first_byte_at) line["first_byte_at_ms"] = ms_since_start(*page->first_byte_at);
      }
    }
    write(std::move(line));
    next(std::move(answer));
  };
  return call;
}

void Capture::read_ended(const std::string& source, SteadyTime began) {
  auto line = line_since(began);
  line["read"] = source;
  write(std::move(line));
}

std::int64_t Capture::ms_since_start(SteadyTime at) const {
  return std::chrono::floor<milliseconds>(at - began_).count();
}

json Capture::line_since(SteadyTime began) const {
  const auto at_ms = ms_since_start(began);
  return {{"at_ms", at_ms}, {"took_ms", ms_since_start(clock_.steady()) - at_ms}};
}

void Capture::write(json line, const std::string& sql, const std::string* rows) {
  constexpr std::size_t kRoomForLastLine = 256;
  const std::lock_guard lock(mutex_);
  if (is_finished_ || is_full_) return;
  if (!sql.empty() && std::exchange(last_sql_[line["statement"]], sql) != sql) line["sql"] = sql;
  auto text = line.dump() + "\n";
  if (rows != nullptr) text.insert(text.size() - 2, ",\"rows\":[" + *rows + "]");
  text_bytes_ += text.size();
  is_full_ = text_bytes_ + kRoomForLastLine > text_bytes_max_;
  if (!is_full_) bytes_ += gzip_.add(text);
}

json conclusions(questions::Cluster& cluster, SteadyTime asked) {
  constexpr std::size_t kNodesAskedAboutMax = 10;
  const auto state = cluster.board().latest();
  if (!state) return json::object();
  const auto answer_to = [&](const auto& request) -> std::string_view {
    const auto attempt = questions::ask(cluster, request, {asked});
    return attempt && *attempt ? attempt->value().kYesNo.of(attempt->value().answer) : "refused";
  };
  json found{{"verdict", to_string(state->verdict.state)},
             {"headline", to_string(state->judgement.headline.code)},
             {"can_lose_nodes", or_null(state->verdict.can_lose_nodes)},
             {"ranges", or_null(state->ranges_total)},
             {"ranges_unavailable", or_null(state->ranges_unavailable)},
             {"ranges_underreplicated", or_null(state->ranges_underreplicated)},
             {"tables", or_null(state->cluster.contents.tables)},
             {"catch_up", to_string(state->healing.catch_up.state)},
             {"restart_plan", answer_to(api::RestartPlanRequest{})}};
  for (const auto level : {SurvivalLevel::node, SurvivalLevel::zone, SurvivalLevel::region})
    found["survives_" + std::string{to_string(level)}] = answer_to(api::SurvivalRequest{level, {}});
  std::size_t count = 0;
  for (const auto& node : state->nodes) {
    const auto name = node_name(node.id);
    found[name + ".liveness"] = to_string(node.liveness.state);
    found[name + ".process"] = to_string(node.process.state);
    if (++count > kNodesAskedAboutMax) continue;
    found[name + ".stop"] = answer_to(api::ImpactRequest{{node.id}, ImpactFault::stop});
    found[name + ".decommission"] = answer_to(api::DecommissionRequest{{node.id}});
  }
  return found;
}

}  // namespace faultline::capture
