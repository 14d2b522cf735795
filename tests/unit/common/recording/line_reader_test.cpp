#include "common/recording/line_reader.hpp"

#include <array>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <unistd.h>

#include "common/base/gzip.hpp"
#include "common/recording/recording.hpp"
#include "tests/unit/common/base/renewed_folder.hpp"

namespace faultline::recording {
namespace {

using testing::ElementsAre;

/// The lines, then "whole", "cut off" or the error.
std::vector<std::string> everything_in(const LineReader& reader) {
  std::vector<std::string> all;
  const auto ending = reader.each([&](std::string_view line) { all.emplace_back(line); });
  all.push_back(!ending ? ending.error().message : ending->whole ? "whole" : "cut off");
  return all;
}

std::string packed_whole(std::string_view text) {
  GzipWriter writer{1};
  const auto start = writer.add(text);
  return start + writer.finish();
}

TEST(LineReader, RefusesARecordingThatIsNotUtf8) {
  const auto read = LineReader::of({"\xFF\xFE[\0]\0", 6}).each([](std::string_view) {});
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().message, "is not UTF-8 text in line 1; save it as UTF-8");
}

TEST(LineReader, GivesTheSameLinesHoweverTheyWereSaved) {
  const std::string windows = "\uFEFF[\"💥\"]\r\n \r\n[2]\r\n\r\n";
  testing_files::RenewedFolder folder;
  for (const std::string& bytes :
       {std::string{"[\"💥\"]\n[2]"}, windows, std::string{"[\"💥\"]\r[2]\r"}, packed_whole(windows),
        packed_whole("[\"💥\"]\n") + packed_whole("[2]\n")}) {
    const auto expected = ElementsAre("[\"💥\"]", "[2]", "whole");
    EXPECT_THAT(everything_in(LineReader::of(bytes)), expected);
    EXPECT_THAT(everything_in(LineReader::open(folder.write("a", bytes)).value()), expected);
  }
}

TEST(LineReader, ReadsAPipeTwice) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  const Descriptor from{ends[0]};
  ASSERT_EQ(::write(Descriptor{ends[1]}.get(), "[1]\n", 4), 4);
  const auto reader = LineReader::open("/dev/fd/" + std::to_string(from.get())).value();
  EXPECT_THAT(everything_in(reader), ElementsAre("[1]", "whole"));
  EXPECT_THAT(everything_in(reader), ElementsAre("[1]", "whole"));
}

TEST(LineReader, SaysWhatIsCutOff) {
  EXPECT_THAT(everything_in(LineReader::of("[1]\n[2")), ElementsAre("[1]", "[2", "cut off"));
  const auto packed = packed_whole("[1]\n");
  EXPECT_THAT(everything_in(LineReader::of(packed.substr(0, packed.size() - 3))),
              ElementsAre("[1]", "cut off"));
}

TEST(LineReader, StopsAtALineAboveTheLimit) {
  const auto mebibyte = packed_whole(std::string(1U << 20U, 'x'));
  std::string bytes = packed_whole("[1]\n");
  for (int i = 0; i < 1000; ++i) bytes += mebibyte;
  EXPECT_THAT(everything_in(LineReader::of(bytes)),
              ElementsAre("[1]", "line 2 is longer than the limit on a recording's line, 64 MiB"));
}

TEST(LineReader, GivesUpOnAForeignFileAfterItsFirstMebibyte) {
  const std::string item = R"({"boot":")" + std::string(1013, 'x') + "\"}";  // Of 1 KiB.
  for (const char* between : {"\n", ","}) {
    std::string text;
    for (int i = 0; i < 3000; ++i) text += item + between;
    const auto read = everything_in(LineReader::of(text));
    EXPECT_LE(read.size(), 1025U);
    EXPECT_THAT(read.back(), testing::StartsWith("is not a Faultline recording"));
    text.insert(0, "{\"boot\":\"b\",\"seq\":1}\n");
    EXPECT_EQ(everything_in(LineReader::of(text)).back(), "whole") << "later lines are damage";
  }
}

TEST(LineReader, StopsAtANewerVersion) {
  const auto newer =
      "this recording has version 12, and this program reads version 1; update faultline";
  EXPECT_THAT(everything_in(LineReader::of("{\"v\":1}\n{\"a\":{\"v\":2}}\n{\"v\" : 12}\n{}\n")),
              ElementsAre("{\"v\":1}", "{\"a\":{\"v\":2}}", newer));
  EXPECT_EQ(Replay{}.feed(R"({"v":12,"type":"event","event":{}})").error().message, newer);
}

TEST(LineReader, FindsAWordThatSpansTwoPieces) {
  const auto text = std::string((16U << 10U) - 2, ' ') + "word";
  EXPECT_TRUE(LineReader::of(text).may_contain("word"));
  EXPECT_TRUE(LineReader::of(packed_whole(text)).may_contain("word"));
  EXPECT_FALSE(LineReader::of(text).may_contain("words"));
}

TEST(LineReader, TellsADocumentFromARecording) {
  EXPECT_EQ(LineReader::of("\uFEFF{\r\n  \"a\": 1\r\n}").document(), "{\n\"a\": 1\n}\n");
  EXPECT_EQ(LineReader::of("{\"a\":1}\n{\"a\":2}\n").document(), std::nullopt);
}

TEST(GzipReader, FindsTheStreamAfterADamagedOneInPiecesOfAnySize) {
  GzipWriter killed;
  std::string bytes = killed.add("one\ntw");
  bytes += killed.flush() + packed_whole("three\n");
  for (std::size_t size = 1; size <= bytes.size(); ++size) {
    GzipReader reader;
    std::string text;
    for (std::size_t at = 0; at < bytes.size(); at += size) {
      reader.add(bytes.substr(at, size),
                 [&](std::string_view more) { return !(text += more).empty(); });
    }
    EXPECT_EQ(text, "one\ntw\nthree\n") << size;
    EXPECT_TRUE(reader.is_damaged());
  }
  EXPECT_FALSE(gunzip(bytes.substr(0, 14), 100).damaged) << "cut off is not damaged";
}

}  // namespace
}  // namespace faultline::recording
