#include "exporter/probe/probe_ledger.hpp"

#include <random>
#include <set>

#include <gtest/gtest.h>

#include "tests/unit/exporter/probe/probed_database.hpp"
#include "tests/unit/exporter/sql/sql_error.hpp"

namespace faultline::sources {
namespace {

using std::chrono::seconds;
using Found = std::map<std::int64_t, std::int64_t>;

constexpr ProbeRing kOwner{NodeId{3}, 0};

ProbeLedger::Rows rows_of_ring(const ProbeRing& ring, const Found& found) {
  ProbeLedger::Rows rows;
  for (const auto& [slot, seq] : found) rows[{ring.node, slot}] = seq;
  return rows;
}

struct LedgerTest : testing::Test {
  ProbeWrite write(WriteEnd end) {
    const auto sent = ledger.begin_write(kOwner).value();
    ledger.end_write(sent, end);
    if (end == WriteEnd::acknowledged) table[sent.slot] = sent.seq;
    return sent;
  }
  void read(const Found& found) {
    ledger.end_read(ledger.begin_read(kOwner.part), rows_of_ring(kOwner, found));
  }
  /// So that the next write replaces the oldest row.
  void fill_ring() {
    for (std::int64_t i = 0; i <= ProbeLedger::kRowsKept; ++i) write(WriteEnd::acknowledged);
    read(table);
  }
  LedgerCounts numbers() {
    auto counts = ledger.counts();
    counts.checked_from.reset();
    return counts;
  }

  probed::HandClock clock;
  ProbeLedger ledger{clock};
  Found table;  ///< What was acknowledged.
};

TEST_F(LedgerTest, AnAcknowledgedWriteCountsAsReadBackOnceAReadHasFoundIt) {
  const auto sent = write(WriteEnd::acknowledged);
  EXPECT_EQ(numbers(), (LedgerCounts{.acknowledged = 1}));
  read({{sent.slot, sent.seq}});
  read({{sent.slot, sent.seq}});
  EXPECT_EQ(numbers(), (LedgerCounts{.acknowledged = 1, .read_back = 1}));
}

TEST_F(LedgerTest, AnAcknowledgedWriteThatIsNotThereIsLostAndCountedOnce) {
  const auto sent = write(WriteEnd::acknowledged);
  read({{sent.slot, sent.seq - 1}});
  read({});
  EXPECT_EQ(ledger.counts().lost, 1);
}

TEST_F(LedgerTest, ARefusedWriteThatIsThereIsAPhantom) {
  const auto sent = write(WriteEnd::refused);
  read({});
  EXPECT_EQ(ledger.counts().phantom, 0);
  read({{sent.slot, sent.seq}});
  read({{sent.slot, sent.seq}});
  EXPECT_EQ(ledger.counts().phantom, 1);
}

TEST_F(LedgerTest, AnAmbiguousWriteIsOpenUntilItIsFoundOrTheWatchIsOver) {
  const auto late = write(WriteEnd::ambiguous);
  const auto never = write(WriteEnd::ambiguous);
  clock.passed += seconds{25};
  read({{late.slot, late.seq}});
  EXPECT_EQ(ledger.counts().landed, 1);
  EXPECT_EQ(ledger.counts().unresolved, 1);
  clock.passed += ProbeLedger::kWatch;
  EXPECT_EQ(ledger.counts().unresolved, 1) << "only reading resolves";
  read({{late.slot, late.seq}});
  EXPECT_EQ(ledger.counts().absent, 1);
  EXPECT_EQ(ledger.counts().unresolved, 0);
  EXPECT_EQ(ledger.counts().lost, 0);
  EXPECT_EQ(ledger.counts().read_back, 0) << "it was not acknowledged";
  static_cast<void>(never);
}

TEST_F(LedgerTest, WhatLandedAfterAllAndIsGoneAgainIsLost) {
  const auto sent = write(WriteEnd::ambiguous);
  read({{sent.slot, sent.seq}});
  read({});
  EXPECT_EQ(ledger.counts().lost, 1);
}

TEST_F(LedgerTest, AWriteThatWasNeverSentIsNoWrite) {
  const auto sent = write(WriteEnd::acknowledged);
  const auto unsent = ledger.begin_write(kOwner).value();
  ledger.cancel_write(unsent);
  read({{sent.slot, sent.seq}});
  EXPECT_EQ(numbers(), (LedgerCounts{.acknowledged = 1, .read_back = 1}));
}

TEST_F(LedgerTest, ASlotInWhichAWriteMayStillLandIsLeftAloneAlsoAfterTheWatch) {
  const auto open = write(WriteEnd::ambiguous);
  for (std::int64_t i = 0; i < 5 * ProbeLedger::kRowsKept; ++i) {
    EXPECT_NE(write(WriteEnd::acknowledged).slot, open.slot);
    clock.passed += seconds{5};
    read(table);
  }
  table[open.slot] = open.seq;
  read(table);
  EXPECT_EQ(ledger.counts().absent, 1);
  EXPECT_EQ(ledger.counts().lost, 0);
  EXPECT_EQ(std::ssize(table), ProbeLedger::kRowsKept + 2) << "the others are used again";
}

TEST_F(LedgerTest, NoRowIsReplacedBeforeItWasReadBack) {
  for (std::size_t i = 0; i < ProbeLedger::kSlotsMax; ++i) write(WriteEnd::acknowledged);
  EXPECT_EQ(table.size(), ProbeLedger::kSlotsMax);
  EXPECT_EQ(ledger.begin_write(kOwner), std::nullopt);
  read(table);
  EXPECT_EQ(ledger.counts().read_back, ledger.counts().acknowledged);
  EXPECT_EQ(write(WriteEnd::acknowledged).slot, 0) << "the oldest";
}

TEST_F(LedgerTest, RefusedWritesThatCannotBeLookedForDoNotFillTheRing) {
  for (std::size_t i = 0; i < ProbeLedger::kSlotsMax; ++i) write(WriteEnd::refused);
  EXPECT_NE(ledger.begin_write(kOwner), std::nullopt);
}

TEST_F(LedgerTest, ARowMustStayIfTheWriteThatWasToReplaceItDidNotHappen) {
  fill_ring();
  ledger.cancel_write(ledger.begin_write(kOwner).value());
  write(WriteEnd::refused);
  write(WriteEnd::ambiguous);
  read(table);
  EXPECT_EQ(ledger.counts().lost, 0);
  read({});
  EXPECT_EQ(ledger.counts().lost, std::ssize(table));
}

TEST_F(LedgerTest, WithTooManyAmbiguousWritesThoseThatAreAcknowledgedAreStillProven) {
  for (std::int64_t i = 0; i < ProbeLedger::kUnresolvedMax; ++i) write(WriteEnd::ambiguous);
  const auto uncounted = write(WriteEnd::ambiguous);
  EXPECT_NE(write(WriteEnd::acknowledged).slot, uncounted.slot);
  read({});
  EXPECT_EQ(numbers(), (LedgerCounts{.acknowledged = 1,
                                     .ambiguous = ProbeLedger::kUnresolvedMax,
                                     .unresolved = ProbeLedger::kUnresolvedMax,
                                     .lost = 1}));
}

TEST_F(LedgerTest, WhatIsWrittenWhileAReadIsOnItsWayIsNotJudgedByIt) {
  const auto first = write(WriteEnd::acknowledged);
  const auto begun = ledger.begin_read(kOwner.part);
  write(WriteEnd::acknowledged);
  ledger.end_read(begun, rows_of_ring(kOwner, {{first.slot, first.seq}}));
  EXPECT_EQ(ledger.counts().lost, 0);
  read({{first.slot, first.seq}});
  EXPECT_EQ(ledger.counts().lost, 1) << "this read began after it";
}

TEST_F(LedgerTest, ASlowReadDoesNotMissWhatLandedAfterItBegan) {
  const auto late = write(WriteEnd::ambiguous);
  const auto slow = ledger.begin_read(kOwner.part);
  read({{late.slot, late.seq}});
  ledger.end_read(slow, {});
  EXPECT_EQ(ledger.counts().lost, 0);
}

TEST_F(LedgerTest, ARowSoOldThatAnotherExporterMayDeleteItIsNoLossAndNoLongerProven) {
  write(WriteEnd::acknowledged);
  const auto written = clock.wall();
  clock.passed += ProbeLedger::kRowAgeMax;
  read({});
  EXPECT_EQ(ledger.counts().lost, 0);
  EXPECT_GT(ledger.counts().checked_from, written);
}

TEST(JudgeWrite, OnlyAClearNoIsARefusal) {
  const auto end = [](const char* text) { return judge_write(test::sql_error(text)); };
  EXPECT_EQ(end("42P01: relation does not exist"), WriteEnd::refused);
  EXPECT_EQ(end("25006: read-only"), WriteEnd::refused);
  EXPECT_EQ(end("40001: restart transaction"), WriteEnd::refused);
  EXPECT_EQ(end("40003: result is ambiguous"), WriteEnd::ambiguous);
  EXPECT_EQ(end("57014: query execution canceled due to statement timeout"), WriteEnd::ambiguous);
  EXPECT_EQ(end("58C00: lost quorum"), WriteEnd::ambiguous);
  EXPECT_EQ(end("57P01: server is shutting down"), WriteEnd::ambiguous);
  EXPECT_EQ(end("XX000: internal"), WriteEnd::ambiguous);
  EXPECT_EQ(end(""), WriteEnd::ambiguous);
  EXPECT_EQ(end("XXC02: No license installed."), WriteEnd::refused);
  EXPECT_EQ(judge_write({ErrorCode::forbidden, "the user x may not"}), WriteEnd::refused);
  EXPECT_EQ(judge_write({ErrorCode::unauthorized, "no login"}), WriteEnd::ambiguous);
  EXPECT_EQ(judge_write({ErrorCode::timeout, "no answer"}), WriteEnd::ambiguous);
  EXPECT_EQ(judge_write({ErrorCode::unavailable, "the connection broke"}), WriteEnd::ambiguous);
}

/// A table that does what it says, or cheats, with writes that may land late; and the
/// truth about each write, which the ledger must find out by reading.
struct Model {
  explicit Model(std::uint32_t seed) : random(seed) {}

  bool chance(int percent) { return std::uniform_int_distribution<int>{1, 100}(random) <= percent; }

  void land_late() {
    std::erase_if(under_way, [&](const auto& late) {
      if (late.first > clock.wall()) return false;
      rows[late.second.ring][late.second.slot] = late.second.seq;
      return true;
    });
  }

  void write(const ProbeRing& owner) {
    const auto sent = ledger.begin_write(owner).value();
    auto& row = rows[owner][sent.slot];
    if (chance(outage)) {
      const auto fate = std::uniform_int_distribution<int>{0, 2}(random);
      if (fate == 0) row = sent.seq;
      const auto delay = milliseconds{std::uniform_int_distribution<int>{0, 60'000}(random)};
      if (fate == 1) under_way.emplace_back(clock.wall() + delay, sent);
      ++unanswered;
      return ledger.end_write(sent, WriteEnd::ambiguous);
    }
    if (chance(5)) {
      if (cheats && chance(30)) {
        row = sent.seq;
        phantoms.insert(sent.seq);
      }
      return ledger.end_write(sent, WriteEnd::refused);
    }
    const auto before = row;
    row = sent.seq;
    ledger.end_write(sent, WriteEnd::acknowledged);
    if (cheats && chance(2)) {
      row = before;
      losses.insert(sent.seq);
    }
  }

  void read(const ProbeRing& owner) {
    const auto begun = ledger.begin_read(owner.part);
    const auto found = rows[owner];
    if (chance(30)) write(owner);  // While the read is on its way.
    ledger.end_read(begun, rows_of_ring(owner, found));
  }

  void play(int steps) {
    for (int step = 0; step < steps; ++step) {
      clock.passed += milliseconds{250};
      if (chance(1)) outage = chance(60) ? 0 : 80;
      land_late();
      write({kOwner.node, std::uniform_int_distribution<std::size_t>{1, 3}(random)});
      if (step % 4 == 0) read({kOwner.node, static_cast<std::size_t>(1 + step % 3)});
    }
    outage = 0;
    clock.passed += seconds{200};
    land_late();
    // Without a write meanwhile, which nothing would read back.
    for (std::size_t part = 1; part <= 3; ++part) {
      const ProbeRing owner{kOwner.node, part};
      ledger.end_read(ledger.begin_read(part), rows_of_ring(owner, rows[owner]));
    }
  }

  std::mt19937 random;
  bool cheats = false;
  int outage = 0;  ///< Percent of writes that get no answer.
  probed::HandClock clock;
  ProbeLedger ledger{clock};
  std::map<ProbeRing, Found> rows;
  std::vector<std::pair<WallTime, ProbeWrite>> under_way;
  std::int64_t unanswered = 0;
  std::set<std::int64_t> losses;
  std::set<std::int64_t> phantoms;
};

TEST(LedgerModel, AnHonestDatabaseLosesNothingHoweverLateItsWritesLand) {
  std::int64_t ambiguous = 0;
  std::int64_t unwatched = 0;
  for (std::uint32_t seed = 1; seed <= 25; ++seed) {
    Model model{seed};
    model.play(1'000);
    const auto counts = model.ledger.counts();
    SCOPED_TRACE("seed " + std::to_string(seed));
    ASSERT_EQ(counts.lost, 0);
    ASSERT_EQ(counts.phantom, 0);
    ASSERT_EQ(counts.unresolved, 0);
    ASSERT_EQ(counts.landed + counts.absent, counts.ambiguous);
    unwatched += model.unanswered - counts.ambiguous;
    ambiguous += counts.ambiguous;
  }
  EXPECT_GT(ambiguous, 500);
  EXPECT_GT(unwatched, 0) << "some outage must be longer than the account";
}

TEST(LedgerModel, ACheatIsFoundOutWriteByWrite) {
  std::size_t cheated = 0;
  for (std::uint32_t seed = 1; seed <= 25; ++seed) {
    Model model{seed};
    model.cheats = true;
    model.play(1'000);
    const auto counts = model.ledger.counts();
    SCOPED_TRACE("seed " + std::to_string(seed));
    ASSERT_EQ(counts.lost, static_cast<std::int64_t>(model.losses.size()));
    ASSERT_EQ(counts.phantom, static_cast<std::int64_t>(model.phantoms.size()));
    cheated += model.losses.size() + model.phantoms.size();
  }
  EXPECT_GT(cheated, 150U);
}

}  // namespace
}  // namespace faultline::sources
