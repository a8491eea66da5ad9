// Tests what becomes of the values that nodes tell, and that none goes missing in silence.
#include "targets/described/facts/fact_reader.h"

#include <gmock/gmock.h>

#include "targets/described/facts/fact_leaders.h"
#include "targets/described/facts/fact_numbers.h"

namespace cleave {
namespace {

std::vector<FactSource> SourcesOfFacts(const std::string& list) {
  const Json file = {{"facts", ParseJson("[" + list + "]")}};
  const JsonReader in(file);
  return ReadFactSources(in, ProbeReader(in, {}));
}

TEST(FactNumbers, HaveManySpellings) {
  for (const Json& forty : ParseJson(R"([40, 40.0, "40.0", "040", "0x28", "4e+01", "4.0E1"])")) {
    EXPECT_EQ(DumpJson(AsFactNumber(forty)), "40") << forty;
  }
  for (const Json& pair :
       ParseJson(R"([[9, 10], [-1, 0], ["0xf", "0x10"], ["9", "a"], ["ff", "100"],
                                        ["1e5", "1e6"], ["0/FFFFFF", "0/16B3748"],
                                        ["0/FF", "1/0"]])")) {
    const Json low = AsFactNumber(pair[0]), high = AsFactNumber(pair[1]);
    EXPECT_TRUE(IsPosition(low) && IsPosition(high) && PositionIsBefore(low, high)) << pair;
    EXPECT_FALSE(PositionIsBefore(high, low) || PositionIsBefore(low, low)) << pair;
  }
}

TEST(FactReaders, KnowALeaderByItsRole) {
  const std::vector<std::tuple<std::string, std::string, bool>> rows = {
      {"", R"("LEADER")", true},
      {"", "true", true},
      {"", R"("True")", true},
      {"", "false", false},
      {"", R"("StateLeader")", false},
      {R"(, "leader": "StateLeader")", R"("StateLeader")", true},
      {R"(, "leader": true)", "true", true},
      {R"(, "leader": 1)", "1.0", true},
      {R"(, "leader": false)", "true", false}};
  for (const auto& [key, role, leads] : rows) {
    const auto sources = SourcesOfFacts(R"({"ask": ["x"])" + key + "}");
    FactReader reader(sources);
    const ProbeAnswer said = {ProbeAnswer::kYes, "", R"({"term": 2, "role": )" + role + "}"};
    EXPECT_EQ(reader.TakeAnswers("n1", sources[0], said, said).leads, leads) << key << role;
    EXPECT_EQ(reader.RolesWithoutLeader().empty(), leads) << key << role;
  }
}

TEST(FactReaders, OweEveryDeclaredValue) {
  const auto sources = SourcesOfFacts(R"({"ask": ["x"], "at": {"index": ["hash"]}})");
  const std::vector<std::pair<std::string, std::string>> rows = {
      {R"({"term": 1, "index": "0x1", "hash": "a"})", ""},
      {"index=4\nhash=a", ""},
      {R"({"term": 1, "index": "soon", "hash": "a"})", R"("index" of facts[0])"},
      {R"({"term": 1, "index": 4, "hash": null})", R"("hash" of facts[0])"},
      {R"({"term": 1, "index": 4, "digest": "a"})", R"("hash" of facts[0])"},
      {"busy", "facts[0]"}};
  for (const auto& [page, expected] : rows) {
    FactReader reader(sources);
    const ProbeAnswer said = {ProbeAnswer::kYes, "", page};
    reader.TakeAnswers("n1", sources[0], said, said);
    std::string owed;
    for (const FactGap& gap : reader.Gaps()) owed += gap.owed ? gap.subject : "?";
    EXPECT_EQ(owed, expected) << page;
  }
}

TEST(FactReaders, KeepLogsAndGroupsApartAndIgnoreColours) {
  const auto sources = SourcesOfFacts(R"j({"log": "(?P<group>.) term=(?P<term>\\d+)"},
                                          {"log": "(?P<group>.) won", "role": "leader"})j");
  FactReader reader(sources);
  reader.TakeLine("n1", "one.log", "a \x1b[36mterm\x1b[0m=3");
  reader.TakeLine("n1", "two.log", "a term=4");
  reader.TakeLine("n1", "one.log", "b term=5");
  const ToldFacts won = reader.TakeLine("n1", "one.log.1", "a won").at(0);
  EXPECT_EQ(won.term, 3U);
  EXPECT_EQ(won.stream, (TermStream{"n1", "log", "one", "a"}));
}

TEST(FactReaders, TheLeaderHasTheHighestTerm) {
  FactLeaders leaders;
  leaders.Take({{"n2"}, 2, true});
  leaders.Take({{"n1"}, 1, true});
  leaders.Take({{"n2"}, 1, false});
  EXPECT_EQ(leaders.Leader(), "n2");
  leaders.Take({{"n2"}, 3});
  EXPECT_EQ(leaders.Leader(), "n1");
  leaders.Forget("n1");
  EXPECT_EQ(leaders.Leader(), std::nullopt);
}

TEST(FactReaders, EachGroupHasItsOwnMembersAndLeader) {
  FactLeaders leaders;
  const NodeSet all = {"n1", "n2", "n3"};
  leaders.Take({{"n1", "log", "", "g1"}, 9, true});
  leaders.Take({{"n2", "log", "", "g1"}, 9, false});
  EXPECT_TRUE(leaders.Groups(all).empty());
  // Only its leader has spoken, so any node may be a member.
  leaders.Take({{"n3", "log", "", "g2"}, 1, true});
  EXPECT_EQ(leaders.Groups(all),
            (std::vector<ReplicaGroup>{{"g1", {"n1", "n2"}, "n1"}, {"g2", all, "n3"}}));
}

TEST(FactReaders, RefuseAWrongRule) {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {R"("always": ["a =< b"])", R"(cannot read the rule "a =< b")"},
      {R"("always": [1])", R"("always")"},
      {R"("always": "a < bb")", "unknown value 'bb'"},
      {R"("durable": "c")", "unknown value 'c'"},
      {R"("durable": "a < b")", "names of values"},
      {R"("raft": true)", "the store's names"},
      {R"("raft": {})", "the store's names"},
      {R"("raft": {"trem": "a"})", "trem"},
      {R"("raft": {"term": "$.a", "last_term": "b"})", "the name of a value"},
      {R"("raft": {"term": "a", "last_term": "c"})", "unknown value 'c'"},
      {R"("raft": {"commit_index": "a", "last_index": "b"})", R"("snapshot_index": 0)"}};
  for (const auto& [keys, words] : rows) {
    const std::string source = R"j({"log": "(?P<a>.) (?P<b>.)", )j" + keys + "}";
    EXPECT_THAT([&] { SourcesOfFacts(source); },
                testing::ThrowsMessage<UsageError>(testing::HasSubstr(words)))
        << keys;
  }
}

TEST(FactReaders, BreakARuleOnlyWithValuesThatTwoAnswersAgreeOn) {
  const auto sources = SourcesOfFacts(R"({"ask": ["x"], "always": "a <= b", "optional": true})");
  const std::vector<std::tuple<std::string, std::string, std::string, bool>> rows = {
      {"a=2\nb=1", "a=2\nb=1", R"({"a":2,"b":1})", false},
      {"a=2\nb=1", "a=2\nb=2", R"({"a":2})", false},
      {"a=2\nb=1", "busy", "{}", false},
      {"a=1\nb=1", "a=5\nb=6", R"({"a":1,"b":1})", false},
      {"a=-1\nb=1/A", "", R"({"a":-1,"b":4294967306})", false},
      {"a=1\nb=soon", "", R"({"a":1})", true},
      {"a=1\nbb=1", "", R"({"a":1})", true}};
  for (const auto& [first, again, state, owed] : rows) {
    FactReader reader(sources);
    const ToldFacts told = reader.TakeAnswers("n1", sources[0], {ProbeAnswer::kYes, "", first},
                                              {ProbeAnswer::kYes, "", again});
    EXPECT_EQ(DumpJson(told.state), state) << first;
    EXPECT_EQ(std::ranges::any_of(reader.Gaps(), &FactGap::owed), owed) << first;
  }
}

}  // namespace
}  // namespace cleave
