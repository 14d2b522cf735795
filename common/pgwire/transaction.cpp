#include "common/pgwire/transaction.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

#include "common/base/text.hpp"

namespace faultline::pg {

namespace {

constexpr std::size_t kDigits = 8;

std::string hexadecimal(std::uint32_t number) {
  std::array<char, kDigits + 1> digits{};
  (void)std::snprintf(digits.data(), digits.size(), "%08x", number);
  return digits.data();
}

std::uint32_t with_number(std::uint32_t hash, std::uint32_t number) {
  const std::array bytes{static_cast<char>(number >> 24U), static_cast<char>(number >> 16U),
                         static_cast<char>(number >> 8U), static_cast<char>(number)};
  return hashed(hash, {bytes.data(), bytes.size()});
}

}  // namespace

std::string TransactionId::text() const {
  return hexadecimal(write) + "-" + hexadecimal(statements) +
         (values == 0 ? "" : "-" + hexadecimal(values));
}

std::optional<TransactionId> TransactionId::parse(std::string_view text) {
  constexpr int kBase = 16;
  const auto groups = split(text, '-');
  std::array<std::uint32_t, 3> numbers{};
  for (std::size_t i = 0; i < std::min(groups.size(), numbers.size()); ++i)
    std::from_chars(groups[i].data(), groups[i].data() + groups[i].size(), numbers.at(i), kBase);
  const TransactionId id{numbers[0], numbers[1], numbers[2]};
  return id.text() == text ? std::optional{id} : std::nullopt;
}

void Transaction::add(const Statement& statement, std::uint32_t bound, bool has_effect) {
  constexpr std::size_t kShapesMax = 1'000;
  if (statement.role == Statement::Role::begins) is_block = true;
  const bool may_write = has_effect || statement.writes >= Statement::Writes::maybe;
  if (!may_write && !statement.reads_table) return;
  id.values = with_number(with_number(id.values, statement.values), bound);
  if (shapes_.size() < kShapesMax && std::ranges::count(shapes_, statement.shape) == 0) {
    shapes_.push_back(statement.shape);
    id.statements = with_number(id.statements, statement.shape);
    if (may_write) id.write = statement.shape;
    if (may_write) writes.push_back({id, statement.label, statement.is_command});
    if (shapes_.size() == 1) opening = id;
  }
  for (Write& one : writes) one.has_effect |= has_effect && one.id.write == statement.shape;
}

std::string Transaction::label() const {
  constexpr std::size_t kLabelsMax = 3;
  std::vector<std::string_view> all;
  std::string text;
  for (const Write& one : writes) {
    if (std::ranges::count(all, one.label) > 0) continue;
    if (all.size() == kLabelsMax) return text + " and more";
    text += (all.empty() ? "" : ", ") + one.label;
    all.emplace_back(one.label);
  }
  return text;
}

}  // namespace faultline::pg
