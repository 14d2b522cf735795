#include "chaosd/store/audit.hpp"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "common/metrics/registry.hpp"
#include "tests/unit/chaosd/chaosd_under_test.hpp"
#include "tests/unit/chaosd/full_disk.hpp"

namespace faultline::chaos {
namespace {

AuditEntry entry_of(int status) {
  return {from_ms(1000), "operator", "127.0.0.1", "POST", "/api/chaos/v1/heal", status, "said"};
}

double failures() { return metrics::counter("faultline_chaosd_audit_failures_total").Value(); }

class AuditLog : public ::testing::Test {
 protected:
  [[nodiscard]] std::string path() const { return folder.path() + "/audit.jsonl"; }
  static constexpr std::int64_t kBytesMax = 100'000;
  [[nodiscard]] Audit open() const {
    return Audit{folder.path(), silent_logger(), kBytesMax, kIoWaitMax};
  }

  TemporaryFolder folder;
};

TEST_F(AuditLog, PagesBackwardsFromTheNewestEntry) {
  Audit audit = open();
  for (int status = 200; status < 210; ++status) audit.append(entry_of(status));
  const auto newest = audit.last(3);
  ASSERT_EQ(newest.size(), 3U);
  EXPECT_EQ(newest[0].status, 209);
  EXPECT_EQ(newest[2].status, 207);
  const auto page = audit.last(3, 8);
  ASSERT_EQ(page.size(), 3U);
  EXPECT_EQ(page[0].seq, 7);
  EXPECT_EQ(page[2].seq, 5);
}

TEST_F(AuditLog, CountsAnEntryThatCannotBeWritten) {
  Audit audit = open();
  audit.append(entry_of(200));
  {
    const FullDisk full;
    audit.append(entry_of(201));
  }
  audit.append(entry_of(202));
  EXPECT_EQ(failures(), 1);
}

TEST_F(AuditLog, ContinuesAfterARestartWithoutALineThatACrashCutShort) {
  open().append(entry_of(202));
  std::ofstream{path(), std::ios::app} << R"({"seq":2,"at)";
  open().append(entry_of(203));
  const Audit audit = open();
  const auto last = audit.last(10);
  ASSERT_EQ(last.size(), 2U);
  EXPECT_EQ(last[0].status, 203);
  EXPECT_EQ(last[0].seq, 2);
  EXPECT_EQ(last[1].path, "/api/chaos/v1/heal");
}

TEST_F(AuditLog, ReadsTheHashedLinesOfEarlierVersions) {
  std::ofstream{path()} << R"({"seq":7,"prev":"5feceb66","at_ms":1000,"role":"admin",)"
                        << R"("remote":"::1","method":"PUT","path":"/x","status":200,)"
                        << R"("outcome":"said","request_id":"r-1"})"
                        << "\n";
  Audit audit = open();
  audit.append(entry_of(202));
  const auto last = audit.last(10);
  ASSERT_EQ(last.size(), 2U);
  EXPECT_EQ(last[0].seq, 8);
  EXPECT_EQ(last[1].request_id, "r-1");
}

TEST_F(AuditLog, ARotatedFileIsKeptAndTheNumbersContinue) {
  AuditEntry large = entry_of(401);
  large.outcome = std::string(kBytesMax / 2, 'x');
  {
    Audit audit = open();
    for (int i = 0; i < 12; ++i) audit.append(large);
    EXPECT_EQ(failures(), 0);
  }
  EXPECT_TRUE(std::filesystem::exists(path() + ".4"));
  EXPECT_FALSE(std::filesystem::exists(path() + ".5")) << "refused calls cannot fill the disk";
  EXPECT_LE(std::filesystem::file_size(path()), static_cast<std::uintmax_t>(kBytesMax));
  std::filesystem::remove(path());  // As after a restart between rotation and the next entry.
  EXPECT_EQ(open().newest_seq(), 11);
}

std::int64_t bytes_read_by_this_thread() {
  std::string name;
  std::int64_t bytes = -1;
  std::ifstream{"/proc/thread-self/io"} >> name >> bytes;
  return bytes;
}

TEST_F(AuditLog, AStartReadsOnlyTheEndAndOlderEntriesComeWhenTheyAreAskedFor) {
  AuditEntry entry = entry_of(401);
  entry.path = std::string(500, 'x');
  for (const auto& [file, count] : {std::pair{path() + ".1", 700}, {path(), 600}}) {
    std::ofstream out{file};
    for (int i = 0; i < count; ++i) {
      entry.seq += 1;
      out << wire::dump(wire::to_json(entry)) << '\n';
    }
  }
  std::ofstream{path(), std::ios::app} << R"({"seq":1301,"at)";
  const auto before = bytes_read_by_this_thread();
  Audit audit{folder.path(), silent_logger()};
  EXPECT_LT(bytes_read_by_this_thread() - before, 50'000);
  audit.append(entry_of(202));
  const auto all = audit.last(5000);
  ASSERT_EQ(all.size(), Audit::kEntriesKept);
  for (std::size_t i = 0; i < all.size(); ++i) ASSERT_EQ(all[i].seq, 1301 - static_cast<int>(i));
  EXPECT_EQ(open().newest_seq(), 1301);
}

TEST_F(AuditLog, AFullDiskIsCountedAndTheNextEntryIsWritten) {
  Audit audit = open();
  {
    const FullDisk full;
    audit.append(entry_of(209));
  }
  EXPECT_EQ(failures(), 1);
  audit.append(entry_of(210));
  EXPECT_EQ(failures(), 1);
  EXPECT_EQ(open().last(10).size(), 1U);
}

}  // namespace
}  // namespace faultline::chaos
