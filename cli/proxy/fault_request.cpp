#include "cli/proxy/fault_request.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <vector>

#include "common/base/text.hpp"
#include "common/cluster/fault_kinds.hpp"

namespace faultline::cli::proxy {

namespace {

Error refusal(std::string sentence) { return {ErrorCode::invalid, std::move(sentence)}; }

using Effect = ClientFault::Effect;

/// A kind of fault of the proxy. chaosd has the first three too.
struct Kind {
  std::string_view name;
  Effect effect;
  FaultKind row;  ///< The kind whose parameters it starts from.
};

constexpr std::array<Kind, 5> kKinds{{
    {"client.ambiguous", Effect::ambiguous, FaultKind::client_ambiguous},
    {"client.reset", Effect::reset, FaultKind::client_reset},
    {"client.silence", Effect::silence, FaultKind::client_silence},
    {"client.retry", Effect::retry, FaultKind::client_ambiguous},
    {"client.drain", Effect::drain, FaultKind::client_reset},
}};

/// Returns the row of a kind, with the parameters that only the proxy has.
FaultRow proxy_row(const Kind& kind) {
  constexpr std::int64_t kMany = 1'000'000'000;
  FaultRow row = row_of(kind.row);
  row.numbers.insert(row.numbers.end(),
                     {{"count", 1, kMany}, {"skip", 0, kMany}, {"duration_s", 1, 86'400}});
  if (kind.row != FaultKind::client_ambiguous) return row;
  row.numbers.insert(
      row.numbers.end(),
      {{"seed", 0, UINT32_MAX}, {"outcome", 0, UINT32_MAX}, {"within_s", 1, 86'400}});
  if (kind.effect == Effect::retry) row.numbers.push_back({"repeat", 0, kMany});
  row.choices.push_back({"committed", {"true", "false"}});
  if (kind.effect == Effect::retry) row.choices = {{"at", {"commit", "statement"}}};
  return row;
}

Status check_word(const Kind& kind, const std::string& name, const std::string& value) {
  const FaultRow row = proxy_row(kind);
  std::vector<std::string> known{"match"};
  if (kind.row == FaultKind::client_ambiguous) known = {"match", "exclude", "generated"};
  if (std::ranges::count(known, name) > 0)
    return value.empty() ? refusal(name + " is empty; give a part of a statement") : Status{kDone};
  if (kind.row == FaultKind::client_ambiguous && known.emplace_back("transaction") == name) {
    if (pg::TransactionId::parse(value)) return kDone;
    return refusal(
        "transaction must be an id as --each-commit prints it, such as 5d41402a-bc4b2a76");
  }
  for (const auto& one : row.numbers) {
    if (known.emplace_back(one.name) != name) continue;
    if (parse_integer(value) >= one.least && parse_integer(value) <= one.most) return kDone;
    return refusal(std::format("{} must be an integer from {} to {}", name, one.least, one.most));
  }
  for (const auto& one : row.choices) {
    if (known.emplace_back(one.name) != name) continue;
    if (std::ranges::count(one.words, value) > 0) return kDone;
    return refusal(std::format("{} must be {} or {}", name, one.words.front(), one.words.back()));
  }
  return refusal(name + " is not a parameter of " + std::string{kind.name} + ", which takes " +
                 listed(known));
}

}  // namespace

Result<ProxyFault> read_proxy_fault(const std::string& kind, const FaultWords& words) {
  const auto* const known = std::ranges::find(kKinds, kind, &Kind::name);
  if (known == kKinds.end()) return refusal(std::string{"the kind of fault must be "} + kKindNames);
  for (const auto& [name, value] : words) {
    if (auto valid = check_word(*known, name, value); !valid) return valid.error();
  }
  const auto word = [&](const char* name) { return words.contains(name) ? words.at(name) : ""; };
  const auto number = [&](const char* name, std::int64_t usual) {
    return parse_integer(word(name)).value_or(usual);
  };
  ClientFault::Order order{known->effect};
  order.at_statement = order.hits_transactions()
                           ? word("at") == "statement"
                           : words.contains("skip") || words.contains("match");
  if (order.at_statement && words.contains("every_s"))
    return refusal(
        "every_s resets by time, while skip and match choose a statement; leave one out");
  order.every = std::chrono::seconds{number("every_s", 0)};
  order.percent = number("percent", order.percent);
  order.as_error = word("reply") == "error";
  order.committed = word("committed") != "false" && order.effect != Effect::retry;
  order.skip = number("skip", 0);
  // If every retry failed too, a client that retries without a limit would never end.
  const bool hits_once =
      order.effect == Effect::retry ? !words.contains("percent") : order.at_statement;
  order.count = number("count", hits_once ? 1 : order.count);
  order.seed = static_cast<std::uint32_t>(number("seed", order.seed));
  order.match = word("match");
  order.transaction = pg::TransactionId::parse(word("transaction"));
  const auto excluded = word("exclude");
  for (const auto text : split(excluded, '\n')) {
    if (!text.empty()) order.exclude.emplace_back(text);
  }
  order.outcome = parse_integer(word("outcome"));
  order.repeat = number("repeat", 0);
  order.within = std::chrono::seconds{number("within_s", 0)};
  order.duration = std::chrono::seconds{number("duration_s", 0)};
  order.generated = pg::GeneratedNames{word("generated")};
  if (words.contains("repeat") && !order.targets_one_statement())
    return refusal("repeat needs transaction and at=statement, as --each-commit prints them");
  if (order.outcome && order.at_statement)
    return refusal("outcome is known only at the commit; leave out at=statement");
  return order;
}

}  // namespace faultline::cli::proxy
