// Tests the translation of other drivers' URLs.
#include "targets/dialects.h"

#include <gmock/gmock.h>

#include "harness/base/suggest.h"

namespace cleave {
namespace {

StoreUrl TranslatedUrl(const char* text) { return InOwnDialect(ParseStoreUrls(text).at(0)); }

TEST(Dialects, KeepWhatMattersAndDropWhatTunesADriver) {
  const std::pair<const char*, const char*> rows[] = {
      {"postgres://a/d?pgbouncer=true&connection_limit=1&sslmode=require&keepalives=0",
       "postgresql://a/d?keepalives=0&sslmode=require"},
      {"postgresql+asyncpg://me:pw@a/d?ssl=require", "postgresql://me:pw@a/d?sslmode=require"},
      {"postgresql://a?ssl=true", "postgresql://a?sslmode=require"},
      {"postgresql://a?sslmod=require", "postgresql://a?sslmod=require"},  // libpq refuses it
      {"jdbc:postgresql://a/d?user=me&password=pw&ssl=true&prepareThreshold=0&currentSchema=s,t",
       "postgresql://me:pw@a/d?schema=s&sslmode=verify-full"},
      {"jdbc:postgresql://a/d?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory",
       "postgresql://a/d?sslmode=require"},
      {"mysql+pymysql://a/d?charset=utf8mb4&unix_socket=/s", "mysql://a/d?socket=/s"},
      {"jdbc:mysql://a/d?sslMode=VERIFY_CA&serverTimezone=UTC&cacheResultSetMetadata=true",
       "mysql://a/d?ssl-mode=VERIFY_CA"},
      {"jdbc:mysql://a/d?useSSL=true&requireSSL=true&verifyServerCertificate=false",
       "mysql://a/d?ssl=1&ssl-verify-server-cert=false"},
      {"jdbc:mysql://a/d?useSSL=false&allowPublicKeyRetrieval=true", "mysql://a/d?ssl=false"},
      {"jdbc:mariadb://a/d?sslMode=trust", "mysql://a/d?ssl-mode=REQUIRED"},
      {"me@tcp(a)/d?parseTime=true&tls=true", "mysql://me@a/d?ssl-mode=VERIFY_IDENTITY"},
      {"redis://a?ssl=True&db=3&decode_responses=True", "rediss://a/3"},
      {"rediss://a?ssl=false", "rediss://a"},
      {"unix://pw@/run/r.sock?db=2", "redis://:pw@%2Frun%2Fr.sock/2"},
      {"redis+socket:///run/r.sock", "redis://%2Frun%2Fr.sock"},
      {"https://a?timeout=1", "https://a?timeout=1"}};
  for (const auto& [given, own] : rows) EXPECT_EQ(TranslatedUrl(given).Text(), own);
}

TEST(Dialects, AnUnclearUrlIsRefused) {
  for (const char* text :
       {"jdbc:mysql://a/d?trustCertificateKeyStoreUrl=file:/k",
        "jdbc:mysql://a/d?enabledTLSProtocols=TLSv1.3", "jdbc:postgresql://a/d?sslfactory=my.Own",
        "jdbc:postgresql://a?sslmod=x", "jdbc:postgresql:///d?socketFactory=cloud",
        "redis+sentinel://a", "jdbc:postgresql://a?curentSchema=s", "postgresql://a?sslrootcert=",
        "postgresql://a?sslmode=require&sslMode=disable", "mysql://a?useSSL=false&requireSSL=true",
        "redis://a/1?db=2", "redis://me:pw@a?username=you"}) {
    EXPECT_THROW(TranslatedUrl(text), UsageError) << text;
  }
}

TEST(Dialects, KnowAUnixSocket) {
  for (const char* name : {"PGHOST", "PGHOSTADDR", "PGSERVICE"}) unsetenv(name);
  for (const char* text :
       {"postgresql:///d", "host=/run/pg", "postgresql://a?host=/run/pg", "mysql://a?socket=/s",
        "mysql:///d?defaults-file=/dev/null", "unix:///s"}) {
    EXPECT_TRUE(LeadsToUnixSocket(TranslatedUrl(text))) << text;
  }
  for (const char* text : {"postgresql://localhost", "postgresql:///d?host=a", "service=s",
                           "mysql://localhost", "redis://a"}) {
    EXPECT_FALSE(LeadsToUnixSocket(TranslatedUrl(text))) << text;
  }
}

}  // namespace
}  // namespace cleave
