#include "tests/oracle/headline_check.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::oracle {

namespace {

/// In lower case, with # for each number. Of those that fit, the first decides.
struct Phrase {
  std::string_view words;
  std::vector<Quantity> numbers;
};

const std::vector<Phrase>& known_phrases() {
  using enum Quantity;
  static const std::vector<Phrase> kAll{
      {"n#", {node_id}},
      {"zone z#", {node_id}},
      {"(# ms)", {delay}},
      {"any # node", {nodes_to_spare}},
      {"can lose # more node", {nodes_to_spare}},
      {"# nodes in # zones run", {nodes, zones}},
      {"# nodes run", {nodes}},
      {"# node runs", {nodes}},
      {"metrics take # s", {gauge_interval}},
      {"descriptors are older than # s", {descriptors_age_max}},
      {"its # tables", {tables}},
      {"has # to # replicas", {replicas_min, replicas_max}},
      {"has # replica left to move", {replicas_on_node}},
      {"has # replicas left to move", {replicas_on_node}},
      {"has # replica", {replicas_min}},
      {"may stall in up to # range", {may_stall}},
      {"redundancy is left: # range", {at_risk}},
      {"# range under-replicated", {underreplicated}},
      {"# ranges under-replicated", {underreplicated}},
      {"# range is missing a replica", {underreplicated}},
      {"# ranges are missing a replica", {underreplicated}},
      {"re-replicated; # need", {lost_copies}},
      {"# of # acknowledged write", {no_writes_lost, writes}},
      {"report # range", {gauge_unavailable}},
      {"reports # range", {gauge_unavailable}},
      {"# range without quorum, as the nodes report", {gauge_unavailable}},
      {"# ranges without quorum, as the nodes report", {gauge_unavailable}},
      {"at least # range seems", {suspected}},
      {"at least # range is suspected", {suspected}},
      {"at least # range", {without_quorum_least}},
      {"# range has no quorum", {without_quorum}},
      {"# ranges have no quorum", {without_quorum}},
      {"# range without quorum", {without_quorum}},
      {"# ranges without quorum", {without_quorum}},
      {"checking where # range", {without_quorum_least}},
      {"table #", {lost_table_id}},
      {"at least # tables", {tables_lost_least}},
      {"# tables are unavailable", {tables_lost}},
      {"and # more pair", {pairs_unnamed}},
      {"and # more.", {tables_lost_unnamed}},
      {"only # of # ranges have a raft leader", {gauge_leaders, ranges_counted}},
      {"of # node", {nodes}},
      {"# of # nodes may be up", {nodes_in_doubt}},
      {"# of # node may be up", {nodes_in_doubt}},
      {"# more may be", {nodes_in_doubt}},
      {"# of # nodes respond", {nodes_answering}},
      {"# of # node respond", {nodes_answering}},
      {"settling: # of # node", {nodes_up_least}},
      {"# of # nodes is up, # more", {nodes_up_least}},
      {"# of # nodes are up, # more", {nodes_up_least}},
      {"whether # nodes", {nodes_in_doubt}},
      {"# of # node", {nodes_up}},
      {"# nodes are isolated", {nodes_isolated}},
      {"(# accept", {nodes_silent}},
      {"store #", {missing_store}},
      {"# acknowledged write", {writes_lost}},
      {"# acknowledged test write", {writes_lost}},
      {"step # of #", {step, step}},
      {"# replica is waiting for", {gauge_snapshots}},
      {"# replicas are waiting for", {gauge_snapshots}},
      {"# replica is not accepting", {gauge_stalled}},
      {"# replicas are not accepting", {gauge_stalled}},
      {"# raft log entr", {gauge_entries}},
      {"# replica", {lost_copies}}};
  return kAll;
}

/// Takes a number off the front of `rest`. A word counts only at `word_start`.
std::optional<std::int64_t> take_number(std::string_view& rest, bool word_start) {
  constexpr std::array<std::string_view, 10> kWords{"zero", "one", "two",   "three", "four",
                                                    "five", "six", "seven", "eight", "nine"};
  const auto is_digit = [&](std::size_t at) {
    return at < rest.size() && rest[at] >= '0' && rest[at] <= '9';
  };
  std::optional<std::int64_t> number;
  for (; is_digit(0) || (number && rest.starts_with(',') && is_digit(1)); rest.remove_prefix(1)) {
    if (is_digit(0)) number = (10 * number.value_or(0)) + (rest[0] - '0');
  }
  // That one is a condition, not a count.
  if (number || !word_start || rest.starts_with("one more node may")) return number;
  const auto* word = std::ranges::find(kWords, rest.substr(0, rest.find_first_of(" .,;:")));
  if (word == kWords.end()) return std::nullopt;
  rest.remove_prefix(word->size());
  return word - kWords.begin();
}

std::vector<Claim> claims_in(const std::string& said) {
  const std::string text = lower(said);
  std::string shape;
  std::vector<Claim> claims;
  for (std::string_view rest = text; !rest.empty();) {
    if (rest.starts_with(" host")) {  // The digits of an address count nothing.
      rest.remove_prefix(std::min(rest.find(' ', 1), rest.size()));
    } else if (const auto number = take_number(rest, shape.empty() || shape.back() == ' ')) {
      claims.push_back({*number});
      shape += '#';
    } else {
      shape += rest.front() == '#' ? '?' : rest.front();
      rest.remove_prefix(1);
    }
  }
  for (const auto& [words, numbers] : known_phrases()) {
    for (auto at = shape.find(words); at != std::string::npos; at = shape.find(words, at + 1)) {
      auto claim = claims.begin() + std::ranges::count(shape.substr(0, at), '#');
      for (const auto quantity : numbers) {
        claim->quantity = claim->quantity.value_or(quantity);
        ++claim;
      }
    }
  }
  return claims;
}

bool is_good_news(const std::string& said) {
  constexpr std::array kWords{" available", "can write", "keep serving", "keeps serving",
                              "all is well"};
  const auto text = " " + lower(said);
  return std::ranges::any_of(kWords, [&](const char* words) { return text.contains(words); });
}

/// Returns how long a loss of quorum at `lost_at` may go unnoticed. docs/reference/status.md has
/// these times.
milliseconds time_to_notice(const History& history, milliseconds lost_at) {
  constexpr milliseconds kOfKnownCause{3'000};
  constexpr milliseconds kOfSilentCause{20'000};
  if (history.one_address && has_cut(history)) return kOfSilentCause + timings::kRecordHolds;
  const auto is_known = [&](const Happening& one) {
    return one.by_chaosd || (one.what == Mishap::kill && !history.one_address);
  };
  bool is_explained = false;
  for (const auto& one : history.happenings) {
    if (one.at > lost_at || end_of(one) < lost_at - kOfSilentCause) continue;
    if (!is_known(one) && (one.what != Mishap::isolate || one.at > lost_at - kOfSilentCause))
      return kOfSilentCause;
    is_explained = is_explained || one.at == lost_at;
  }
  return is_explained ? kOfKnownCause : kOfSilentCause;
}

}  // namespace

void HeadlineCheck::check_good_news(const std::string& said, const Stage& stage,
                                    Findings& findings) {
  if (!lost_since_) {
    findings.counts["headline with a side that can write"] += said.contains("can write") ? 1 : 0;
    return;
  }
  const auto& history = stage.world().history();
  if (stage.now() - *lost_since_ <= time_to_notice(history, *lost_since_)) return;
  ++findings.counts["headline while a table has no quorum"];
  if (!is_good_news(said) || std::exchange(has_found_good_news_, true)) return;
  // That release has no gauge of failed connections, so only a status that hangs shows a partial
  // partition.
  const auto& sources = stage.published().back().snapshot->sources;
  const auto status = std::ranges::find(sources, "kv_status", &SourceHealth::name);
  if (history.release == sim::cluster::Release::v23_1 && has_cut(history) &&
      status != sources.end() && status->ok) {
    ++findings.counts["excused: a partial partition that v23.1 does not show"];
    return;
  }
  findings.broken.push_back("false good news at " + time_text(stage.now()) + " in \"" + said +
                            "\"; a table has had no quorum since " + time_text(*lost_since_));
}

void HeadlineCheck::look(const Stage& stage, Findings& findings) {
  truth_.look(stage);
  const Moment& now = stage.moments().back();
  lost_since_ = now.users_table_lost && !now.blind ? std::optional{lost_since_.value_or(now.at)}
                                                   : std::nullopt;
  for (; checked_ < stage.published().size(); ++checked_) {
    const auto& headline = stage.published()[checked_].snapshot->judgement.headline;
    check(headline.title + ". " + headline.text, stage, findings);
  }
}

void HeadlineCheck::check(const std::string& said, const Stage& stage, Findings& findings) {
  check_good_news(said, stage, findings);
  if (said != said_) {
    said_ = said;
    claims_ = claims_in(said);
    for (const auto& [value, quantity] : claims_) {
      if (quantity) ++findings.counts["headline with " + std::string{to_string(*quantity)}];
    }
  }
  // A wrong one is reported once.
  std::erase_if(claims_, [&](const Claim& claim) {
    std::string why = "the oracle does not know what it counts";
    if (claim.quantity) {
      const auto values = truth_.values_of(*claim.quantity, claim.value, stage);
      if (values.contains(claim.value)) return false;
      why = "true of " + std::string{to_string(*claim.quantity)} + " is:";
      for (const auto value : values) why += " " + std::to_string(value);
    }
    findings.broken.push_back("false number " + std::to_string(claim.value) + " at " +
                              time_text(stage.now()) + " in \"" + said + "\"; " + why);
    return true;
  });
}

}  // namespace faultline::oracle
