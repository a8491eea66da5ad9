// Tests that a shrunk test can be read, and copied.
#include <gmock/gmock.h>

#include <sstream>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/shrink/round_words.h"
#include "harness/commands/shrink/terminal_lines.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/commands/suite/suite_values.h"
#include "nemesis/leaders/leader_storm.h"
#include "reports/facts.h"

namespace cleave {
namespace {

TEST(ShrinkWords, EachRemainingRoundOfAStormSaysWhatItDoes) {
  for (int seed = 1; seed <= 50; ++seed) {
    const Json value = {
        {"shape", "leaders"}, {"seed", seed}, {"rounds", {4, 9}}, {"without", {"delay"}}};
    Scenario scenario;
    scenario.schedule = {3,
                         {{kSecond, "start-storm", value}, {2 * kSecond, "stop-storm", nullptr}}};
    const std::vector<std::string> steps = StepsInWords(scenario);
    ASSERT_EQ(steps.size(), 4U);
    EXPECT_EQ(steps[0],
              "at 1 s: storm of leaders without delay, which changes the leader once for each "
              "node, and then repeats 2 rounds");
    const LeaderRound round = DrawLeaderRound(ReadLeaderStorm(value), 3, 4);
    if (round.order) continue;  // The next test has these.
    EXPECT_THAT(steps[2], testing::StartsWith("in round 9: The node that is cut off"));
    const auto says = [&](const std::string& words) { return steps[2].contains(words); };
    EXPECT_EQ(says("gets " + std::to_string(round.tail) + " write"), round.tail > 0);
    EXPECT_EQ(says("stays away"), !round.returns);
    EXPECT_EQ(says("lose power"), round.blackout);
    EXPECT_EQ(says("A kill"), std::ranges::contains(round.restarts, CrashKind::kKill));
    EXPECT_EQ(says("wakes up"), round.late_answers != LeaderRound::kNever);
  }
}

TEST(ShrinkWords, ARoundInADrawnOrderSaysWhomItStrikesAndWhen) {
  int drawn = 0;
  for (int seed = 1; seed <= 100; ++seed) {
    const Json value = {{"shape", "leaders"}, {"seed", seed}, {"rounds", {9}}};
    const std::optional<FaultOrder> order = DrawLeaderRound(ReadLeaderStorm(value), 3, 3).order;
    const std::string line = RoundsInWords(value, 3).at(0);
    const auto says = [&line](const std::string& words) { return line.contains(words); };
    ASSERT_EQ(says("The next majority does without"), order.has_value()) << line;
    if (!order) continue;
    ++drawn;
    EXPECT_EQ(says("Only then do the links close"), order->moment == FaultOrder::kBeforeCut);
    EXPECT_EQ(says("An election begins"), order->moment == FaultOrder::kInElection);
    EXPECT_EQ(says("strikes the old leader"), order->struck.contains(FaultOrder::kLeader)) << line;
    EXPECT_EQ(says("A pause"), order->pauses && !order->struck.empty()) << line;
  }
  EXPECT_GT(drawn, 5);
}

TEST(ShrinkWords, OnlyPathsIntoTheProjectBecomeRelative) {
  const TemporaryDirectory project;
  const std::filesystem::path top = canonical(project.path());
  TestRequest request;
  request.Set(&TestOptions::target, (top / "kv.json").string());
  request.Set(&TestOptions::workload, (top / "shop").string());
  request.Add(TestOptionOf(&TestOptions::requests), top.string() + "-other/requests.json");
  EXPECT_EQ(CommandLine(WithRelativePaths(request, top).Words()),
            "kv.json --workload ./shop --requests " + top.string() + "-other/requests.json");
  project.Write(".git/HEAD", "");
  project.Write("tests/a", "");
  EXPECT_EQ(WithRelativePaths(request, top / "tests").Words()[0], "../kv.json");
}

TEST(ShrinkWords, ATerminalGetsWholeWordsAndTheSameCommand) {
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<std::string> words = {"cleave", "test"};
    std::string sentence = "    at";
    for (int64_t left = random.Between(1, 40); left > 0; --left) {
      const char* const kinds[] = {"--rate", "a b", "it's", "kv.json", "leader|others", "x\\ y"};
      sentence += " " + words.emplace_back(kinds[random.Below(6)]);
    }
    const size_t width = random.Between(40, 100);
    const std::string command = LinesOfWidth(kCommandLabel + CommandLine(words) + "\n", width);
    const std::string wrapped = LinesOfWidth(sentence + "\n", width);
    std::istringstream lines(command + wrapped);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), width) << line;

    std::string joined = command.substr(sizeof kCommandLabel - 1);
    for (size_t at; (at = joined.find("\\\n")) != joined.npos;) joined.erase(at, 2);
    const Json row = {{"args", joined}};
    EXPECT_EQ(SuiteWords(JsonReader(row), "args"), words);
    std::istringstream before(sentence), after(wrapped);
    using Word = std::istream_iterator<std::string>;
    EXPECT_TRUE(std::equal(Word(before), Word(), Word(after), Word())) << wrapped;
  }
}

}  // namespace
}  // namespace cleave
