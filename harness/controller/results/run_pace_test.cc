// Where the time of a run went.
#include "harness/record/run_pace.h"

#include <gtest/gtest.h>

#include "checkers/run/run_checkers.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

std::string PaceEvent(int ms, const char* who, const char* type, const char* f, const char* value) {
  return R"({"time":)" + std::to_string(ms) + R"(000000,"process":)" + who + R"(,"type":")" + type +
         R"(","f":")" + f + R"(","node":"n1","value":)" + value + "}\n";
}

Json PaceOfEvents(const std::string& text) {
  const History history = ReadHistoryText(text, "history.jsonl");
  return PaceOfRun(history, {.results = {CheckAvailability(history, {})}});
}

TEST(RunPace, ThePhasesShareTheWholeRun) {
  const auto nemesis = [](int ms, const char* f, const char* value) {
    const bool asks = std::string_view(value) == "null";
    return PaceEvent(ms, R"("nemesis")", asks ? "invoke" : "info", f, value);
  };
  const std::string text =
      nemesis(100, "phase", R"({"phase":"main"})") + nemesis(200, "start-kill", "null") +
      nemesis(210, "start-kill", R"({"evidence":{"effective":true}})") +
      nemesis(290, "stop-kill", "null") +
      nemesis(300, "stop-kill", R"({"evidence":{"effective":true,"healed":true}})") +
      PaceEvent(310, "0", "invoke", "write", "1") + PaceEvent(370, "0", "ok", "write", "1") +
      nemesis(505, "phase", R"({"phase":"heal","ballast-ms":30,"clients-stopped-ms":500})") +
      nemesis(511, "phase", R"({"phase":"recovery"})") +
      nemesis(518, "phase", R"({"phase":"final"})");
  EXPECT_TRUE(PaceOfEvents(text).is_null());
  const std::string done = nemesis(535, "phase", R"({"phase":"done","stop-ms":9})");
  EXPECT_EQ(PaceOfEvents(text + done),
            ParseJson(R"({"faults": 1, "actions": 0, "ms": {"start": 100, "ballast": 30,
              "faults": 100, "outage": 70, "calm": 200, "answers": 5, "heal": 6, "recovery": 7,
              "final": 8, "stop": 9}})"));
}

}  // namespace
}  // namespace cleave
