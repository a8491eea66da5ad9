// The key "groups", and what Cleave makes of status pages that disagree.
#include "targets/described/described_groups.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"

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

TEST_F(PagesOfGroups, EachEntryWithMembersIsOneGroupWhateverItsName) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    Json page = Json::array();
    std::multiset<NodeSet> listed;
    for (int64_t partition = random.Between(1, 12); partition > 0; --partition) {
      Json entry = {{"name", random.Chance(0.5) ? "orders" : "users"}, {"partition", partition}};
      const NodeSet members = random.Chance(0.5) ? NodeSet{"n1"} : NodeSet{"n1", "n2"};
      if (listed.empty() || random.Chance(0.7)) {
        entry["members"] = members.size() == 1 ? Json::array({"n1"}) : Json::array({"n1", 2});
        listed.insert(members);
      } else if (random.Chance(0.7)) {
        entry["members"] = random.Chance(0.5) ? Json::array() : Json();
      }
      for (int64_t copies = random.Between(1, 2); copies > 0; --copies) page.push_back(entry);
    }
    std::multiset<NodeSet> found;
    for (const ReplicaGroup& group : Take({{"n1", DumpJson(page)}, {"n2", DumpJson(page)}})) {
      found.insert(group.members);
    }
    EXPECT_EQ(found, listed) << DumpJson(page);
  }
}

TEST_F(PagesOfGroups, AGroupKeepsItsNumberWhileAnEarlierOneHasNoMembers) {
  EXPECT_EQ(Take({{"n1", R"([{"name": "a", "members": []}, {"name": "a", "members": [2]}])"}}),
            (std::vector<ReplicaGroup>{{"a#1", {"n2"}}}));
}

TEST_F(PagesOfGroups, APageWithoutAnyMembersOrBeyondTheLimitSaysSo) {
  Take({{"n1", R"([{"name": "a", "replicas": ["n1"]}])"}});
  EXPECT_THAT(pages_.Warning(), testing::HasSubstr("lacks the members $.members"));
  Take({{"n1", std::string(kLongestPageOfGroups, '[')}});
  EXPECT_THAT(pages_.Warning(), testing::HasSubstr("printed more than 8 MiB"));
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
