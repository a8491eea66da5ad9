// Plans runs on clusters whose kubectl and engine replay what real ones have answered. Whole runs
// are in harness/cluster/remote/lab.
#include "harness/plan/running/way_back.h"

#include <gmock/gmock.h>

#include <list>

#include "harness/base/temporary_directory_test.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/plan/plan_failovers.h"
#include "harness/plan/running/remote_look.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

using testing::HasSubstr;

constexpr const char* kReplayedKubectl = R"sh(#!/bin/sh
cd "${0%/*}"
case "$3 $4" in
  "get pods") cat pods ;;
  "get --raw") cat set; ! grep . error >&2 ;;
  *) exit 1 ;;
esac)sh";

constexpr const char* kReplayedEngine = R"sh(#!/bin/sh
cd "${0%/*}"
case "$*" in
  *oneoff* | *exited*) ;;
  "ps "*) cat ps ;;
  "container ls "*) cat ls ;;
  "container inspect --format"*) cat modes; ! grep . error >&2 ;;
  "container inspect "*) cat "$3.inspect" ;;
  "exec -i "*) { echo "cat() { /bin/cat sockets; }; ls() { /bin/cat $3.fds; }"; cat; } | sh ;;
esac)sh";

class WayBackOfPlan : public testing::Test {
 protected:
  WayBackOfPlan() {
    options_.target = "etcd";
    options_.ops = 1;
  }

  static Json Recorded(const std::string& name) {
    return ReadUserJson(std::filesystem::path(__FILE__).parent_path() /
                        "../../cluster/remote/lab/recorded" / (name + ".json"));
  }

  void UsePods(const std::string& set) {
    const Json recorded = Recorded("kubernetes");
    answers_ = {{"set", recorded.at(set)}, {"pods", recorded.at(set + "-pods")}, {"error", ""}};
    for (Json& pod : answers_["pods"]["items"]) pod["spec"]["securityContext"]["runAsUser"] = 1001;
    script_ = kReplayedKubectl;
    file_ = {{"kubernetes",
              {{"namespace", "staging"}, {"selector", "app"}, {"image", "a"}, {"context", "lab"}}}};
    options_.nodes = static_cast<int>(answers_["pods"]["items"].size());
  }
  void UseCompose() {
    answers_ = Recorded("compose");
    answers_["error"] = "";
    script_ = kReplayedEngine;
    file_ = {{"compose", "shop"}};
    options_.nodes = 1;
  }
  void UseHosts(const std::string& target, int nodes = 3) {
    file_ = {{"running", {{"unit", "db"}}}};
    for (int i = 0; i < nodes; ++i)
      file_["nodes"].push_back({{"exec", {"false", std::to_string(i)}}});
    options_.target = target;
    options_.workload = RequireTarget(target)->workload;
    options_.nodes = nodes;
  }

  /// What the confirmation says of the way back, or "refused: WHY".
  std::string Says(const std::vector<std::string>& faults) {
    const TemporaryDirectory& folder = folders_.emplace_back();  // Cluster files are read once.
    for (const auto& [name, answer] : answers_.items()) {
      folder.Write(name, answer.is_string() ? answer.get<std::string>() : answer.dump(1));
    }
    const std::string tool = folder.Write("tool", script_);
    permissions(std::filesystem::path(tool), std::filesystem::perms::owner_all);
    (file_.contains("kubernetes") ? file_["kubernetes"]["kubectl"] : file_["engine"]) = tool;
    options_.cluster = folder.Write("cluster.json", DumpJson(file_));
    if (!schedule_.empty()) options_.schedule = folder.Write("faults.json", schedule_);
    options_.nemesis = faults;
    try {
      plan_ = MakePlan(options_);
      KeepWayBack(&plan_);
    } catch (const std::runtime_error& error) {
      return std::string("refused: ") + error.what();
    }
    return Join(plan_.way_back.actions, "\n");
  }
  static auto Refuses(const char* why) {
    return AllOf(testing::StartsWith("refused: "), HasSubstr(why));
  }
  static auto Asks(const char* words) {
    return AllOf(Not(HasSubstr("refused: ")), HasSubstr("WITHOUT KNOWING"), HasSubstr(words));
  }

  std::list<TemporaryDirectory> folders_;
  Json answers_ = Json::object(), file_;
  std::string script_, schedule_;
  TestOptions options_;
  Plan plan_;
};

TEST_F(WayBackOfPlan, OrderedPodsAreDeletedOnlyInAMinority) {
  UsePods("ordered");
  EXPECT_THAT(Says({"delete-pod:all"}), Refuses("its readinessProbe may need a quorum"));
  EXPECT_THAT(Says({"delete-pod", "kill:all"}),
              testing::StartsWith("keep delete-pod to a minority"));
  EXPECT_THAT(plan_.way_back.guarded, testing::ElementsAre("delete-pod"));
  file_["running"]["needs_bootstrap"] = false;
  EXPECT_EQ(Says({"delete-pod:all"}), "");
  file_.erase("running");
  for (Json& pod : answers_["pods"]["items"]) pod["spec"]["containers"][0].erase("readinessProbe");
  EXPECT_THAT(Says({"delete-pod:all"}), Asks("OrderedReady"));
  answers_["set"]["spec"]["podManagementPolicy"] = "Parallel";
  EXPECT_EQ(Says({"delete-pod:all"}), "");
}

TEST_F(WayBackOfPlan, AScheduleCannotAddUpToAMajorityUnnoticed) {
  UsePods("ordered");
  const std::string first = R"({"faults": [{"at": 1, "f": "start-delete-pod"}, {"at": 2, "f": )";
  schedule_ = first + R"("start-kill", "value": {"nodes": ["leader"]}}]})";
  EXPECT_THAT(Says({}), Refuses("OrderedReady"));
  schedule_ = first + R"("stop-delete-pod"}, {"at": 3, "f": "start-delete-pod"}]})";
  EXPECT_EQ(Says({}), "");
}

TEST_F(WayBackOfPlan, NoDeletionChangesThePodsRevision) {
  UsePods("staged");
  EXPECT_THAT(Says({"delete-pod"}), Refuses("may upgrade the store"));
  EXPECT_EQ(Says({"kill"}), "");
  UsePods("held");  // Its partition keeps the first pod at the old revision.
  EXPECT_EQ(Says({"delete-pod:all"}), "");
  const std::pair<const char*, const char*> changes[] = {
      {R"({"spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}})",
       "(pod held-0): a del"},
      {R"({"spec": {"updateStrategy": {"rollingUpdate": {"partition": 2}}}})",
       "(pod held-1): a del"},
      {R"({"spec": {"replicas": 1}})",
       "(pod held-1): the StatefulSet held is being deleted or scal"},
      {R"({"metadata": {"generation": 9}})", "has not taken up yet"}};
  for (const auto& [change, why] : changes) {
    UsePods("held");
    answers_["set"].merge_patch(ParseJson(change));
    EXPECT_THAT(Says({"delete-pod"}), Refuses(why));
  }
}

TEST_F(WayBackOfPlan, ARoleThatMayNotReadStatefulSetsStillDeletesAMinority) {
  UsePods("ordered");
  answers_["error"] = Recorded("kubernetes")["denied"];
  EXPECT_THAT(Says({"delete-pod"}), Asks("grant the verb get on statefulsets"));
  EXPECT_THAT(plan_.way_back.guarded, testing::ElementsAre("delete-pod"));
  EXPECT_THAT(Says({"delete-pod:all"}), Asks("the pods come back after a majority is deleted"));
  answers_["pods"] = Recorded("kubernetes")["held-pods"];
  EXPECT_THAT(Says({"delete-pod"}), Refuses("the pods have different revisions"));
}

TEST_F(WayBackOfPlan, ALookThatFailsRefusesItsFaultsAndNoOthers) {
  const std::string late = "Unable to connect to the server: context deadline exceeded";
  const std::pair<const char*, Json> of_pods[] = {{"error", late},
                                                  {"error", Recorded("kubernetes")["not-found"]},
                                                  {"set", "<html>Bad Gateway</html>"},
                                                  {"set", Json::object()}};
  for (const auto& [answer, text] : of_pods) {
    UsePods("held");
    answers_[answer] = text;
    EXPECT_THAT(Says({"delete-pod"}), Refuses("cannot tell whether a deleted pod comes back"));
    EXPECT_EQ(Says({"kill"}), "");
  }
  const std::pair<const char*, std::string> of_engine[] = {
      {"error", late}, {"modes", "container=0bd0\ncontainer=551f"}, {"modes", ""}, {"ls", "?"}};
  for (const auto& [answer, text] : of_engine) {
    UseCompose();
    answers_[answer] = text;
    EXPECT_THAT(Says({"kill"}), Refuses("cannot tell whether a restart of the store cuts off"));
    EXPECT_EQ(Says({"pause"}), "");
  }
  UseCompose();
  answers_["error"] = "Error response from daemon: authorization denied by plugin policy: no";
  EXPECT_THAT(Says({"kill"}), Asks("list and inspect all containers"));
  answers_["shop-app-1.inspect"][0].erase("HostConfig");
  EXPECT_THAT(Says({"pause"}), Refuses("cannot tell whether the store is in shop-app-1"));
}

TEST_F(WayBackOfPlan, ThePodsOwnSettingsAreNamed) {
  UsePods("held");
  Json& container = answers_["pods"]["items"][1]["spec"]["containers"][0];
  container["securityContext"]["runAsUser"] = 0;
  EXPECT_THAT(Says({"delete-pod"}), Asks("the store's files are on its volumes"));
  container["imagePullPolicy"] = "Always";
  EXPECT_THAT(Says({"kill"}), Asks("a restart upgrades the store"));
  container["livenessProbe"]["tcpSocket"]["port"] = 6379;
  container.erase("volumeMounts");
  answers_["pods"]["items"][0]["spec"]["containers"][0] = container;
  EXPECT_THAT(Says({"pause"}), Asks("no volume for data"));
}

TEST_F(WayBackOfPlan, NoContainerEndsWhoseNetworkAnotherOneShares) {
  UseCompose();
  EXPECT_THAT(Says({"shutdown"}), Refuses("(container shop-db-1): other containers live in its "
                                          "namespaces: shop-app-1 (network)"));
  options_.packages = {"process"};
  EXPECT_EQ(Says({"pause", "kill"}), "");
  EXPECT_THAT(plan_.options.nemesis, testing::ElementsAre("pause"));
  EXPECT_THAT(MachinesOfStore(options_).left_out, testing::ElementsAre("shop-app-1"));
}

TEST_F(WayBackOfPlan, AStoreThatBorrowsItsNetworkIsTheNodeAndMayEnd) {
  UseCompose();
  std::swap(answers_["shop-db-1.fds"], answers_["shop-app-1.fds"]);
  EXPECT_EQ(Says({"kill"}), "");
  EXPECT_THAT(MachinesOfStore(options_).left_out, testing::ElementsAre("shop-db-1"));
}

TEST_F(WayBackOfPlan, GaleraLosesAMajorityOnlyByNameAndWithAWarning) {
  UseHosts("galera");
  options_.sequences = {kUsualSequences};
  ASSERT_THAT(Says({"partition", "kill", "pause"}), HasSubstr("keep kill to a minority"));
  const SequenceLimits limits = {3, plan_.options.nemesis, plan_.target->avoid};
  for (const FaultSequence* sequence : ChooseSequences(options_.sequences, limits)) {
    EXPECT_NE(sequence->name, "crash-all");
  }
  options_.sequences = {"crash-all"};
  EXPECT_THAT(Says({"kill"}), HasSubstr("LEAVE THE STORE DOWN"));
  options_.sequences.clear();
  EXPECT_THAT(Says({"shutdown:all", "kill"}), HasSubstr("LEAVE THE STORE DOWN"));
  EXPECT_THAT(plan_.way_back.guarded, testing::ElementsAre("kill"));
  EXPECT_THAT(plan_.way_back.excuse, HasSubstr("bootstrap"));
}

TEST_F(WayBackOfPlan, OnlyAStoreThatIsKnownToReturnLosesAMajorityUnasked) {
  const auto takes_any_nodes =
      Not(AnyOf(HasSubstr("refused: "), HasSubstr("minority"), HasSubstr("majority")));
  for (const char* target : {"etcd", "redis", "postgres"}) {
    UseHosts(target);
    EXPECT_THAT(Says({"kill", "shutdown:all"}), takes_any_nodes) << target;
  }
  file_["running"]["needs_bootstrap"] = true;
  EXPECT_THAT(Says({"kill"}), HasSubstr("keep kill to a minority"));
  for (const char* target : {"mariadb", "example-redis"}) {
    UseHosts(target, 1);
    file_["running"]["disposable"] = true;
    EXPECT_THAT(Says({"kill"}), takes_any_nodes) << target;
  }
  UseHosts("mariadb");
  EXPECT_THAT(Says({"kill"}), HasSubstr("keep kill to a minority"));
  EXPECT_THAT(Says({"kill:majority"}), Asks("needs_bootstrap"));
  file_["running"]["needs_bootstrap"] = false;
  EXPECT_THAT(Says({"kill"}), takes_any_nodes);
}

TEST_F(WayBackOfPlan, FailoversLeaveNoLeaderAheadUnlessItCanRejoin) {
  const auto causes = [this](const std::string& target) {
    options_.target = target;
    options_.failovers = 6;
    Says({"kill", "pause", "partition"});
    ScheduleFailovers(&plan_);
    return ToText(plan_.schedule);
  };
  const auto diverges = testing::ContainsRegex(R"(\+ lag|isolation)");
  UseHosts("postgres");
  EXPECT_THAT(causes("postgres"), AllOf(HasSubstr("crash"), Not(diverges)));
  EXPECT_THAT(causes("etcd"), diverges);
  file_["running"]["rewinds"] = true;
  EXPECT_THAT(causes("postgres"), diverges);
}

TEST_F(WayBackOfPlan, AStoreThatCannotBeAskedIsNeverSafeUnlessItsDataIsDisposable) {
  UseHosts("example-redis", 1);
  EXPECT_THAT(Says({"kill", "pause", "shutdown"}), Refuses(R"("disposable": true)"));
  EXPECT_EQ(Says({"pause"}), "");
  file_["running"]["disposable"] = true;
  EXPECT_EQ(Says({"kill"}), "");
  UsePods("held");
  options_.target = "redis";
  EXPECT_THAT(Says({"delete-pod"}), Asks("its data through delete-pod"));
  file_["running"]["disposable"] = true;
  EXPECT_EQ(Says({"delete-pod"}), "");
}

}  // namespace
}  // namespace cleave
