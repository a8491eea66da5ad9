// Tests how secrets are recognised and hidden.
#include "harness/record/logins/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/base64.h"
#include "harness/base/random.h"
#include "harness/record/test_record.h"

namespace cleave {
namespace {

TEST(Secrets, AreKnownByTheirNames) {
  for (const char* name :
       {"PGPASSWORD", "MYSQL_PWD", "--requirepass", "api-key", "authToken", "TOKEN_2"}) {
    EXPECT_TRUE(IsSecretName(name)) << name;
  }
  for (const char* name : {"PWD", "key", "num_tokens", "bypass", "--password-file", "quorum"}) {
    EXPECT_FALSE(IsSecretName(name)) << name;
  }
}

TEST(Secrets, AreKnownByTheTextAroundThem) {
  EXPECT_THAT(
      SecretsIn("x pg://me:a@b@h:1/db?token=c&n=1 password='d e' --pass f Bearer g https://h@i"),
      testing::ElementsAre("a@b", "c", "d e", "f", "g", "h"));
  EXPECT_TRUE(SecretsIn("pg://me@h:1/a@b --no-password --port 1 password=").empty());
}

TEST(Secrets, AShortOneIsHiddenInTheRecordAndChangesNoOtherText) {
  AddSecret("zq");
  TestRecord record;
  record.options.target_flags = {{"password", "zq"}, {"mode", "zqx"}};
  record.options.command = {"password=zq", "mode=zqx"};
  record.target_description = {{"client", "pg://me:zq@h"}};
  RedactRecord(&record);
  EXPECT_THAT(record.options.command, testing::ElementsAre("password=***", "mode=zqx"));
  EXPECT_EQ(record.target_description.value("client", ""), "pg://me:***@h");
}

TEST(Secrets, NoBase64OfATextThatContainsOneGivesItBack) {
  Random random(1);
  for (int i = 0; i < 60; ++i) {
    std::string secret;
    while (secret.size() < 6u + i % 5) secret += static_cast<char>('&' + random.Below(89));
    AddSecret(secret);
    const std::string login = std::string(i % 3, 'u') + ":" + secret + std::string(i % 4, '!');
    const std::string hidden = WithSecretsMasked(Base64Encode(login));
    // A digit that stays can hold at most four bits of the secret's first or last byte.
    EXPECT_GE(std::ranges::count(hidden, '*') * 6 + 8, std::ssize(secret) * 8) << secret;
    EXPECT_THAT(Redact("Basic " + Base64Encode(login)), testing::HasSubstr("***"));
  }
}

}  // namespace
}  // namespace cleave
