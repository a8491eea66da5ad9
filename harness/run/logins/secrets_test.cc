// Tests how secrets are recognised and hidden.
#include "harness/run/logins/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/record/test_record.h"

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

TEST(Secrets, LeaveALogAcrossBlocksButNoLinkIsFollowed) {
  AddSecret("open%20sesame");
  const TemporaryDirectory run;
  const std::string filler((1 << 20) - 5, '.');
  const std::string log = run.Write("nodes/n1/a.log", filler + "open sesame!");
  const std::string outside = run.Write("outside", "open sesame");
  std::filesystem::create_symlink(outside, run / "nodes/n1/b.log");
  EXPECT_THAT(RedactLogs(run / "nodes"), testing::ElementsAre(testing::EndsWith("b.log")));
  std::string text;
  std::getline(std::ifstream(log), text);
  EXPECT_EQ(text.substr(filler.size()), "***********!");
  std::getline(std::ifstream(outside), text);
  EXPECT_EQ(text, "open sesame");
}

}  // namespace
}  // namespace cleave
