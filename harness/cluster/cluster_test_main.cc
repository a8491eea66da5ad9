// Runs the tests inside private namespaces. If the machine allows none, runs them outside, where
// they skip themselves.
#include "harness/cluster/cluster_test_main.h"

#include <gtest/gtest.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include "harness/cluster/machine_test.h"
#include "harness/cluster/network/netlink.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

std::string why_no_cluster;

/// Loopback is down in a new namespace, and not every test makes a cluster that brings it up.
int RunWithLoopback() {
  ifinfomsg link = {};
  link.ifi_index = 1;
  link.ifi_flags = link.ifi_change = IFF_UP;
  NetlinkRequest request(RTM_NEWLINK, 0, link);
  NetlinkSocket().Send(request, "bringing loopback up");
  return RUN_ALL_TESTS();
}

}  // namespace

const std::string& WhyNoCluster() { return why_no_cluster; }

}  // namespace cleave

int main(int argc, char** argv) {
  if (cleave::IsNodeInit(argc, argv)) return cleave::NodeInitMain(argc, argv);
  testing::InitGoogleTest(&argc, argv);
  if (GTEST_FLAG_GET(list_tests)) return RUN_ALL_TESTS();
  try {
    return cleave::EnterPrivateNamespaces(cleave::RunWithLoopback);
  } catch (const cleave::NamespaceError& error) {
    if (cleave::WhyNoNamespaces().empty()) throw;
    cleave::why_no_cluster = error.what();
    return RUN_ALL_TESTS();
  }
}
