#include "common/base/renewed.hpp"

#include <array>
#include <filesystem>
#include <fstream>
#include <thread>

#include <gtest/gtest.h>

#include <unistd.h>

#include "common/base/files.hpp"
#include "tests/unit/common/base/renewed_folder.hpp"

namespace faultline {
namespace {

class RenewedFile : public ::testing::Test {
 protected:
  static RenewedSecret secret_in(const std::string& path) {
    return RenewedSecret::from_file("token-file", path).value();
  }
  testing_files::RenewedFolder folder_;
};

TEST_F(RenewedFile, IsTakenWhenWrittenInPlaceOrRenamedOver) {
  const auto path = folder_.write("token", "one\r\nrest");
  const auto secret = secret_in(path);
  EXPECT_EQ(secret.current().reveal(), "one");
  folder_.write("token", "two\r\nrest");
  EXPECT_EQ(secret.current().reveal(), "two");
  std::filesystem::rename(folder_.write("next", "three"), path);
  EXPECT_EQ(secret.current().reveal(), "three");
}

TEST_F(RenewedFile, IsTakenWhenKubernetesSwapsTheLinkToItsFolder) {
  folder_.write("..1/token", "one");
  folder_.write("..2/token", "two");
  std::filesystem::create_symlink("..1", folder_.path("..data"));
  std::filesystem::create_symlink("..data/token", folder_.path("token"));
  const auto secret = secret_in(folder_.path("token"));
  std::filesystem::create_symlink("..2", folder_.path("..data_tmp"));
  std::filesystem::rename(folder_.path("..data_tmp"), folder_.path("..data"));
  EXPECT_EQ(secret.current().reveal(), "two");
}

TEST_F(RenewedFile, KeepsItsValueWhileTheFileIsMissingOrEmpty) {
  const auto secret = secret_in(folder_.write("token", "one"));
  std::filesystem::remove(folder_.path("token"));
  EXPECT_EQ(secret.current().reveal(), "one");
  folder_.write("token", "");
  EXPECT_EQ(secret.current().reveal(), "one");
  folder_.write("token", "two");
  EXPECT_EQ(secret.current().reveal(), "two");
}

TEST_F(RenewedFile, IsNotTakenJustAfterAWrite) {
  const auto secret = secret_in(folder_.write("token", "whole"));
  const auto before = std::chrono::steady_clock::now();
  std::ofstream{folder_.path("token")} << "ha";
  const auto seen = secret.current().reveal();
  const bool had_time = std::chrono::steady_clock::now() - before >= kFileSettles / 2;
  EXPECT_TRUE(seen == "whole" || had_time) << seen;
}

TEST_F(RenewedFile, OfSeveralIsTakenWhenTheyFitTogetherAndReadOnlyWhenOneChanged) {
  const auto key = folder_.write("key", "1");
  const auto certificate = folder_.write("certificate", "1");
  int loads = 0;
  const auto pair = Renewed<std::string>::create({key, certificate}, [&]() -> Result<std::string> {
    ++loads;
    if (*read_file(key) == *read_file(certificate)) return read_file(key);
    return Error{ErrorCode::invalid, "the key is of another certificate"};
  });
  EXPECT_EQ(pair->current(), pair->current());
  EXPECT_EQ(loads, 1);
  folder_.write("certificate", "2");
  EXPECT_EQ(*pair->current(), "1");
  folder_.write("key", "2");
  EXPECT_EQ(*pair->current(), "2");
}

TEST_F(RenewedFile, ThatAnotherNamesIsWatchedToo) {
  const auto index = folder_.write("index", folder_.write("a", "a1"));
  const auto named = Renewed<std::string>::create([&](const WatchFile& watch) {
    watch(index);
    watch(*read_file(index));
    return read_file(*read_file(index));
  });
  folder_.write("index", folder_.write("b", "b1"));
  EXPECT_EQ(*named->current(), "b1");
  folder_.write("b", "b2");
  EXPECT_EQ(*named->current(), "b2");
}

TEST_F(RenewedFile, ThatIsAPipeIsReadOnce) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  ASSERT_EQ(::write(ends[1], "piped\n", 6), 6);
  ::close(ends[1]);
  const auto secret = secret_in("/dev/fd/" + std::to_string(ends[0]));
  EXPECT_EQ(secret.current().reveal(), "piped");
  ::close(ends[0]);
  EXPECT_EQ(secret.current().reveal(), "piped");
}

TEST_F(RenewedFile, GivesWholeValuesToSeveralThreads) {
  const auto secret = secret_in(folder_.write("token", "value-0"));
  {
    const auto read = [&](const std::stop_token& stop) {
      while (!stop.stop_requested()) EXPECT_EQ(secret.current().reveal().size(), 7U);
    };
    const std::jthread one{read};
    const std::jthread other{read};
    for (int i = 1; i <= 9; ++i) {
      std::filesystem::rename(folder_.write("next", "value-" + std::to_string(i)),
                              folder_.path("token"));
    }
  }
  EXPECT_EQ(secret.current().reveal(), "value-9");
}

TEST_F(RenewedFile, ThatIsMissingAtTheStartIsNamedWithItsFlag) {
  const auto secret = RenewedSecret::from_file("token-file", "/nowhere");
  ASSERT_FALSE(secret);
  EXPECT_EQ(secret.error().message,
            "--token-file: /nowhere cannot be read: No such file or directory");
}

}  // namespace
}  // namespace faultline
