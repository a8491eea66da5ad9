// The words for nodes, on a pool whose order is known.
#include "nemesis/node_words.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

std::string WithSelected(const NodePool& pool, const char* text) {
  Json parameters = ParseJson(text);
  PutSelectors(pool, &parameters);
  return DumpJson(parameters);
}

TEST(NodeWords, EachTakesTheFirstNodesThatTheFaultDoesNotNameElsewhere) {
  NodePool pool = NodePool::InOrder({"n4", "n2", "n5", "n1", "n3"});
  pool.leader = "n2";
  pool.others.emplace_back("n10");  // a coordinator
  const std::pair<const char*, const char*> kCases[] = {
      {R"({"nodes":["one"]})", R"({"nodes":["n4"]})"},
      {R"({"nodes":["one","one","n4"]})", R"({"nodes":["n2","n5","n4"]})"},
      {R"({"nodes":["minority"]})", R"({"nodes":["n2","n4"]})"},
      {R"({"nodes":["n1","minority","n4"]})", R"({"nodes":["n1","n2","n4"]})"},
      {R"({"nodes":["n1","majority"]})", R"({"nodes":["n1","n2","n4"]})"},
      {R"({"nodes":["followers"]})", R"({"nodes":["n1","n3","n4","n5"]})"},
      {R"({"nodes":["all"],"except":["n3"]})", R"({"nodes":["n1","n2","n4","n5"]})"},
      {R"({"groups":[["others"],["majority"]]})",
       R"({"groups":[["n1","n3","n10"],["n2","n4","n5"]]})"},
      {R"({"nodes":"all","links":["all>n1"]})", R"({"nodes":"all","links":["all>n1"]})"},
      {"null", "null"}};
  for (const auto& [words, nodes] : kCases) EXPECT_EQ(WithSelected(pool, words), nodes) << words;
}

TEST(NodeWords, AMinorityOfTwoNodesIsOne) {
  const NodePool pool = NodePool::InOrder({"n2", "n1"});
  EXPECT_EQ(WithSelected(pool, R"({"nodes":["minority"]})"), R"({"nodes":["n2"]})");
  EXPECT_EQ(WithSelected(pool, R"({"nodes":["n1","minority"]})"), R"({"nodes":["n1"]})");
}

}  // namespace
}  // namespace cleave
