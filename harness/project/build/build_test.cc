// Tests which writes change the code under the servers, and which settings git gets.
#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/base/git.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/project/build/code_changes.h"

namespace cleave {
namespace {

TEST(ChangesCode, OtherContentCountsOnceTheClientsHaveBegun) {
  EXPECT_TRUE(ChangesCode({.written = 11, .differs = true}, {.clients_began = 10}));
  EXPECT_FALSE(ChangesCode({.written = 9, .differs = true}, {.clients_began = 10}));
}

TEST(ChangesCode, TheSameBytesCountOnlyIfAServerStartedBeforeTheLastWrite) {
  EXPECT_FALSE(ChangesCode({.written = 20}, {.clients_began = 10}));
  EXPECT_FALSE(ChangesCode({.written = 20}, {.clients_began = 10, .first_restart = 21}));
  EXPECT_TRUE(ChangesCode({.written = 20}, {.clients_began = 10, .first_restart = 19}));
}

TEST(ChangesCode, WhatEachStartCompilesCountsOnlyWithAnEditedSource) {
  const CodeWrite jar = {.written = 20, .differs = true, .by_start = true};
  EXPECT_FALSE(ChangesCode(jar, {.clients_began = 10, .first_restart = 19}));
  EXPECT_TRUE(ChangesCode(jar, {.clients_began = 10, .first_restart = 19, .source_changed = true}));
}

TEST(GitOutput, GitReadsTheSettingsOfTheUser) {
  const TemporaryDirectory folder;
  setenv("GIT_CONFIG_GLOBAL", folder.Write("settings", "[safe]\ndirectory = /kv\n").c_str(), 1);
  std::string error;
  const std::string said =
      GitOutput(folder.path(), {"config", "--global", "safe.directory"}, &error);
  unsetenv("GIT_CONFIG_GLOBAL");
  if (error == "git is not installed") GTEST_SKIP() << error;
  EXPECT_EQ(said, "/kv\n");
}

}  // namespace
}  // namespace cleave
