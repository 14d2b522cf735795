#include "chaosd/runtime/net_rules.hpp"

#include <algorithm>

#include <arpa/inet.h>

#include "chaosd/runtime/text.hpp"

namespace faultline::chaos {

namespace {

Error bad(std::string_view name, std::string_view value) {
  return {ErrorCode::invalid,
          "the " + std::string{name} + " of rules cannot be \"" + std::string{value} + "\""};
}

bool add_address(std::vector<std::string>& list, std::string_view value) {
  list.emplace_back(value);
  return is_ipv4(list.back()) || is_ipv6(list.back());
}

template <class Enum>
bool read_enum(Enum& value, std::string_view name) {
  const auto named = parse_enum<Enum>(name);
  value = named.value_or(value);
  return named.has_value();
}

bool read_one(NetRules& rules, std::string_view name, std::string_view value) {
  constexpr std::int64_t kMostNumber = 1'000'000'000;
  if (name == "peer") return add_address(rules.peers, value);
  if (name == "exempt") return add_address(rules.exempt, value);
  if (name == "witness") return add_address(rules.witnesses, value);
  if (name == "effect") return read_enum(rules.effect, value);
  if (name == "direction") return read_enum(rules.direction, value);
  if (name == "reply") return read_enum(rules.reply, value);
  if (name == "no-peers") {
    rules.no_peers = value == "yes";
    return rules.no_peers;
  }
  if (name == "watched") return rules.is_watched = value == "yes";
  const auto given = whole_number(value);
  if (!given || *given > kMostNumber) return false;
  if (name == "port") {
    rules.ports.push_back(*given);
    return *given >= 1 && *given <= 65535;
  }
  if (name == "percent") rules.percent = *given;
  if (name == "rate-kbit") rules.rate_kbit = *given;
  if (name == "delay-ms") rules.delay = std::chrono::milliseconds{*given};
  if (name == "jitter-ms") rules.jitter = std::chrono::milliseconds{*given};
  if (name == "every-s") rules.every_s = *given;
  return name == "every-s" || name == "percent" || name == "rate-kbit" || name == "delay-ms" ||
         name == "jitter-ms";
}

}  // namespace

bool is_ipv4(const std::string& text) {
  in_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1;
}

bool is_ipv6(const std::string& text) {
  in6_addr address{};
  return ::inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

std::string to_word(const NetRules& rules) {
  std::string word{"effect="};
  word.append(to_string(rules.effect)).append(",direction=").append(to_string(rules.direction));
  const auto add = [&](const char* name, const std::string& value) {
    word.append(",").append(name).append("=").append(value);
  };
  const auto add_number = [&](const char* name, std::int64_t number) {
    if (number > 0) add(name, std::to_string(number));
  };
  for (const auto& peer : rules.peers) add("peer", peer);
  if (rules.no_peers) add("no-peers", "yes");
  for (const auto& exempt : rules.exempt) add("exempt", exempt);
  for (const auto& witness : rules.witnesses) add("witness", witness);
  for (const auto port : rules.ports) add_number("port", port);
  add_number("percent", rules.percent);
  add_number("rate-kbit", rules.rate_kbit);
  add_number("delay-ms", rules.delay.count());
  add_number("jitter-ms", rules.jitter.count());
  add_number("every-s", rules.every_s);
  if (rules.reply == LostReply::error) add("reply", "error");
  if (rules.is_watched) add("watched", "yes");
  return word;
}

Result<NetRules> read_word(std::string_view word) {
  NetRules rules;
  for (const auto part : split(word, ',')) {
    const auto equals = std::min(part.find('='), part.size());
    const auto value = part.substr(std::min(equals + 1, part.size()));
    if (!read_one(rules, part.substr(0, equals), value)) return bad(part.substr(0, equals), value);
  }
  if (rules.ports.empty() && !hits_clients(rules.effect)) return bad("port", "");
  if (rules.effect == NetEffect::loss && (rules.percent < 1 || rules.percent > 100)) {
    return bad("percent", std::to_string(rules.percent));
  }
  if (rules.effect == NetEffect::rate && rules.rate_kbit < 1) return bad("rate-kbit", "0");
  const bool delays = rules.effect == NetEffect::delay || rules.effect == NetEffect::relay;
  if (delays && rules.delay.count() < 1) return bad("delay-ms", "0");
  return rules;
}

bool same_rules(const NetRules& a, const NetRules& b) {
  const auto in_order = [](NetRules rules) {
    const auto tidy = [](auto& list) {
      std::sort(list.begin(), list.end());
      list.erase(std::unique(list.begin(), list.end()), list.end());
    };
    tidy(rules.peers);
    tidy(rules.exempt);
    tidy(rules.witnesses);
    tidy(rules.ports);
    return rules;
  };
  return in_order(a) == in_order(b);
}

}  // namespace faultline::chaos
