#include <algorithm>
#include <functional>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/answer.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

/// One box in the picture of the cluster: a node, or in a large cluster all nodes of a place.
struct Card {
  std::string region;
  std::string name;
  std::int64_t replicas = 0;
  std::int64_t nodes = 0;
  std::int64_t lost = 0;
  bool is_hindered = false;
  bool was_down = false;
};

using CardName = std::function<std::string(const LayoutNode&)>;

std::vector<Card> cards_by(const CardName& name_of, const Layout& layout, const Answer& answer) {
  std::vector<Card> cards;
  for (const auto& node : layout.nodes) {
    const auto name = name_of(node);
    auto card = std::ranges::find(cards, name, &Card::name);
    if (card == cards.end())
      card = cards.insert(card, Card{place_name(region_of(node.locality)), name});
    card->replicas += std::clamp<std::int64_t>(node.replicas.value_or(0), 0, 1'000'000'000);
    card->nodes += 1;
    card->lost += answer.lost.contains(node.node_id) ? 1 : 0;
    card->is_hindered = card->is_hindered || answer.hindered.contains(node.node_id);
    card->was_down = card->was_down || !node.up;
  }
  return cards;
}

std::vector<Card> cards_of(const Layout& layout, const Answer& answer) {
  constexpr std::size_t kCardsMax = 12;
  const auto zone = [](const LayoutNode& node) { return place_name(zone_of(node.locality)); };
  const auto each = [&](const LayoutNode& node) {
    return faultline::node_name(node.node_id) + " " + zone(node);
  };
  if (layout.nodes.size() <= kCardsMax) return cards_by(each, layout, answer);
  auto cards = cards_by(zone, layout, answer);
  if (cards.size() <= kCardsMax) return cards;
  return cards_by([](const LayoutNode& node) { return place_name(region_of(node.locality)); },
                  layout, answer);
}

std::string card_html(const Card& card, std::int64_t per_square) {
  std::string look = "up";
  std::string state = "✓ Up";
  if (card.lost > 0) {
    look = card.lost == card.nodes ? "lost" : "hit";
    state = card.nodes == 1
                ? "✕ Lost"
                : "✕ " + with_commas(card.lost) + " of " + with_commas(card.nodes) + " lost";
  } else if (card.is_hindered) {
    look = "hit";
    state = "! Fault";
  } else if (card.was_down) {
    look = "down";
    state = "✕ Was down";
  }
  std::string squares;
  for (std::int64_t drawn = 0; drawn < card.replicas; drawn += per_square) squares += "<i></i>";
  return "<div class=\"card " + look + "\"><b>" + escape(card.name.empty() ? "Nodes" : card.name) +
         "</b><div>" + squares + "</div><span>" + state + "</span></div>";
}

std::string picture_html(const Layout& layout, const Answer& answer) {
  constexpr std::int64_t kSquaresMax = 72;
  const auto cards = cards_of(layout, answer);
  if (cards.empty()) return "";
  const auto most = std::ranges::max(cards, {}, &Card::replicas).replicas;
  const auto per_square = std::max<std::int64_t>(1, (most + kSquaresMax - 1) / kSquaresMax);
  // As on the map of the web UI, regions are in the order of their first nodes.
  std::vector<std::pair<std::string, std::string>> regions;
  for (const auto& card : cards) {
    auto own = std::ranges::find(regions, card.region, [](const auto& one) { return one.first; });
    if (own == regions.end()) own = regions.insert(own, {card.region, ""});
    own->second += card_html(card, per_square);
  }
  std::string text = "<figure><div class=\"regions\">";
  for (const auto& [name, html] : regions) {
    text += "<div>" + (name.empty() ? "" : "<p>Region " + escape(name) + "</p>") +
            "<div class=\"cards\">" + html + "</div></div>";
  }
  return text + "</div><figcaption>Each square is " +
         (per_square == 1 ? "one replica" : with_commas(per_square) + " replicas") +
         " of a range, which is a piece of the data.</figcaption></figure>\n";
}

std::string look_of(std::optional<bool> is_good) {
  if (!is_good) return "open";
  return *is_good ? "yes" : "no";
}

std::string figures_html(const Answer& answer) {
  std::string text = "<ul class=\"key\">";
  for (const auto& one : answer.figures) {
    text += "<li><b class=\"" + look_of(one.is_good) + "\">" + escape(one.value) + "</b> <p><b>" +
            escape(one.label) + "</b> " + escape(one.text) + "</p></li>";
  }
  return text + "</ul>\n";
}

std::string losses_html(const Answer& answer) {
  if (answer.losses.empty()) return "";
  const auto table = loss_table(answer);
  std::string text = "<h2>" + table.title + "</h2>\n<table class=\"losses\">\n<tr>";
  for (const auto& column : table.columns) text += "<th scope=\"col\">" + column + "</th>";
  text += "</tr>\n";
  for (const auto& row : answer.losses) {
    const std::string sign = row.survived ? std::string{*row.survived ? "✓" : "✕"} : "?";
    text += "<tr class=\"" + look_of(row.survived) + (row.is_tested ? " tested" : "") + "\"><td>" +
            escape(row.place) + "</td><td><span>" + sign + " " + row.result() + "</span> " +
            escape(row.effect) + "</td><td>" + row.source() + "</td></tr>\n";
  }
  return text + "</table>\n";
}

std::string alerts_html(const std::optional<AlertFindings>& alerts) {
  if (!alerts) return "";
  return "<p class=\"alerts " + std::string{to_string(alerts->outcome)} + "\"><b>" +
         escape(alerts->title) + "</b> " + escape(alerts->text) + "</p>\n";
}

}  // namespace

std::string answer_html(const Report& report, const Answer& answer, const std::string& links) {
  std::string text =
      "<h1>" + escape(answer.headline) + "</h1>\n<p class=\"lead\">" + escape(answer.text);
  if (!answer.warning.empty()) text += " <strong>" + escape(answer.warning) + "</strong>";
  text += "</p>\n" + alerts_html(report.alerts) + "<div class=\"glance\">" +
          (report.layout ? picture_html(*report.layout, answer) : "") + figures_html(answer) +
          "</div>\n" + losses_html(answer);
  if (!answer.lacks.empty()) text += "<p class=\"lacks\">" + escape(answer.lacks) + "</p>\n";
  return text + links;
}

}  // namespace faultline::report
