#include "chaosd/faults/fault_params.hpp"

#include <algorithm>
#include <format>

#include "common/base/result.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

std::string number_in_words(FaultKind kind, std::string_view name, std::int64_t value) {
  if (name == "latency_ms") return std::format("{} ms", value);
  if (name == "jitter_ms") return std::format("{} ms of jitter", value);
  if (name == "rate_kbit") return std::format("{} kbit/s", value);
  if (name == "headroom_mb") return std::format("{} MB of headroom", value);
  if (name == "leave_mb") return std::format("{} MB left", value);
  if (name == "read_kb_s") return std::format("reads at {} KB/s", value);
  if (name == "write_kb_s") return std::format("writes at {} KB/s", value);
  if (name == "iops") return std::format("{} IOPS", value);
  if (name == "every_s") return std::format("every {} s", value);
  FAULTLINE_ENSURE(name == "percent", "every number of a fault has words");
  return std::format("{} % of {}", value,
                     kind == FaultKind::net_loss       ? "packets"
                     : kind == FaultKind::cpu_throttle ? "one CPU"
                                                       : "commits");
}

std::string number_by_name(FaultKind /*kind*/, std::string_view name, std::int64_t value) {
  return std::format("{} {}", name, value);
}

std::string params_text(const FaultParams& params, FaultKind kind,
                        decltype(number_by_name)& number_text) {
  const FaultRow& row = row_of(kind);
  std::string text;
  const auto add = [&](const std::string& part) { add_item(text, "; ", part); };
  if (params.path == NetPath::sql) {
    add("with its SQL clients");
  } else if (!params.peers.empty()) {
    std::string names;
    for (const auto& peer : params.peers) add_item(names, ", ", peer.name);
    add("with " + names);
  } else if (row.peers == PeerRule::optional) {
    add("with all hosts");
  }
  if (std::ranges::any_of(row.choices, [](const auto& one) {
        return one.name == "direction" && one.words.size() > 1;
      })) {
    switch (params.direction) {
      case NetDirection::both: add("both ways"); break;
      case NetDirection::in: add("what it receives"); break;
      case NetDirection::out: add("what it sends"); break;
    }
  }
  for (const auto& number : row.numbers) {
    const auto given = params.numbers.find(std::string{number.name});
    if (given != params.numbers.end()) add(number_text(kind, number.name, given->second));
  }
  if (params.reply == LostReply::error) add("as error 40003");
  return text;
}

}  // namespace

std::string describe(const FaultParams& params, FaultKind kind) {
  return params_text(params, kind, number_in_words);
}

std::string text_to_hash(const FaultParams& params, FaultKind kind) {
  return params_text(params, kind, number_by_name);
}

}  // namespace faultline::chaos
