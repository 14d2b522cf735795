#include "chaosd/systemd/unit_change.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/text.hpp"

namespace faultline::chaos::systemd {
namespace {

using testing::HasSubstr;

/// Returns the settings or the refusal for a usual unit, of which `lines` say something else.
std::string change(FaultKind kind, const std::string& lines,
                   std::map<std::string, std::int64_t> numbers = {},
                   const std::string& peer = "address=10.0.0.2\naddress=172.17.0.1") {
  const UnitFacts facts{
      "crdb.service",
      Reply::of(lines + "\nLoadState=loaded\nUnitFileState=enabled\nCPUQuotaPerSecUSec=infinity\n"
                        "MemoryCurrent=1048576\nstore=/data\ndisk=/dev/sdb\nsystem_disk=/dev/sda1"),
      Reply::of("cpus=2\nmemory=1073741824\naddress=10.0.0.1\naddress=172.17.0.1\ncontroller=io"),
      {{"db2", Reply::of(peer)}}};
  FaultParams params;
  params.numbers = std::move(numbers);
  const auto settings = settings_for(kind, params, facts);
  return settings ? listed(*settings) : "refused: " + settings.error().message;
}

TEST(UnitChange, AUnitThatWouldNotComeBackIsNotStopped) {
  EXPECT_EQ(change(FaultKind::kill, ""), "");
  EXPECT_THAT(change(FaultKind::kill, "UnitFileState=transient"), HasSubstr("would be gone"));
  EXPECT_THAT(change(FaultKind::stop, "LoadState=masked"), HasSubstr("is masked"));
  EXPECT_THAT(change(FaultKind::stop, "dependent=app.service"),
              HasSubstr("would stop app.service"));
  EXPECT_THAT(change(FaultKind::stop, "UnitFileState=disabled"), HasSubstr("systemctl enable"));
  EXPECT_EQ(change(FaultKind::pause, "UnitFileState=disabled"), "");
}

TEST(UnitChange, OnlyAddressesOfOtherMachinesAreDenied) {
  EXPECT_EQ(change(FaultKind::net_isolate, ""), "IPAddressDeny=10.0.0.2");
  EXPECT_THAT(
      change(FaultKind::net_isolate, "", {}, "address=10.0.0.1\naddress=127.0.1.1\naddress=any"),
      HasSubstr("db2 is on the same machine"));
  EXPECT_THAT(change(FaultKind::net_isolate, "NeedDaemonReload=yes"), HasSubstr("has changed"));
}

TEST(UnitChange, ALimitIsNeverRaised) {
  EXPECT_EQ(change(FaultKind::cpu_throttle, "", {{"percent", 50}}), "CPUQuota=50%");
  for (const char* own : {"CPUQuotaPerSecUSec=200ms", "CPUQuotaPerSecUSec=1.500000s"})
    EXPECT_THAT(change(FaultKind::cpu_throttle, own, {{"percent", 150}}),
                HasSubstr("lower percent"));
  EXPECT_EQ(change(FaultKind::memory_pressure, "", {{"headroom_mb", 9}}),
            "MemoryMax=10485760 and MemorySwapMax=0");
  EXPECT_THAT(change(FaultKind::memory_pressure, "MemoryMax=2097152", {{"headroom_mb", 9}}),
              HasSubstr("lower headroom_mb"));
  EXPECT_THAT(change(FaultKind::disk_slow, "IOWriteBandwidthMax=/data 1024", {{"write_kb_s", 8}}),
              HasSubstr("use a lower value"));
}

TEST(UnitChange, TheSystemsDiskIsNotSlowedToAStandstill) {
  EXPECT_EQ(change(FaultKind::disk_slow, "", {{"write_kb_s", 8}}),
            "IOWriteBandwidthMax=/data 8192");
  EXPECT_THAT(change(FaultKind::disk_slow, "disk=/dev/sda1", {{"write_kb_s", 8}}),
              HasSubstr("write_kb_s of 64 or more"));
  EXPECT_THAT(change(FaultKind::disk_slow, "disk=tmpfs", {{"write_kb_s", 8}}),
              HasSubstr("not on a disk"));
}

TEST(UnitChange, AStoreThatEndsWithTheRunIsKnown) {
  const auto survives = [](const char* flag, const char* lines) {
    return stores_of({{"cockroach", "start", flag}}, Reply::of(lines)).front().survives_stop;
  };
  EXPECT_TRUE(survives("--store=/tmp/a", "store=/tmp/a\nPrivateTmp=no"));
  EXPECT_FALSE(survives("--store=/tmp/a", "store=/tmp/a\nPrivateTmp=yes"));
  EXPECT_FALSE(survives("--store=type=mem,size=1G", ""));
}

}  // namespace
}  // namespace faultline::chaos::systemd
