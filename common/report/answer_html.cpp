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
  std::int64_t failed = 0;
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
    card->failed += answer.failed.contains(node.node_id) ? 1 : 0;
    card->is_hindered = card->is_hindered || answer.hindered.contains(node.node_id);
    card->was_down = card->was_down || !node.up;
  }
  return cards;
}

std::vector<Card> cards_of(const Layout& layout, const Answer& answer) {
  constexpr std::size_t kCardsMax = 12;
  const auto zone = [](const LayoutNode& node) { return place_name(zone_of(node.locality)); };
  const auto each = [&](const LayoutNode& node) { return faultline::node_name(node.node_id); };
  if (layout.nodes.size() <= kCardsMax) return cards_by(each, layout, answer);
  auto cards = cards_by(zone, layout, answer);
  if (cards.size() <= kCardsMax) return cards;
  return cards_by([](const LayoutNode& node) { return place_name(region_of(node.locality)); },
                  layout, answer);
}

std::string card_html(const Card& card, std::int64_t per_square) {
  const auto some = [&](std::int64_t nodes, const char* one, const char* many) {
    return card.nodes == 1 ? one : with_commas(nodes) + "/" + with_commas(card.nodes) + many;
  };
  std::string look = "up";
  std::string state;
  if (card.lost > 0) {
    look = card.lost == card.nodes ? "lost" : "hit";
    state = some(card.lost, "Lost", " lost");
  } else if (card.is_hindered) {
    look = "hit";
    state = "Fault";
  }
  if (card.failed > 0) {
    look = card.failed == card.nodes ? "down" : "hit";
    add_item(state, ", ", some(card.failed, "Failed", " failed"));
  } else if (card.was_down && state.empty()) {
    look = "down";
    state = "Down before";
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
  return text + "</div><figcaption>Squares are replicas of data.</figcaption></figure>\n";
}

/// Counts the words between the tags.
std::int64_t words_in(std::string_view html) {
  std::int64_t words = 0;
  for (const auto part : split(html, '<')) {
    const auto text = trimmed(part.substr(part.find('>') + 1));
    if (!text.empty() && text != "\n") words += std::ranges::count(text, ' ') + 1;
  }
  return words;
}

}  // namespace

std::string answer_html(const Report& report, const Answer& answer, const std::string& links) {
  const auto screen = first_screen_of(report, answer);
  std::string text = "<h1>" + escape(answer.headline) + "</h1>\n<div class=\"lead\">\n";
  for (const auto& [title, sentences] : screen.sections)
    text += "<h2>" + title + "</h2> <p>" + escape(sentences) + "</p>\n";
  const auto picture = report.layout ? picture_html(*report.layout, answer) : "";
  const bool has_room = words_in(picture) <= screen.words_left;
  text += "</div>\n<div class=\"glance\">" + (has_room ? picture : "") + "<ul class=\"key\">";
  for (const auto& one : screen.figures) {
    const std::string look = !one.is_good ? "open" : (*one.is_good ? "yes" : "no");
    text += "<li><b class=\"" + look + "\">" + escape(one.value) + "</b> " + escape(one.label) +
            "</li>";
  }
  return text + "</ul></div>\n" + links + "</header>\n" + (has_room ? "" : picture);
}

}  // namespace faultline::report
