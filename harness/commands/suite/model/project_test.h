// A model of a project that knows the truth: its bugs, its commits, its suite, and what each run
// has really done. It makes the records of runs, which the suite's own code then judges.
#pragma once

#include <algorithm>

#include "harness/base/random.h"
#include "harness/commands/suite/classify.h"

namespace cleave {

struct ModelBug {
  std::string stem;
  double rate = 1;  // among the runs that meet its trigger
  int since = 0;    // the guilty commit; 0: the store does not have it
};

struct ModelRow {
  std::string name;
  int load = 100;       // its --rate, which tells the rows apart
  bool weak = false;    // it promises only eventual consistency
  bool ticket = false;  // for writes that a kill loses
  bool gentle = false;  // its schedule file has been edited, and no longer triggers the loss
  bool canary = false;  // it expects the stale read
};

/// What has really happened in one night.
struct ModelTruth {
  std::set<std::pair<std::string, std::string>> shown = {};  // tests with the stems of their bugs
  bool unaccepted = false, unfinished = false;
};

enum class ModelMishap : uint8_t { kNone, kIdleFault, kDeadline };

struct ModelProject {
  /// A failover triggers the loss. The stale read needs no fault, but a strong promise.
  ModelBug loss = {"lost-write"}, stale = {"stale-read"};
  double failovers = 1;      // the share of kills that depose the leader
  bool slow = false;         // a run has too few operations for either bug
  bool blind = false;        // the target file forbids overwrites, which both bugs need
  bool dead_node = false;    // n3, which shows both bugs, refuses every request
  bool weak_client = false;  // it sends everything to n1
  bool excused = false;      // a key of the target file declares both bugs as designed
  bool masked = false;       // a file that no server runs hides both bugs
  int commit = 1;
  int served = 0;  // the last commit that has changed the server; 0: each one does
  size_t seeds = 3;
  std::vector<ModelRow> rows = {{"a"}};
  std::vector<Dismissal> dismissed = {};
  Random random{1}, noise{2};

  void Toggle(ModelBug* bug) {
    ++commit;
    bug->since = bug->since == 0 ? commit : 0;
  }
  const ModelBug& Bug(const std::string& stem) const { return stem == loss.stem ? loss : stale; }
  static std::string HashOf(int commit) { return std::to_string(10'000'000 + commit); }

  Night Plan() const {
    Night night;
    night.suite = "model";
    night.dismissed = dismissed;
    for (const ModelRow& row : rows) {
      NightTest& test = night.tests.emplace_back();
      test.name = row.name;
      test.arguments = "kv.json --rate " + std::to_string(row.load);
      for (size_t seed = 0; seed < seeds; ++seed) test.seeds.push_back(seed);
    }
    return night;
  }

  /// Adds the runs that the night lacks, until it has `most`.
  ModelTruth Run(Night* night, ModelMishap mishap = {}, size_t most = SIZE_MAX) {
    ModelTruth truth = {.unfinished = night->tests.empty() || mishap != ModelMishap::kNone};
    const size_t planned = night->tests.size() * seeds;
    for (size_t i = night->runs.size(); i < std::min(most, planned); ++i) {
      const ModelRow& row = *std::ranges::find(rows, night->tests[i / seeds].name, &ModelRow::name);
      NightRun& run = night->runs.emplace_back();
      run.test = row.name;
      run.seed = i % seeds;
      run.first = Attempt(row, mishap, &truth);
      Expectation expectation;
      if (row.ticket) expectation.known = {{{"id:lost-write-after-kill"}, "T-1"}};
      if (row.canary) expectation.expect = {"stale read"};
      ClassifyRun(expectation, &run);
    }
    truth.unfinished |= night->runs.size() < planned;
    return truth;
  }

  RunAttempt Attempt(const ModelRow& row, ModelMishap mishap, ModelTruth* truth) {
    RunAttempt run;
    run.directory = "runs/" + row.name;
    run.build = {
        "f", HashOf(commit), "", false, {{"kv.py", {HashOf(served > 0 ? served : commit)}}}};
    run.build.parts["mask.json"] = {masked ? "on" : "off"};
    run.build.unserved = {"mask.json"};
    run.build.commit_time = commit;
    run.reach = {{{RunCondition::kStore, "kv"}}};
    run.reach.files["schedule"]["faults.json"] = {row.gentle ? "gentle" : "hard"};
    run.reach.files["target"]["kv.json"] = {blind ? "blind" : HashOf(commit)};
    run.reach.files[kClientFiles] = {{"client.py", {weak_client ? "weak" : "whole"}},
                                     {"exits", {excused ? "all" : "none"}}};
    if (blind) run.unchecked.push_back({{"subject", "overwrites"}});
    run.ok = (slow ? 300 : 900) + noise.Below(200);
    const bool able = !slow && !blind && !dead_node && !weak_client && !excused && !masked;
    run.judgement = {Verdict::kValid};
    run.judgement.promise = row.weak ? "eventual" : "linearizable";
    run.judgement.left_out =
        Omissions{.struck = {"kill"}, .implied = {"eventual", run.judgement.promise}};
    run.judgement.left_out->served["read"] = {"n1", "n2"};
    if (!dead_node) run.judgement.left_out->served["read"].insert("n3");
    const bool failover = random.Chance(failovers);
    if (failover) run.judgement.effort = RunEffort{.leader_changes = 1};
    const auto add = [&run](const char* name, const char* kind, const Json& faults) {
      run.anomalies.push_back({name, kind, ""});
      run.anomalies.back().needs = {{"faults", faults}, {"near", faults}, {"nodes", {"n3"}}};
    };
    const bool is_stale = able && stale.since > 0 && !row.weak && random.Chance(stale.rate);
    if (is_stale) {
      add("stale-read", "stale read", Json::array());
      truth->shown.emplace(row.name, stale.stem);
      truth->unaccepted = true;
    }
    const bool may_lose = able && !row.gentle && loss.since > 0 && failover;
    // Without a ticket, a run ends at its first anomaly.
    if ((row.ticket || !is_stale) && may_lose && random.Chance(loss.rate)) {
      add("lost", "lost write", Json::array({"kill"}));
      if (!row.weak) add("stale-read", "stale read", Json::array({"kill"}));
      truth->shown.emplace(row.name, loss.stem);
      truth->unaccepted |= !row.ticket;
    }
    run.judgement.left_out->cut_short = !row.ticket && !run.anomalies.empty();
    if (!run.anomalies.empty()) run.judgement.verdict = Verdict::kInvalid;
    if (mishap != ModelMishap::kNone) {
      const Verdict rest =
          mishap == ModelMishap::kIdleFault ? Verdict::kVacuous : Verdict::kUnknown;
      if (run.anomalies.empty()) {
        run.judgement.verdict = rest;
      } else {
        run.other_verdict = rest;
      }
    }
    if (mishap == ModelMishap::kDeadline) run.error = "timeout";
    return run;
  }
};

}  // namespace cleave
