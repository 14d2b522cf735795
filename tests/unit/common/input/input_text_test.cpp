#include <cstdlib>
#include <string>

#include <gmock/gmock.h>

#include "common/base/printable.hpp"
#include "common/base/renewed.hpp"
#include "common/input/text.hpp"
#include "tests/unit/common/base/renewed_folder.hpp"

namespace faultline::input {
namespace {

using testing::HasSubstr;

class SavedSecret : public testing::Test {
 protected:
  /// Or why it is refused.
  std::string secret_of(const std::string& flag, const std::string& bytes) {
    const auto secret = RenewedSecret::from_file(flag, folder_.write("secret", bytes));
    return secret ? secret->current().reveal() : secret.error().message;
  }

  testing_files::RenewedFolder folder_;
};

TEST_F(SavedSecret, IsTheSameHoweverItWasSaved) {
  for (const std::string& bytes :
       {std::string{"sésame"}, std::string{"\uFEFFsésame\r\n"}, std::string{"sésame \t\r\n\r\n"},
        std::string{"sésame\u00A0\u200B\n"}, std::string{"\n \nsésame\rnotes"},
        std::string{"\u200Bsésame"}}) {
    EXPECT_EQ(secret_of("token-file", bytes), "sésame");
    EXPECT_EQ(secret_of("password-file", bytes), "sésame");
  }
}

TEST_F(SavedSecret, APasswordKeepsItsSpaces) {
  EXPECT_EQ(secret_of("password-file", " open  sésame\n"), " open  sésame");
}

TEST_F(SavedSecret, ATokenIsOneWord) {
  EXPECT_EQ(secret_of("chaosd.token-file", "  hunter2\n"), "hunter2");
  EXPECT_THAT(secret_of("token-file", "operator hunter2\n"),
              testing::AllOf(HasSubstr("token and nothing else"), Not(HasSubstr("hunter2"))));
}

TEST_F(SavedSecret, WhatHasNoneIsRefused) {
  EXPECT_THAT(secret_of("password-file", "\uFEFF \r\n"), HasSubstr("is empty"));
}

TEST(TextFile, IsReadUpToTheLimitAndNoFurther) {
  testing_files::RenewedFolder folder;
  EXPECT_TRUE(read_text_file(folder.write("full", std::string(kFileBytesMax, 'a'))));
  EXPECT_FALSE(read_text_file(folder.write("over", std::string(kFileBytesMax + 1, 'a'))));
  EXPECT_THAT(read_text_file("/dev/zero").error().message, HasSubstr("a file's size, 1 MiB"));
  EXPECT_THAT(read_text_file(folder.path("")).error().message, HasSubstr("is a folder"));
}

TEST(TextFile, ThatIsNotUtf8IsRefusedWithItsLine) {
  testing_files::RenewedFolder folder;
  const auto refusal = [&](const std::string& bytes) {
    const auto text = read_text_file(folder.write("file", bytes));
    return text ? "" : text.error().message;
  };
  EXPECT_EQ(refusal("a\r\nb\rZ\xFCrich\n"), "is not UTF-8 text in line 3; save it as UTF-8");
  EXPECT_THAT(refusal({"\xFF\xFEk\0", 4}), HasSubstr("not UTF-8 text in line 1"));
  EXPECT_THAT(refusal({"k\0\n\0", 4}), HasSubstr("not UTF-8 text in line 1"));
}

TEST(BlanksAfterText, AreRemovedAndBytesOfAnotherEncodingStay) {
  EXPECT_EQ(without_blanks_after("a b\u00E0 \u00A0\u3000\t"), "a b\u00E0");
  EXPECT_EQ(without_blanks_after("a \xA0 "), "a \xA0");
  EXPECT_EQ(without_blanks_after("\x80"), "\x80");
  EXPECT_EQ(without_blanks_after("\u00A0 "), "");
}

TEST(WrittenPath, StartsAtTheFolderOrAtHome) {
  EXPECT_EQ(path_from("/etc", "a/b"), "/etc/a/b");
  EXPECT_EQ(path_from("/etc", "/a"), "/a");
  EXPECT_EQ(path_from("", ""), "");
  const char* const home = std::getenv("HOME");
  EXPECT_EQ(path_from("/etc", "~/a"), home == nullptr ? "/etc/~/a" : std::string{home} + "/a");
}

TEST(Printable, SpellsOutWhatWouldSteerATerminal) {
  const auto shown = printable("a\x1b[31m\r\n\t\x7f\xC2\x9B\xE2\x80\xAE\xE2\x80\xAC\x9b");
  EXPECT_EQ(shown, "a\\u001b[31m\\r\\n\\t\\u007f\\u009b\\u202e\\u202c\uFFFD");
  EXPECT_EQ(printable(shown), shown);
  EXPECT_EQ(printable("Zürich 東京 💥 a\\b"), "Zürich 東京 💥 a\\b");
}

}  // namespace
}  // namespace faultline::input
