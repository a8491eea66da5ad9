// Tests of chosen_keys.h.
#include "targets/described/chosen_keys.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

Json KeysChosenBy(const std::string& when, const std::map<std::string, std::string>& settings) {
  Json json = ParseJson(R"({"settings": {"level": ["all", "two", "one"], "log": "synced"},
                            "nodes": 3, "audit": {"restart": "kill"}})");
  json["when"] = ParseJson(when);
  return WithChosenKeys("store.json", json, settings);
}

TEST(ChosenKeys, AnEntryNeedsOneValueOfEachSettingAndDefaultsCount) {
  const std::string when = R"({"level=one|two log=synced": {"nodes": 5}})";
  EXPECT_EQ(KeysChosenBy(when, {})["nodes"], 3);
  EXPECT_EQ(KeysChosenBy(when, {{"level", "two"}})["nodes"], 5);
  EXPECT_EQ(KeysChosenBy(when, {{"level", "two"}, {"log", "lazy"}})["nodes"], 3);
}

TEST(ChosenKeys, ALaterEntryReplacesAWholeKeyOrRemovesIt) {
  const Json json = KeysChosenBy(
      R"({"log=synced": {"nodes": 5}, "level=all": {"nodes": null, "audit": {"rolling": true}}})",
      {});
  EXPECT_FALSE(json.contains("nodes"));
  EXPECT_EQ(json["audit"], ParseJson(R"({"rolling": true})"));
}

TEST(ChosenKeys, MistakesAreRefusedEvenIfTheirEntryDoesNotApply) {
  const std::map<std::string, std::string> mistakes = {
      {R"({"levle=one": {}})", "levle"},
      {R"({"level=three": {}})", "three"},
      {R"({"level": {}})", "conditions"},
      {R"({"level=one": 5})", "conditions"},
      {R"({"level=one": {"nodse": 5}})", "nodse"},
      {R"({"level=one": {"name": "other"}})", "no setting can change"}};
  for (const auto& mistake : mistakes) {
    EXPECT_THAT([&mistake] { KeysChosenBy(mistake.first, {}); },
                testing::ThrowsMessage<std::exception>(testing::HasSubstr(mistake.second)));
  }
}

}  // namespace
}  // namespace cleave
