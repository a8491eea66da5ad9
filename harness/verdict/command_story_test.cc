// Tests of command_story.h, on histories in which each event takes a second.
#include "harness/verdict/command_story.h"

#include <gmock/gmock.h>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/notation.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr int64_t kStorySecond = 1'000'000'000;

std::string EndOfStart(int began, int code, std::vector<MetRequest> requests = {}) {
  const RecordedCommand end = {.began = began * kStorySecond,
                               .code = code,
                               .answers = 1,
                               .met = requests.size(),
                               .requests = requests};
  return Format("+1000ms | nemesis: info command {}\n", DumpJson(end.ToJson()));
}

std::string StepOfNemesis(const char* step) {
  return Format("+1000ms | nemesis: {} {{\"nodes\":[\"n1\"]}}\n", step);
}

/// The headline, and then the steps.
std::vector<std::string> StoryOfCommand(const std::string& notation,
                                        std::vector<PrintedLine> printed) {
  const History history = ParseNotation(notation);
  std::vector<CheckResult> results = {JudgeCommands(history)};
  AddStoryOfCommand(history, printed, &results);
  const Json& story = results[0].anomalies.at(0).detail["story"];
  std::vector<std::string> lines = {TextAt(story, "headline")};
  for (const Json& step : story["steps"]) lines.push_back(TextAt(step, "text"));
  return lines;
}

TEST(CommandStory, HasTheRequestThatTheFaultMetAndTheFirstNewLineAfterIt) {
  const std::vector<MetRequest> requests = {
      {3'100'000'000, "n1", MetRequest::kAnswerLost, ""},
      {3'300'000'000, "n1", MetRequest::kAnswerLost, "INSERT 7"},
      {3'600'000'000, "n1", MetRequest::kAnswerLost, ""}};
  EXPECT_THAT(
      StoryOfCommand(EndOfStart(0, 0) + StepOfNemesis("invoke start-answer-lost") +
                         StepOfNemesis("info start-answer-lost") + EndOfStart(3, 1, requests),
                     {{500'000'000, "--run", "booked payment 1"},
                      {3'200'000'000, "--run", "cannot log in"},
                      {3'400'000'000, "--run", "booked payment 6"},
                      {3'500'000'000, "--run", "connection lost"},
                      {3'700'000'000, "--run", "sums differ"}}),
      ElementsAre("Faults met 3 requests of this start, and Cleave can read 1.",
                  HasSubstr("answer-lost"), HasSubstr("Start 2"), HasSubstr("dropped: `INSERT 7`"),
                  HasSubstr("`connection lost`"), "It exited with 1."));
}

TEST(CommandStory, CountsTheStartsOfACommandThatFailsWithoutAFault) {
  EXPECT_THAT(StoryOfCommand(EndOfStart(0, 0) + EndOfStart(1, 0) + EndOfStart(2, 4), {}),
              ElementsAre("No fault came before it.",
                          "Start 3 of the command began. Of the earlier ones, 2 had passed.",
                          "It exited with 4."));
}

TEST(CommandStory, SaysWhetherTheStartRanDuringTheFaultOrAfterIt) {
  std::string kill;
  for (const char* step :
       {"invoke start-kill", "info start-kill", "invoke stop-kill", "info stop-kill"})
    kill += StepOfNemesis(step);
  EXPECT_EQ(StoryOfCommand(kill + EndOfStart(0, 1), {})[0], "This start ran during the kill.");
  EXPECT_EQ(StoryOfCommand(kill + "+1000ms | " + EndOfStart(5, 1), {})[0],
            "This start began after the kill had healed.");
}

}  // namespace
}  // namespace cleave
