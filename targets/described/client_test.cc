// Tests clients that answer well, late, twice, with nonsense, too much, or not at all. Each client
// is a shell script.
#include "targets/described/client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <filesystem>
#include <fstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/eventually_test.h"
#include "harness/run/faults/first_fault.h"
#include "targets/testing/loopback_cluster.h"
#include "targets/testing/run_awaitable.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

/// In these scripts, `ask` reads a request and `ok VALUE` answers it.
constexpr const char* kPrelude = R"(
  ask() { IFS= read -r line || exit 0; id=${line#*'"id":'}; id=${id%%,*}; }
  ok() { printf '{"id":%s,"type":"ok","value":%s}\n' "$id" "$1"; }
)";

class UserClientTest : public testing::Test {
 protected:
  void Open(const std::string& script) { OpenProgram({"/bin/sh", "-c", kPrelude + script}); }
  void OpenProgram(std::vector<std::string> argv) {
    client_ = clients_->Open({"n1",
                              std::move(argv),
                              {{"PATH", "/usr/bin:/bin"}},
                              directory_,
                              directory_ / "client.log",
                              "register",
                              {{"10.0.0.2", "n2"}, {"n2", "n2"}}});
  }
  Completion Ask(const std::string& f, const Json& value = nullptr) {
    return RunOperation(io_, *client_, f, value, "k0", 2s);
  }
  /// Cancels an operation after `time`, as the runner does. Returns true when the client let the
  /// cancellation through.
  bool Cancelled(const std::string& f, std::chrono::milliseconds time) {
    invocation_ = Invocation();
    invocation_.f = f;
    asio::cancellation_signal cancel;
    std::exception_ptr error;
    bool done = false;
    asio::co_spawn(
        io_, client_->Invoke(invocation_),
        asio::bind_cancellation_slot(cancel.slot(), [&](std::exception_ptr e, Completion) {
          error = e;
          done = true;
        }));
    io_.restart();
    io_.run_for(time);
    cancel.emit(asio::cancellation_type::terminal);
    io_.restart();
    io_.run_for(100ms);
    return done && error != nullptr;
  }
  std::string Text(const std::string& name) const {
    std::ifstream in(directory_ / name);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  static bool Gone(const std::string& pid) {
    std::ifstream in("/proc/" + std::string(pid, 0, pid.find('\n')) + "/stat");
    std::string number, name, state;
    in >> number >> name >> state;
    return !in || state == "Z";  // a zombie has ended too
  }

  asio::io_context io_;
  TemporaryDirectory directory_;
  std::optional<UserClients> clients_{std::in_place};
  std::unique_ptr<Client> client_;
  Invocation invocation_;
};

TEST_F(UserClientTest, OneProcessGetsOneLineForEachOperation) {
  Open(R"(while ask; do echo "$line" >>seen; echo $$ >>pids; ok "$id"; done)");
  EXPECT_EQ(Ask("write", 5).outcome, Outcome::kOk);
  EXPECT_EQ(Ask("read").value, Json(2));
  EXPECT_EQ(Text("seen"),
            "{\"id\":1,\"f\":\"write\",\"key\":\"k0\",\"value\":5,\"timeout_ms\":2000}\n"
            "{\"id\":2,\"f\":\"read\",\"key\":\"k0\",\"value\":null,\"timeout_ms\":2000}\n");
  const std::string pids = Text("pids");
  EXPECT_EQ(pids.substr(0, pids.size() / 2), pids.substr(pids.size() / 2));
  EXPECT_TRUE(clients_->tally().Warnings().empty());
}

TEST_F(UserClientTest, OnlyAProgramThatSaysSoServesTheNextProcess) {
  const std::string script = R"(
      info() { ask; printf '{"id":%s,"type":"info","text":"%s"%s}\n' "$id" "$1" "$2"; }
      info first ',"reusable":true'; info second; info third)";
  for (const char* text : {"first", "second", "first"}) {
    Open(script);
    EXPECT_EQ(Ask("write", 5).text, text);
  }
}

TEST_F(UserClientTest, TheHostInAnAnswerBecomesTheOperationsNode) {
  Open(R"(answer() { ask; printf '{"id":%s,"type":"ok","value":1,"host":"%s"}\n' "$id" "$1"; }
          answer 10.0.0.2; answer n2; answer elsewhere)");
  EXPECT_EQ(Ask("read").node, "n2");
  EXPECT_EQ(Ask("read").node, "n2");
  EXPECT_EQ(Ask("read").error, "nonsense");
  EXPECT_THAT(clients_->tally().last_nonsense, HasSubstr("no node's address or name: elsewhere"));
}

TEST_F(UserClientTest, ItsErrorsGoToTheLog) {
  Open("echo trouble >&2; ask; ok 1");
  Ask("read");
  EXPECT_EQ(Text("client.log"), "trouble\n");
}

TEST_F(UserClientTest, ALateAnswerIsNotTakenForTheNextOperationsAnswer) {
  Open("ask; ok 1; while ask; do sleep 0.3; ok 2; done");
  EXPECT_EQ(Ask("read").value, Json(1));
  EXPECT_TRUE(Cancelled("read", 100ms));
  usleep(400'000);
  EXPECT_EQ(Ask("read").value, Json(1)) << "of a new process";
}

TEST_F(UserClientTest, AStartingProgramIsKeptForTheNextClientAndItsLateAnswerIsIgnored) {
  const std::string script = R"(sleep 0.5; while ask; do ok "$id"; done)";
  Open(script);
  EXPECT_TRUE(Cancelled("read", 100ms));
  Open(script);
  EXPECT_EQ(Ask("read").value, Json(2)) << "the first process, asked for the second time";
  EXPECT_EQ(clients_->tally().late, 1);
  EXPECT_EQ(clients_->tally().repeated, 0);
  EXPECT_THAT(clients_->tally().Warnings(),
              testing::ElementsAre(HasSubstr("answered once too late, when the operation's time")));
}

TEST_F(UserClientTest, AStartingProgramGetsNoBacklogOfRequests) {
  Open(R"(until [ -e go ]; do sleep 0.01; done; while ask; do ok "$id"; done)");
  for (int i = 0; i < 4; ++i) EXPECT_TRUE(Cancelled("read", 30ms));
  std::ofstream(directory_ / "go").close();
  EXPECT_EQ(Ask("read").value, Json(2));
  EXPECT_EQ(clients_->tally().late, 1);
}

TEST(ClientTally, AFewLateAnswersAreNoWarning) {
  ClientTally tally;
  tally.answered = 100;
  tally.late = 5;
  EXPECT_THAT(tally.Warnings(), testing::IsEmpty());
  tally.late = 6;
  EXPECT_THAT(tally.Warnings(), testing::ElementsAre(HasSubstr("too late")));
}

TEST_F(UserClientTest, ASecondAnswerIsIgnoredAndCounted) {
  Open(R"(while ask; do ok "$id"; ok 77; echo "$id" >sent; done)");
  for (int i = 1; i <= 3; ++i) {
    EXPECT_EQ(Ask("read").value, Json(i));
    Eventually(io_, [&] { return Text("sent") == std::to_string(i) + "\n"; });
  }
  EXPECT_EQ(clients_->tally().repeated, 2);
  ASSERT_EQ(clients_->tally().Warnings().size(), 1u);
  EXPECT_THAT(clients_->tally().Warnings()[0],
              HasSubstr("answered 2 times for an operation that it had answered before"));
}

TEST_F(UserClientTest, AnEndlessStreamOfSecondAnswersDoesNotBlockTheController) {
  Open(R"(ask; ok 1; yes '{"id":1,"type":"ok"}')");
  EXPECT_EQ(Ask("read").value, Json(1));
  usleep(900'000);  // until the stream fills the pipe, also on a busy machine
  EXPECT_EQ(Ask("read").value, Json(1)) << "from a new process";
  EXPECT_EQ(clients_->tally().nonsense, 1);
}

TEST_F(UserClientTest, SecondAnswersWithoutEndDuringAWriteMakeItUnknown) {
  Open(R"(ask; ok 1; ask; yes '{"id":1,"type":"ok"}')");
  EXPECT_EQ(Ask("read").value, Json(1));
  const Completion write = Ask("write", 2);
  EXPECT_EQ(write.outcome, Outcome::kInfo);
  EXPECT_THAT(write.text, HasSubstr("answers without end"));
}

TEST_F(UserClientTest, NonsenseMakesAWriteUnknownFailsAReadAndReplacesTheProgram) {
  Open(R"(ask; [ -e 2 ] || { [ -e 1 ] && touch 2; touch 1; echo nonsense; }; ok "$id")");
  const Completion write = Ask("write", 1);
  EXPECT_EQ(write.outcome, Outcome::kInfo);
  EXPECT_EQ(write.error, "nonsense");
  EXPECT_THAT(write.text, HasSubstr("not JSON: nonsense"));
  EXPECT_EQ(Ask("read").outcome, Outcome::kFail);
  EXPECT_EQ(Ask("read").value, Json(1)) << "every process counts from 1";
  EXPECT_EQ(clients_->tally().nonsense, 2);
  EXPECT_THAT(clients_->tally().Warnings()[0], HasSubstr("answered nonsense 2 times"));
}

TEST_F(UserClientTest, AnAnswerThatCameBeforeItsRequestIsNonsense) {
  Open(R"(ask; ok 5; [ -e again ] || { touch again; id=2; ok 9; echo >sent; }; sleep 60)");
  EXPECT_EQ(Ask("read").value, Json(5));
  Eventually(io_, [&] { return !Text("sent").empty(); });
  EXPECT_EQ(Ask("read").value, Json(5)) << "of a new process";
  EXPECT_THAT(clients_->tally().last_nonsense, HasSubstr("an answer before its request"));
}

TEST_F(UserClientTest, AProgramThatDiesLeavesItsOperationUnknownAndIsStartedAgain) {
  Open("ask; [ -e again ] || { touch again; exit 3; }; ok 4");
  const Completion write = Ask("write", 1);
  EXPECT_EQ(write.outcome, Outcome::kInfo);
  EXPECT_EQ(write.error, "client-ended");
  EXPECT_THAT(write.text, HasSubstr("the client exited with 3"));
  EXPECT_EQ(clients_->tally().ended, 1);
}

TEST_F(UserClientTest, AProgramMayEndBetweenOperations) {
  Open("echo $$ >pid; ask; ok $id");
  EXPECT_EQ(Ask("read").outcome, Outcome::kOk);
  Eventually(io_, [&] { return Gone(Text("pid")); });
  EXPECT_EQ(Ask("read").outcome, Outcome::kOk);
  EXPECT_TRUE(clients_->tally().Warnings().empty());
}

TEST_F(UserClientTest, AnOperationFailsWhenTheProgramHadClosedItsInput) {
  Open("ask; ok 1; exec <&-; echo >closed; sleep 60");
  EXPECT_EQ(Ask("read").outcome, Outcome::kOk);
  Eventually(io_, [&] { return !Text("closed").empty(); });
  const Completion write = Ask("write", 1);
  EXPECT_EQ(write.outcome, Outcome::kFail);
  EXPECT_EQ(write.error, "client-ended");
  EXPECT_EQ(Ask("read").outcome, Outcome::kOk);
}

TEST_F(UserClientTest, ALineThatNeverEndsIsNonsense) {
  Open("ask; head -c 40000000 /dev/zero | tr '\\0' x");
  const Completion write = Ask("write", 1);
  EXPECT_EQ(write.outcome, Outcome::kInfo);
  EXPECT_THAT(write.text, HasSubstr("a line of more than"));
}

TEST_F(UserClientTest, AProgramThatStopsAnsweringIsKilledAtTheDeadline) {
  Open("echo $$ >pid; ask; ok 1; sleep 100");
  EXPECT_EQ(Ask("read").value, Json(1));
  EXPECT_TRUE(Cancelled("read", 100ms));
  EXPECT_TRUE(Gone(Text("pid")));
}

TEST_F(UserClientTest, AProgramThatNeverAnswersIsKilledAtTheEndOfTheRun) {
  Open("echo $$ >pid; ask; sleep 100");
  EXPECT_TRUE(Cancelled("read", 200ms));
  client_.reset();
  EXPECT_FALSE(Gone(Text("pid")));
  clients_.reset();
  EXPECT_TRUE(Gone(Text("pid")));
}

TEST_F(UserClientTest, NoProcessOutlivesItsClient) {
  Open("echo $$ >pid; sleep 100 & echo $! >child; while ask; do ok 1; done");
  Ask("read");
  EXPECT_FALSE(Gone(Text("pid")));
  EXPECT_FALSE(Gone(Text("child")));
  client_.reset();
  EXPECT_TRUE(Gone(Text("pid")));
  EXPECT_NO_THROW(Eventually(io_, [&] { return Gone(Text("child")); }));
}

TEST_F(UserClientTest, AProgramThatOnlyAnswersNonsenseEndsTheRunWithAMessage) {
  Open("while ask; do echo Traceback; done");
  std::string words;
  for (int i = 0; i < 30 && words.empty(); ++i) {
    try {
      Ask("read");
    } catch (const EnvironmentError& error) {
      words = error.what();
    }
  }
  EXPECT_THAT(words, HasSubstr("never answered as its protocol says: n1: not JSON: Traceback"));
  EXPECT_EQ(clients_->tally().nonsense, 20);
}

TEST_F(UserClientTest, AProgramThatAlwaysDiesEndsTheRunWithItsCommandAndItsErrors) {
  Open("echo 'no module named store' >&2; exit 7");
  std::string words;
  for (int i = 0; i < 30 && words.empty(); ++i) {
    try {
      Ask("read");
    } catch (const EnvironmentError& error) {
      words = error.what();
    }
  }
  EXPECT_THAT(words, HasSubstr("the client never answered: n1: it exited with 7\n"));
  EXPECT_THAT(words, HasSubstr("its command: /bin/sh -c"));
  EXPECT_THAT(words, HasSubstr((directory_ / "client.log").string() + ":\n  no module named"));
  EXPECT_TRUE(clients_->tally().Warnings().empty()) << "the error says it all";
}

TEST_F(UserClientTest, AProgramThatCannotBeExecutedEndsTheRun) {
  OpenProgram({"/nonexistent/client"});
  try {
    Ask("read");
    FAIL() << "there is no such program";
  } catch (const EnvironmentError& error) {
    EXPECT_THAT(error.what(), HasSubstr("cannot execute /nonexistent/client"));
  }
}

TEST(ClientTally, SomeNonsenseAmongManyAnswersDoesNotEndTheRun) {
  ClientTally tally;
  tally.answered = 1000;
  tally.nonsense = 99;
  EXPECT_NO_THROW(tally.ThrowIfHopeless());
  tally.nonsense = 100;
  EXPECT_THROW(tally.ThrowIfHopeless(), EnvironmentError);
}

TEST(ClientTally, SilenceIsTheClientsFaultOnlyIfNoneEverAnswered) {
  ClientTally tally;
  tally.silent = 44;
  EXPECT_THAT(tally.Warnings(), testing::ElementsAre(HasSubstr("none of 44 operations: does it")));
  tally.answered = 1;
  EXPECT_NO_THROW(tally.ThrowIfSilent());
  EXPECT_THAT(tally.Warnings(), testing::ElementsAre());
  tally.answered = 0;
  EXPECT_THROW(tally.ThrowIfSilent(), EnvironmentError);
}

TEST(ClientTally, AClientThatIsAlwaysTooLateIsNotCalledSilent) {
  ClientTally tally;
  tally.silent = 44;
  tally.late = 40;
  EXPECT_THAT(tally.Warnings(),
              testing::ElementsAre(HasSubstr("in time: 40 answers came when the operation's time "
                                             "was over (--op-timeout)")));
}

TEST(ClientTally, ClientsThatDieOftenDoNotEndARunInWhichSomeAnswered) {
  ClientTally tally;
  tally.answered = 1;
  tally.ended = 1000;
  EXPECT_NO_THROW(tally.ThrowIfHopeless());
}

TEST_F(UserClientTest, AProgramThatDiesAtItsStartAfterAFaultDoesNotEndTheRun) {
  const FirstFault fault;
  Open("echo 'connection refused' >&2; exit 1");
  for (int i = 0; i < 25; ++i) ASSERT_NO_THROW(Ask("read"));
  EXPECT_THAT(clients_->tally().Warnings(), testing::ElementsAre(HasSubstr("connection refused")));
}

TEST(ClientTally, ASilenceThatBeganAfterAFaultIsNotTheClients) {
  const FirstFault fault;
  ClientTally tally;
  tally.silent = 44;
  EXPECT_NO_THROW(tally.ThrowIfSilent());
  tally.ignored_request = true;
  EXPECT_THROW(tally.ThrowIfSilent(), EnvironmentError);
}

}  // namespace
}  // namespace cleave
