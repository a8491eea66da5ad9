// Tests the URLs of --connect.
#include "harness/run/store_url.h"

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

TEST(StoreUrls, AMalformedOneIsRefusedWithoutBeingQuoted) {
  for (const char* text : {"s://me:hunter2/x@a", "s://me:12/hunter2@a", "s://me:12?hunter2@a/d?x=y",
                           "s://me:hunter2", "host=a password=hunter2", "me:hunter2@a", "s://[::1",
                           "s://::1", "s://a:0", "s://a:65536", "s://a,,b", "s://a, s://b", ""}) {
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
