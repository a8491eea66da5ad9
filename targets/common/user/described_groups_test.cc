// The key "groups", and what Cleave makes of status pages that disagree.
#include "targets/common/user/described_groups.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

DescribedGroups GroupsOfFile(const std::string& value) {
  const Json json = {{"groups", ParseJson(value)}};
  const JsonReader in(json);
  const std::map<std::string, std::string> variables;
  return ReadGroups(in, ProbeReader(in, variables), 3);
}

class PagesOfGroups : public testing::Test {
 protected:
  std::vector<ReplicaGroup> Take(const std::map<std::string, std::string>& pages) {
    std::map<std::string, ProbeAnswer> answers;
    for (const auto& [node, page] : pages) answers[node] = {ProbeAnswer::kYes, "", page};
    return pages_.Take(answers, {{"n1", "n1"}, {"2", "n2"}, {"10.0.0.3", "n3"}, {":9004", "n4"}});
  }

  const DescribedGroups file_ = GroupsOfFile(R"({"ask": ["status"]})");
  GroupPages pages_{file_};
};

TEST_F(PagesOfGroups, NameNodesInManyWays) {
  EXPECT_EQ(Take({{"n1", R"({"a": {"members": ["n1", 2, "http://10.0.0.3:80/", "localhost:9004"],
                                   "leader": 2}})"}}),
            (std::vector<ReplicaGroup>{{"a", {"n1", "n2", "n3", "n4"}, "n2"}}));
}

TEST_F(PagesOfGroups, TheLeaderOfTheHighestTermCountsAndSilenceKeepsTheMembers) {
  const auto page = [](const std::string& rest) {
    return R"([{"name": "a", "members": ["n1", 2], )" + rest + "}]";
  };
  const std::vector<ReplicaGroup> groups = Take({{"n1", page(R"("leader": "n1", "term": 1)")},
                                                 {"n2", page(R"("leader": 2, "term": 2)")},
                                                 {"n3", page(R"("leader": null, "term": 9)")}});
  EXPECT_EQ(groups.at(0).leader, "n2");
  EXPECT_EQ(Take({}), (std::vector<ReplicaGroup>{{"a", {"n1", "n2"}}}));
}

TEST_F(PagesOfGroups, AnUnknownMemberMakesAPageUnusable) {
  EXPECT_THAT(Take({{"n1", R"([{"members": ["n1", 0]}])"}}), testing::IsEmpty());
  EXPECT_THAT(pages_.Warning(), testing::HasSubstr("lists the unknown node 0"));
}

TEST(ListsOfGroups, NeedDifferentNamesAndNodesThatExist) {
  const DescribedGroups right = GroupsOfFile(R"([{"name": "a", "members": ["n3"]}])");
  EXPECT_EQ(right.fixed.at(0).members, NodeSet{"n3"});
  for (const char* wrong :
       {"[]", "3", R"([{"name": "a"}])", R"([{"name": "a", "members": ["n4"]}])",
        R"([{"name": "a", "members": ["n1", "n1"]}])", R"({"list": "$.groups"})",
        R"([{"name": "a", "members": ["n1"]}, {"name": "a", "members": ["n2"]}])"}) {
    EXPECT_THROW(GroupsOfFile(wrong), UsageError) << wrong;
  }
}

}  // namespace
}  // namespace cleave
