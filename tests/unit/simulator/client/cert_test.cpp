#include "simulator/client/cert.hpp"

#include <filesystem>

#include <gtest/gtest.h>

#include "simulator/client/sql_shell.hpp"
#include "simulator/pgwire/server.hpp"
#include "simulator/pgwire/tls.hpp"
#include "tests/unit/simulator/sql/sql_fake_catalog.hpp"

namespace faultline::sim::client {
namespace {

namespace fs = std::filesystem;

class Certificates : public ::testing::Test {
 protected:
  Certificates() {
    fs::remove_all(dir_);
    EXPECT_TRUE(make({"create-ca"}));
  }
  ~Certificates() override { fs::remove_all(dir_); }

  Status make(std::vector<std::string> arguments) {
    arguments.push_back("--certs-dir=" + dir_);
    arguments.push_back("--ca-key=" + dir_ + "/ca.key");
    return run_cert(arguments);
  }
  const std::string dir_ = ::testing::TempDir() + "/certificates";
};

TEST_F(Certificates, LetRootIntoASecureNodeAndKeysAreOnlyTheOwners) {
  ASSERT_TRUE(make({"create-node", "localhost", "127.0.0.1"}));
  ASSERT_TRUE(make({"create-client", "root"}));
  for (const char* key : {"ca.key", "node.key", "client.root.key"}) {
    EXPECT_EQ(fs::status(dir_ + "/" + key).permissions(), fs::perms(0600)) << key;
  }
  auto tls = pgwire::TlsContext::create(dir_);
  ASSERT_TRUE(tls) << tls.error().message;
  pgwire::ServerHooks hooks;
  hooks.tls = *tls;
  sql::FakeCatalog catalog;
  auto server = pgwire::Server::create({"127.0.0.1", 0, 5}, catalog, std::move(hooks));
  ASSERT_TRUE(server);
  SqlOptions options;
  options.port = std::to_string((*server)->port());
  options.certs_dir = dir_;
  options.statements = {"SELECT 1 AS a"};
  for (const char* host : {"127.0.0.1", "localhost"}) {
    options.host = host;
    const auto outcome = run_sql(options);
    EXPECT_EQ(outcome.error, "");
    EXPECT_EQ(outcome.out, "a\n1\n");
  }
  (*server)->stop();
}

TEST_F(Certificates, AnExistingFileIsKept) {
  ASSERT_TRUE(make({"create-client", "usr"}));
  const auto again = make({"create-client", "usr"});
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().field, dir_ + "/client.usr.key");
}

TEST_F(Certificates, AWrongCommandLineNamesWhatIsWrong) {
  EXPECT_EQ(make({"create-node"}).error().field, "cert create-node");
  EXPECT_EQ(make({"create-client", "a", "b"}).error().field, "cert create-client");
  EXPECT_EQ(make({"create-node", "a,IP:1.2.3.4"}).error().field, "a,IP:1.2.3.4");
  EXPECT_EQ(make({"create-nothing"}).error().field, "cert create-nothing");
  EXPECT_EQ(run_cert({"create-ca", "--certs-dir=x"}).error().field, "--ca-key");
  EXPECT_EQ(run_cert({"create-ca", "--what=x"}).error().field, "--what");
}

}  // namespace
}  // namespace faultline::sim::client
