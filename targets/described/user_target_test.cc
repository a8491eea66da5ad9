// Tests a described store on loopback addresses: what is started, asked and stopped, and the
// messages.
#include "targets/described/user_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/nodes/nodes.h"
#include "targets/described/description.h"
#include "targets/described/facts/term_recorder.h"
#include "targets/described_targets.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;

class UserTargetTest : public TargetTestFixture {
 protected:
  UserTargetTest() : TargetTestFixture({}, 30s, {"server.log"}) {
    json_ = ParseJson(R"({
      "name": "mine", "offers": {"register": ["read", "write"]},
      "start": ["sh", "-c", "echo $0 $* >{data}/words; touch {data}/up; exec sleep 100"],
      "ready": ["test", "-e", "{data}/up"],
      "client": ["sh", "client.sh", "{node}"]})");
    std::ofstream(directory_ / "client.sh")
        << "while read -r line; do id=${line#*:}; id=${id%%,*}\n"
           "printf '{\"id\":%s,\"type\":\"ok\",\"value\":\"%s\"}\\n' \"$id\" \"$1\"; done\n";
  }
  ~UserTargetTest() override { cluster_.reset(); }  // its programs run in the directory

  std::unique_ptr<Target> Make(const std::map<std::string, std::string>& settings = {}) {
    std::ofstream(directory_ / "mine.json") << DumpJson(json_);
    TargetOptions options;
    options.interface = "register";
    options.flags = settings;
    return DescribedTarget(directory_ / "mine.json").make(options);
  }
  std::string Refusal() {
    cluster_.emplace(1);
    target_ = Make();
    try {
      Run(target_->Prepare(*cluster_));
    } catch (const std::exception& error) {
      return error.what();
    }
    return "";
  }
  std::string WordsOf(int node) {
    std::ifstream in(NodeOf(node).data_directory() / "words");
    std::string line;
    std::getline(in, line);
    return line;
  }

  TemporaryDirectory directory_;
  Json json_;
};

TEST_F(UserTargetTest, StartsTheServerWithEveryPlaceholderFilledIn) {
  json_["ports"] = {{"port", 7000}};
  json_["settings"] = {{"mode", {"slow", "fast"}}};
  json_["peers"] = {{"each", "{node}@{ip}:{port}"}, {"separator", ";"}};
  for (const char* word : {"{node}", "{id}", "{port}", "{mode}", "{others}", "{interface}"}) {
    json_["start"].push_back(word);
  }
  StartNodes(2, Make({{"mode", "fast"}}));
  const std::string first = NodeOf(0).address();
  EXPECT_EQ(WordsOf(1), "n2 2 7000 fast n1@" + first + ":7000 register");
}

TEST_F(UserTargetTest, OtherProgramsReachItAtItsPorts) {
  json_["ports"] = {{"port", 7000}, {"admin_port", 7001}};
  cluster_.emplace(1);
  const std::map<std::string, std::string> expected = {{"HOST", NodeOf(0).address()},
                                                       {"DATA", NodeOf(0).data_directory()},
                                                       {"PORT", "7000"},
                                                       {"ADMIN_PORT", "7001"}};
  EXPECT_EQ(Make()->Access(NodeOf(0)), expected);
}

TEST_F(UserTargetTest, ACommandKnowsItsNodesRoleAndTheNodesOfEachRole) {
  json_["roles"] = {{"monitor", 1}, {"member", "rest"}};
  for (const char* word : {"{role}", "{monitor}", "{member}"}) json_["start"].push_back(word);
  json_["peers"] = {{"each", "{role}:{node}"}};
  StartNodes(3, Make());
  EXPECT_EQ(WordsOf(0), "monitor monitor:n1 member:n2,member:n3");
  EXPECT_EQ(WordsOf(2), "member monitor:n1 member:n2,member:n3");
}

TEST_F(UserTargetTest, ANodeIsReplacedOnlyWhileTheOthersServe) {
  json_["replace"] = {"sh", "-c", "echo replaced >{data}/words; touch {data}/up; exec sleep 100"};
  StartNodes(2, Make());
  Run(NodeOf(1).Kill());
  std::filesystem::remove(NodeOf(1).data_directory() / "up");
  std::filesystem::remove(NodeOf(0).data_directory() / "up");
  asio::steady_timer soon(io_, 300ms);
  bool early = true;
  soon.async_wait([&](auto) {
    early = WordsOf(1) == "replaced";
    std::ofstream(NodeOf(0).data_directory() / "up");
  });
  Run(target_->Replace(NodeOf(1)));
  EXPECT_FALSE(early);
  AwaitReady(1);
  EXPECT_EQ(WordsOf(1), "replaced");
}

TEST_F(UserTargetTest, ASettingDefaultsToItsFirstValue) {
  json_["settings"] = {{"mode", {"slow", "fast"}}};
  json_["start"].push_back("{mode}");
  StartNodes(1, Make());
  EXPECT_EQ(WordsOf(0), "slow");
}

TEST_F(UserTargetTest, ClientsRunInTheFoldersOfTheFile) {
  StartNodes(2, Make());
  const auto client = target_->Open(NodeOf(1), 0);
  EXPECT_EQ(Ok(*client, "read", nullptr), Json("n2"));
  EXPECT_TRUE(target_->Warnings().empty());
}

TEST_F(UserTargetTest, TheEnvironmentIsTheFilesAndAFewDefaults) {
  json_["environment"] = {{"MINE", "of {node}"}};
  json_["version"] = {"sh", "-c", "echo $MINE $LANG"};
  StartNodes(1, Make());
  EXPECT_EQ(target_->Version(), "of n1 C.UTF-8");
}

TEST_F(UserTargetTest, APortThatListensIsReadyAndAClosedOneIsNot) {
  cluster_.emplace(1);
  std::optional<asio::ip::tcp::acceptor> acceptor(
      std::in_place, io_, asio::ip::tcp::endpoint(asio::ip::make_address(NodeOf(0).address()), 0));
  json_["ports"] = {{"port", acceptor->local_endpoint().port()}};
  json_["ready"] = "tcp://{ip}:{port}";
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  EXPECT_TRUE(Ready());
  acceptor.reset();
  EXPECT_FALSE(Ready());
}

/// Accepts connections one after the other and answers each.
asio::awaitable<void> AnswerEach(asio::ip::tcp::acceptor& acceptor,
                                 std::vector<std::string> replies) {
  for (const std::string& reply : replies) {
    asio::ip::tcp::socket socket = co_await acceptor.async_accept(asio::use_awaitable);
    std::string request(4096, '\0');
    co_await socket.async_read_some(asio::buffer(request), asio::use_awaitable);
    co_await asio::async_write(socket, asio::buffer(reply), asio::use_awaitable);
  }
}

TEST_F(UserTargetTest, AnHttpSuccessMeansReadyAndAnErrorDoesNot) {
  cluster_.emplace(1);
  asio::ip::tcp::acceptor acceptor(
      io_, asio::ip::tcp::endpoint(asio::ip::make_address(NodeOf(0).address()), 0));
  json_["ports"] = {{"port", acceptor.local_endpoint().port()}};
  json_["ready"] = "http://{ip}:{port}/health";
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  asio::co_spawn(io_,
                 AnswerEach(acceptor, {"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
                                       "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"}),
                 asio::detached);
  EXPECT_TRUE(Ready());
  EXPECT_FALSE(Ready());
}

TEST_F(UserTargetTest, TheLeaderIsTheNodeThatClaimsTheHighestTerm) {
  json_["leader"] = {"sh", "-c", "case {node} in n1) echo 3;; n2) echo 12;; *) exit 1;; esac"};
  StartNodes(3, Make());
  EXPECT_EQ(Run(target_->Leader()), "n2");
  json_["leader"] = {"false"};
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  EXPECT_EQ(Run(target_->Leader()), std::nullopt);
}

TEST_F(UserTargetTest, OnlyFactsThatMayHaveARoleDeclareALeader) {
  EXPECT_EQ(Make()->Traits().leader.told_by, Leadership::kNobody);
  json_["facts"] = ParseJson(R"j([{"log": "sum (?P<n>[0-9]+)", "committed": ["n"]}])j");
  EXPECT_FALSE(Make()->Traits().leader.Declared());
  json_["leader_only"] = true;
  EXPECT_TRUE(Make()->Traits().leader.Declared());
  json_["facts"][0]["role"] = "leader";
  EXPECT_EQ(Make()->Traits().leader.told_by, Leadership::kFacts);
  json_["leader"] = {"true"};
  EXPECT_EQ(Make()->Traits().leader.told_by, Leadership::kProbe);
  EXPECT_FALSE(Make()->Traits().leader.elected);
  json_["consensus_terms"] = true;
  EXPECT_TRUE(Make()->Traits().leader.elected);
}

TEST_F(UserTargetTest, AUrlTellsWhoLeadsAndInWhichTerm) {
  cluster_.emplace(1);
  asio::ip::tcp::acceptor acceptor(
      io_, asio::ip::tcp::endpoint(asio::ip::make_address(NodeOf(0).address()), 0));
  json_["ports"] = {{"port", acceptor.local_endpoint().port()}};
  json_["leader"] = "http://{ip}:{port}/leader";
  json_["consensus_terms"] = true;
  json_["probe_timeout"] = "30s";
  target_ = Make();
  std::vector<std::string> terms;
  const auto record = [&terms](auto, const Json& value) { terms.push_back(DumpJson(value)); };
  Run(target_->Prepare(*cluster_));
  target_->ReportTermsTo(std::make_shared<TermRecorder>(record));
  asio::co_spawn(io_,
                 AnswerEach(acceptor, {"HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\n6\n",
                                       "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n7\n"}),
                 asio::detached);
  EXPECT_EQ(Run(target_->Leader()), std::nullopt);
  EXPECT_THAT(target_->Warnings(), testing::ElementsAre(HasSubstr("got status 503: 6")));
  EXPECT_EQ(Run(target_->Leader()), "n1");
  acceptor.close();
  EXPECT_EQ(Run(target_->Leader()), std::nullopt);
  EXPECT_THAT(terms, testing::ElementsAre(R"({"node":"n1","term":6,"leads":false})",
                                          R"({"node":"n1","term":7,"leads":true})"));
}

TEST_F(UserTargetTest, ACommandThatHangsIsNotReadyAndEnds) {
  json_["ready"] = {"sleep", "100"};
  cluster_.emplace(1);
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  EXPECT_FALSE(Ready());
}

TEST_F(UserTargetTest, IsStoppedByItsCommandAndKilledWhenThatHasNoEffect) {
  json_["start"] = {"sh", "-c",
                    "trap 'touch {data}/stopped; exit 0' USR1; "
                    "touch {data}/up; while :; do sleep 0.01; done"};
  json_["stop"] = {"sh", "-c", "kill -USR1 $(cat {data}/pid)"};
  json_["start"][2] = "echo $$ >{data}/pid; " + json_["start"][2].get<std::string>();
  StartNodes(1, Make());
  Run(target_->Stop(NodeOf(0), 5s));
  EXPECT_FALSE(NodeOf(0).Running());
  EXPECT_TRUE(std::filesystem::exists(NodeOf(0).data_directory() / "stopped"));
  json_["stop"] = {"true"};
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  Run(target_->Start(NodeOf(0)));
  Run(target_->Stop(NodeOf(0), 100ms));
  EXPECT_FALSE(NodeOf(0).Running());
}

TEST_F(UserTargetTest, AMissingProgramIsReportedWithItsFieldAndTheHint) {
  json_["client"] = {"no-such-program"};
  json_["hint"] = "make client";
  EXPECT_THAT(Refusal(), AllOf(HasSubstr("mine.json: \"client\": there is no program "
                                         "no-such-program in /usr/local/sbin:"),
                               HasSubstr("make client")));
  json_["client"] = {"./client"};
  EXPECT_THAT(Refusal(), HasSubstr("there is no program " + (directory_ / "client").string()));
  directory_.Write("client", "#!/bin/sh");
  EXPECT_THAT(Refusal(), HasSubstr("client is not executable: use chmod +x"));
}

TEST_F(UserTargetTest, AFailedInstallationCheckIsReportedWithItsOutputAndTheHint) {
  json_["check"] = {"sh", "-c", "echo too old; exit 4"};
  json_["hint"] = "install a newer one";
  EXPECT_THAT(Refusal(), AllOf(HasSubstr("\"check\" exited with 4: too old"),
                               HasSubstr("install a newer one")));
}

TEST_F(UserTargetTest, TheSetupRunsOnceWhenAllNodesAreUp) {
  json_["up"] = {"sh", "-c", "test -e {data}/up && touch {node}.up"};
  json_["setup"] = {"sh", "-c", "printf '%s ' {node} *.up >>done"};
  json_["ready"] = {"test", "-e", "done"};
  cluster_.emplace(2);
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  const bool never = false;
  for (int start = 0; start < 2; ++start) {
    for (int node : {0, 1}) Run(target_->Start(NodeOf(node)));
    EXPECT_TRUE(Run(WaitUntilReady(*cluster_, *target_, 30'000'000'000, &never, false)).empty());
    for (int node : {0, 1}) Run(NodeOf(node).Kill());
  }
  std::string done;
  std::getline(std::ifstream(directory_ / "done"), done);
  EXPECT_EQ(done, "n1 n1.up n2.up ");
}

TEST_F(UserTargetTest, AProbeGetsTheTimeThatTheFileAllows) {
  json_["ready"] = json_["leader"] = {"sleep", "1.1"};
  json_["probe_timeout"] = "30s";
  ASSERT_EQ(Refusal(), "");
  EXPECT_TRUE(Ready());
  EXPECT_EQ(Run(target_->Leader()), "n1");
  json_["ready"] = {"sleep", "100"};
  json_["probe_timeout"] = "10ms";
  ASSERT_EQ(Refusal(), "");
  EXPECT_FALSE(Ready());
  EXPECT_THAT(target_->WhyNotReady(NodeOf(0)), HasSubstr("within 10 ms (\"probe_timeout\""));
}

TEST_F(UserTargetTest, AProbeThatNeverFindsALeaderIsQuoted) {
  json_["leader"] = {"sh", "-c", "echo no driver; exit 3"};
  json_["probe_timeout"] = "30s";
  ASSERT_EQ(Refusal(), "");
  Run(target_->Leader());
  EXPECT_THAT(target_->Warnings(), testing::ElementsAre(HasSubstr("exited with 3: no driver")));
}

TEST_F(UserTargetTest, ItsRowHoldsWhatTheFileSays) {
  json_["settings"] = {{"mode", {"slow", "fast"}}};
  json_["nodes"] = 3;
  const auto target = Make();
  const TargetInfo info = DescribedTarget(directory_ / "mine.json");
  EXPECT_EQ(info.name, "mine");
  EXPECT_EQ(info.nodes, 3);
  ASSERT_EQ(info.flags.size(), 2u);
  EXPECT_EQ(info.flags[1].name, "bin");
  EXPECT_EQ(info.flags[0].values.front(), "slow");
  EXPECT_EQ(target->Description(), json_);
  EXPECT_TRUE(IsTargetFile("a/b.json"));
  EXPECT_TRUE(IsTargetFile("B.JSON"));
  EXPECT_FALSE(IsTargetFile("raft"));
}

}  // namespace
}  // namespace cleave
