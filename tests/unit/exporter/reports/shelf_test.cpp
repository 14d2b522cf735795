#include "exporter/reports/shelf.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "tests/unit/chaosd/full_disk.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"

namespace faultline::reports {
namespace {

class ShelfTest : public testing::Test {
 protected:
  static report::Report made(const std::string& id, std::int64_t started_ms) {
    report::Report report;
    report.id = id;
    report.started_at = from_ms(started_ms);
    return report;
  }
  /// Returns a replay that takes a tenth of the shelf's memory, also when it is compressed.
  static std::string large() {
    std::string bytes;
    for (std::uint32_t noise = 1; bytes.size() < Shelf::kMemoryMax / 10;)
      bytes += static_cast<char>((noise = noise * 1'664'525 + 1'013'904'223) >> 24U);
    return bytes;
  }
  [[nodiscard]] Shelf opened() const { return Shelf{folder_, make_logger("test")}; }

  chaos::TemporaryFolder parent_;
  std::string folder_ = parent_.path() + "/reports";
};

TEST_F(ShelfTest, AReportThatMetAFullDiskIsStoredLater) {
  auto shelf = opened();
  {
    const chaos::FullDisk full;
    shelf.add(made("f-1", 1'000), "a frame\n");
    EXPECT_FALSE(shelf.flush());
    EXPECT_TRUE(shelf.find("f-1"));
    EXPECT_TRUE(std::filesystem::is_empty(folder_));
  }
  EXPECT_TRUE(shelf.flush());
  EXPECT_TRUE(opened().find("f-1"));
  EXPECT_EQ(opened().replay("f-1"), "a frame\n");
  std::filesystem::resize_file(folder_ + "/1000-f-1.ndjson.gz", 20);
  EXPECT_EQ(opened().replay("f-1"), "") << "half a replay is none";
}

TEST_F(ShelfTest, ReportsThatWaitForTheDiskHaveALimitAndPushNoStoredOneOut) {
  auto shelf = opened();
  shelf.add(made("stored", 1'000));
  {
    const chaos::FullDisk full;
    for (int i = 0; i < 14; ++i) shelf.add(made("f-" + std::to_string(i), 2'000 + i), large());
  }
  EXPECT_TRUE(shelf.flush());
  EXPECT_TRUE(opened().find("stored") && opened().find("f-13") && opened().find("f-7"));
  EXPECT_FALSE(opened().find("f-0"));
}

TEST_F(ShelfTest, OnlySomeReportsStayInMemoryEachWithItsReplay) {
  Shelf shelf{"", make_logger("test")};
  for (int i = 0; i < 12; ++i) shelf.add(made("f-" + std::to_string(i), 2'000 + i), large());
  EXPECT_FALSE(shelf.find("f-0"));
  EXPECT_TRUE(shelf.find("f-11"));
  for (const auto& one : shelf.entries()) EXPECT_TRUE(shelf.replay(one.id) == large());
}

TEST_F(ShelfTest, WhatWaitsIsStoredAtTheEnd) {
  std::ofstream{folder_} << "not a folder";
  {
    auto shelf = opened();
    shelf.add(made("f-1", 1'000));
    EXPECT_FALSE(shelf.flush());
    std::filesystem::remove(folder_);
  }
  EXPECT_TRUE(opened().find("f-1"));
}

TEST_F(ShelfTest, TheLastReportStaysAfterTheClockJumpedBack) {
  Shelf shelf{"", make_logger("test")};
  for (int i = 0; i < 14; ++i) shelf.add(made("f-" + std::to_string(i), 9'000 + i), large());
  shelf.add(made("last", 1'000), large());
  EXPECT_TRUE(shelf.find("last"));
  EXPECT_TRUE(shelf.flush());
}

TEST_F(ShelfTest, AReportOfANewerVersionIsNotOverwritten) {
  std::filesystem::create_directory(folder_);
  GzipWriter writer;
  std::string newer = writer.add(R"({"v":99,"id":"f-1"})");
  newer += writer.finish();
  const std::string path = folder_ + "/1000-f-1.json.gz";
  std::ofstream{path} << newer;
  auto shelf = opened();
  shelf.add(made("f-1", 1'000));
  EXPECT_TRUE(shelf.flush());
  EXPECT_TRUE(shelf.find("f-1"));
  for (std::size_t i = 0; i < Shelf::kFilesMax; ++i) shelf.add(made(std::to_string(i), 2'000));
  EXPECT_FALSE(shelf.find("f-1"));
  EXPECT_EQ(*read_file(path), newer);
}

TEST_F(ShelfTest, ADamagedReportIsReplaced) {
  std::filesystem::create_directory(folder_);
  std::ofstream{folder_ + "/1000-f-1.json.gz"} << "not gzip";
  opened().add(made("f-1", 1'000));
  EXPECT_TRUE(opened().find("f-1"));
}

}  // namespace
}  // namespace faultline::reports
