// Tests of stack_file.h and stack_target.h.
#include "targets/stack/stack_file.h"

#include <gmock/gmock.h>

#include "targets/described/description_reader.h"
#include "targets/registry.h"
#include "targets/stack/stack_target.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;

TargetInfo StackWith(const std::string& patch,
                     const std::map<std::string, std::string>& settings = {}) {
  Json json = ParseJson(R"({"name": "shop", "serves": "app", "ports": {"port": 8000},
      "settings": {"copies": ["standby", "single"]}, "environment": {"URL": "{my-db.url}"},
      "roles": {"cache": {"target": "redis-sentinel --appendfsync always"},
                "my-db": {"target": "postgres --topology {copies}"},
                "app": {"nodes": 2, "start": ["app"]}}})");
  json.merge_patch(ParseJson(patch));
  AssumeDescriptionFile("stack-of-a-test.json", json);
  return StackTarget("stack-of-a-test.json", json, settings);
}

TEST(StackFile, RolesGetTheirNodesInOrderAndTheFirstWithFollowersLeads) {
  const TargetInfo info = StackWith("{}");
  EXPECT_EQ(info.nodes, 5);
  EXPECT_THAT(info.stack[1].NodeNames(), ElementsAre("n2", "n3"));
  EXPECT_EQ(info.stack[0].flags.at("appendfsync"), "always");
  EXPECT_FALSE(info.stack[0].leads);
  EXPECT_TRUE(info.stack[1].leads);
  EXPECT_THAT(info.packages, testing::Contains("redis-server"));

  const TargetInfo single = StackWith("{}", {{"copies", "single"}});
  EXPECT_EQ(single.nodes, 4);
  EXPECT_TRUE(single.traits.leader.none);
}

TEST(StackFile, ARoleTakesItsOptionsInEverySpellingOfTheCommandLine) {
  const auto flags = [](const std::string& words) {
    return StackWith(DumpJson({{"roles", {{"cache", {{"target", words}}}}}})).stack[0].flags;
  };
  using Flags = std::map<std::string, std::string>;
  for (const char* words : {"raft --set a='b c'", "raft --set='a=b c'", R"(--set "a=b c" raft)",
                            "'raft' --set a=x --set 'a=b c'"}) {
    EXPECT_EQ(flags(words), (Flags{{"a", "b c"}})) << words;
  }
  EXPECT_EQ(flags("postgres --topology=standby"), (Flags{{"topology", "standby"}}));
  EXPECT_EQ(flags("etcd --serializable"), (Flags{{"serializable", "true"}}));
  EXPECT_EQ(flags("etcd --serializable=false"), Flags());
  EXPECT_NE(flags("etcd --small-thresholds"), Flags());
}

TEST(StackFile, EveryStoreThatCleaveStartsCanBeARole) {
  int stores = 0;
  for (const TargetInfo& store : Targets()) {
    if (store.connect.only || store.workload == "rows") continue;
    const Json patch = {{"roles", {{"cache", {{"target", store.name}}}}}};
    EXPECT_EQ(StackWith(DumpJson(patch)).stack[0].store->name, store.name);
    ++stores;
  }
  EXPECT_GT(stores, 20);
}

TEST(StackFile, AMistakeIsNamed) {
  const std::map<std::string, std::string> mistakes = {
      {R"({"roles": {"cache": {"target": "postgress"}}})", "postgres"},
      {R"({"roles": {"cache": {"target": "s3"}}})", "store that Cleave starts"},
      {R"({"roles": {"cache": {"target": "postgres --topologi x"}}})", "--topology"},
      {R"({"roles": {"cache": {"target": "postgres --topology"}}})", "needs a value"},
      {R"({"roles": {"cache": {"target": "postgres --nodes=2"}}})", "beside \"target\""},
      {R"({"roles": {"cache": {"target": "postgres --rate 5"}}})", "--rate"},
      {R"({"roles": {"my-db": {"nodes": 3}}})", "runs on 2 nodes"},
      {R"({"roles": {"cache": 1}})", "an object for each role"},
      {R"({"roles": {"all": {"start": ["x"]}}})", "cannot be called all"},
      {R"({"roles": {"app": {"start": null}}})", "start"},
      {R"({"roles": {"app": {"start": ["{prot}"]}}})", "in the role app"},
      {R"({"environment": {"URL": "{db.url}"}})", "my-db"},
      {R"({"environment": {"URL": "{cache.uri}"}})", "url"},
      {R"({"setup": ["x"]})", "into one of"},
      {R"({"serves": null})", "serves"},
      {R"({"effects": {"dequeue": "done"}})", "needs a group"},
      {R"({"effects": {"dequeue": "("}})", "is no pattern"},
      {R"({"effects": {"acquire": "enter"}})", "need each other"}};
  for (const auto& mistake : mistakes) {
    EXPECT_THAT([&mistake] { StackWith(mistake.first); },
                testing::ThrowsMessage<DescriptionError>(testing::HasSubstr(mistake.second)))
        << mistake.first;
  }
}

}  // namespace
}  // namespace cleave
