// What Cleave makes of the API's pods. Whole runs are in lab/kubernetes_test.py.
#include <gmock/gmock.h>

#include "harness/base/suggest.h"
#include "harness/remote/agent/pod/tunnel.h"
#include "harness/remote/kubernetes/agent_container.h"
#include "harness/remote/kubernetes/heal_pod.h"
#include "harness/remote/kubernetes/pod_machines.h"
#include "harness/remote/kubernetes/pod_object.h"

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
  EXPECT_EQ(WhyNoKill(pod, "db", {}) + WhyNoDeletion(pod, "db", {}), "");
  for (const char* kind : {"emptyDir", "hostPath", "ephemeral"}) {
    pod["spec"]["volumes"][0] = {{"name", "data"}, {kind, Json::object()}};
    EXPECT_EQ(WhyNoKill(pod, "db", {}), "");
    EXPECT_THAT(WhyNoDeletion(pod, "db", {}), HasSubstr(kind));
    EXPECT_EQ(WhyNoDeletion(pod, "db", {"/data"}), "");
  }
  pod["spec"]["containers"][0]["volumeMounts"].erase(0);
  EXPECT_THAT(WhyNoKill(pod, "db", {}), HasSubstr("no volume"));
  EXPECT_THAT(WhyNoDeletion(pod, "db", {}), HasSubstr("would be empty"));
  EXPECT_EQ(WhyNoKill(pod, "db", {"/"}) + WhyNoDeletion(pod, "db", {"/"}), "");
}

TEST(Pods, FaultsThatWouldNotHealAreRefused) {
  Json pod = SamplePod();
  pod["spec"]["restartPolicy"] = "Never";
  EXPECT_THAT(WhyNoKill(pod, "db", {"/"}), HasSubstr("Never"));
  pod["metadata"]["ownerReferences"][0]["kind"] = "ReplicaSet";
  EXPECT_THAT(WhyNoDeletion(pod, "db", {"/"}), HasSubstr("ReplicaSet"));
  pod["metadata"].erase("ownerReferences");
  EXPECT_THAT(WhyNoDeletion(pod, "db", {"/"}), HasSubstr("nothing owns it"));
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

TEST(PodTunnel, CarriesBytesBothWaysPastAHalfClose) {
  using asio::ip::tcp;
  asio::io_context io;
  tcp::acceptor entry(io, {asio::ip::address_v4::loopback(), 0});
  tcp::acceptor store(io, {asio::ip::address_v4::loopback(), 0});
  Tunnel* back = nullptr;
  Tunnel far([&back](const Json& message) { back->Take(message); });
  Tunnel near([&far](const Json& message) { far.Take(message); });
  back = &near;
  tcp::socket client(io);
  client.connect(entry.local_endpoint());
  near.Carry(1, entry.accept());
  far.Dial(1, tcp::socket(io), store.local_endpoint(), [] { ADD_FAILURE(); });
  tcp::socket server = store.accept();
  std::string sent, request, answer;
  for (int i = 0; i < 100'000; ++i) sent += static_cast<char>(i % 251);
  const auto pass = [&](tcp::socket& from, tcp::socket& to, std::string* got) {
    bool ended = false;
    asio::async_write(from, asio::buffer(sent), [&from](boost::system::error_code, size_t) {
      from.shutdown(tcp::socket::shutdown_send);
    });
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
