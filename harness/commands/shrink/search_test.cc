// Tests the search against models of bugs, which give each scenario its chance to fail.
// harness/tests/whole_runs/shrink_test.cc has real runs.
#include "harness/commands/shrink/search.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/storm_candidates.h"

namespace cleave {
namespace {

class ModelTrials : public Trials {
 public:
  ModelTrials(uint64_t seed, std::function<double(const Scenario&)> chance)
      : random_(seed), chance_(std::move(chance)) {}

  bool Possible(const Scenario& scenario) override {
    try {
      ValidateSchedule(ParseSchedule(ScheduleText(scenario), ""), scenario.schedule.nodes, "");
      return true;
    } catch (const ScheduleError&) {
      return false;
    }
  }
  std::vector<TrialResult> Run(const std::vector<const Scenario*>& batch,
                               double deadline) override {
    std::vector<TrialResult> ends;
    const double begin = now_;
    for (const Scenario* scenario : batch) {
      const double end = begin + 1 + static_cast<double>(scenario->time) / 1e9;
      now_ = std::min(deadline, std::max(now_, end));
      const bool failed = random_.Chance(chance_(*scenario));
      const TrialEnd in_time = failed ? TrialEnd::kFailed : TrialEnd::kValid;
      ends.push_back({end > deadline ? TrialEnd::kStopped : in_time, end - begin - 1});
    }
    return ends;
  }
  double Now() const override { return now_; }

 private:
  Random random_;
  std::function<double(const Scenario&)> chance_;
  double now_ = 0;
};

/// One fault of 2 s every 4 s, on n1 and n2 in turn. The anomaly shows at the end.
Original RunWith(const std::vector<std::string>& faults) {
  Original original;
  Scenario& run = original.recorded;
  run = {.schedule = {5, {}}, .clients = 10, .rate = 100, .op_timeout = 2 * kSecond};
  for (size_t i = 0; i < faults.size(); ++i) {
    const Json value = {{"nodes", Json::array({i % 2 == 0 ? "n1" : "n2"})}};
    run.time += 4 * kSecond;
    run.schedule.faults.push_back({run.time - 3 * kSecond, "start-" + faults[i], value, {}, "n1"});
    run.schedule.faults.push_back({run.time - kSecond, "stop-" + faults[i], nullptr});
  }
  original.accused = {run.time};
  return original;
}

/// For a run that no violation has stopped.
ShrinkTrail ShrinkWhole(Original run, Trials& trials, const ShrinkOptions& options) {
  run.as_run = run.recorded;
  return Shrink(run, trials, options);
}

std::vector<int64_t> StartsOf(const Scenario& scenario, const std::string& fault) {
  std::vector<int64_t> times;
  for (const ScheduledFault& operation : scenario.schedule.faults) {
    if (operation.f == "start-" + fault) times.push_back(operation.at);
  }
  return times;
}

TEST(ShrinkSearch, KeepsTwoCulpritsThatAreFarApart) {
  ModelTrials trials(1, [](const Scenario& s) {
    return !StartsOf(s, "kill").empty() && !StartsOf(s, "cpu").empty();
  });
  const Original run = RunWith({"kill", "pause", "pause", "pause", "pause", "cpu", "pause"});
  EXPECT_EQ(SizeInWords(ShrinkWhole(run, trials, {.jobs = 4}).steps.back().scenario),
            "2 faults, 3 nodes, 3 clients, 5 s");
}

TEST(ShrinkSearch, ARaceBecomesFewFaultsThatFailReliably) {
  const auto race = [](const Scenario& s) {
    const int64_t rounds = s.schedule.repeat ? s.time / s.schedule.faults.back().at : 1;
    return 1 - std::pow(0.7, rounds * std::ssize(StartsOf(s, "kill")));
  };
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    ModelTrials trials(seed, race);
    const auto steps =
        ShrinkWhole(RunWith(std::vector<std::string>(12, "kill")), trials, {4}).steps;
    ASSERT_FALSE(steps.empty()) << seed;
    EXPECT_LE(FaultCount(steps.back().scenario), 3u) << seed;
    std::ostringstream trail;
    for (const auto& [scenario, tally] : steps) {
      trail << "\n" << SizeInWords(scenario) << ": " << tally.failed << " of " << tally.runs;
    }
    EXPECT_GE(race(steps.back().scenario), 0.8) << seed << " " << trials.Now() << trail.str();
    EXPECT_EQ(MeasureFresh(steps.back().scenario, trials, {4}).runs, 10) << seed;
  }
}

TEST(ShrinkSearch, ARunThatIsLongerThanTheBudgetShrinksWithOneJob) {
  std::vector<std::string> faults(500, "pause");
  faults[498] = "kill";
  ModelTrials trials(1, [](const Scenario& s) { return !StartsOf(s, "kill").empty(); });
  EXPECT_EQ(StepsInWords(ShrinkWhole(RunWith(faults), trials, {}).steps.back().scenario),
            (std::vector<std::string>{"at 1 s: kill leader", "at 2 s: end kill"}));
}

/// A storm of leaders of 20 s with ten rounds a second, and stalls at so many kinds of line.
Original StormyRun(int kinds = 0) {
  Original run = RunWith({});
  run.recorded.time = 22 * kSecond;
  run.accused = {15 * kSecond};
  for (int round = 10; round < 210; ++round) run.rounds.push_back(round * kSecond / 10);
  std::vector<ScheduledFault>& faults = run.recorded.schedule.faults;
  faults = {{kSecond, "start-storm", {{"shape", "leaders"}, {"seed", 1000}}},
            {21 * kSecond, "stop-storm", nullptr}};
  if (kinds == 0) return run;
  Json stalls = {{"shape", "log"}};
  for (int i = 0; i < kinds; ++i)
    stalls["lines"].push_back(std::string(1, static_cast<char>('a' + i)));
  faults.insert(faults.begin(), {kSecond, "start-stall-point", stalls});
  faults.push_back({21 * kSecond, "stop-stall-point", nullptr});
  return run;
}

TEST(ShrinkSearch, ARareRaceKeepsItsOneLogLine) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    ModelTrials trials(seed, [](const Scenario& s) {
      const std::vector<std::string> lines = StalledLines(s);
      const bool opens = HasStorm(s) && std::ranges::contains(lines, "k");
      return opens ? 0.8 / static_cast<double>(lines.size()) : 0;
    });
    const auto steps = ShrinkWhole(StormyRun(16), trials, {4}).steps;
    ASSERT_FALSE(steps.empty()) << seed;
    EXPECT_EQ(StalledLines(steps.back().scenario), std::vector<std::string>{"k"}) << seed;
  }
}

TEST(ShrinkSearch, ARaceKeepsBothOfItsLogLines) {
  const std::vector<std::string> both = {"b", "e"};
  ModelTrials trials(
      1, [&](const Scenario& s) { return std::ranges::includes(StalledLines(s), both); });
  const Scenario small = ShrinkWhole(StormyRun(6), trials, {4}).steps.back().scenario;
  EXPECT_EQ(StepsInWords(small)[0], "at 1 s: stall the threads that log `b`, `e`");
}

TEST(ShrinkSearch, AStormOfLeadersLosesTheRoundsThatDoNotMatter) {
  const Original run = StormyRun();
  const Json last = LastRounds(run, run.recorded).at(0).schedule.faults[0].value;
  EXPECT_EQ(last["seed"], run.recorded.schedule.faults[0].value["seed"]);
  ModelTrials trials(1, [](const Scenario& s) {
    if (!HasStorm(s)) return false;
    const Json rounds = s.schedule.faults[0].value.value("rounds", Json::array({135}));
    return std::count(rounds.begin(), rounds.end(), 135) > 0;
  });
  const Scenario shrunk = ShrinkWhole(run, trials, {4, 3600}).steps.back().scenario;
  EXPECT_EQ(shrunk.schedule.faults[0].value["rounds"], Json::array({135}));
}

TEST(ShrinkSearch, AShortStormThatMissesOnceIsStillTaken) {
  const Original run = StormyRun();
  const int64_t short_time = LastRounds(run, run.recorded).at(0).time;
  int short_runs = 0;
  ModelTrials trials(1, [&](const Scenario& s) {
    return HasStorm(s) && s.time >= short_time && (s.time > short_time || ++short_runs > 1);
  });
  EXPECT_EQ(ShrinkWhole(run, trials, {4}).steps.at(0).scenario.time, short_time);
  EXPECT_GT(short_runs, 1);
}

TEST(ShrinkSearch, TwoChangesOfLeaderReplaceAStormThatFailsOnlyIfItIsLong) {
  ModelTrials trials(1, [](const Scenario& s) {
    return HasStorm(s) ? s.time > 20 * kSecond : !StartsOf(s, "hold").empty() && FaultCount(s) > 1;
  });
  const ShrinkTrail trail = ShrinkWhole(StormyRun(), trials, {4});
  const std::vector<std::string> steps = StepsInWords(trail.steps.back().scenario);
  EXPECT_EQ(steps.at(0), "after 20 ok operations: partition leader");
  EXPECT_EQ(steps.at(1), "0.03 s after another node leads: hold leader");
  EXPECT_EQ(FaultCount(trail.steps.back().scenario), 2u);
  EXPECT_EQ(trail.original_time_to_fail, 15);
}

TEST(ShrinkSearch, FewerFaultsAreNoGainIfTheyTakeLongerToFail) {
  Original run = RunWith({"kill", "pause"});
  run.accused = {4 * kSecond};
  ModelTrials trials(1, [](const Scenario& s) {
    return (FaultCount(s) == 2 && s.time == 8 * kSecond) || s.time >= 12 * kSecond;
  });
  EXPECT_EQ(ShrinkWhole(run, trials, {4}).steps.back().scenario.time, 8 * kSecond);
}

TEST(ShrinkSearch, AStormBecomesOnlyAFaultThatItContains) {
  const auto first_step = [](const Json& without, const std::string& enough) {
    ModelTrials trials(
        1, [&](const Scenario& s) { return HasStorm(s) || !StartsOf(s, enough).empty(); });
    Original run = StormyRun();
    run.recorded.schedule.faults[0].value["without"] = without;
    return StepsInWords(ShrinkWhole(run, trials, {4}).steps.back().scenario)[0];
  };
  EXPECT_EQ(first_step(Json::array({"kill"}), "partition"),
            "after 20 ok operations: partition leader");
  EXPECT_TRUE(first_step(Json::array(), "kill").ends_with("kill leader"));
  EXPECT_TRUE(first_step(Json::array({"kill"}), "kill").contains("storm"));
}

TEST(ShrinkSearch, ARaceWithoutFaultsKeepsTwoClientsAndOneKey) {
  Original run = RunWith({});
  run.recorded.time = 5 * kSecond;
  run.has_keys = true;
  ModelTrials trials(1, [](const Scenario& s) {
    return s.clients >= 2 && s.schedule.nodes >= 3 && (s.ops == 0 || s.ops >= 8);
  });
  EXPECT_EQ(SizeInWords(ShrinkWhole(run, trials, {2, 180}).steps.back().scenario),
            "no faults, 3 nodes, 2 clients, 1 key at a time, 8 operations");
}

TEST(ShrinkSearch, ASmallRunIsItsOwnResultWithoutAnyRun) {
  Original run = RunWith({"kill"});
  run.as_run = run.recorded;
  run.as_run.time = 1100 * kMillisecond;
  ModelTrials trials(1, [](const Scenario&) { return 1; });
  const ShrinkTrail trail = Shrink(run, trials, {4});
  EXPECT_TRUE(trail.unchanged);
  EXPECT_EQ(SizeInWords(trail.steps.back().scenario), "1 fault, 5 nodes, 10 clients, 1.1 s");
  EXPECT_EQ(trials.Now(), 0);
}

TEST(ShrinkSearch, TheResultIsNeverLargerThanTheRun) {
  for (uint64_t seed = 1; seed <= 40; seed += 4) {
    Original run = RunWith(std::vector<std::string>(1 + seed % 3, "kill"));
    run.as_run = run.recorded;
    run.recorded.time += 4 * kSecond;  // as after a violation
    ModelTrials trials(seed, [seed](const Scenario& s) {
      const double work = static_cast<double>(s.time * s.clients) / 1e9;
      return FaultCount(s) > 0 ? 1 - std::pow(0.999, work * static_cast<double>(seed)) : 0;
    });
    const ShrinkTrail trail = Shrink(run, trials, {4});
    ASSERT_FALSE(trail.steps.empty()) << seed;
    const Scenario& result = trail.steps.back().scenario;
    EXPECT_LE(result.time, run.as_run.time) << seed;
    EXPECT_LE(FaultCount(result), FaultCount(run.as_run)) << seed;
    EXPECT_LE(result.clients, run.as_run.clients) << seed;
    if (FaultCount(result) < FaultCount(run.as_run)) continue;
    EXPECT_TRUE(result.rate <= 100 && !result.schedule.repeat) << seed;
  }
}

TEST(ShrinkSearch, AStormBecomesNeitherMoreFaultsThanItsRoundsNorMoreClients) {
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    Original run = StormyRun();
    run.rounds.resize(1 + seed % 3);
    ModelTrials trials(seed, [seed](const Scenario& s) {
      const double work = static_cast<double>(FaultCount(s) * s.clients * seed);
      return 1 - std::pow(HasStorm(s) ? 0.99 : 0.98, work);
    });
    const ShrinkTrail trail = ShrinkWhole(run, trials, {4});
    ASSERT_FALSE(trail.steps.empty()) << seed;
    EXPECT_LE(FaultCount(trail.steps.back().scenario), run.rounds.size()) << seed;
    EXPECT_LE(trail.steps.back().scenario.clients, run.recorded.clients) << seed;
  }
}

TEST(ShrinkSearch, IfOnlyLongerTestsFailTheRunStaysAsItIs) {
  ModelTrials trials(1, [](const Scenario& s) { return s.time > 4 * kSecond; });
  Original run = RunWith({"kill"});
  run.as_run = run.recorded;
  run.recorded.time += 4 * kSecond;
  EXPECT_TRUE(Shrink(run, trials, {4, 1200}).unchanged);
}

TEST(ShrinkSearch, ChangesOfLeaderAreNoLongerThanTheStormThatTheyReplace) {
  Original run = StormyRun();
  run.as_run = run.recorded;
  run.as_run.time = 4800 * kMillisecond;
  ModelTrials trials(1, [](const Scenario& s) { return !StartsOf(s, "hold").empty(); });
  EXPECT_EQ(Shrink(run, trials, {4}).steps.at(0).scenario.time, run.as_run.time);
}

TEST(ShrinkSearch, AStormThatPlayedNoRoundIsNotReplaced) {
  Original run = StormyRun();
  run.rounds.clear();
  ModelTrials trials(1, [](const Scenario& s) {
    EXPECT_TRUE(StartsOf(s, "partition").empty() && StartsOf(s, "kill").empty());
    return FaultCount(s) > 0;
  });
  EXPECT_TRUE(HasStorm(ShrinkWhole(run, trials, {4}).steps.back().scenario));
}

TEST(ShrinkSearch, TheFirstFaultWaitsForAWrite) {
  Original run = RunWith({"pause", "pause", "kill"});
  run.recorded.after_write = true;
  ModelTrials trials(1, [](const Scenario& s) { return !StartsOf(s, "kill").empty(); });
  EXPECT_EQ(StepsInWords(ShrinkWhole(run, trials, {4}).steps.back().scenario).at(0),
            "at 1 s, or once the store serves: kill leader");
  run = StormyRun();
  run.write_function = "write";
  EXPECT_EQ(StepsInWords(Handovers(run, run.recorded).at(0)).at(0),
            "after 10 ok writes: partition leader");
}

TEST(ShrinkSearch, ForASearchItGivesUpAfterAFewRuns) {
  int runs = 0;
  ModelTrials never(1, [&runs](const Scenario&) { return 0 * ++runs; });
  EXPECT_TRUE(ShrinkWhole(RunWith({"kill"}), never, {.only_if_frequent = true}).steps.empty());
  EXPECT_EQ(runs, 6);
  ModelTrials always(1, [](const Scenario&) { return 1; });
  EXPECT_FALSE(ShrinkWhole(RunWith({"kill"}), always, {.only_if_frequent = true}).steps.empty());
}

TEST(ShrinkSearch, GivesUpOnAFailureThatNeverComesBack) {
  ModelTrials trials(1, [](const Scenario&) { return 0; });
  const ShrinkTrail trail = ShrinkWhole(RunWith({"kill"}), trials, {4});
  EXPECT_TRUE(trail.steps.empty());
  EXPECT_FALSE(trail.out_of_budget);
}

TEST(ShrinkSearch, ASmallBudgetEndsWithTheBestSoFar) {
  ModelTrials trials(1, [](const Scenario& s) { return FaultCount(s) > 0; });
  const ShrinkTrail trail = ShrinkWhole(RunWith({"kill", "pause"}), trials, {4, 20});
  EXPECT_TRUE(trail.out_of_budget);
  EXPECT_EQ(FaultCount(trail.steps.at(0).scenario), 1u);
  EXPECT_LT(trials.Now(), 20);
}

TEST(ShrinkSearch, AMinorityNeverBecomesAMajority) {
  Original run = RunWith({"kill", "pause"});
  auto& faults = run.recorded.schedule.faults;
  std::swap(faults[1], faults[2]);  // now they overlap
  std::swap(faults[1].at, faults[2].at);
  ModelTrials trials(1, [](const Scenario& s) { return FaultCount(s) == 2; });
  EXPECT_EQ(ShrinkWhole(run, trials, {4}).steps.back().scenario.schedule.nodes, 5);
}

TEST(ShrinkSearch, ReplacementsKeepTheirDistanceAndTheirNodes) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    ModelTrials trials(seed, [](const Scenario& s) {
      const std::vector<int64_t> times = StartsOf(s, "replace");
      EXPECT_TRUE(times.empty() || (!s.schedule.repeat && s.schedule.nodes == 5));
      EXPECT_TRUE(times.size() < 2 || times[1] - times[0] == 12 * kSecond);
      const std::string text = ScheduleText(s);
      EXPECT_EQ(text.find("leader", text.find("stop-replace")), std::string::npos) << text;
      return times.size() == 2 ? 0.7 : 0;
    });
    EXPECT_FALSE(
        ShrinkWhole(RunWith({"replace", "cpu", "cpu", "replace"}), trials, {4}).steps.empty());
  }
}

TEST(ShrinkSearch, AStoreThatDidNotRecoverIsNotHurried) {
  Original run = RunWith({"kill"});
  run.about_time = true;
  ModelTrials trials(1, [](const Scenario& s) {
    EXPECT_TRUE(s.op_timeout == 2 * kSecond && s.rate <= 100 && s.schedule.nodes == 5);
    return 0.3;
  });
  EXPECT_FALSE(ShrinkWhole(run, trials, {4}).steps.empty());
}

}  // namespace
}  // namespace cleave
