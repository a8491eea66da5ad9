// Only trial restarts choose the options of a first start. Here a table plays the store.
#include "harness/commands/init/learn/first_options.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

using enum Comeback;

/// A + follows an option that is left out with the next word.
std::string OptionsInText(const FirstOptions& options) {
  std::string text;
  for (const FirstOption& option : options) text += option.name + (option.has_value ? "+" : "");
  return text;
}

std::string ChosenOptions(Comeback usual, const std::map<std::string, Comeback>& without) {
  std::vector<NodeLayout> nodes = {
      {1, {"kv", "--dir", "d1", "--id", "1", "--create", "--bootstrap"}, {"NEW=1"}},
      {2, {"kv", "--dir", "d2", "--id", "2", "--create", "--join", ":1"}, {"NEW=1"}}};
  for (NodeLayout& node : nodes) node.paths = {node.words[2]};
  return OptionsInText(LearnFirstOptions(nodes, [&](const FirstOptions& once, bool) {
    const auto row = without.find(OptionsInText(once));
    return row == without.end() ? usual : row->second;
  }));
}

TEST(FirstOptions, StayAtEveryStartIfTheStoreComesBackWithThem) {
  EXPECT_EQ(ChosenOptions(kWhole, {}), "");
}

TEST(FirstOptions, StayIfLeavingThemOutDoesNotHelp) {
  for (const Comeback usual : {kUntried, kExits, kBroken, kLosesData, kNeedsFirstNode}) {
    EXPECT_EQ(ChosenOptions(usual, {}), "");
  }
}

TEST(FirstOptions, AreThoseWithoutWhichTheStoreComesBack) {
  for (const char* once : {"--create", "--bootstrap", "--join+", "--bootstrap--join+", "NEW"}) {
    EXPECT_EQ(ChosenOptions(kExits, {{once, kWhole}}), once);
  }
  EXPECT_EQ(ChosenOptions(kLosesData, {{"--create", kWhole}}), "--create");
}

TEST(FirstOptions, IncludeAJoinThatNeedsTheFirstNode) {
  EXPECT_EQ(ChosenOptions(kExits, {{"--create", kNeedsFirstNode}, {"--create--join+", kWhole}}),
            "--create--join+");
}

TEST(FirstOptions, AreNoPathAndNoSettingThatLeadsToTheData) {
  EXPECT_EQ(ChosenOptions(kExits, {{"--dir+", kWhole}, {"--id+", kLosesData}}), "");
}

TEST(FirstOptions, AreNoFlagsOfTheRuntime) {
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"python3", "-B", "-s", "kv.py", "--new"},
           {"java", "-Xmx1g", "-jar", "kv.jar", "--new"},
           {"java", "-XX:+UseSerialGC", "-cp", "lib/*", "-ea", "Main", "--new"},
           {"kv", "--new"}}) {
    std::string tried;
    LearnFirstOptions({{9001, words}}, [&](const FirstOptions& once, bool) {
      tried += OptionsInText(once);
      return kExits;
    });
    EXPECT_EQ(tried, "--new") << words[1];
  }
}

TEST(FirstOptions, AreNotTheNodesOwnAddresses) {
  NodeLayout node = {9001, {"kv", "--http", ":9001", "--raft=127.0.0.1:7001", "--join=h:7002"}};
  node.own_ports = {7001, 9001};
  std::string tried;
  LearnFirstOptions({node}, [&](const FirstOptions& once, bool) {
    tried += OptionsInText(once);
    return kExits;
  });
  EXPECT_EQ(tried, "--join");
}

TEST(FirstOptions, AreNotBlamedForAFailureByChance) {
  int trials = 0;
  const auto trial = [&](const FirstOptions&, bool) { return ++trials == 1 ? kBroken : kWhole; };
  EXPECT_EQ(OptionsInText(LearnFirstOptions({{1, {"kv", "--sync"}}}, trial)), "");
}

}  // namespace
}  // namespace cleave
