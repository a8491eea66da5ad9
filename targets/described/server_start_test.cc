// Tests what surrounds the start of a described server: files, ports, "after_start", "from_setup".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/two_configurations.h"
#include "targets/described/user_target.h"
#include "targets/described_targets.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class ServerStartTest : public TargetTestFixture {
 protected:
  ServerStartTest() : TargetTestFixture({}, std::chrono::seconds(60), {"server.log"}) {
    json_ = ParseJson(R"({
      "name": "mine", "offers": {"register": ["read", "write"]}, "client": ["true"],
      "start": ["sh", "-c", "echo $* >{data}/words; touch {data}/up; exec sleep 100", "sh"],
      "ready": ["test", "-e", "{data}/up"], "probe_timeout": "2s"})");
  }
  ~ServerStartTest() override { cluster_.reset(); }  // its programs run in the directory

  void Add(const char* fields) { json_.update(ParseJson(fields)); }
  TargetInfo Info() {
    directory_.Write("mine.json", DumpJson(json_));
    return DescribedTarget(directory_ / "mine.json");
  }
  std::unique_ptr<Target> Make() {
    TargetOptions options;
    options.interface = "register";
    return Info().make(options);
  }
  void StartAll(int nodes, std::unique_ptr<Target> target) {
    cluster_.emplace(nodes);
    target_ = std::move(target);
    Run(target_->Prepare(*cluster_));
    for (int node = 0; node < nodes; ++node) Run(target_->Start(NodeOf(node)));
    AwaitAll();
  }
  void AwaitAll() {
    const bool never = false;
    ASSERT_TRUE(Run(WaitUntilReady(*cluster_, *target_, 60'000'000'000, &never, false)).empty());
  }
  void Restart(int node) {
    Run(NodeOf(node).Kill());
    std::filesystem::remove(Data(node) / "up");
    Run(target_->Start(NodeOf(node)));
    AwaitAll();
  }
  std::string Failure() {
    try {
      StartAll(1, Make());
    } catch (const std::exception& error) {
      return error.what();
    }
    return "";
  }
  std::filesystem::path Data(int node) { return NodeOf(node).data_directory(); }
  std::filesystem::path Copies(int node) { return NodeOf(node).log_directory() / "files"; }
  static std::string Content(const std::filesystem::path& file) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    return text.str();
  }

  TemporaryDirectory directory_;
  Json json_;
};

TEST_F(ServerStartTest, EachNodeGetsItsOwnCopyOfATemplateAndItsOwnPorts) {
  directory_.Write(
      "store.conf",
      "me {node}:{port} ${{HOME}} { }\njoin {other.node}:{other.port}\nid {peer.id}\n");
  Add(R"({"files": {"config": "store.conf"}, "ports": {"port": {"first": 7000, "step": 10}}})");
  for (const char* word : {"{config}", "@{peer.port}", "${peer.ip}"})
    json_["start"].push_back(word);
  StartAll(3, Make());
  const std::filesystem::path copy = Copies(1) / "store.conf";
  EXPECT_EQ(Content(copy),
            "me n2:7010 ${HOME} { }\njoin n1:7000\njoin n3:7020\nid 1\nid 2\nid 3\n");
  EXPECT_EQ(Content(Data(1) / "words"), copy.string() + " @7000 @7010 @7020 ${peer.ip}\n");
  EXPECT_EQ(target_->Access(NodeOf(2)).at("PORT"), "7020");
}

TEST_F(ServerStartTest, AFileInTheDataIsWrittenOnlyIfItIsMissing) {
  Add(R"({"files": {"myid": {"template": ["{id}"], "in_data": "conf/myid"}, "other": ["new"]}})");
  StartAll(1, Make());
  EXPECT_EQ(Content(Data(0) / "conf/myid"), "1\n");
  for (const auto& file : {Data(0) / "conf/myid", Copies(0) / "other"})
    std::ofstream(file) << "own";
  Restart(0);
  EXPECT_EQ(Content(Data(0) / "conf/myid"), "own");
  EXPECT_EQ(Content(Copies(0) / "other"), "new\n");
  std::filesystem::remove_all(Data(0) / "conf");
  Restart(0);
  EXPECT_EQ(Content(Data(0) / "conf/myid"), "1\n");
}

TEST_F(ServerStartTest, AfterStartFollowsEveryStartAndIsRepeatedUntilItSucceeds) {
  Add(R"({"up": ["test", "-e", "{data}/up"], "after_start": ["sh", "-c",
          "cd {data}; ls up >>tries; rm failed || ! touch failed"]})");
  StartAll(1, Make());
  EXPECT_EQ(Content(Data(0) / "tries"), "up\nup\n");
  Restart(0);
  EXPECT_EQ(Content(Data(0) / "tries"), "up\nup\nup\nup\n");
}

TEST_F(ServerStartTest, ANodeWhoseAfterStartFailsIsNotReadyAndSaysWhy) {
  Add(R"({"after_start": ["sh", "-c", "echo sealed; exit 3"]})");
  cluster_.emplace(1);
  target_ = Make();
  Run(target_->Prepare(*cluster_));
  Run(target_->Start(NodeOf(0)));
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  const std::string why = "\"after_start\" exited with 3: sealed";
  while (target_->WhyNotReady(NodeOf(0)) != why) {
    ASSERT_FALSE(Ready());
    ASSERT_LT(std::chrono::steady_clock::now(), end);
  }
}

TEST_F(ServerStartTest, TheValuesOfSetupReachBothConfigurationsAndSecretsLeaveTheLog) {
  Add(R"({"setup": ["sh", "-c", "echo hello; printf '%s=%s\\n' token k3y=$((6*7))xyz name alpha"],
          "from_setup": {"token": "secret", "name": "plain"}, "files": {"login": ["{token}"]},
          "environment": {"NAME": "{name}"},
          "after_start": ["sh", "-c", "echo $NAME $(cat {login}) >>{data}/seen"]})");
  StartAll(2, WithTwoConfigurations(Make(), Make()));
  target_->SetUpgraded(NodeOf(1), true);
  Restart(1);
  EXPECT_EQ(Content(Data(1) / "seen"), "alpha k3y=42xyz\nalpha k3y=42xyz\n");
  EXPECT_EQ(Content(NodeOf(0).log_directory() / "setup.log"), "hello\ntoken=***\nname=alpha\n");
  EXPECT_EQ(Redact("a secret"), "a secret");
  EXPECT_EQ(WithSecretsMasked(Content(Copies(1) / "login")), "*********\n");
}

TEST_F(ServerStartTest, SetupRunsFirstIfTheServerNeedsItsValue) {
  Add(R"({"setup": ["sh", "-c", "ls {data}; echo cluster=c7"], "from_setup": {"cluster": "plain"},
          "files": {"config": ["id {cluster}"]},
          "start": ["sh", "-c", "cp {config} {data}/seen; touch {data}/up; exec sleep 100"]})");
  StartAll(2, Make());
  EXPECT_EQ(Content(Data(1) / "seen"), "id c7\n");
  EXPECT_EQ(Content(NodeOf(0).log_directory() / "setup.log"), "cluster=c7\n");
}

TEST_F(ServerStartTest, ASetupThatOmitsAValueEndsTheRun) {
  Add(R"({"setup": ["echo", "tokn=1"], "from_setup": {"token": "plain"}})");
  EXPECT_THAT(Failure(), HasSubstr("\"setup\" printed no line token=VALUE"));
}

TEST_F(ServerStartTest, ARunningStoreIsRefusedIfItsClientNeedsASetupThatWouldNotRun) {
  Add(R"({"setup": ["true"], "from_setup": {"token": "plain"}, "client": ["true", "{token}"]})");
  EXPECT_THAT(Info().connect.why_not({}), HasSubstr("its client needs {token} from \"setup\""));
}

TEST_F(ServerStartTest, MistakesAreNamedBeforeAnythingStarts) {
  const Json correct = json_;
  for (const auto& [fields, words] : std::vector<std::pair<const char*, const char*>>{
           {R"({"files": {"a": "none.conf"}})", "cannot read the template"},
           {R"({"files": {"a": ["", "{prot}"]}})", "line 2 of the template \"a\""},
           {R"({"files": {"a": ["{peer.pi}"]}})", "did you mean 'ip'"},
           {R"({"files": {"data": ["x"]}})", "{data} is a placeholder already"},
           {R"({"files": {"a": {"template": [], "in_data": "x/../../y"}}})", "below the data"},
           {R"({"from_setup": {"a": "plain"}})", "needs a \"setup\""},
           {R"({"setup": ["true"], "from_setup": {"a": "plain"}, "ready": ["true", "{a}"]})",
            "\"ready\" cannot use {a}"},
           {R"({"ports": {"port": {"from": 1}}})", "first"},
           {R"({"start_timeout": "soon"})", "\"start_timeout\""}}) {
    json_ = correct;
    Add(fields);
    EXPECT_THAT([&] { Info(); }, testing::ThrowsMessage<std::exception>(HasSubstr(words)));
  }
}

}  // namespace
}  // namespace cleave
