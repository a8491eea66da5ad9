// Starts each test of harness/cluster/remote/lab/lab_test.py in a lab of its own.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class LabEndToEnd : public testing::TestWithParam<std::string> {};

TEST_P(LabEndToEnd, LeavesTheMachinesAsTheyWere) {
  if (RunShell("(command -v apt-get && unshare --mount --net true)").exit_code != 0) {
    GTEST_SKIP() << "the lab needs root and apt";
  }
  if (!GetParam().starts_with("Hosts") &&
      RunShell("test -w \"$(findmnt -nft cgroup2 -o TARGET)\"").exit_code != 0) {
    GTEST_SKIP() << "containers need a cgroup that can be written";
  }
  const std::string lab =
      std::filesystem::path(__FILE__).parent_path() / "../../cluster/remote/lab";
  const char* kind = GetParam().starts_with("Hosts") ? "ssh" : "podman";
  const char* file =
      !GetParam().contains("With") ? "lab_test.py " : "harm_test.py ";
  if (GetParam().starts_with("HostsWithTargets")) file = "targets_test.py ";
  if (GetParam().starts_with("Compose")) kind = "docker", file = "compose_test.py ";
  const ProgramResult result = RunShell("cd \"" + lab + "\" && CLEAVE=" + kProgram + " ./lab.sh " +
                                        kind + " python3 -B " + file + GetParam());
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

std::string LabTestName(const testing::TestParamInfo<std::string>& test) {
  std::string name = test.param;
  std::ranges::replace(name, '.', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(
    Quick, LabEndToEnd,
    testing::Values("Hosts.test_started", "Hosts.test_heal", "Hosts.test_refusals",
                    "HostsWithStrangers.test_pid_files", "HostsWithStrangers.test_shared_master",
                    "HostsWithStrangers.test_interrupt", "HostsWithStrangers.test_way_back",
                    "HostsWithStrangers.test_forwarded_port", "Containers.test_released_lines",
                    "ContainersWithData.test_vanishing"),
    LabTestName);
INSTANTIATE_TEST_SUITE_P(
    Nightly, LabEndToEnd,
    testing::Values("Hosts.test_running", "Hosts.test_verdicts", "Hosts.test_stale_reads",
                    "Hosts.test_abandoned", "Hosts.test_guide", "Containers.test_faults",
                    "Containers.test_restart", "Containers.test_abandoned", "Containers.test_unit",
                    "Containers.test_guide", "HostsWithStrangers.test_urls",
                    "ContainersWithData.test_compose", "ContainersWithData.test_logout",
                    "Hosts.test_own_commands"),
    LabTestName);
INSTANTIATE_TEST_SUITE_P(NightlyDocker, LabEndToEnd,
                         testing::Values("Compose.test_guide", "Compose.test_paths",
                                         "Compose.test_moves", "Compose.test_replicas",
                                         "Compose.test_hardened", "Compose.test_errors",
                                         "Compose.test_described", "Compose.test_verdicts",
                                         "Compose.test_stale_reads", "Compose.test_all_killed",
                                         "Compose.test_abandoned", "Compose.test_own_client",
                                         "Compose.test_data_in_memory", "Compose.test_urls",
                                         "Compose.test_commands", "Compose.test_shared_network",
                                         "Compose.test_failovers", "Compose.test_more_verdicts"),
                         LabTestName);
INSTANTIATE_TEST_SUITE_P(
    NightlyTargets, LabEndToEnd,
    testing::Values("HostsWithTargets.test_raft", "HostsWithTargets.test_etcd",
                    "HostsWithTargets.test_redis", "HostsWithTargets.test_postgres",
                    "HostsWithTargets.test_mariadb", "HostsWithTargets.test_galera",
                    "HostsWithTargets.test_described", "HostsWithTargets.test_migrations",
                    "HostsWithTargets.test_actions", "HostsWithTargets.test_points",
                    "HostsWithTargets.test_failovers"),
    LabTestName);

class PodsEndToEnd : public testing::TestWithParam<std::string> {};

TEST_P(PodsEndToEnd, LeavesThePodsAsTheyWere) {
  if (RunShell("command -v kubelet && unshare --mount --net true").exit_code != 0) {
    GTEST_SKIP() << "the lab needs root, and the programs of Kubernetes in PATH";
  }
  const std::string lab =
      std::filesystem::path(__FILE__).parent_path() / "../../cluster/remote/lab";
  const bool usual = GetParam() == "back_off" || GetParam() == "abandoned";
  const char* back_off = usual ? "LAB_BACK_OFF=300s" : "";
  const ProgramResult result =
      RunShell("cd \"" + lab + "\" && " + back_off + " LAB_ROUNDS=3 CLEAVE=" + kProgram +
               " ./lab.sh kubernetes python3 -B kubernetes_test.py Pods.test_" + GetParam());
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

INSTANTIATE_TEST_SUITE_P(Nightly, PodsEndToEnd,
                         testing::Values("every_fault", "valid", "stale_reads", "described",
                                         "kills_of_all", "abandoned", "partition_follows_a_new_pod",
                                         "restart_by_a_probe_is_no_crash", "back_off",
                                         "heal_thaws_what_a_killed_container_has_left",
                                         "pod_security", "refusals", "least_rights", "guide",
                                         "without_the_right_to_read_sets", "no_way_back"),
                         LabTestName);

}  // namespace
}  // namespace cleave
