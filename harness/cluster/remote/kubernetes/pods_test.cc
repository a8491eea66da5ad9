// What Cleave makes of the API's pods. Whole runs are in lab/kubernetes_test.py.
#include <gmock/gmock.h>

#include <sstream>
#include <thread>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/remote/agent/pod/store_files.h"
#include "harness/cluster/remote/agent/pod/tunnel.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/kubernetes/agent_container.h"
#include "harness/cluster/remote/kubernetes/heal_pod.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"

namespace cleave {
namespace {

using testing::HasSubstr;

Json SamplePod(const std::string& name = "db-0") {
  Json pod = ParseJson(R"({
    "metadata": {"ownerReferences": [{"kind": "StatefulSet", "controller": true}]},
    "spec": {"containers": [{"name": "db", "volumeMounts": [
               {"name": "data", "mountPath": "/data"}, {"name": "tmp", "mountPath": "/tmp"},
               {"name": "conf", "mountPath": "/conf"}]}],
             "volumes": [{"name": "data", "persistentVolumeClaim": {}},
                         {"name": "tmp", "emptyDir": {}}, {"name": "conf", "configMap": {}}]},
    "status": {"phase": "Running", "podIP": "10.244.0.7", "containerStatuses": [
      {"name": "db", "containerID": "containerd://abc", "state": {"running": {}}}]}})");
  pod["metadata"]["name"] = name;
  return pod;
}

ClusterFile SamplePods(const Json& pods) {
  const Json file = ParseJson(
      R"({"kubernetes": {"namespace": "staging", "selector": "app=db", "image": "agent:1"}})");
  return ClusterOfPodList(file, {"kubectl"}, "lab", {{"items", pods}});
}

template <class Call>
std::string PodRefusal(const Call& call) try {
  call();
  return "";
} catch (const UsageError& error) {
  return error.what();
}

TEST(Pods, AreOrderedByTheirNumbersWithoutFinishedOnes) {
  Json pods = Json::array({SamplePod("db-10"), SamplePod("db-9"), SamplePod("backup")});
  pods[2]["status"]["phase"] = "Succeeded";
  const ClusterFile file = SamplePods(pods);
  ASSERT_EQ(file.machines.size(), 2u);
  EXPECT_EQ(file.machines[0].Title(), "n1 (pod db-9)");
  EXPECT_TRUE(file.running());
  const std::vector<std::string> actions = PodActions(file, {.network = true});
  EXPECT_EQ(actions[0],
            "work in the namespace staging of the context lab, on the pods db-9 (n1), db-10 (n2)");
  EXPECT_THAT(actions[1], HasSubstr("with NET_ADMIN"));
  EXPECT_THAT(PodActions(file, {.kill = true})[1], HasSubstr("PRIVILEGED"));
}

TEST(Pods, WrongFilesAreRefusedBeforeKubectlRuns) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"kubernetes": {"namespace": "a", "selector": "b"}})", "./cleave package"},
      {R"({"kubernetes": {"selector": "b", "image": "c"}})", "namespace"},
      {R"({"kubernetes": {"namespace": "a/..", "selector": "b", "image": "c"}})", "namespace"},
      {R"({"kubernetes": {"namespace": "a", "selector": " ", "image": "c"}})", "app=etcd"},
      {R"({"kubernetes": {}, "ssh": ["h"]})", "ssh"},
      {R"({"kubernetes": "staging"})", "object"},
      {R"({"kubernetes": {"namespace": "a", "selector": "b", "image": "c"},
           "running": {"pid_file": "/p"}})",
       "pid_file"}};
  for (const auto& each : cases) {
    EXPECT_THAT(PodRefusal([&] { ClusterOfPods(ParseJson(each.first)); }), HasSubstr(each.second));
  }
}

TEST(Pods, ASidecarIsNeverTakenForTheStore) {
  Json pod = SamplePod();
  pod["spec"]["containers"].push_back({{"name", "proxy"}});
  EXPECT_THAT(PodRefusal([&] { StoreContainer(pod, ""); }), HasSubstr("db, proxy"));
  EXPECT_THAT(PodRefusal([&] { StoreContainer(pod, "bd"); }), HasSubstr("db, proxy"));
  pod["metadata"]["annotations"]["kubectl.kubernetes.io/default-container"] = "db";
  EXPECT_EQ(StoreContainer(pod, ""), "db");
}

TEST(Pods, TheNetworkOfANodeIsRefused) {
  Json pod = SamplePod();
  pod["spec"]["hostNetwork"] = true;
  EXPECT_THAT(PodRefusal([&] { SamplePods(Json::array({pod})); }), HasSubstr("hostNetwork"));
}

TEST(Pods, FaultsThatWouldLoseDataAreRefused) {
  Json pod = SamplePod();
  EXPECT_TRUE(CheckKillIsSafe(pod, "db", {}) && CheckDeletionIsSafe(pod, "db", {}));
  for (const char* kind : {"emptyDir", "hostPath", "ephemeral"}) {
    pod["spec"]["volumes"][0] = {{"name", "data"}, {kind, Json::object()}};
    EXPECT_TRUE(CheckKillIsSafe(pod, "db", {}));
    EXPECT_THAT(CheckDeletionIsSafe(pod, "db", {}).error_or(""), HasSubstr(kind));
    EXPECT_TRUE(CheckDeletionIsSafe(pod, "db", {"/data"}));
  }
  pod["spec"]["containers"][0]["volumeMounts"].erase(0);
  EXPECT_THAT(CheckKillIsSafe(pod, "db", {}).error_or(""), HasSubstr("no volume"));
  EXPECT_THAT(CheckDeletionIsSafe(pod, "db", {}).error_or(""), HasSubstr("would be empty"));
  EXPECT_TRUE(CheckKillIsSafe(pod, "db", {"/"}) && CheckDeletionIsSafe(pod, "db", {"/"}));
}

TEST(Pods, TheStoresFilesDecideWhichVolumeHoldsTheData) {
  struct Row {
    const char *files, *kill, *deletion;  // "HOW PATH …"; the file that is lost, "" or "?"
  };
  const Row rows[] = {
      {"open /data/wal cwd /", "", ""},
      {"open /db/wal cwd /data", "/db/wal", "/db/wal"},
      {"open /data/wal open /db/index", "/db/index", "/db/index"},
      {"open /data/wal open /var/tmp/sort log /opt/gc.log changed /conf.ini", "", ""},
      {"open /tmp/db/wal cwd /data", "", "/tmp/db/wal"},
      {"cwd /data", "", ""},
      {"cwd /db changed /db/dump.rdb log /data/a.log", "/db/dump.rdb", "/db/dump.rdb"},
      {"cwd / log /db/raft.log", "/db/raft.log", "/db/raft.log"},
      {"open /cache/a", "", ""},
      {"open /cache/a changed /db/dump", "/db/dump", "/db/dump"},
      {"cwd /", "?", "?"}};
  for (const Row& row : rows) {
    Json files = Json::array();
    std::istringstream words(row.files);
    for (std::string how, path; words >> how >> path;)
      files.push_back({{"how", how}, {"path", path}});
    for (const bool deletion : {false, true}) {
      const SafetyAnswer loses = LosesFiles(SamplePod(), "db", {"/cache"}, files, deletion);
      const std::string lost = deletion ? row.deletion : row.kill;
      using enum SafetyAnswer::Kind;
      EXPECT_EQ(loses.kind(), lost.empty() ? kNo : lost == "?" ? kCannotTell : kYes) << row.files;
      if (loses.kind() == kYes) {
        EXPECT_THAT(loses.why(), HasSubstr("writes " + lost + ","));
      }
    }
  }
}

TEST(Pods, TheLookSeesTheFilesThatAProcessWrites) {
  const TemporaryDirectory folder;
  const std::string volume = folder / "volume", old = folder.Write("other/old", "x");
  last_write_time(std::filesystem::path(old),
                  std::filesystem::file_time_type::clock::now() - std::chrono::hours(1));
  ChildOptions shell = UserCommand(
      {"sh", "-c",
       "mkdir volume; echo >volume/dump; exec 3>wal 4<other/old 5>a.pid; : >up; sleep 600"});
  shell.directory = folder;
  shell.in = shell.out = shell.error = STDERR_FILENO;
  const ChildProcess store(shell);
  while (store.Running() && !exists(folder / "up")) std::this_thread::yield();
  std::vector<std::string> seen;
  for (const Json& file : FilesOfStore({store.pid()}, {volume, folder / "other"})) {
    seen.push_back(PodText(file, "how") + " " + PodText(file, "path"));
  }
  EXPECT_THAT(seen, testing::UnorderedElementsAre("cwd " + folder.path().string(),
                                                  "open " + (folder / "wal").string(),
                                                  "changed " + volume + "/dump"));
}

TEST(Pods, APlainAgentRunsAsTheUserOfTheStoresContainer) {
  Json pod = SamplePod();
  const auto user = [&pod] {
    return AgentContainer(pod, "agent:1", kPlainRank, "db")["securityContext"]["runAsUser"];
  };
  EXPECT_EQ(user(), 65534);
  pod["spec"]["securityContext"]["runAsUser"] = 1001;
  EXPECT_EQ(user(), 1001);
  pod["spec"]["containers"][0]["securityContext"]["runAsUser"] = 1000680000;  // as on OpenShift
  EXPECT_EQ(user(), 1000680000);
}

TEST(Pods, FaultsThatWouldNotHealAreRefused) {
  Json pod = SamplePod();
  pod["spec"]["restartPolicy"] = "Never";
  EXPECT_THAT(CheckKillIsSafe(pod, "db", {"/"}).error_or(""), HasSubstr("Never"));
  pod["metadata"]["ownerReferences"][0]["kind"] = "ReplicaSet";
  EXPECT_THAT(CheckDeletionIsSafe(pod, "db", {"/"}).error_or(""), HasSubstr("ReplicaSet"));
  pod["metadata"].erase("ownerReferences");
  EXPECT_THAT(CheckDeletionIsSafe(pod, "db", {"/"}).error_or(""), HasSubstr("nothing owns it"));
}

TEST(Pods, ABackOffIsNamed) {
  Json pod = SamplePod();
  EXPECT_EQ(RunningContainerId(pod, "db"), "abc");
  pod["status"]["containerStatuses"][0]["state"] = ParseJson(R"({"waiting": {
    "reason": "CrashLoopBackOff", "message": "back-off 40s restarting failed container=db"}})");
  EXPECT_EQ(RunningContainerId(pod, "db"), "");
  EXPECT_EQ(WhyContainerIsDown(pod, "db"), "waits for Kubernetes (CrashLoopBackOff: back-off 40s)");
}

TEST(Pods, ARefusalByPodSecurityKeepsItsRules) {
  EXPECT_EQ(PodSecurityRules(R"(violates PodSecurity "restricted:latest": privileged (container )"
                             R"("a" must not), runAsUser=0 (container "a" must no)"),
            R"(violates PodSecurity "restricted:latest": privileged, runAsUser=0)");
}

TEST(Pods, HealVisitsOnlyAfterAPrivilegedContainerWasKilled) {
  Json pod = SamplePod();
  const auto ran = [&pod](const char* rank, int code) {
    const Json container = AgentContainer(pod, "agent:1", rank);
    pod["spec"]["ephemeralContainers"].push_back(container);
    Json status = {{"name", container["name"]}};
    status["state"]["terminated"]["exitCode"] = code;
    pod["status"]["ephemeralContainerStatuses"].push_back(status);
    return MayBeLeftPaused(pod);
  };
  EXPECT_FALSE(ran(kNetworkRank, 137));
  EXPECT_TRUE(ran(kPrivilegedRank, 137));
  EXPECT_TRUE(ran(kPlainRank, 0));
  EXPECT_FALSE(ran(kPrivilegedRank, 0));
}

TEST(PodTunnel, CarriesBytesBothWaysPastAHalfCloseAndNoFasterThanTheyAreRead) {
  using asio::ip::tcp;
  asio::io_context io;
  tcp::acceptor entry(io, {asio::ip::address_v4::loopback(), 0});
  tcp::acceptor store(io, {asio::ip::address_v4::loopback(), 0});
  Tunnel* back = nullptr;
  int64_t carried = 0;
  const auto over_link = [&](Tunnel* to, const Json& message) {
    carried += std::ssize(message.value("bytes", "")) * 3 / 4;
    asio::post(io, [to, message] { to->Take(message); });
  };
  Tunnel far([&](const Json& message) { over_link(back, message); });
  Tunnel near([&](const Json& message) { over_link(&far, message); });
  back = &near;
  tcp::socket client(io);
  client.connect(entry.local_endpoint());
  near.Carry(1, entry.accept());
  far.Dial(1, tcp::socket(io), store.local_endpoint(), [] { ADD_FAILURE(); });
  tcp::socket server = store.accept();
  std::string sent, request, answer;
  for (int i = 0; i < 24'000'000; ++i) sent += static_cast<char>(i % 251);
  const auto pass = [&](tcp::socket& from, tcp::socket& to, std::string* got) {
    bool ended = false;
    asio::async_write(from, asio::buffer(sent), [&from](boost::system::error_code, size_t) {
      from.shutdown(tcp::socket::shutdown_send);
    });
    carried = 0;
    while (io.poll() > 0) continue;
    EXPECT_LT(carried, std::ssize(sent) / 2);  // The kernel's buffers take some megabytes.
    asio::async_read(to, asio::dynamic_buffer(*got),
                     [&ended](boost::system::error_code, size_t) { ended = true; });
    while (!ended && io.run_one_for(std::chrono::seconds(60)) > 0) continue;
  };
  pass(client, server, &request);
  pass(server, client, &answer);
  EXPECT_TRUE(request == sent && answer == sent);
}

}  // namespace
}  // namespace cleave
