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

TEST(Secrets, APasswordInTheUsualOptionOfAClientIsHiddenHoweverItIsSpelt) {
  const std::vector<std::string> forms = {"mysql -uroot -p@ db",
                                          "mariadb-dump -p@",
                                          "redis-cli -h x -a @ get k",
                                          "valkey-cli -a @",
                                          "mongosh -u me -p @",
                                          "cqlsh -p @",
                                          "ldapsearch -x -w @",
                                          "rabbitmqadmin -p @ list",
                                          "etcdctl --user root:@ get k",
                                          "etcdctl --user=root:@",
                                          "mc alias set s url key @",
                                          "curl -u me:@ url",
                                          "curl -sSu me:@",
                                          "curl -ume:@",
                                          "curl --user @:",
                                          "curl -H X-Api-Key:@",
                                          "curl --oauth2-bearer @ url",
                                          "nodetool -u me -pw @ status"};
  const std::vector<std::string> spellings = {"Zq7x", "'Zq7x'", R"("Zq7x; y")", R"(Zq7x\ y)",
                                              R"(Z"q7"x)"};
  const std::vector<std::string> places = {"@", "cd a&&/usr/bin/@|cat", "n=$(env A=1 @)\nwait"};
  const auto with = [](std::string text, const std::string& part) {
    return text.replace(text.find('@'), 1, part);
  };
  for (const std::string& form : forms) {
    for (const std::string& spelling : spellings) {
      for (const std::string& place : places) {
        const std::string line = with(place, with(form, spelling));
        EXPECT_THAT(WithoutSecrets(line), testing::Not(testing::HasSubstr("q7"))) << line;
      }
    }
    EXPECT_THAT(SecretsIn("sh -c '" + with(form, "Zq7x") + "'"), testing::Contains("Zq7x")) << form;
  }
  EXPECT_THAT(SecretsIn(R"(curl -H 'Authorization: Basic a' -d '{"user": "u", "password": "b"}')"),
              testing::ElementsAre("a", "b"));
}

TEST(Secrets, TheSameOptionsOfOtherProgramsAreNone) {
  for (const char* line : {"psql -p 5432", "mysql -P 3306 -p db", "redis-cli ping; ls -a here",
                           "curl -u me -H 'Accept: text/plain' url", "mkdir -p mongo"}) {
    EXPECT_THAT(SecretsIn(line), testing::IsEmpty()) << line;
  }
}

TEST(Secrets, AliasesKeepDifferentTextsApartAndLeadBack) {
  const std::vector<std::string> parts = {"invoices", "reports", "invoices2", "a\"b\\c", "1", "-"};
  for (const std::string& part : parts) AddSecret(part);
  Random random(1);
  for (int i = 0; i < 300; ++i) {
    std::string text;
    for (uint64_t more = random.Below(4); more > 0; --more) text += parts[random.Below(6)];
    const std::string hidden = WithAliases(text);
    EXPECT_EQ(Redact(hidden), hidden);
    RecallAliases(SecretsOfAliases());
    EXPECT_EQ(JsonWithoutAliases(DumpJson(hidden)), DumpJson(text));
  }
}

TEST(Secrets, AVariableHidesNothingThatSaysWhatWasTested) {
  TestRecord record;
  record.target_description = ParseJson(R"({"name": "shop", "lease": "30s", "serves": "postgres",
      "roles": {"postgres": {"target": "postgres"}, "shop": {"start": ["run", "shop"]}}})");
  Json expected = record.target_description;
  expected["roles"]["shop"]["start"][1] = kRedacted;
  for (const char* value : {"shop", "30s", "postgres"}) AddSecret(value);
  RedactRecord(&record);
  EXPECT_EQ(record.target_description, expected);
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
