#include "cli/containers/helper_image.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(HelperImage, LibrariesGoWhereTheLoaderLooksAndTheLoaderKeepsItsName) {
  const std::string common =
      "\tlinux-vdso.so.1 (0x00007ffd)\n\tlibc.so.6 => /my files/lib/libc.so.6 (0x00007f)\n";
  const auto libc = Pair("/usr/lib/libc.so.6", "/my files/lib/libc.so.6");
  EXPECT_THAT(libraries_in(common + "\t/lib64/ld.so (0x7f)\n").value(),
              ElementsAre(Pair("/lib64/ld.so", "/lib64/ld.so"), libc));
  EXPECT_THAT(libraries_in(common + "\t/lib64/ld.so => /my files/ld.so (0x7f)\n").value(),
              ElementsAre(Pair("/lib64/ld.so", "/my files/ld.so"), libc));
  EXPECT_EQ(libraries_in("\tlibnl-3.so.200 => not found\n").error().message,
            "faultline-nethold needs libnl-3.so.200; install it");
}

TEST(HelperImage, AProgramForAnotherArchitectureThanTheEnginesIsRefused) {
  constexpr std::size_t kMachineAt = 18;  // In the header of an ELF file.
  std::string elf(64, '\0');
  elf[kMachineAt] = '\x3e';
  EXPECT_TRUE(check_architecture(elf, "amd64"));
  EXPECT_TRUE(check_architecture(elf, ""));
  EXPECT_THAT(check_architecture(elf, "arm64").error().message,
              testing::HasSubstr("is for amd64, but the Docker Engine runs on arm64"));
  elf[kMachineAt] = '\xb7';
  EXPECT_TRUE(check_architecture(elf, "arm64"));
  EXPECT_FALSE(check_architecture(elf, "amd64"));
}

TEST(HelperImage, AnArchiveHasEachFolderOnceAndWholeBlocks) {
  const auto archive = tar_of({{"/lib/a", "x"}, {"/lib/b", std::string(512, 'y')}}).value();
  EXPECT_EQ(archive.size(), 512U * (1 + 2 + 2 + 2));
  EXPECT_STREQ(archive.c_str(), "lib/");
  EXPECT_FALSE(tar_of({{"/" + std::string(100, 'a'), ""}}));
}

}  // namespace
}  // namespace faultline::cli
