// Traps at the system calls of real programs, and the names of points.
#include <gmock/gmock.h>

#include "harness/cluster/points/point.h"
#include "harness/cluster/python_node_test.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

TEST(Points, NumbersAndRandomNamesAreMasked) {
  EXPECT_EQ(MaskNumbers("wal/000000000000000a-00000000000003f2.wal"), "wal/#-#.wal");
  EXPECT_EQ(MaskNumbers("snap/tmp384729104"), "snap/tmp#");
  EXPECT_EQ(MaskNumbers("version-2/currentEpoch.tmp"), "version-#/currentEpoch.tmp");
  EXPECT_EQ(MaskNumbers("db.xKqPzr"), "db.#");
  EXPECT_EQ(MaskNumbers("MANIFEST-000005"), "MANIFEST-#");
}

TEST(Points, APatternMatchesTheEndOfAPathFromAFolderOn) {
  EXPECT_TRUE(PathMatches("snap/*.tmp", "member/snap/7.tmp"));
  EXPECT_FALSE(PathMatches("snap/*.tmp", "member/oldsnap/7.tmp"));
  EXPECT_FALSE(PathMatches("log", "log.1"));
}

TEST(Points, RepeatedCallsAndTheStepsAfterARenameAreToldApart) {
  RecentCalls recent;
  std::vector<std::string> contexts;
  for (const char* call : {"write a", "write a", "rename a", "sync .", "write a"}) {
    recent.Add(call, call);
    contexts.push_back(recent.following());
  }
  EXPECT_THAT(contexts, testing::ElementsAre("write a", "write a x2", "rename a",
                                             "rename a +1, sync .", "rename a +2, write a"));
}

class Traps : public PythonNode {
 protected:
  // With a disk and a clock where there are some, because all three share one filter.
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    const bool clocks = WhyNoClocks().empty(), disks = WhyNoFuse().empty();
    cluster_ = MakeLocalCluster(io_, {1, directory_, clocks, disks, false, true});
  }
  asio::awaitable<void> Ask(Json task, Json* answer) { *answer = co_await node().Perform(task); }
  Json Do(const Json& task) {
    Json answer;
    RunUntilDone(io_, Ask(task, &answer));
    return answer;
  }
  void Set(const char* trap) { Do({{"do", "trap"}, {"id", "t"}, {"trap", ParseJson(trap)}}); }
  Json Hit(bool answered = false) {
    return Do({{"do", "await-trap"}, {"id", "t"}, {"ms", 60'000}, {"answered", answered}});
  }
};

constexpr char kSavesTwice[] = R"(
for n in (1, 2):
    f = open(f'new.{n}', O_CREAT | O_WRONLY); write(f, b'data'); rename(f'new.{n}', f'old.{n}')
    mkdir(f'done.{n}')
say('end'))";

TEST_F(Traps, AfterACallTheFilesStandStillUntilTheTrapIsRemoved) {
  Set(R"({"calls": ["rename"], "file": "old.*", "count": 2, "after": true, "freeze": true})");
  Start(kSavesTwice);
  const Json hit = Hit();
  EXPECT_EQ(hit["after"], "rename new.#");
  EXPECT_EQ(hit["last-calls"].back(), "rename new.2 to old.2");
  Eventually(io_, [this] { return Text("data/old.2") == "data"; });
  EXPECT_FALSE(exists(node().data_directory() / "done.2"));
  Set("null");
  EXPECT_EQ(Finish(), "end\n");
}

TEST_F(Traps, AKillBeforeACallLeavesItUndone) {
  Set(R"({"calls": ["write"], "following": "create new.#", "freeze": true})");
  Start(kSavesTwice);
  EXPECT_EQ(Hit()["point"], "create new.# > write new.#");
  RunUntilDone(io_, node().Kill());
  EXPECT_EQ(file_size(node().data_directory() / "new.1"), 0u);
  Start(kSavesTwice);  // the trap springs only once
  EXPECT_EQ(Finish(), "end\n");
}

TEST_F(Traps, ASkippedFileSpringsNoTrap) {
  Set(R"({"calls": ["create", "mkdir"], "skip": ["new.#"]})");
  Start(kSavesTwice);
  EXPECT_EQ(Hit()["file"], "done.#");
}

TEST_F(Traps, OneThreadStallsWhileAnotherGoesOn) {
  Set(R"({"calls": ["mkdir"], "file": "slow"})");
  Start(R"(
import threading, time
slow = threading.Thread(target=mkdir, args=['slow']); slow.start()
while not path.exists('../go'): time.sleep(0.01)
mkdir('quick'); say(listdir()); slow.join(); say(sorted(listdir())))");
  Hit();
  std::ofstream(node().log_directory() / "go") << "go";
  AwaitOutput("quick");
  Set("null");
  EXPECT_EQ(Finish(), "['quick']\n['quick', 'slow']\n");
}

class TrapsAtLogs : public Traps {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    cluster_ = MakeLocalCluster(
        io_, {.nodes = 1, .run_directory = directory_, .calls = true, .only_log_calls = true});
    Set(R"({"calls": ["log"], "lines": ["election won"]})");
  }
};

constexpr char kLogsTwice[] = R"(
f = open('own.log', O_CREAT | O_WRONLY); fsync(f); mkdir('folder')
write(f, b'election won in the file\n'); write(2, b'election won in the output\n')
say(getenv('CLEAVE_LOGS_TO_OUTPUT')))";

TEST_F(TrapsAtLogs, SeeALogFileButNoOtherCalls) {
  // If this one sprang, the program would never come to its line.
  Do({{"do", "trap"}, {"id", "other"}, {"trap", ParseJson(R"({"calls": ["sync", "mkdir"]})")}});
  Start(kLogsTwice);
  EXPECT_EQ(Hit()["text"], "election won in the file");
}

TEST_F(TrapsAtLogs, SeeOnlyTheOutputOfAServerThatLogsThere) {
  Start(kLogsTwice, {{kLogsToOutput, "1"}});
  EXPECT_EQ(Hit()["text"], "election won in the output");
  Set("null");
  EXPECT_EQ(Finish(), "election won in the output\nNone\n");
}

TEST_F(Traps, AShortWriteWritesHalfAndMovesTheOffset) {
  Set(R"({"calls": ["write"], "answer": "short-write"})");
  Start("f = open('f', O_CREAT | O_WRONLY); say(write(f, b'abcdef'), write(f, b'xy'))");
  EXPECT_EQ(Finish(), "3 2\n");
  EXPECT_EQ(Text("data/f"), "abcxy");
}

TEST_F(Traps, CallsAtPointsBeyondTheListAreCounted) {
  Set(R"({"calls": ["rename"]})");
  Start(R"(
for n in range(2050): mkdir(''.join('ghijklmnop'[int(digit)] for digit in str(n)))
rename('g', 'last'))");
  Hit();
  const Json seen = Do({{"do", "points"}});
  EXPECT_EQ(seen["points"].size(), 2000u);
  EXPECT_EQ(seen["unlisted"], 51);
}

TEST_F(Traps, OnlyOneSyncFails) {
  Set(R"({"calls": ["sync"], "answer": "eio"})");
  Start("f = open('f', O_CREAT | O_WRONLY); say(libc.fsync(f), get_errno(), libc.fsync(f))");
  EXPECT_EQ(Finish(), "-1 5 0\n");
}

TEST_F(Traps, AFailedSyncLosesItsPages) {
  if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
  for (const std::string sync : {"fsync(f)", "m.flush()"}) {
    std::ofstream(node().data_directory() / "f") << "old";
    node().SyncDisk();
    Do({{"do", "trap"}, {"id", sync}, {"trap", {{"calls", {"sync"}}, {"answer", "eio"}}}});
    Start("import mmap\nf = open('f', O_RDWR); m = mmap.mmap(f, 3); m[:] = b'new'\ntry: " + sync +
          "\nexcept OSError as error: say(error.errno, libc.fsync(f))");
    EXPECT_EQ(Finish(), "5 0\n") << sync;
    node().LosePower({});
    EXPECT_EQ(Text("data/f"), "old") << sync;
  }
}

TEST_F(Traps, AFailedSendEndsItsConnection) {
  Set(R"({"calls": ["send"], "file": "tcp:7000", "answer": "socket"})");
  Start(R"(
import socket
listener = socket.create_server(('127.0.0.1', 7000))
client = socket.create_connection(('127.0.0.1', 7000)); server = listener.accept()[0]
try: client.send(b'x')
except ConnectionResetError: say('reset', server.recv(1)))");
  EXPECT_EQ(Finish(), "reset b''\n");
}

TEST_F(Traps, AFileIsSeenOnTheDescriptorOfASocketThatWasJustClosed) {
  Set(R"({"calls": ["write"], "answer": "eio"})");
  Start(R"(
import socket
close(open('old', O_CREAT))
a, b = socket.socketpair(); number = a.fileno(); write(number, b'x'); a.close()
say(open('old', O_WRONLY) == number, libc.write(number, b'x', 1), get_errno()))");
  EXPECT_EQ(Finish(), "True -1 5\n");
}

TEST_F(Traps, ASendIsNotTakenForOneOnTheSocketThatHadItsDescriptor) {
  Set(R"({"calls": ["send"], "file": "udp:7001", "answer": "socket"})");
  Start(R"(
import socket
for port in (7000, 7001):
    s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('127.0.0.1', port))
    try: s.sendto(b'x', ('127.0.0.1', port))
    except OSError: say(port)
    s.close())");
  EXPECT_EQ(Finish(), "7001\n");
}

TEST_F(Traps, AWritableMappingIsReportedAndItsSyncIsAPoint) {
  Set(R"({"calls": ["sync"]})");
  Start(R"(
import mmap
f = open('db', O_CREAT | O_RDWR); ftruncate(f, 4096); mmap.mmap(f, 4096).flush())");
  EXPECT_EQ(Hit()["point"], "truncate db > sync db");
  EXPECT_THAT(Text(kUnmodelledFile), testing::HasSubstr("a writable mapping"));
}

}  // namespace
}  // namespace cleave
