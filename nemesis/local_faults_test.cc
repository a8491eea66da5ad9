// Tests of the faults on a real cluster of namespaces: their evidence agrees with the kernel.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include <fstream>

#include "harness/base/scoped_fd.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/cluster_test_main.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/machine_test.h"
#include "harness/run/eventually_test.h"
#include "harness/run/run_until_done.h"
#include "nemesis/faults.h"
#include "nemesis/nemesis.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// Runs a shell on each node that keeps sending datagrams to all nodes.
class Chatter : public Target {
 public:
  asio::awaitable<void> Prepare(Cluster& cluster) override {
    std::string greetings;
    for (const auto& node : cluster.nodes()) {
      greetings += "echo hello > /dev/udp/" + node->address() + "/9; ";
    }
    script_ = "while :; do " + greetings + "sleep 0.01; done";
    co_return;
  }
  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.argv = {"/bin/bash", "-c", script_};
    co_await node.Start(program);
  }
  asio::awaitable<bool> Ready(Node& node) override { co_return node.Running(); }
  asio::awaitable<std::optional<std::string>> Leader() override { co_return "n2"; }
  std::unique_ptr<Client> Open(Node&, int32_t) override { return nullptr; }

 private:
  std::string script_;
};

/// Three nodes that send each other datagrams, and a nemesis.
class LocalFaults : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
    Make({.nodes = 3, .run_directory = directory_});
  }

  void Make(const LocalClusterOptions& options) {
    nemesis_.reset();
    cluster_.reset();
    cluster_ = MakeLocalCluster(io_, options);
    nemesis_ = std::make_unique<Nemesis>(*cluster_, target_, 1, directory_ / "schedule.json");
    Run(Begin());
  }

  asio::awaitable<void> Begin() {
    co_await target_.Prepare(*cluster_);
    for (const auto& node : cluster_->nodes()) co_await target_.Start(*node);
  }

  void Run(asio::awaitable<void> work) { RunUntilDone(io_, std::move(work)); }

  Completion Do(const std::string& f, const std::string& value = "null") {
    Invocation invocation;
    invocation.f = f;
    invocation.value = ParseJson(value);
    Completion completion;
    Run(Invoke(invocation, &completion));
    EXPECT_EQ(completion.error, "") << completion.text;
    return completion;
  }
  asio::awaitable<void> Invoke(const Invocation& invocation, Completion* completion) {
    *completion = co_await nemesis_->Invoke(invocation);
  }
  Json Evidence(const std::string& f, const std::string& value = "null") {
    return Do(f, value).value["evidence"];
  }

  Node& node(int i) { return *cluster_->nodes()[i]; }

  asio::io_context io_;
  Chatter target_;
  TemporaryDirectory directory_;
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<Nemesis> nemesis_;
};

TEST_F(LocalFaults, TheKernelCutsExactlyTheLinksOfEveryShape) {
  for (const std::string& shape : PartitionShapes()) {
    const Json value = Do("start-partition", "{\"shape\":\"" + shape + "\"}").value;
    EXPECT_EQ(value["evidence"]["cut"], value["links"]) << shape;
    const Json healed = Evidence("stop-partition");
    EXPECT_EQ(healed["cut"].size(), 0u) << shape;
    EXPECT_EQ(healed["healed"], true) << shape;
  }
}

TEST_F(LocalFaults, APartitionDropsPackets) {
  const uint64_t before = cluster_->network().DroppedPackets();
  Do("start-partition", R"({"shape":"leader"})");
  Eventually(io_, [&] { return cluster_->network().DroppedPackets() > before; });
  const Json evidence = Evidence("stop-partition");
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_GT(evidence["dropped"].get<uint64_t>(), 0u);
  EXPECT_EQ(evidence["healed"], true);
}

TEST_F(LocalFaults, APartitionWithoutTrafficIsNotEffective) {
  Do("start-kill", R"({"shape":"all"})");
  Do("start-partition", R"({"shape":"halves"})");
  EXPECT_EQ(Evidence("stop-partition")["effective"], false);
}

TEST_F(LocalFaults, EveryDisturbanceIsFeltAndHeals) {
  const char* kinds[] = {"delay", "loss",  "duplicate", "reorder", "corrupt",
                         "rate",  "reset", "flap",      "hold"};
  for (int kind = 0; kind <= Disturbance::kHold; ++kind) {
    const std::string name = kinds[kind];
    if (name == "reset") continue;  // the nodes have no connections
    Do("start-" + name);
    const auto packets = [&] {
      return cluster_->network().DisturbedPackets(static_cast<Disturbance::Kind>(kind));
    };
    Eventually(io_, [&] { return packets() > 0; });
    const Json evidence = Evidence("stop-" + name);
    EXPECT_EQ(evidence["effective"], true) << name << evidence;
    EXPECT_EQ(evidence["healed"], true) << name << evidence;
  }
}

TEST_F(LocalFaults, KilledProcessesAreGone) {
  const Json evidence = Evidence("start-kill", R"({"nodes":["n1","n3"]})");
  EXPECT_EQ(evidence["effective"], true);
  for (const char* name : {"n1", "n3"}) {
    ASSERT_GE(evidence["pids"][name].size(), 1u);
    for (const Json& pid : evidence["pids"][name]) EXPECT_NE(kill(pid.get<int>(), 0), 0) << pid;
  }
  EXPECT_FALSE(node(0).Running());
  EXPECT_TRUE(node(1).Running());
}

TEST_F(LocalFaults, HealingAKillStartsTheServersAgain) {
  const Json before = Evidence("start-kill", R"({"nodes":["n1"]})")["pids"]["n1"];
  const Json evidence = Evidence("stop-kill");
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_NE(evidence["running"]["n1"], before);
  EXPECT_TRUE(node(0).Running());
}

TEST_F(LocalFaults, PausedProcessesAreInStateT) {
  const Json evidence = Evidence("start-pause", R"({"nodes":["n2"]})");
  EXPECT_EQ(evidence["effective"], true);
  ASSERT_GE(evidence["states"]["n2"].size(), 1u);
  for (const auto& [pid, state] : evidence["states"]["n2"].items()) EXPECT_EQ(state, "T") << pid;
  const Json healed = Evidence("stop-pause");
  EXPECT_EQ(healed["healed"], true);
  for (const auto& [pid, state] : healed["states"]["n2"].items()) EXPECT_NE(state, "T") << pid;
}

TEST_F(LocalFaults, APausedNodeCanBeKilledAndStartedAgain) {
  Do("start-pause", R"({"nodes":["n2"]})");
  EXPECT_EQ(Evidence("start-kill", R"({"nodes":["n2"]})")["effective"], true);
  EXPECT_FALSE(node(1).Running());
  EXPECT_EQ(Evidence("stop-kill")["healed"], true);
  EXPECT_EQ(Evidence("stop-pause")["healed"], true);
  EXPECT_TRUE(node(1).Running());
}

TEST_F(LocalFaults, AProcessorIsLimitedAsRequested) {
  Do("start-cpu", R"({"nodes":["n1"],"percent":30})");
  Eventually(io_, [&] { return node(0).MeasureProcessor().looks >= 30; });
  const Json evidence = Evidence("stop-cpu");
  // A busy machine wakes the limit's thread late. That stretches its rounds of 100 ms, and the
  // share that it sees grows with them, until the fault is no longer proven at 65 percent.
  const Json& seen = evidence["measured"]["n1"];
  const double stretch = seen["seconds"].get<double>() / (0.1 * seen["looks"].get<double>());
  const double percent = seen["could-run-percent"].get<double>();
  EXPECT_GE(percent, 30 - 15) << evidence;
  EXPECT_LE(percent, 30 * stretch + 15) << evidence;
  EXPECT_EQ(evidence["effective"], percent <= 65) << evidence;
  EXPECT_EQ(evidence["healed"], true) << evidence;
  printf("cpu: %s\n", DumpJson(evidence).c_str());
}

TEST_F(LocalFaults, ALimitedProcessorDoesNotWakeAPausedNode) {
  Do("start-cpu", R"({"nodes":["n1"],"percent":50})");
  Do("start-pause", R"({"nodes":["n1"]})");
  const int looks = node(0).MeasureProcessor().looks;
  Eventually(io_, [&] { return node(0).MeasureProcessor().looks >= looks + 3; });
  const Json resumed = Evidence("stop-pause");
  EXPECT_EQ(resumed["effective"], true);
  EXPECT_EQ(resumed["healed"], true);
  EXPECT_EQ(Evidence("stop-cpu")["healed"], true);
}

TEST_F(LocalFaults, AProcessorCanBeFreedWhileTheNodeIsPaused) {
  Do("start-cpu", R"({"nodes":["n1"],"percent":50})");
  Do("start-pause", R"({"nodes":["n1"]})");
  EXPECT_EQ(Evidence("stop-cpu")["healed"], true);
  // A stopped shell reaps no zombie, and one that waits in vfork for a stopped child shows D.
  std::string states;
  for (const ProcessState& process : node(0).Processes()) states += process.state;
  EXPECT_NE(states.find('T'), std::string::npos) << states;
  EXPECT_EQ(states.find_first_not_of("TZD"), std::string::npos) << states;
  EXPECT_EQ(Evidence("stop-pause")["healed"], true);
}

TEST_F(LocalFaults, AServerThatStartsOnALimitedProcessorIsLimitedToo) {
  Do("start-cpu", R"({"nodes":["n1"],"percent":10})");
  Do("start-kill", R"({"nodes":["n1"]})");
  Do("stop-kill");
  Eventually(io_, [&] {
    const auto processes = node(0).Processes();
    return std::any_of(processes.begin(), processes.end(),
                       [](const ProcessState& process) { return process.state == 'T'; });
  });
  EXPECT_EQ(Evidence("stop-cpu")["healed"], true);
}

TEST_F(LocalFaults, WithoutMemoryTheLargestProcessDies) {
  const Json killed = Evidence("start-oom-kill", R"({"nodes":["n1"]})");
  EXPECT_EQ(killed["effective"], true) << killed;
  EXPECT_NE(kill(killed["killed"]["n1"]["pid"].get<int>(), 0), 0);
  EXPECT_GT(killed["killed"]["n1"]["kib"].get<int>(), 100);
  EXPECT_EQ(Evidence("stop-oom-kill")["healed"], true);
  EXPECT_TRUE(node(0).Running());
}

TEST_F(LocalFaults, AKilledNodeCannotBePaused) {
  Do("start-kill", R"({"nodes":["n2"]})");
  EXPECT_EQ(Evidence("start-pause", R"({"nodes":["n2"]})")["effective"], false);
  EXPECT_EQ(Evidence("stop-pause")["healed"], true);
}

TEST_F(LocalFaults, ServersStartAgainUnderAPartition) {
  Do("start-kill", R"({"shape":"all"})");
  Do("start-partition", R"({"shape":"one"})");
  const Json restarted = Evidence("stop-kill");
  EXPECT_EQ(restarted["healed"], true) << restarted;
  const uint64_t before = cluster_->network().DroppedPackets();
  Eventually(io_, [&] { return cluster_->network().DroppedPackets() > before; });
  EXPECT_EQ(Evidence("stop-partition")["effective"], true);
}

TEST_F(LocalFaults, AClockIsExactlyAsWrongAsRequested) {
  if (!WhyNoClocks().empty()) GTEST_SKIP() << WhyNoClocks();
  Make({.nodes = 3, .run_directory = directory_, .clocks = true});
  const Json evidence = Evidence("start-clock", R"({"nodes":["n2"],"change":"jump","ms":500})");
  EXPECT_EQ(evidence["effective"], true) << evidence;
  EXPECT_NEAR(evidence["measured-ms"]["n2"].get<double>(), 500, 0.1);
  EXPECT_EQ(evidence["measured-ms"].size(), 1u);
  const Json healed = Evidence("stop-clock");
  EXPECT_EQ(healed["healed"], true) << healed;
  EXPECT_NEAR(healed["left-ms"]["n2"].get<double>(), 0, 0.1);
}

TEST_F(LocalFaults, APowerLossLosesWhatWasNotSynced) {
  if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
  Make({.nodes = 3, .run_directory = directory_, .disks = true});
  const auto write = [&](int node_index, const char* name) {
    std::ofstream(node(node_index).data_directory() / name) << "data";
  };
  write(0, "old");
  nemesis_->MainPhaseBegan(0);
  write(0, "new");
  write(1, "new");
  const Json evidence = Evidence("start-power-loss", R"({"nodes":["n1"],"unsynced":"lost"})");
  EXPECT_EQ(evidence["effective"], true) << evidence;
  EXPECT_EQ(DumpJson(evidence["lost"]), R"({"n1":{"bytes":4,"files":1,"names":1}})");
  EXPECT_TRUE(std::filesystem::exists(node(0).data_directory() / "old"));
  EXPECT_FALSE(std::filesystem::exists(node(0).data_directory() / "new"));
  EXPECT_TRUE(std::filesystem::exists(node(1).data_directory() / "new"));
  EXPECT_EQ(Evidence("stop-power-loss")["healed"], true);
  EXPECT_TRUE(node(0).Running());
}

TEST_F(LocalFaults, EachDiskHasItsOwnErrorsAndTheSeedRepeatsThem) {
  const ProbeResult fuse = Probe("FUSE");
  if (!fuse.works) GTEST_SKIP() << fuse.detail;
  Make({.nodes = 3, .run_directory = directory_, .disks = true});
  const auto errors = [&](int index) {
    Do("start-disk-errors", R"({"nodes":["n1","n2"],"percent":50,"seed":1})");
    const ScopedFd folder(open(node(index).data_directory().c_str(), O_RDONLY | O_CLOEXEC));
    std::string pattern;
    for (int i = 0; i < 40; ++i) pattern += fsync(folder.get()) == 0 ? '.' : 'x';
    Do("stop-disk-errors");
    return pattern;
  };
  const std::string first = errors(0);
  EXPECT_NE(errors(1), first);
  EXPECT_EQ(errors(0), first);
}

TEST_F(LocalFaults, ANodeWithoutPowerStaysDownWhenItsDiskHeals) {
  if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
  Make({.nodes = 3, .run_directory = directory_, .disks = true});
  for (const char* f : {"start-disk-slow", "start-power-loss"}) Do(f, R"({"nodes":["n3"]})");
  EXPECT_EQ(Evidence("stop-disk-slow")["healed"], true);
  EXPECT_FALSE(node(2).Running());
  EXPECT_EQ(Evidence("stop-power-loss")["gone"], true);
  EXPECT_TRUE(node(2).Running());
}

TEST_F(LocalFaults, EveryTroubleOfADiskIsFeltAndHeals) {
  if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
  Make({.nodes = 3, .run_directory = directory_, .disks = true});
  const std::string file = node(1).data_directory() / "file";
  const auto write = [&] {
    const ScopedFd opened(open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600));
    const std::string page(4096, 'x');
    return ::write(opened.get(), page.data(), page.size()) == 4096 && fsync(opened.get()) == 0;
  };
  for (const std::string name : {"disk-full", "disk-errors", "disk-slow", "disk-lies"}) {
    EXPECT_TRUE(write()) << name;
    const bool works = name == "disk-slow" || name == "disk-lies";
    const std::string percent = name == "disk-errors" ? R"(,"percent":100)" : "";
    Do("start-" + name, R"({"nodes":["n2"])" + percent + "}");
    EXPECT_EQ(write(), works) << name;
    const Json evidence = Evidence("stop-" + name);
    EXPECT_EQ(evidence["effective"], true) << name << evidence;
    EXPECT_EQ(evidence["healed"], true) << name << evidence;
  }
  EXPECT_TRUE(write());
}

TEST_F(LocalFaults, WithoutClocksAndDisksOfTheirOwnNodesRefuseTheFaults) {
  for (const char* fault : {"start-clock", "start-power-loss", "start-disk-full"}) {
    Invocation invocation;
    invocation.f = fault;
    Completion completion;
    Run(Invoke(invocation, &completion));
    EXPECT_EQ(completion.error, "inject") << fault;
  }
}

TEST_F(LocalFaults, HealOpsLeaveNothingOfAnyFault) {
  Do("start-partition", R"({"shape":"majorities-ring-one-way"})");
  Do("start-pause", R"({"shape":"majority"})");
  Do("start-kill", R"({"shape":"minority"})");
  for (const Op& op : nemesis_->HealOps()) EXPECT_EQ(Evidence(op.f)["healed"], true) << op.f;
  EXPECT_TRUE(nemesis_->Active().empty());
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(node(i).Running());
}

}  // namespace
}  // namespace cleave
