// Tests the URLs of --connect.
#include "harness/record/logins/store_url.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"
#include "harness/base/suggest.h"

namespace cleave {
namespace {

TEST(StoreUrls, EachHostIsAServerAndSharesTheLogin) {
  EXPECT_EQ(PublicStoreUrls("postgresql://me:a,b@c@db1,[::1]:5433/x?sslmode=require"),
            "postgresql://me@db1/x?sslmode=require,postgresql://me@[::1]:5433/x?sslmode=require");
  EXPECT_EQ(PublicStoreUrls("a:1,b:2"), "a:1,b:2");
  const auto urls = ParseStoreUrls("https://me:p%2Fw@a,https://b?cacert=/ca,http://c");
  ASSERT_EQ(urls.size(), 3U);
  EXPECT_EQ(urls[0].Parameter("cacert"), "/ca");
  EXPECT_EQ(urls[1].password, "p/w");
  EXPECT_EQ(urls[2].password, "") << "it must not travel without TLS";
}

TEST(StoreUrls, ThePublicFormHasNoSecretAndKeepsTheNamesOfFiles) {
  EXPECT_EQ(PublicStoreUrls("redis://:x@a/2"), "redis://a/2");
  EXPECT_EQ(PublicStoreUrls("s:///d?password=x&sslpassword=y&ssl-key=/k&passfile=/p&token=z"),
            "s:///d?passfile=/p&ssl-key=/k");
}

TEST(StoreUrls, PastedStringsAreReadAndLoseTheirPassword) {
  const char* const rows[][3] = {
      {"host=a port=7 dbname=d user=me password=pw", "postgresql://me@a:7/d", "pw"},
      {R"( password = 'p w\'\\' host = ::1 sslmode=require)", "postgresql://[::1]?sslmode=require",
       R"(p w'\)"},
      {"host=a,b port=7 password=x;y&z", "postgresql://a:7,postgresql://b:7", "x;y&z"},
      {"host=a,b port=7,8 password=p", "postgresql://a:7,postgresql://b:8", "p"},
      {"host=/run/pg dbname=d", "postgresql://%2Frun%2Fpg/d", ""},
      {"pgsql:host=a;dbname=d;user=me;password=pw", "postgresql://me@a/d", "pw"},
      {"jdbc:postgresql://a,b/d?user=me&password=p@/+%2B",
       "jdbc:postgresql://a/d?user=me,jdbc:postgresql://b/d?user=me", "p@/ +"},
      {"jdbc:mariadb:sequential://a/d?password=p+w&", "jdbc:mariadb:sequential://a/d", "p+w"},
      {"jdbc:postgresql:d?ssl", "jdbc:postgresql://localhost/d?ssl=true", ""},
      {"me:p@/?%41:w@tcp(a:7)/d?tls=true", "mysql://me@a:7/d?tls=true", "p@/?%41:w"},
      {"mysql://me:pw@unix(/run/my)/d", "mysql://me@/d?socket=/run/my", "pw"},
      {"tcp([::1]:7)/", "mysql://[::1]:7", ""},
      {"redis://pw@a", "redis://a", "pw"},
      {"unix://pw@/run/redis?db=2", "unix:///run/redis?db=2", "pw"},
      {"redis://me:@a", "redis://me:@a", ""},
      {"postgresql://me@a", "postgresql://me@a", ""}};
  for (const auto& [text, shown, password] : rows) {
    EXPECT_EQ(PublicStoreUrls(text), shown);
    EXPECT_EQ(PublicStoreUrls(shown), shown);
    const StoreUrl url = ParseStoreUrls(text).back();
    EXPECT_EQ(url.password, password) << text;
    EXPECT_EQ(ParseStoreUrls(url.Text()).at(0).password, password) << text;
  }
}

TEST(StoreUrls, ALoneWordIsRedisUserIfThePasswordComesFromElsewhere) {
  EXPECT_EQ(ParseStoreUrls("redis://me@a?password=pw").at(0).user, "me");
  setenv("REDISCLI_AUTH", "pw", 1);
  EXPECT_EQ(PublicStoreUrls("redis://me@a"), "redis://me@a");
  EXPECT_EQ(PublicStoreUrls("redis://pw@a"), "redis://a");
  unsetenv("REDISCLI_AUTH");
}

TEST(StoreUrls, ASharedLoginTakesItsTlsAlong) {
  const auto urls = ParseStoreUrls("s://me:pw@a?sslmode=require&x=1,s://b?y=2");
  EXPECT_EQ(urls.at(1).Text(), "s://me:pw@b?sslmode=require&y=2");
}

TEST(StoreUrls, AMalformedOneIsRefusedWithoutBeingQuoted) {
  for (const char* text : {"s://me:hunter2/x@a",
                           "s://me:12/hunter2@a",
                           "s://me:12?hunter2@a/d?x=y",
                           "s://me:hunter2",
                           "host=a password='hunter2",
                           "me:hunter2@a",
                           "s://[::1",
                           "host=a;password=hunter2",
                           "user=me;password=hunter2",
                           "user= password=hunter2",
                           "host=a password=x hunter2",
                           "Host=a;Password=hunter2",
                           "a:6379,password=hunter2",
                           "jdbc:mysql://a/d;password=hunter2",
                           "s://a?user=me;password=hunter2",
                           "host=a port=hunter2",
                           "host=a,b,c port=1,2",
                           "s://::1",
                           "s://a:0",
                           "s://a:65536",
                           "s://a,,b",
                           "s://a, s://b",
                           ""}) {
    try {
      ParseStoreUrls(text);
      ADD_FAILURE() << text;
    } catch (const UsageError& error) {
      EXPECT_EQ(std::string(error.what()).find("hunter2"), std::string::npos) << text;
    }
  }
}

TEST(StoreUrls, AnyPasswordSurvivesBeingWrittenAndRead) {
  Random random = Random::For(1, "urls");
  for (int round = 0; round < 500; ++round) {
    StoreUrl url = ParseStoreUrls("s://me@[::1]:7/d").front();
    for (int i = 0; i < 8; ++i) url.password += "%25:/?@,&=# s\xff"[random.Next() % 14];
    url.parameters["token"] = url.password;
    const StoreUrl read = ParseStoreUrls(url.Text()).at(0);
    ASSERT_EQ(read.password, url.password);
    ASSERT_EQ(read.parameters, url.parameters);
    ASSERT_EQ(read.PublicText(), "s://me@[::1]:7/d");
  }
}

}  // namespace
}  // namespace cleave
