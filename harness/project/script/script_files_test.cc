// Which files of a start script a run begins with, and which of its calls it repeats.
#include "harness/project/script/script_files.h"

#include <gmock/gmock.h>

#include <csignal>

#include "harness/project/script/script_calls.h"

namespace cleave {
namespace {

using testing::ElementsAre;

class ScriptFilesTest : public testing::Test {
 protected:
  static constexpr int kTool = 1, kFirst = 2, kSecond = 3;
  static constexpr int kFailure = 7 << 8;  // of wait(2)

  /// A folder ends with a slash.
  void Make(int program, std::string path, int64_t size = 1) {
    const bool folder = path.ends_with('/');
    if (folder) path.pop_back();
    seen_.edits.push_back({program, path});
    left_.changes.push_back({path, folder ? ViewChange::kFolder : ViewChange::kFile, false, size});
    std::ranges::sort(left_.changes, {}, &ViewChange::path);
  }

  /// Each path with the servers that have it on their disks, and * if all nodes share it.
  std::string Kept(bool keeps_data) const {
    std::string text;
    for (const auto& [path, file] : ChooseScriptFiles(seen_, left_, keeps_data).kept) {
      text += path.string() + ":";
      for (const size_t server : file.servers) text += std::to_string(server);
      if (file.earlier != nullptr) text += "=" + file.earlier->content.value_or("");
      if (file.emptied) text += "empty";
      text += file.shared ? "* " : " ";
    }
    return text;
  }

  int Call(int parent, int status, const std::string& word) {
    SeenProgram& call = seen_.programs.emplace_back(SeenProgram{parent, 0, {word}});
    call.status = status;
    call.called = {7001};
    call.last_call = WatchClock::now();
    return static_cast<int>(seen_.programs.size()) - 1;
  }

  SeenStart seen_ = {{{-1}, {0, 0, {"tool"}}, {0}, {0}}, {{kFirst, {7001}}, {kSecond, {7002}}}};
  LeftFiles left_ = {{}, {}, "/p", "/cache"};
};

TEST_F(ScriptFilesTest, AFolderBelongsToTheOnlyServerThatWritesThere) {
  for (const char* path : {"/p/d/", "/p/d/a/", "/p/d/a/version", "/p/d/conf"}) Make(kTool, path);
  Make(kFirst, "/p/d/a/log");
  Make(kSecond, "/p/d/b");
  EXPECT_EQ(Kept(true), "/p/d:* /p/d/a:0 /p/d/a/log:0 /p/d/a/version:0 /p/d/b:1 /p/d/conf:* ");
  EXPECT_EQ(Kept(false), "/p/d:* /p/d/a:0 /p/d/a/version:0 /p/d/conf:* ");
  EXPECT_THAT(ChooseScriptFiles(seen_, left_, false).hidden, ElementsAre("/p/d"));
}

TEST_F(ScriptFilesTest, AProgramStaysOffTheDiskAndExecutableDataDoesNot) {
  for (const char* path : {"/p/d/", "/p/d/kv"}) Make(kTool, path);
  Make(kFirst, "/p/d/log");
  left_.code = {"/p/d/kv", "/p/d/log"};
  EXPECT_EQ(Kept(true), "/p/d:* /p/d/kv:* /p/d/log:0 ");
}

TEST_F(ScriptFilesTest, AFileThatAnotherServerReadsIsSharedToo) {
  Make(kFirst, "/p/address");
  seen_.programs[kSecond].opened = {"/p/address"};
  EXPECT_EQ(Kept(true), "/p/address:0* ");
}

TEST_F(ScriptFilesTest, WhatAServerHasChangedIsUndoneOrRefused) {
  Make(kTool, "/p/conf");
  seen_.edits.push_back({kFirst, "/p/conf", FileEdit::kOfCommand, "old"});
  seen_.edits.push_back({kFirst, "/p/conf"});
  EXPECT_EQ(Kept(false), "/p/conf:0=old ");
  seen_.edits[1].content.reset();
  EXPECT_THROW(Kept(false), std::runtime_error);
  EXPECT_EQ(Kept(true), "/p/conf:0 ");
}

TEST_F(ScriptFilesTest, TheFilesInAFolderThatAServerHasRenamedAreItsOwn) {
  Make(kFirst, "/p/wal/");
  left_.changes.push_back({"/p/wal/0"});
  seen_.edits.push_back({kFirst, "/p/wal/0", FileEdit::kOfCommand, "entries"});
  EXPECT_EQ(Kept(false), "");
}

TEST_F(ScriptFilesTest, OfALargeBuildOnlyWhatWasOpenedIsSureToStay) {
  for (const char* path : {"/p/used", "/p/unused"}) Make(kTool, path, left_.room);
  for (const char* path : {"/p/small", "/cache/object", "/cache/kv"}) Make(kTool, path);
  seen_.programs[kFirst].opened = {"/p/used", "/cache/kv"};
  EXPECT_EQ(Kept(false), "/cache/kv:* /p/small:* /p/unused:empty* /p/used:* ");
}

TEST_F(ScriptFilesTest, ManySmallFilesFitBeforeALargeProgram) {
  constexpr int kClasses = 20'000;
  for (int i = 0; i < kClasses; ++i)
    left_.changes.push_back({"/p/" + std::to_string(i), ViewChange::kFile, false, 3000});
  Make(kTool, "/p/tests", left_.room / 2);
  left_.code = {"/p/tests"};
  const auto kept = ChooseScriptFiles(seen_, left_, false).kept;
  EXPECT_EQ(std::ranges::count_if(kept, [](const auto& one) { return !one.second.emptied; }),
            kClasses);
  EXPECT_TRUE(kept.at("/p/tests").emptied);
}

TEST_F(ScriptFilesTest, ARunRepeatsTheLastCallOfAPollAndTheBuilderOfATemporaryOne) {
  Call(0, kFailure, "status");
  Call(0, 0, "status");
  const int last = Call(0, 0, "status"), builder = Call(0, 0, "go");
  seen_.programs[builder].called.clear();
  const int built = Call(builder, 0, "join");
  seen_.programs[built].is_gone = true;
  const ScriptCalls found = CallsOfScript(seen_);
  EXPECT_THAT(found.calls, ElementsAre(testing::Field(&ScriptCall::program, last),
                                       testing::Field(&ScriptCall::program, builder)));
  EXPECT_FALSE(found.incomplete);
}

TEST_F(ScriptFilesTest, ARunRepeatsAFailedCallUnlessTheScriptWasOnlyAsking) {
  const int early = Call(0, kFailure, "join");
  seen_.programs[kFirst].listened = seen_.programs[early].last_call + std::chrono::nanoseconds(1);
  const int failed = Call(0, kFailure, "vote");
  for (int i = 0; i < 2; ++i) Call(0, kFailure, "is-leader");
  Call(0, SIGKILL, "watch");
  for (int i = failed; i < std::ssize(seen_.programs); ++i)
    seen_.programs[i].last_call += std::chrono::seconds(1);
  EXPECT_THAT(CallsOfScript(seen_).calls,
              ElementsAre(testing::FieldsAre(early, 0, ScriptCall::kRefused),
                          testing::FieldsAre(failed, 0, ScriptCall::kFailed)));
}

TEST_F(ScriptFilesTest, AFailedCallCountsOnceTheScriptHasLaunchedTheBuilderOfItsServer) {
  const int probe = Call(0, kFailure, "stop-old"), join = Call(0, kFailure, "join");
  const WatchClock::time_point begin = WatchClock::now();
  seen_.programs[kFirst].parent = kTool;
  seen_.programs[probe].last_call = begin;
  seen_.programs[kTool].began = begin + std::chrono::seconds(1);
  seen_.programs[join].last_call = begin + std::chrono::seconds(2);
  seen_.programs[kFirst].began = seen_.programs[kFirst].listened = begin + std::chrono::seconds(3);
  EXPECT_THAT(CallsOfScript(seen_).calls, ElementsAre(testing::Field(&ScriptCall::program, join)));
}

TEST_F(ScriptFilesTest, NoRunRepeatsACallThatWritesAServersFiles) {
  const int backup = Call(0, 0, "backup");
  seen_.programs[kSecond].handed["/p/copy"] = {backup};
  EXPECT_TRUE(CallsOfScript(seen_).incomplete);
  EXPECT_TRUE(CallsOfScript(seen_).calls.empty());
  EXPECT_THROW(Kept(false), std::runtime_error);
}

TEST_F(ScriptFilesTest, ACopyOfARunningServersFilesNeedsItsDataToo) {
  seen_.programs[kSecond].handed["/p/copy"] = {kTool};
  EXPECT_EQ(Kept(false), "");
  seen_.programs[kTool].handed["/p/data"] = {.writer = kFirst, .is_read = true};
  EXPECT_THROW(Kept(false), std::runtime_error);
}

}  // namespace
}  // namespace cleave
