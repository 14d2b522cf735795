#include "common/pgwire/transaction.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <format>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::pg {

namespace {

constexpr std::size_t kShapesMax = 1'000;

std::uint32_t with_number(std::uint32_t hash, std::uint32_t value) {
  return hashed(hash, number(value));
}

}  // namespace

std::string TransactionId::text() const {
  return std::format("{:08x}-{:08x}", write, statements) +
         (values == 0 ? "" : std::format("-{:08x}", values));
}

std::optional<TransactionId> TransactionId::parse(std::string_view text) {
  constexpr int kBase = 16;
  const auto groups = split(text, '-');
  std::array<std::uint32_t, 3> numbers{};
  for (std::size_t i = 0; i < std::min(groups.size(), numbers.size()); ++i)
    std::from_chars(groups[i].data(), groups[i].data() + groups[i].size(), numbers.at(i), kBase);
  const TransactionId id{.write = numbers[0], .statements = numbers[1], .values = numbers[2]};
  return id.text() == text ? std::optional{id} : std::nullopt;
}

Yield yield_of_row(std::string_view body) {
  using namespace std::string_view_literals;
  constexpr std::size_t kNull = UINT32_MAX;
  bool has_blank = false;
  bool has_value = false;
  for (std::size_t at = 2; at + kLengthBytes <= body.size();) {
    const auto size = number_at(body, at);
    const auto value = body.substr(at + kLengthBytes, size == kNull ? 0 : size);
    at += kLengthBytes + value.size();
    const auto has_only = [&](std::string_view bytes) {
      return !value.empty() && value.find_first_not_of(bytes) == value.npos;
    };
    // An empty value is the result of a function that returns nothing, and so says nothing.
    const bool is_blank = size == kNull || value == "f" || value == "-1" || value == "null" ||
                          has_only("0(),[]{}") || has_only("\0"sv) || has_only("\xff");
    (is_blank ? has_blank : has_value) = true;
  }
  if (!has_blank) return Yield::full;
  return has_value ? Yield::partly_blank : Yield::blank;
}

std::int64_t Transaction::runs_of(std::uint32_t shape) const {
  const auto found = std::ranges::find(runs_, shape, &Runs::shape);
  return found == runs_.end() ? 0 : found->count;
}

bool Transaction::has_room_for(const Statement& statement) const {
  return (statement.may_write() ? writes.size() : runs_.size() - writes.size()) < kShapesMax ||
         runs_of(statement.shape) > 0;
}

Transaction::Place Transaction::place_of(const Statement& statement, std::uint32_t bound) const {
  const auto repeat = runs_of(statement.shape);
  const TransactionId next{
      .write = statement.shape,
      .statements = repeat > 0 ? id.statements : with_number(id.statements, statement.shape),
      .values = with_number(with_number(id.values, statement.values), bound)};
  return {.id = next,
          .repeat = repeat,
          .values = with_number(statement.values, bound),
          .label = statement.label,
          .is_in_block = is_block,
          .reached_at = std::chrono::steady_clock::now(),
          .number = places.empty() ? 1 : places.back().number + 1};
}

void Transaction::keep(Place place) {
  constexpr std::int64_t kFirstKept = 3;
  std::erase_if(places, [&](const Place& one) {
    return one.id.write == place.id.write && one.repeat >= kFirstKept;
  });
  places.push_back(std::move(place));
}

void Transaction::add(const Statement& statement, std::uint32_t bound, Yield yield) {
  if (statement.role == Statement::Role::begins) is_block = true;
  if (statement.label == "SAVEPOINT") savepoints += 1;
  const bool may_write = yield != Yield::unchanged || statement.may_write();
  if (!may_write && !statement.reads_table) return;
  id.values = with_number(with_number(id.values, statement.values), bound);
  if (const auto known = std::ranges::find(runs_, statement.shape, &Runs::shape);
      known != runs_.end()) {
    known->count += 1;
  } else if (has_room_for(statement)) {
    runs_.push_back({.shape = statement.shape, .count = 1});
    id.statements = with_number(id.statements, statement.shape);
    if (may_write) {
      id.write = statement.shape;
      writes.push_back(
          {.shape = statement.shape, .label = statement.label, .is_command = statement.is_command});
    }
  }
  for (Write& one : writes) {
    if (one.shape == statement.shape) one.yield = std::max(one.yield, yield);
  }
}

std::uint32_t Transaction::outcome() const {
  // A schema change outside a block is hit before it has a reply.
  if (!is_block && std::ranges::any_of(writes, &Write::is_command)) return 0;
  std::uint32_t hash = 0;
  for (const Write& one : writes) hash = with_number(hash, static_cast<std::uint32_t>(one.yield));
  return hash;
}

bool Transaction::is_idle() const {
  return std::ranges::all_of(writes, [](const Write& one) { return one.yield <= Yield::blank; });
}

std::string Transaction::label() const {
  constexpr std::size_t kLabelsMax = 3;
  std::vector<std::string_view> all;
  std::string text;
  for (const Write& one : writes) {
    if (std::ranges::count(all, one.label) > 0) continue;
    if (all.size() == kLabelsMax) return text + " and more";
    add_item(text, ", ", one.label);
    all.emplace_back(one.label);
  }
  return text;
}

}  // namespace faultline::pg
