#include <fstream>

#include <gmock/gmock.h>

#include "common/base/files.hpp"
#include "common/kubernetes/login.hpp"
#include "tests/unit/chaosd/temporary_folder.hpp"
#include "tests/unit/common/net/tls_peer.hpp"

namespace faultline::kube {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// A kubeconfig in a folder of its own, with a CA beside it.
class Kubeconfig : public testing::Test {
 protected:
  Kubeconfig() { ca_.write_certificate(in_folder("ca.crt")); }

  Result<Login> read(const std::string& cluster, const std::string& user,
                     const std::string& context = "") {
    const std::string path = write("config", R"(
current-context: chosen
contexts:
- {name: other, context: {cluster: none, user: none}}
- {name: chosen, context: {cluster: c, user: u)" +
                                                 context + R"(}}
clusters: [{name: c, cluster: {)" + cluster + R"(}}]
users:
- name: u
  user:
)" + user);
    return read_login(path, watch_);
  }
  [[nodiscard]] std::string in_folder(const std::string& name) const {
    return folder_.path() + "/" + name;
  }
  std::string write(const std::string& name, const std::string& text) {
    std::ofstream{in_folder(name)} << text;
    return in_folder(name);
  }
  std::string complaint(const std::string& cluster, const std::string& user) {
    const auto login = read(cluster, user);
    return login ? "" : login.error().message;
  }

  std::vector<std::string> watched_;
  const WatchFile watch_ = [this](const std::string& path) { watched_.push_back(path); };
  chaos::TemporaryFolder folder_;
  test::Identity ca_;
  const std::string https_ = "server: 'https://10.0.0.1:6443', certificate-authority: ca.crt";
};

TEST_F(Kubeconfig, FilesAreFoundBesideItAndReadAgainWhenTheyChange) {
  write("token", "\n secret \n");
  const auto login = read(https_, "    tokenFile: token", ", namespace: crdb");
  ASSERT_TRUE(login) << login.error().message;
  EXPECT_EQ(login->endpoint, "10.0.0.1:6443");
  EXPECT_EQ(login->token, "secret");
  EXPECT_EQ(login->space, "crdb");
  EXPECT_THAT(watched_, ElementsAre(in_folder("config"), in_folder("token"), in_folder("ca.crt")));
}

TEST_F(Kubeconfig, ACertificateWithinItMayHaveLineBreaks) {
  const std::string pem = *read_file(in_folder("ca.crt"));
  std::string encoded(pem.size() * 2, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(encoded.data()),
                                   reinterpret_cast<const unsigned char*>(pem.data()),
                                   static_cast<int>(pem.size()));
  encoded.resize(static_cast<std::size_t>(size));
  encoded.insert(76, "\\n");
  const auto login =
      read("server: 'https://[::1]/k8s/', certificate-authority-data: \"" + encoded + "\"",
           "    token: secret");
  ASSERT_TRUE(login) << login.error().message;
  EXPECT_EQ(login->endpoint, "[::1]:443");
  EXPECT_EQ(login->path, "/k8s");
}

TEST_F(Kubeconfig, FieldsWithoutAValueAreNone) {
  const auto login = read(https_ + ", proxy-url: '', tls-server-name: null",
                          "    {token: secret, exec: null, username: '', as: ''}");
  EXPECT_TRUE(login) << login.error().message;
}

TEST_F(Kubeconfig, WhatWouldMakeUsSomeoneElseIsRefused) {
  EXPECT_THAT(complaint(https_, "    {token: secret, as: admin}"),
              HasSubstr("acts as another one"));
  EXPECT_THAT(complaint(https_, "    {exec: {command: aws}}"),
              HasSubstr("which Faultline does not run"));
  EXPECT_THAT(complaint(https_, "    {token: \"secret\\r\\nHost: x\"}"), HasSubstr("a line break"));
}

TEST_F(Kubeconfig, TwoUsersOfOneNameAreRefused) {
  EXPECT_THAT(complaint(https_, "    token: one\n- name: u\n  user: {token: two}"),
              HasSubstr("twice"));
}

TEST_F(Kubeconfig, APodHasAnAccount) {
  write("token", "secret");
  write("namespace", "crdb");
  const auto login = read_service_account(folder_.path(), "fd00::1", "443", watch_);
  ASSERT_TRUE(login) << login.error().message;
  EXPECT_EQ(login->endpoint, "[fd00::1]:443");
  EXPECT_EQ(login->token + " " + login->space, "secret crdb");
  write("token", "");
  EXPECT_FALSE(read_service_account(folder_.path(), "fd00::1", "443", watch_));
}

}  // namespace
}  // namespace faultline::kube
