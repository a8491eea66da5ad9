// Makes runs whose failovers are known by construction, and compares what is found in them.
#include "checkers/run/failovers.h"

#include <gtest/gtest.h>

#include "checkers/run/run_checkers.h"
#include "harness/base/random.h"
#include "harness/history/notation.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// Writes a history in the notation, in which each event takes a millisecond.
struct FailoverScript {
  void Fault(const char* type, const std::string& f, const Json& value) {
    text += "nemesis: " + (type + (" " + f)) + " " + DumpJson(value) + "\n";
    ++now;
  }
  void Wait(int64_t ms) {
    text += "+" + std::to_string(ms) + "ms\n";
    now += ms;
  }
  /// Returns when the last one was acknowledged.
  int64_t Add(int64_t count, const std::string& node, bool lost = false) {
    for (int64_t i = 0; i < count; ++i, now += 2) {
      text += "p0@" + node + ": a" + std::to_string(++element) + " ok\n";
      if (!lost) kept.push_back(element);
    }
    return now - 1;
  }
  History End(const std::string& node) {
    Fault("info", "phase", {{"phase", "heal"}});
    Fault("info", "phase", {{"phase", "final"}});
    return ParseNotation(text + "p0@" + node + ": r=" + DumpJson(kept));
  }

  std::string text;
  int64_t now = 0, element = 0;
  Json kept = Json::array();
};

/// Appends a failover, and returns what it must cost, in milliseconds.
Failover PlayFailover(const std::string& from, const std::string& to, Random& random,
                      FailoverScript* script) {
  Failover truth = {.cause = "kill", .from = from, .to = to};
  const int64_t early = random.Between(0, 3), late = random.Between(0, 3);
  const int64_t beside = random.Between(0, 2);
  const Json nodes = {{"nodes", Json::array({from})}};
  script->Add(early, from, true);
  int64_t last = script->now;
  script->Fault("invoke", "start-kill", nodes);
  script->Fault("info", "start-kill", nodes);
  if (late > 0) last = script->Add(late, from, true);
  script->Wait(random.Between(600, 40'000));
  const bool seen_first = random.Chance(0.5);
  if (seen_first) script->Fault("info", "leader", {{"node", to}});
  const int64_t first = script->Add(1, to);
  truth.writes.length = first - last;
  script->Add(beside, from, true);
  truth.two_leaders = beside == 0 ? 0 : 2 * beside - 1;
  truth.lost = early + late + beside;
  if (!seen_first) script->Fault("info", "leader", {{"node", to}});
  script->Fault("invoke", "stop-kill", nodes);
  const int64_t healed = script->now;
  script->Fault("info", "stop-kill", nodes);
  script->Add(random.Between(1, 30), to);
  truth.back = script->now - healed;
  script->Fault("info", "rejoined", {{"node", from}});
  script->Add(5, to);
  return truth;
}

std::string CostOfFailover(const Failover& failover, int64_t unit) {
  return DumpJson(
      Json::array({failover.cause, failover.from, failover.to, failover.writes.length / unit,
                   failover.lost.value_or(-1), failover.two_leaders.value_or(-unit) / unit,
                   failover.back.value_or(-unit) / unit}));
}

TEST(Failovers, RandomRunsHaveTheCostsThatTheyWereMadeWith) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    FailoverScript script;
    std::vector<std::string> nodes = {"n1", "n2", "n3"}, wanted, found;
    script.Fault("info", "leader", {{"node", nodes[0]}});
    script.Add(20, nodes[0]);
    for (int64_t left = random.Between(1, 5); left > 0; --left) {
      const std::string from = nodes[0];
      std::swap(nodes[0], nodes[random.Between(1, 2)]);
      wanted.push_back(CostOfFailover(PlayFailover(from, nodes[0], random, &script), 1));
    }
    const History history = script.End(nodes[0]);
    for (const Failover& failover : FindFailovers(history, history.course().leaders, false)) {
      found.push_back(CostOfFailover(failover, 1'000'000));
    }
    ASSERT_EQ(found, wanted) << script.text;
  }
}

TEST(Failovers, AMoveIsNotTheCauseBecauseTheLeaderTookItsCall) {
  FailoverScript script;
  script.Fault("info", "leader", {{"node", "n1"}});
  const auto act = [&script](const std::string& name, Json value) {
    script.Wait(5000);
    script.Add(20, "n1");
    value["evidence"]["action"] = true;
    for (const char* step : {"start-", "stop-"}) {
      for (const char* type : {"invoke", "info"}) script.Fault(type, step + name, value);
    }
  };
  act("move", {{"nodes", Json::array({"n1"})}, {"to", "g2"}});
  act("promote", {{"nodes", Json::array({"n2"})}});
  script.Fault("info", "leader", {{"node", "n2"}});
  const History history = script.End("n2");
  std::vector<std::string> causes;
  for (const Failover& failover : FindFailovers(history, history.course().leaders, false)) {
    if (!failover.to.empty()) causes.push_back(failover.cause);
  }
  EXPECT_EQ(causes, std::vector<std::string>{"promote"});
}

TEST(Failovers, WritesWithoutANodeDoNotRuleOutTwoLeaders) {
  FailoverScript script;
  const auto add = [&script] {
    for (int i = 0; i < 20; ++i)
      script.text += "p0: a" + std::to_string(++script.element) + " ok\n";
  };
  const Json old = {{"nodes", Json::array({"n1"})}};
  script.Fault("info", "leader", {{"node", "n1"}});
  add();
  for (const char* type : {"invoke", "info"}) script.Fault(type, "start-pause", old);
  script.Fault("info", "leader", {{"node", "n2"}});
  add();
  for (const char* type : {"invoke", "info"}) script.Fault(type, "stop-pause", old);
  const History history = script.End("n2");
  const std::vector<Failover> all = FindFailovers(history, history.course().leaders, true);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].to, "n2");
  EXPECT_FALSE(all[0].two_leaders.has_value());
}

TEST(Failovers, CountTheSendsThatALogHasLost) {
  FailoverScript script;
  const Json old = {{"nodes", Json::array({"n1"})}};
  script.Fault("info", "leader", {{"node", "n1"}});
  script.text += "p0: k.send(1)=[0,1] | p0: k.send(2)=[1,2] | p0: k.send(3)=[2,3]\n";
  for (const char* type : {"invoke", "info"}) script.Fault(type, "start-kill", old);
  script.Fault("info", "leader", {{"node", "n2"}});
  script.text += "p0: k.send(4)=[1,4] | p0: k.send(5)=[2,5]\n";
  for (const char* type : {"invoke", "info"}) script.Fault(type, "stop-kill", old);
  for (const char* phase : {"heal", "final"}) script.Fault("info", "phase", {{"phase", phase}});
  const History history =
      ParseNotation(script.text + "p0: k.poll(0)=[[0,1]] | p0: k.poll(1)=[[1,4],[2,5]]");
  const std::vector<Failover> all = FindFailovers(history, history.course().leaders, false);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].lost, 2U);
}

/// A store whose followers pass writes on. A failover loses the newest writes of the old leader.
/// Returns how many each one has lost.
std::vector<uint64_t> PlayForwardingStore(Random& random, FailoverScript* script) {
  std::vector<std::string> nodes = {"n1", "n2", "n3"};
  const auto add = [&](int64_t count, int64_t first_node, bool lost) {
    for (; count > 0; --count) script->Add(1, nodes[random.Between(first_node, 2)], lost);
  };
  std::vector<uint64_t> losses;
  script->Fault("info", "leader", {{"node", nodes[0]}});
  add(20, 0, false);
  for (int64_t left = random.Between(1, 4); left > 0; --left) {
    losses.push_back(random.Between(0, 12));
    add(static_cast<int64_t>(losses.back()), 0, true);
    const Json old = {{"nodes", Json::array({nodes[0]})}, {"evidence", {{"gone", true}}}};
    for (const char* type : {"invoke", "info"}) script->Fault(type, "start-kill", old);
    script->Wait(random.Between(600, 5000));
    script->Fault("info", "leader", {{"node", nodes[1]}});
    add(5, 1, false);
    for (const char* type : {"invoke", "info"}) script->Fault(type, "stop-kill", old);
    script->Fault("info", "rejoined", {{"node", nodes[0]}});
    std::swap(nodes[0], nodes[1]);
    add(random.Between(1, 20), 0, false);
  }
  return losses;
}

TEST(Failovers, ForwardedWritesAreLostByTheFailoverThatFollowsThem) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    FailoverScript script;
    std::vector<uint64_t> wanted = PlayForwardingStore(random, &script), found;
    const bool drops_later = random.Chance(0.5);
    if (drops_later) {
      script.Add(1, "n" + std::to_string(random.Between(1, 3)), true);
      wanted.push_back(1);
    }
    const History history = script.End("n1");
    const std::vector<Failover> all = FindFailovers(history, history.course().leaders, false);
    for (const Failover& failover : all) found.push_back(failover.lost.value_or(-1));
    ASSERT_EQ(found, wanted) << script.text;
    ASSERT_EQ(all.back().unexplained, drops_later) << script.text;
  }
}

/// n1 leads, and acknowledges the element 21, which gets lost.
FailoverScript ScriptWithOneLoss() {
  FailoverScript script;
  script.Fault("info", "leader", {{"node", "n1"}});
  script.Add(20, "n1");
  script.Add(1, "n1", true);
  return script;
}

void Replace(const std::string& from, const std::string& to, FailoverScript* script) {
  const Json nodes = {{"nodes", Json::array({from})}};
  for (const char* type : {"invoke", "info"}) script->Fault(type, "start-kill", nodes);
  script->Wait(600);
  script->Fault("info", "leader", {{"node", to}});
  script->Add(5, to);
  for (const char* type : {"invoke", "info"}) script->Fault(type, "stop-kill", nodes);
  script->Add(5, to);
}

TEST(Failovers, AWriteThatWasGoneBeforeTheFaultIsNotLostByTheFailover) {
  for (const bool stale : {false, true}) {
    FailoverScript script = ScriptWithOneLoss();
    if (!stale) script.Add(1, "n1");
    script.text += "p0@n1: r=" + DumpJson(script.kept) + "\n";
    Replace("n1", "n2", &script);
    const History history = script.End("n2");
    const std::vector<Failover> all = FindFailovers(history, history.course().leaders, false);
    EXPECT_EQ(all.at(0).lost, stale ? 1U : 0U);
    EXPECT_EQ(all.back().unexplained, !stale);
  }
}

TEST(Failovers, AWriteThatTheNewLeaderHadIsLostByALaterFailover) {
  FailoverScript script = ScriptWithOneLoss();
  Replace("n1", "n2", &script);
  script.text += "p0@n2: r=[21]\n";
  Replace("n2", "n3", &script);
  const History history = script.End("n3");
  const std::vector<Failover> all = FindFailovers(history, history.course().leaders, false);
  EXPECT_EQ(all.at(0).lost, 0U);
  EXPECT_EQ(all.at(1).lost, 1U);
}

TEST(Failovers, LossesAreUnknownIfTheFinalReadsDisagree) {
  FailoverScript script = ScriptWithOneLoss();
  Replace("n1", "n2", &script);
  script.Fault("info", "phase", {{"phase", "heal"}});
  script.Fault("info", "phase", {{"phase", "final"}});
  const History history =
      ParseNotation(script.text + "p0@n1: r=[21]\np0@n2: r=" + DumpJson(script.kept));
  EXPECT_EQ(FindFailovers(history, history.course().leaders, false).at(0).lost, std::nullopt);
}

TEST(Failovers, ALeaderThatIsSeenDuringTheNextFaultHasNoFigures) {
  for (const bool first_disturbs : {false, true}) {
    FailoverScript script;
    const Json nodes = {{"nodes", Json::array({"n1"})}};
    script.Fault("info", "leader", {{"node", "n1"}});
    script.Add(20, "n1");
    for (const char* type : {"invoke", "info"}) script.Fault(type, "start-partition", nodes);
    if (first_disturbs) script.Wait(316);
    script.Add(5, "n2");
    for (const char* type : {"invoke", "info"}) script.Fault(type, "stop-partition", nodes);
    script.Add(5, "n2");
    for (const char* type : {"invoke", "info"}) script.Fault(type, "start-partition", nodes);
    script.Wait(38);
    script.Fault("info", "leader", {{"node", "n2"}});
    script.Add(20, "n2");
    const History history = script.End("n2");
    const Failover last = FindFailovers(history, history.course().leaders, true).back();
    EXPECT_EQ(last.to, "n2");
    EXPECT_EQ(last.isolated, !first_disturbs);
  }
}

TEST(Failovers, ReadsDoNotHideAnOutageOfWrites) {
  FailoverScript script;
  script.Add(20, "n1");
  script.Fault("invoke", "start-partition", Json::object());
  script.Fault("info", "start-partition", Json::object());
  for (int i = 0; i < 53; ++i) {
    script.Wait(998);
    script.text += "p0@n1: r=[]\n";
  }
  const History history = script.End("n1");
  const Failover only = FindFailovers(history, history.course().leaders, true).at(0);
  EXPECT_EQ(only.writes.length, 53'001'000'000);
  EXPECT_TRUE(only.writes.unfinished);
  EXPECT_EQ(only.reads.length, 1'001'000'000);
  const CheckResult availability = CheckAvailability(history, {});
  EXPECT_EQ(availability.data["faults"][0]["write-gap-ms"], 53'001);
  EXPECT_NE(availability.reason.find("no write was acknowledged for 53"), std::string::npos);
}

TEST(Failovers, ACrashAfterTheElectionIsNotItsCause) {
  for (const bool elected_first : {false, true}) {
    FailoverScript script;
    const Json nodes = {{"nodes", Json::array({"n1"})}};
    script.Fault("info", "leader", {{"node", "n1"}});
    script.Add(20, "n1");
    script.Fault("invoke", "start-partition#lag", {{"cause", "crash + lag"}});
    script.Fault("info", "start-partition#lag", nodes);
    const int64_t last = script.Add(1, "n1");
    script.Wait(600);
    if (elected_first) script.Fault("info", "leader", {{"node", "n2"}});
    script.Fault("invoke", "start-kill", nodes);
    script.Fault("info", "start-kill", nodes);
    script.Fault("info", "leader", {{"node", "n2"}});
    script.Add(20, "n2");
    const History history = script.End("n2");
    const Failover only = FindFailovers(history, history.course().leaders, true).at(0);
    EXPECT_EQ(only.cause, elected_first ? "isolation, then crash" : "crash + lag");
    EXPECT_EQ(only.writes.begin, last * 1'000'000);
  }
}

TEST(Failovers, AnOutageAfterTheHealingIsToldFromTheElection) {
  FailoverScript script;
  const Json nodes = {{"nodes", Json::array({"n1"})}};
  script.Fault("info", "leader", {{"node", "n1"}});
  script.Add(20, "n1");
  for (const char* type : {"invoke", "info"}) script.Fault(type, "start-partition", nodes);
  script.Wait(600);
  script.Fault("info", "leader", {{"node", "n2"}});
  script.Add(20, "n2");
  for (const char* type : {"invoke", "info"}) script.Fault(type, "stop-partition", nodes);
  script.Add(1, "n2");
  script.Wait(1600);
  script.Add(20, "n2");
  const History history = script.End("n2");
  const Failover only = FindFailovers(history, history.course().leaders, true).at(0);
  EXPECT_EQ(only.before_healing, 604'000'000);
  EXPECT_EQ(only.writes.length, 1'602'000'000);
}

TEST(Failovers, AnOutageCountsFromTheStartOfASlowInjection) {
  FailoverScript script;
  script.Add(20, "n1");
  script.Fault("invoke", "start-command", Json::object());
  script.Wait(6000);
  script.Fault("info", "start-command", Json::object());
  script.Add(20, "n2");
  const Json fault = CheckAvailability(script.End("n2"), {}).data["faults"][0];
  EXPECT_EQ(fault["longest-gap-ms"], 6003);
  EXPECT_EQ(fault["write-gap-ms"], 6003);
}

}  // namespace
}  // namespace cleave
