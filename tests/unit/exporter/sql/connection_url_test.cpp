#include "exporter/sql/connection_url.hpp"

#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "exporter/config/cluster_config.hpp"

namespace faultline::exporter {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

Result<ClusterConfig> configured(const std::vector<std::string>& flags,
                                 const std::map<std::string, std::string>& variables = {}) {
  ClusterConfig cluster;
  config::Options options{"test", ""};
  add_cluster_flags(options, cluster);
  const auto outcome = options.read(flags, [&](const std::string& name) {
    return variables.contains(name) ? std::optional{variables.at(name)} : std::nullopt;
  });
  if (outcome.exit_code) return Error{ErrorCode::invalid, outcome.text};
  if (const auto status = complete(cluster, options); !status) return status.error();
  return cluster;
}

TEST(ConnectionUrl, GivesAddressesLoginAndOptions) {
  const auto url = sql::parse_connection_url(
      "postgres://m%40n:p@s,s%2F+@a,b:26258,[::1]/db?options=-c+x%3D1&application_name=shop");
  ASSERT_TRUE(url) << url.error().message;
  EXPECT_THAT(url->addresses, ElementsAre("a:26257", "b:26258", "[::1]:26257"));
  EXPECT_EQ(url->user, "m@n");
  EXPECT_EQ(url->password.reveal(), "p@s,s/+");
  EXPECT_EQ(url->options, "-c x=1");
}

TEST(ConnectionUrl, ParametersMayNameWhatStandsInFront) {
  const auto url = sql::parse_connection_url(
      "jdbc:postgresql:///cluster:system/db?host=a&port=1&user=u&password=p&ssl=true\n");
  ASSERT_TRUE(url) << url.error().message;
  EXPECT_THAT(url->addresses, ElementsAre("a:1"));
  EXPECT_EQ(url->user, "u");
  EXPECT_EQ(url->password.reveal(), "p");
  EXPECT_EQ(url->tls.at("sslmode"), "require");
  EXPECT_THAT(url->options, HasSubstr("-c cluster=system"));
}

TEST(ConnectionUrl, ItsQueryMayHaveAnAtSignAndWinsAsInLibpq) {
  const auto url =
      sql::parse_connection_url("cockroachdb://a:7?user=me@corp&password=x=+[|&host=b");
  ASSERT_TRUE(url) << url.error().message;
  EXPECT_THAT(url->addresses, ElementsAre("b:7"));
  EXPECT_EQ(url->user, "me@corp");
  EXPECT_EQ(url->password.reveal(), "x=+[|");
}

TEST(ConnectionUrl, NoPartOfAPasswordThatIsNotEscapedIsAnAddressOrInTheError) {
  for (const auto* password : {"4711/hunter2", "4711?hunter2", "4711?hunter2=x", "hunter2%"}) {
    for (const std::string flag : {"--url=", "--cockroach.sql=", "--cockroach.http="}) {
      const auto cluster = configured({flag + "postgresql://mon:" + password + "@n1/db"});
      ASSERT_FALSE(cluster) << password;
      EXPECT_THAT(cluster.error().message, Not(testing::ContainsRegex("4711|hunter2")));
    }
  }
}

TEST(ConnectionUrl, QuotesThatWereLeftAreNamedAndThePasswordIsNot) {
  for (const auto* text : {R"("postgresql://mon:hunter2@n1/db")", " 'postgres://root@n1:26257'",
                           "“postgresql://root@n1”", "'host=n1 password=hunter2'", "'n1:26257'"}) {
    for (const auto* variable : {"COCKROACH_URL", "FAULTLINE_COCKROACH_SQL"}) {
      const auto cluster = configured({}, {{variable, text}});
      ASSERT_FALSE(cluster) << text;
      EXPECT_THAT(cluster.error().message, HasSubstr("still has quotes"));
      EXPECT_THAT(cluster.error().message, Not(testing::ContainsRegex("password|hunter2")));
    }
  }
}

TEST(ConnectionUrl, OnlyAUrlThatMayHaveAPasswordIsBlamedOnIt) {
  for (const std::string text :
       {"https://n1:8080", "postgresql://root@n1:port", "postgresql://n1:1'"}) {
    EXPECT_THAT(configured({"--url=" + text}).error().message, Not(HasSubstr("password")));
  }
  EXPECT_THAT(configured({"--url=postgresql://mon:a/b@n1"}).error().message, HasSubstr("%2F"));
}

TEST(ConnectionUrl, AListMayHaveUrlsThatLogInAlike) {
  const auto cluster = configured({"--cockroach.sql=c:1,postgres://u:a,b@a,postgres://u:a,b@b"});
  ASSERT_TRUE(cluster) << cluster.error().message;
  EXPECT_THAT(cluster->sql, ElementsAre("c:1", "a:26257", "b:26257"));
  EXPECT_EQ(cluster->login.password.current().reveal(), "a,b");
  EXPECT_FALSE(configured({"--cockroach.sql=postgres://u@a,postgres://v@b"}));
}

TEST(ConnectionUrl, WithoutAnSslmodeACaIsUsedAndElseLibpqsDefault) {
  EXPECT_EQ(configured({"--url=postgres://a"})->login.sslmode(), "prefer");
  const std::string file = FAULTLINE_SOURCE_DIR "/LICENSE";
  const auto cluster = configured({"--url=postgres://a?sslrootcert=" + file});
  EXPECT_EQ(cluster->login.sslmode(), "verify-full");
  EXPECT_EQ(cluster->login.http_trust().authority, file);
  EXPECT_NE(configured({"--url=postgres://a?sslmode=verify-full"})->login.http_trust().authority,
            "");
}

TEST(ConnectionUrl, ItsPasswordGoesToNoOtherHostAndNoOtherUser) {
  const std::map<std::string, std::string> variables{{"COCKROACH_URL", "postgres://mon:p@a"}};
  const auto elsewhere = configured({"--cockroach.sql=b:1"}, variables);
  EXPECT_THAT(elsewhere->sql, ElementsAre("b:1"));
  EXPECT_EQ(elsewhere->login, sql::Login{});
  const auto other = configured({"--cockroach.user=other"}, variables);
  EXPECT_THAT(other->sql, ElementsAre("a:26257"));
  EXPECT_EQ(other->login.user, "other");
  EXPECT_TRUE(other->login.password.empty());
  EXPECT_THAT(configured({"--url=postgres://a", "--cockroach.sql=b:1"}).error().message,
              HasSubstr("use one of them"));
}

TEST(Credentials, OnlyACertificateThatWasAskedForIsShown) {
  EXPECT_EQ(sql::credentials_of({}).parameters, (sql::Parameters{{"passfile", "/dev/null/none"},
                                                                 {"password", ""},
                                                                 {"sslmode", "disable"},
                                                                 {"user", "root"}}));
  const auto given = sql::credentials_of({"ro'ot", Secret{"p"}, "/certs"}).parameters;
  EXPECT_EQ(given.at("user"), "ro'ot");
  EXPECT_EQ(given.at("password"), "p");
  EXPECT_EQ(given.at("sslmode"), "verify-full");
  EXPECT_EQ(given.at("sslrootcert"), "/certs/ca.crt");
  EXPECT_EQ(given.at("sslcert"), "/dev/null/none") << "none: not libpq's own default";
}

TEST(ConnectionKeywords, AreReadAsLibpqReadsThem) {
  const auto url = sql::parse_connection_url(
      " host = a,::1,c\tport=1,2, user=x user=m\\ n password='it\\'s a://b&%+\\\\'dbname=shop\n"
      "options='-c x=1+1' sslmode=require application_name=''\n");
  ASSERT_TRUE(url) << url.error().message;
  EXPECT_THAT(url->addresses, ElementsAre("a:1", "[::1]:2", "c:26257"));
  EXPECT_EQ(url->user, "m n");
  EXPECT_EQ(url->password.reveal(), "it's a://b&%+\\");
  EXPECT_EQ(url->database, "shop");
  EXPECT_EQ(url->options, "-c x=1+1");
  EXPECT_EQ(url->tls.at("sslmode"), "require");
}

TEST(ConnectionKeywords, KeepTheirCommasInAList) {
  const auto cluster = configured({"--cockroach.sql=c:1,host=a,b port=2 password=x,y=z,q://"});
  ASSERT_TRUE(cluster) << cluster.error().message;
  EXPECT_THAT(cluster->sql, ElementsAre("c:1", "a:2", "b:2"));
  EXPECT_EQ(cluster->login.password.current().reveal(), "x,y=z,q://");
}

TEST(ConnectionKeywords, HostaddrIsDialledUnlessTheNameIsChecked) {
  const std::string both = "--url=host=a hostaddr=192.0.2.1";
  EXPECT_THAT(configured({both})->sql, ElementsAre("192.0.2.1:26257"));
  EXPECT_THAT(configured({both + " sslmode=verify-full"})->sql, ElementsAre("a:26257"));
}

TEST(ConnectionKeywords, AMistakeIsNamedWithoutThePassword) {
  for (const auto& [text, said] :
       std::map<std::string, std::string>{{"password='hunter2", "quotes is not closed"},
                                          {"password=a hunter", "not keyword=value"},
                                          {"password=a hunter=2", "after the password is unknown"},
                                          {"hots=a password=hunter2", "hots is unknown"},
                                          {"host=a,b,c port=1,2", "one for each"},
                                          {"host=/tmp", "Unix socket"}}) {
    const auto cluster = configured({"--url=" + text});
    ASSERT_FALSE(cluster) << text;
    EXPECT_THAT(cluster.error().message, testing::AllOf(HasSubstr(said), Not(HasSubstr("hunter"))));
  }
}

TEST(ApplicationUrl, EachHostWithoutAPortGetsThatOfDrivers) {
  EXPECT_THAT(sql::parse_application_url("postgres://a,b:7,10.0.0.1.nip.io/db", "5432")->addresses,
              ElementsAre("a:5432", "b:7", "10.0.0.1.nip.io:5432"));
}

TEST(ApplicationUrl, MayNameAUnixSocket) {
  for (const char* text : {"postgresql://%2Frun%2Fpg:7/db", "postgis://me@:7/db?host=/run/pg",
                           "postgres://localhost/db?host=/run/pg&port=7", "host=/run/pg port=7"})
    EXPECT_THAT(sql::parse_application_url(text, "5432")->addresses, ElementsAre("/run/pg:7"));
}

TEST(ApplicationUrl, AMistakeIsNamedWithoutThePassword) {
  for (const auto& [text, said] :
       std::map<std::string, std::string>{{"mysql://u:hunter@a/db", "scheme mysql is not"},
                                          {"u:hunter://x@a/db", "use postgresql://"},
                                          {"postgres://u:1?hunter=2@a/db", "as %2F %3F"},
                                          {"service=shop password=hunter", "names a service"}}) {
    const auto url = sql::parse_application_url(text, "5432");
    ASSERT_FALSE(url) << text;
    EXPECT_THAT(url.error().message, testing::AllOf(HasSubstr(said), Not(HasSubstr("hunter"))));
  }
}

TEST(ApplicationUrl, OnlyTheAddressAndThePasswordChange) {
  for (const auto& [text, expected] : std::map<std::string, std::string>{
           {"postgres://a%2Db:hun@ter@a,b:7/d+b?z=A/B+c&&y&z=%2f",
            "postgres://a%2Db:new@p:1/d+b?z=A/B+c&&y&z=%2f"},
           {"postgres://a?Password=hunter&s=s\n", "postgres://p:1?Password=new&s=s"},
           {"postgres://a/db", "postgres://me:new@p:1/db"},
           {"postgres:///db?sslcrl=&host=/run&user=u&port=7",
            "postgres://p:1/db?host=p&user=u&port=1&password=new"},
           {"jdbc:postgresql://a/db?user=u&password=hunter",
            "jdbc:postgresql://p:1/db?user=u&password=new"},
           {"jdbc:postgresql://u:hunter@a/db", "jdbc:postgresql://p:1/db?password=new&user=me"},
           {"user=u  password = 'hun ter' TimeZone=A/B host=a",
            "user=u  password = new TimeZone=A/B host=p port=1"}}) {
    EXPECT_TRUE(sql::parse_application_url(text, "5432")) << text;
    EXPECT_EQ(
        sql::redirected_url(text, {{"p:1"}, "me", Secret{"new"}, {}, {}, {}}, {{"sslcrl", {}}}),
        expected);
  }
}

}  // namespace
}  // namespace faultline::exporter
