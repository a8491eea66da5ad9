// Tests what a command line shows of its secrets.
#include "harness/record/logins/secret_arguments.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

const std::vector<std::string> kWordsWithSecrets = {"cleave",
                                                    "--connect",
                                                    "host=a password='hunter2 x'",
                                                    "--connect=redis://hunter2@a",
                                                    "--set",
                                                    "token=hunter2",
                                                    "--connect",
                                                    "s://me:hunter2",
                                                    "--rate",
                                                    "5"};

std::vector<std::string> TakenInMain(std::vector<std::string>* memory) {
  std::vector<char*> argv;
  for (std::string& word : *memory) argv.push_back(word.data());
  return TakeSecretArguments(static_cast<int>(argv.size()), argv.data());
}

TEST(SecretArguments, AreOverwrittenInMemoryAndStillKnown) {
  std::vector<std::string> memory = kWordsWithSecrets;
  EXPECT_EQ(TakenInMain(&memory), kWordsWithSecrets);
  EXPECT_THAT(memory, testing::Each(testing::Not(testing::HasSubstr("hunter"))));
  EXPECT_EQ(memory[3], "--connect=redis://a        ");
  EXPECT_EQ(memory.back(), "5");
}

TEST(SecretArguments, ReachAChildByItsEnvironmentAndNotItsChildren) {
  ChildOptions child = WithPublicArguments({kWordsWithSecrets, {}, ".", 0, 1, 2});
  EXPECT_THAT(child.argv, testing::Each(testing::Not(testing::HasSubstr("hunter"))));
  for (const auto& [name, value] : child.environment) setenv(name.c_str(), value.c_str(), 1);
  EXPECT_EQ(TakenInMain(&child.argv), kWordsWithSecrets);
  for (const auto& [name, value] : child.environment) EXPECT_EQ(getenv(name.c_str()), nullptr);
}

}  // namespace
}  // namespace cleave
