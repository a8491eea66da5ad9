// Tests the table against the kernel. The tests of the cluster show that it drops packets.
#include "harness/cluster/network/nftables.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/cluster/cluster_test_main.h"

namespace cleave {
namespace {

TEST(Nftables, ASetHoldsExactlyTheLastLinksAndARefusalSpoilsNoLaterCall) {
  if (!WhyNoCluster().empty()) GTEST_SKIP() << WhyNoCluster();
  Nftables nftables;
  nftables.Create({"a", "b"}, 200 * 200);
  for (const int count : {1, 3001, 9000, 200 * 200, 200 * 200, 12, 0}) {
    std::vector<PortPair> links;
    std::multiset<std::pair<int, int>> expected, listed;
    for (int i = 0; i < count; ++i) {
      links.push_back({i / 200, i % 200});
      expected.emplace(i / 200, i % 200);
    }
    EXPECT_THROW(nftables.Replace("unknown", links), std::system_error);
    nftables.Replace("a", links);
    for (const auto& [in, out] : nftables.List("a")) listed.emplace(in, out);
    EXPECT_EQ(listed, expected) << count;
    EXPECT_TRUE(nftables.List("b").empty());
  }
  nftables.Delete();
  EXPECT_THROW(nftables.List("a"), std::system_error);
}

}  // namespace
}  // namespace cleave
