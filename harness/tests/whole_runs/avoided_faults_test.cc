// A plan never chooses a fault that a store avoids, wherever that was said.
#include <gmock/gmock.h>

#include <format>

#include "harness/base/temporary_directory_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/plan/plan_audit.h"
#include "nemesis/package.h"
#include "nemesis/sequences/sequence_order.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

class AvoidedFaults : public testing::Test {
 protected:
  /// The store has the first nodes, and an application has one further node if it is wanted.
  Plan PlanOfStack(const std::string& avoid, int nodes, bool has_app, const std::string& options) {
    Json store = ParseJson(R"({"name": "db", "ports": {"port": 1}, "start": ["true"],
        "ready": "tcp://{ip}:{port}", "client": {"register": {
          "read": {"url": "http://{ip}:{port}/{key}"},
          "write": {"url": "http://{ip}:{port}/{key}", "body": "{value}"}}}})");
    store["avoid"].push_back(avoid);
    top_.Write("db.json", DumpJson(store));
    Json stack = {{"name", "app"}, {"serves", "db"}};
    stack["roles"]["db"] = {{"target", "db.json"}, {"nodes", nodes}};
    if (has_app) stack["roles"]["app"]["start"].push_back("true");
    const std::string file = top_.Write("app.json", DumpJson(stack));
    return PlanOfRequest(ParseTestLine(file + " " + options));
  }

  /// The most nodes of the store that one start of the fault may strike.
  static int MostStruckInStore(const Plan& plan, const std::string& fault) {
    const TestOptions& options = plan.options;
    const StackRole& store = plan.target->stack[0];
    int most = 0;
    if (options.sequences.empty()) {
      const auto roles = RolesOfNodes(plan.target->roles, options.nodes);
      for (const Json& start :
           ShapesOfStarts(fault, options.nemesis, options.nodes, roles, {}, {})) {
        if (!start.contains("nodes")) return store.nodes;
        const std::string nodes = DumpJson(start["nodes"]);
        const auto is_named = [&nodes](const std::string& node) { return nodes.contains(node); };
        most = std::max<int>(most, std::ranges::count_if(store.NodeNames(), is_named));
      }
      return most;
    }
    SequenceOrder order(options, plan.target->avoid, {}, plan.target->stack);
    for (FaultSteps steps = order.Next(); !steps.empty() && order.round() < 3;
         steps = order.Next()) {
      for (const ScheduledFault& step : steps) {
        if (step.started() != fault) continue;
        if (step.names.empty()) return store.nodes;
        if (order.turn().role->name != store.name) continue;
        most = std::max(most, step.names == "all" ? store.nodes : 1);
      }
    }
    return most;
  }

  TemporaryDirectory top_;
};

TEST_F(AvoidedFaults, AStoreIsSparedAsARoleOfAStack) {
  for (const std::string fault : {"kill", "pause"}) {
    for (const std::string selector : {"", ":all", ":majority"}) {
      for (const char* options : {"", "--time-limit 9s", "--time-limit 30s", "--calm 5s"}) {
        for (const auto& [nodes, has_app] : {std::pair(1, false), {1, true}, {3, true}}) {
          SCOPED_TRACE(std::format("{}{} on {}, {} {}", fault, selector, nodes, has_app, options));
          const Plan plan = PlanOfStack(fault + selector, nodes, has_app, options);
          EXPECT_LE(MostStruckInStore(plan, fault), selector.empty() || nodes == 1 ? 0 : 1);
          const auto is_fault = [&](const std::string& word) { return word.starts_with(fault); };
          EXPECT_EQ(std::ranges::any_of(plan.options.nemesis, is_fault), has_app);
        }
      }
    }
  }
}

TEST_F(AvoidedFaults, FaultsThatStrikeAnyNodeSpareEveryRole) {
  EXPECT_THAT(PlanOfStack("power-loss", 3, true, "--nemesis crash-point").options.nemesis,
              testing::Contains("crash-point:kill"));
  EXPECT_THAT(PlanOfStack("kill:all", 3, true, "--nemesis storm").storm.without,
              testing::Contains("kill"));
  EXPECT_THROW(PlanOfStack("kill:all", 3, true, "--sequences crash-all"), UsageError);
}

TEST_F(AvoidedFaults, TheCommandLineCountsLikeTheTargetFile) {
  const Plan plan = PlanOfRequest(ParseTestLine("raft --avoid partition --avoid pause,clock"));
  EXPECT_THAT(plan.options.nemesis, testing::ElementsAre("kill"));
  EXPECT_THAT(plan.options.command, testing::Contains("partition,pause,clock"));
  const Plan storm = PlanOfRequest(ParseTestLine("raft --nemesis storm --avoid kill,partition"));
  EXPECT_THAT(storm.storm.without, testing::Contains("kill"));
  EXPECT_EQ(HandoverOfRun(storm.options, storm.target->avoid), AuditPlan::Handover::kNone);
}

}  // namespace
}  // namespace cleave
