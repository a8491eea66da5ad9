// Tests how a URL and option files make a login.
#include "targets/mariadb/login.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

MariadbLogin LoginWithFile(const std::string& text, const std::string& file) {
  const TemporaryDirectory directory;
  StoreUrl url = ParseStoreUrls(text).front();
  const std::string included = directory.Write("more/a.cnf", file);
  url.parameters["defaults-file"] =
      directory.Write("my.cnf", "!includedir " + included.substr(0, included.rfind('/')));
  return ReadMariadbLogin(url);
}

TEST(MariadbLogins, TheUrlWinsOverTheClientsGroupOfTheFiles) {
  const MariadbLogin login = LoginWithFile("mysql://me@localhost", R"(
      [client]
      user = you
      password = "a#b\"c\sd"  # quoted
      database = scratch # plain
      socket = /another/server
      [mysqld]
      password = no)");
  EXPECT_STREQ(login.Option("user"), "me");
  EXPECT_STREQ(login.Option("password"), "a#b\"c d");
  EXPECT_STREQ(login.Option("database"), "scratch");
  EXPECT_EQ(login.Option("socket"), nullptr);
}

TEST(MariadbLogins, TlsThatIsAskedForIsVerifiedUnlessThatIsRefused) {
  using Tls = MariadbLogin::Tls;
  const std::pair<const char*, Tls> rows[] = {
      {"", Tls::kPreferred},
      {"ssl", Tls::kVerifyIdentity},
      {"loose_ssl_capath=/etc", Tls::kVerifyIdentity},
      {"ssl-mode=VERIFY_IDENTITY", Tls::kVerifyIdentity},
      {"ssl\ndisable-ssl-verify-server-cert", Tls::kRequired},
      {"skip-ssl", Tls::kDisabled}};
  for (const auto& [lines, tls] : rows) {
    EXPECT_EQ(LoginWithFile("mysql://a", std::string("[client]\n") + lines).tls, tls) << lines;
  }
  EXPECT_EQ(LoginWithFile("mysql://a?ssl-capath=/etc", "[client]\nskip-ssl").tls,
            Tls::kVerifyIdentity);
  EXPECT_THROW(LoginWithFile("mysql://a?sslca=/ca", ""), std::runtime_error);
}

TEST(MariadbLogins, AByteOrderMarkDoesNotHideTheFirstGroup) {
  for (const char* group : {"client", "mysql"}) {
    const std::string file =
        std::string("\xef\xbb\xbf[") + group + "]\r\nssl\r\nno-auto-rehash\r\n";
    EXPECT_EQ(LoginWithFile("mysql://a", file).tls, MariadbLogin::Tls::kVerifyIdentity);
  }
}

TEST(MariadbLogins, AFileThatIsNotWhollyUnderstoodIsRefused) {
  const std::pair<const char*, const char*> rows[] = {
      {"[client]\nssl-mod=REQUIRED", "line 2: Cleave cannot honour ssl-mod"},
      {"[client]\ntls-version=TLSv1.3", "tls-version"},
      {"[client]\nssl-ca=", "ssl-ca is empty"},
      {"[client]\nssl\nskip-ssl", "ssl has two values"},
      {"[client]\nssl\nssl-mode=DISABLED", "ssl-mode does not"},
      {"[client]\npassword='a", "a quote is not closed"},
      {"[client]\n!include /no/such/file", "/no/such/file"},
      {"[cleint]\nssl", "no group [client]"},
      {"ssl", "[client] is expected"}};
  for (const auto& row : rows) {
    EXPECT_THAT([&] { LoginWithFile("mysql://a", row.first); },
                testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(row.second)));
  }
}

}  // namespace
}  // namespace cleave
