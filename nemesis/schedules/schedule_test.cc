// Tests of schedule.json: writing, reading, and errors that name the place of a mistake.
#include "nemesis/schedules/schedule.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

Schedule Example() {
  Schedule schedule;
  schedule.nodes = 5;
  schedule.faults = {{1'250'000'000, "start-partition", ParseJson(R"({"shape":"halves"})")},
                     {6'500'001'000, "stop-partition", nullptr}};
  return schedule;
}

TEST(Schedule, IsALineForEachFault) {
  EXPECT_EQ(ToText(Example()),
            "{\"nodes\": 5, \"faults\": [\n"
            "  {\"at\":1.25,\"f\":\"start-partition\",\"value\":{\"shape\":\"halves\"}},\n"
            "  {\"at\":6.500001,\"f\":\"stop-partition\"}\n"
            "]}\n");
}

TEST(Schedule, ReadsWhatItWrites) {
  const std::string text = ToText(Example());
  EXPECT_EQ(ToText(ParseSchedule(text, "s")), text);
  Schedule empty;
  EXPECT_EQ(ToText(ParseSchedule(ToText(empty), "s")), ToText(empty));
}

TEST(Schedule, WritesNamesEventsAndRepetition) {
  const std::string text = R"({"nodes": 3, "names": {"a":"leader"}, "repeat": true, "faults": [
  {"after":{"ok":5,"f":"write","node":"n1","ms":0.5},"f":"start-kill","value":{"nodes":["a"]}},
  {"after":{"leader":"new"},"f":"stop-kill"},
  {"after":{"leader":"steady"},"f":"start-kill"},
  {"after":{"leader":"replaced","node":"a","ms":1,"within-ms":2.5},"f":"stop-kill"},
  {"after":{"log":"up","ms":200},"f":"start-pause"},
  {"after":{"ms":0},"f":"stop-pause"}
]}
)";
  EXPECT_EQ(ToText(ParseSchedule(text, "s")), text);
}

TEST(Schedule, OneNodeCannotFailOver) {
  const Schedule schedule =
      ParseSchedule(R"({"faults":[{"after":{"leader":"steady"},"f":"start-kill"}]})", "s");
  EXPECT_THROW(ValidateSchedule(schedule, 1, "s"), ScheduleError);
  EXPECT_NO_THROW(ValidateSchedule(schedule, 2, "s"));
}

TEST(Schedule, OnlyANodeCanStandForTheLeader) {
  const Schedule schedule =
      ParseSchedule(R"({"faults":[{"at":1,"f":"start-kill","value":{"as-leader":"n4"}}]})", "s");
  EXPECT_THROW(ValidateSchedule(schedule, 3, "s"), ScheduleError);
  EXPECT_NO_THROW(ValidateSchedule(schedule, 4, "s"));
}

TEST(Schedule, ARoleStandsForItsNodesWhereverNodesAreListed) {
  Schedule schedule = ParseSchedule(R"({"faults":[
    {"at":1,"f":"start-kill","value":{"nodes":["data"]}},
    {"at":2,"f":"start-partition","value":{"groups":[["monitor"],["n2"]]}},
    {"at":3,"f":"start-pause","value":{"shape":"data"}},
    {"at":4,"f":"stop-kill"},
    {"at":5,"f":"start-hold","value":{"links":["leader>monitor","monitor>data","data>data"]}}]})",
                                    "s.json");
  PutNodesForRoles({{"monitor", 1}, {"data", 2}, {"data", 2}}, &schedule);
  EXPECT_EQ(schedule.faults[0].value, ParseJson(R"({"nodes":["n2","n3"]})"));
  EXPECT_EQ(schedule.faults[1].value, ParseJson(R"({"groups":[["n1"],["n2"]]})"));
  EXPECT_EQ(schedule.faults[2].value, ParseJson(R"({"shape":"data"})"));
  EXPECT_TRUE(schedule.faults[3].value.is_null());
  EXPECT_EQ(schedule.faults[4].value["links"],
            ParseJson(R"(["leader>n1","n1>n2","n1>n3","n2>n3","n3>n2"])"));
}

TEST(Schedule, ErrorsSayFileAndPlaceAndReason) {
  const std::pair<const char*, const char*> kWrong[] = {
      {"", "s.json: "},
      {"[]", "s.json: must be an object, not []"},
      {"{}", "s.json: \"faults\" is missing"},
      {R"({"faults":{}})", "s.json: \"faults\" must be a list"},
      {R"({"fault":[]})", "s.json: unknown key 'fault': did you mean 'faults'?"},
      {R"({"nodes":-1,"faults":[]})",
       "s.json: \"nodes\" must be a whole number from 0 to 1000000, not -1"},
      {R"({"faults":[1]})", "s.json: faults[0]: must be an object, not 1"},
      {R"({"faults":[{"f":"stop-kill"}]})", "s.json: faults[0]: \"at\" or \"after\" is missing"},
      {R"({"faults":[{"at":"x","f":"stop-kill"}]})",
       "s.json: faults[0]: \"at\" must be 0 to 1e9 seconds"},
      {R"({"faults":[{"at":-1,"f":"stop-kill"}]})", "s.json: faults[0]: \"at\" must be 0 to 1e9"},
      {R"({"faults":[{"at":1}]})", "s.json: faults[0]: \"f\" is missing"},
      {R"({"faults":[{"at":1,"f":"kill"}]})",
       "s.json: faults[0]: \"f\" must be one of start-partition"},
      {R"({"faults":[{"at":1,"f":"stop-kill","value":3}]})",
       "s.json: faults[0]: \"value\" must be an object"},
      {R"({"faults":[{"at":2,"f":"stop-kill"},{"at":1,"f":"stop-kill"}]})",
       "s.json: faults[1]: \"at\" is earlier than the fault before it"},
      {R"({"faults":[{"at":1,"after":{"ms":1},"f":"stop-kill"}]})",
       "s.json: faults[0]: has \"at\" and \"after\": choose one"},
      {R"({"faults":[{"at":1,"f":"start-delay#2"}]})",
       "s.json: faults[0]: only one delay can be in force"},
      {R"({"names":{"n2":"leader"},"faults":[]})", "s.json: names: \"n2\" already stands for"},
      {R"({"names":{"old":"boss"},"faults":[]})", "s.json: names: \"old\" must be \"leader\" or"},
  };
  for (const auto& [text, words] : kWrong) {
    try {
      ParseSchedule(text, "s.json");
      ADD_FAILURE() << text << " was accepted";
    } catch (const ScheduleError& error) {
      EXPECT_THAT(error.what(), StartsWith(words));
    }
  }
}

TEST(Schedule, ErrorsOfEventsSayWhatIsPossible) {
  const std::pair<const char*, const char*> kWrong[] = {
      {"3", "must be an object, not 3"},
      {"{}", "is empty: name"},
      {R"({"ok":0})", "\"ok\" must be a whole number from 1, not 0"},
      {R"({"ok":1,"log":"x"})", "name only one of"},
      {R"({"f":"write"})", "\"f\" needs \"ok\""},
      {R"({"leader":"new","node":"n1"})", "\"node\" needs \"ok\", \"log\", "},
      {R"({"leader":"steady","node":"n1"})", "\"node\" needs \"ok\", \"log\", "},
      {R"({"ms":1,"within-ms":5})", "\"within-ms\" needs an event"},
      {R"({"ok":1,"within-ms":0})", "\"within-ms\" must be 1 to 1e9 milliseconds"},
      {R"({"leader":"old"})",
       "\"leader\" must be \"new\", \"replaced\" or \"steady\", not \"old\""},
      {R"({"snapshot":"old"})", "\"snapshot\" must be \"needed\", not \"old\""},
      {R"({"log":"("})", "\"log\" is no regular expression: "},
      {R"({"ms":-1})", "\"ms\" must be 0 to 1e9 milliseconds"},
      {R"({"okay":1})", "unknown key 'okay'"},
  };
  for (const auto& [after, words] : kWrong) {
    const std::string text =
        R"({"faults":[{"after":)" + std::string(after) + R"(,"f":"stop-kill"}]})";
    try {
      ParseSchedule(text, "s.json");
      ADD_FAILURE() << text << " was accepted";
    } catch (const ScheduleError& error) {
      EXPECT_THAT(error.what(), StartsWith(std::string("s.json: faults[0]: after: ") + words));
    }
  }
}

TEST(Schedule, TooDeeplyNestedTextIsRefused) {
  const std::string open(1'000'000, '['), close(1'000'000, ']');
  EXPECT_THROW(ParseSchedule(open + close, "s"), ScheduleError);
  EXPECT_THROW(ParseSchedule(open, "s"), ScheduleError);
}

TEST(Schedule, TheOldNameOfShapeIsUpgraded) {
  const Schedule schedule = ParseSchedule(R"({"faults":[
    {"at":1,"f":"start-kill","value":{"which":"majority"}},
    {"at":2,"f":"start-pause","value":{"which":"all","shape":"one"}}]})",
                                          "s");
  EXPECT_EQ(DumpJson(schedule.faults[0].value), R"({"shape":"majority"})");
  EXPECT_EQ(DumpJson(schedule.faults[1].value), R"({"shape":"one"})");
  EXPECT_NO_THROW(ValidateSchedule(schedule, 3, "s"));
}

TEST(Schedule, AnOldRunWithItsSeedCanBeReplayed) {
  EXPECT_EQ(ParseSchedule(R"({"nodes": 3, "seed": 18000000000000000000, "faults": []})", "s").nodes,
            3);
}

Schedule OneFault(const char* f, const char* value) {
  Schedule schedule;
  schedule.faults = {{0, "start-kill", ParseJson(R"({"shape":"all"})")}, {0, f, ParseJson(value)}};
  return schedule;
}

TEST(ValidateSchedule, ImpossibleFaultsAreNamedWithTheirPlace) {
  const std::tuple<const char*, const char*, const char*> kWrong[] = {
      {"start-kill", R"({"nodes":["n9"]})", "there is no node \"n9\"; the nodes are n1, n2"},
      {"start-kill", R"({"nodes":"n1"})", "\"nodes\" must be a list"},
      {"start-pause", R"({"nodes":["all"],"except":["n9"]})", "\"except\" must be a list of nodes"},
      {"start-pause", R"({"shape":"few"})", "there is no selector \"few\""},
      {"start-pause", R"({"shpae":"all"})", "there is no parameter \"shpae\"; there are shape"},
      {"start-partition", R"({"shape":"helves"})", "there is no selector \"helves\""},
      {"start-partition", R"({"shape":"bridge"})", "partition bridge needs at least 3 nodes"},
      {"start-partition", R"({"groups":"n1"})", "\"groups\" must be two or more lists"},
      {"start-partition", R"({"groups":[["n1"],["n3"]]})", "there is no node \"n3\""},
      {"start-partition", R"({"links":["n1>n3"]})", "there is no node \"n3\""},
      {"start-partition", R"({"links":{"n1":"n2"}})", "\"links\" must be a list"},
      {"start-partition", R"({"links":["n1>n2"],"groups":7})", "\"groups\" must be two or more"},
      {"start-partition", R"({"links":["n1>n2"],"one-way":1})", "\"one-way\" must be true or"},
  };
  for (const auto& [f, value, words] : kWrong) {
    try {
      ValidateSchedule(OneFault(f, value), 2, "s.json");
      ADD_FAILURE() << value << " was accepted";
    } catch (const ScheduleError& error) {
      EXPECT_THAT(error.what(), StartsWith(std::string("s.json: faults[1].value: ") + words));
    }
  }
}

TEST(ValidateSchedule, NamesStandForNodes) {
  const auto validate = [](const std::string& fault) {
    const Schedule schedule =
        ParseSchedule(R"({"names":{"old":"leader"},"faults":[{)" + fault + "}]}", "s.json");
    try {
      ValidateSchedule(schedule, 2, "s.json");
    } catch (const ScheduleError& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  EXPECT_EQ(validate(R"("at":1,"f":"start-partition","value":{"links":["old>follower"]})"), "");
  EXPECT_THAT(validate(R"("after":{"ok":1,"node":"old"},"f":"stop-pause")"),
              HasSubstr("faults[0].after: no fault before it has chosen a node for \"old\""));
  EXPECT_THAT(validate(R"("at":1,"f":"start-pause","value":{"nodes":["odl"]})"),
              HasSubstr("faults[0].value: there is no node \"odl\""));
  EXPECT_THAT(validate(R"("after":{"ok":1,"node":"n3"},"f":"stop-pause")"),
              HasSubstr("faults[0].after: there is no node \"n3\""));
}

TEST(ValidateSchedule, FollowersNeedNodes) {
  const Schedule schedule =
      ParseSchedule(R"({"names":{"a":"follower","b":"follower"},"faults":[]})", "s.json");
  EXPECT_NO_THROW(ValidateSchedule(schedule, 3, "s.json"));
  EXPECT_THROW(ValidateSchedule(schedule, 2, "s.json"), ScheduleError);
}

TEST(ValidateSchedule, AcceptsMissingParametersAndRedundantOnes) {
  for (const char* value :
       {"null", R"({"shape":"leader-one-way"})", R"({"groups":[["n1"],["n2"]]})",
        R"({"shape":"one","groups":[["n1"],["n2"]],"links":["n1>n2"],"instead-of":"leader",
            "one-way":true,"nodes":["n1"]})"}) {
    EXPECT_NO_THROW(ValidateSchedule(OneFault("start-partition", value), 2, "s")) << value;
  }
  EXPECT_NO_THROW(ValidateSchedule(OneFault("stop-kill", "null"), 2, "s"));
}

TEST(Schedule, AMissingFileIsNamed) {
  try {
    ReadSchedule("/nonexistent/schedule.json");
    ADD_FAILURE();
  } catch (const std::system_error& error) {
    EXPECT_THAT(error.what(), HasSubstr("cannot read /nonexistent/schedule.json"));
  }
}

}  // namespace
}  // namespace cleave
