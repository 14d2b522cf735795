#include "common/net/http_service.hpp"

#include <string>

#include <gtest/gtest.h>

#include "tests/unit/common/base/renewed_folder.hpp"

namespace faultline::net {
namespace {

TEST(SystemCaFile, IsWhereTheDistributionKeepsIt) {
  for (const std::string place :
       {"etc/ssl/certs/ca-certificates.crt", "etc/pki/tls/certs/ca-bundle.crt",
        "etc/ssl/ca-bundle.pem", "etc/ssl/cert.pem"}) {
    testing_files::RenewedFolder root;
    const auto file = root.write("./" + place, "certificates");
    EXPECT_EQ(find_system_ca_file(root.path(".")), file);
  }
}

TEST(SystemCaFile, IsDebiansWhereThereIsNone) {
  EXPECT_EQ(find_system_ca_file("/dev/null"), "/dev/null/etc/ssl/certs/ca-certificates.crt");
}

}  // namespace
}  // namespace faultline::net
