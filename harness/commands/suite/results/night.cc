// See night.h. One list of members serves both directions of JSON.
#include "harness/commands/suite/results/night.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/commands/suite/results/older_nights.h"

namespace cleave {
namespace {

constexpr std::array kStatusNames = {"passed", "other-version", "missed", "vacuous",
                                     "known",  "undecided",     "error",  "failed"};

auto Into(Json& json) {
  return [&json](const char* name, const auto& value) { json[name] = value; };
}

auto OutOf(const Json& json) {
  return [&json](const char* name, auto& value) { json.at(name).get_to(value); };
}

void AnomalyMembers(auto& anomaly, const auto& visit) {
  visit("name", anomaly.name);
  visit("kind", anomaly.kind);
  visit("sentence", anomaly.sentence);
  visit("log_line", anomaly.log_line);
  visit("ticket", anomaly.ticket);
  visit("needs", anomaly.needs);
  visit("check", anomaly.check);
  visit("count", anomaly.count);
  visit("number", anomaly.number);
  visit("needed-features", anomaly.features);
}

void BugMembers(auto& bug, const auto& visit) {
  visit("id", bug.id);
  visit("title", bug.title);
  visit("link", bug.link);
}

void AttemptMembers(auto& attempt, const auto& visit) {
  visit("directory", attempt.directory);
  visit("has_report", attempt.has_report);
  visit("error", attempt.error);
  visit("reason", attempt.reason);
  visit("store_version", attempt.store_version);
  visit("seconds", attempt.seconds);
  visit("load", attempt.load);
  visit("jobs", attempt.jobs);
  visit("p50_ms", attempt.p50);
  visit("p99_ms", attempt.p99);
  visit("recovery_ms", attempt.recovery);
  visit("ok", attempt.ok);
  visit("warnings", attempt.warnings);
  visit("unchecked", attempt.unchecked);
  visit("missing", attempt.missing);
  visit("promise", attempt.judgement.promise);
  visit("other_reason", attempt.other_reason);
  visit("interrupted", attempt.interrupted);
  visit("never_started", attempt.never_started);
  visit("build_failed", attempt.build_failed);
  visit("refused_requests", attempt.refused_requests);
  visit("shown_requests", attempt.shown_requests);
}

void PromiseMembers(auto& promise, const auto& visit) {
  visit("test", promise.test);
  visit("words", promise.words);
  visit("check", promise.check);
  visit("why_untried", promise.why_untried);
}

void DismissalMembers(auto& entry, const auto& visit) {
  visit("test", entry.test);
  visit("finding", entry.finding);
  visit("reason", entry.reason);
}

void RunMembers(auto& run, const auto& visit) {
  visit("test", run.test);
  visit("seed", run.seed);
  visit("causes", run.causes);
  visit("sentence", run.sentence);
  visit("ticket", run.ticket);
}

void TestMembers(auto& test, const auto& visit) {
  visit("name", test.name);
  visit("args", test.arguments);
  visit("command", test.command);
  visit("expect", test.expect);
  visit("at_least", test.at_least);
  visit("seeds", test.seeds);
}

void ExploredMembers(auto& run, const auto& visit) {
  visit("words", run.words);
  visit("chosen", run.chosen);
  visit("covered", run.covered);
  visit("news", run.news);
  visit("overhead", run.overhead);
  visit("failover", run.failover);
  visit("spent", run.spent);
  visit("shrunk", run.shrunk);
}

void ExplorationMembers(auto& explore, const auto& visit) {
  visit("budget", explore.budget);
  visit("finished", explore.finished);
  visit("earlier_runs", explore.earlier_runs);
  visit("space", explore.space);
}

std::vector<uint64_t> ExploredSeeds(const Night& night, const NightTest& test) {
  std::vector<uint64_t> seeds;
  for (const NightRun& run : night.runs) {
    if (run.test == test.name) seeds.push_back(run.seed);
  }
  std::sort(seeds.begin(), seeds.end());
  if (seeds.empty()) return test.seeds;
  if (!test.explore.finished) seeds.push_back(seeds.back() + night.shards);
  return seeds;
}

void NightMembers(auto& night, const auto& visit) {
  visit("suite", night.suite);
  visit("cleave", night.cleave);
  visit("started", night.started);
  visit("seed", night.seed);
  visit("shard", night.shard);
  visit("shards", night.shards);
  visit("merged", night.merged);
  visit("out_of_budget", night.out_of_budget);
  visit("problems", night.problems);
}

void AddAttempt(const RunAttempt& attempt, Json& json) {
  const Judgement& judgement = attempt.judgement;
  json["verdict"] = judgement.Word();
  json["other_verdict"] = attempt.other_verdict ? VerdictName(*attempt.other_verdict) : "";
  AttemptMembers(attempt, Into(json));
  if (!attempt.reach.conditions.empty()) json["reach"] = ToJson(attempt.reach);
  if (!attempt.build.parts.empty() || !attempt.build.commit.empty())
    json["build"] = ToJson(attempt.build);
  if (attempt.rto >= 0) json["rto_ms"] = attempt.rto;
  if (attempt.rpo >= 0) json["rpo_writes"] = attempt.rpo;
  if (judgement.effort) json["effort"] = ToJson(*judgement.effort);
  if (judgement.left_out) json["left_out"] = ToJson(*judgement.left_out);
  Json& anomalies = json["anomalies"] = Json::array();
  for (const SeenAnomaly& seen : attempt.anomalies) {
    AnomalyMembers(seen, Into(anomalies.emplace_back()));
    if (!seen.bug.id.empty()) BugMembers(seen.bug, Into(anomalies.back()["bug"]));
    if (!seen.bug.by_design.empty()) anomalies.back()["bug"]["by_design"] = seen.bug.by_design;
  }
}

RunAttempt AttemptFromJson(const Json& json) {
  RunAttempt attempt;
  if (const auto verdict = VerdictNamed(json.at("verdict").get<std::string>()))
    attempt.judgement = {*verdict};
  attempt.other_verdict = VerdictNamed(json.at("other_verdict").get<std::string>());
  AttemptMembers(attempt, OutOf(json));
  attempt.reach = RunReachFromJson(At(json, "reach"));
  if (json.contains("build")) attempt.build = TestedBuildFromJson(json.at("build"));
  attempt.rto = json.value("rto_ms", -1.0);
  attempt.rpo = json.value("rpo_writes", -1.0);
  attempt.judgement.effort = EffortFromJson(At(json, "effort"));
  attempt.judgement.left_out = OmissionsFromJson(At(json, "left_out"));
  for (const Json& seen : json.at("anomalies")) {
    AnomalyMembers(attempt.anomalies.emplace_back(), OutOf(seen));
    if (seen.contains("bug")) BugMembers(attempt.anomalies.back().bug, OutOf(seen.at("bug")));
    attempt.anomalies.back().bug.by_design = TextAt(At(seen, "bug"), "by_design");
  }
  // Nights are downloaded, and a merge writes to this path.
  const std::filesystem::path path = attempt.directory;
  if (path.empty() || path.is_absolute() || attempt.directory.contains(':') ||
      std::find(path.begin(), path.end(), "..") != path.end()) {
    throw std::runtime_error(
        Format("'{}' is not inside the suite run's directory", attempt.directory));
  }
  return attempt;
}

}  // namespace

const char* StatusName(RunStatus status) { return kStatusNames.at(static_cast<size_t>(status)); }

std::vector<std::vector<uint64_t>> SeedsOfShard(const Night& night) {
  std::vector<std::vector<uint64_t>> seeds;
  size_t dealt = 0;
  for (const NightTest& test : night.tests) {
    if (test.explore.budget > 0) {
      seeds.push_back(ExploredSeeds(night, test));
      continue;
    }
    seeds.emplace_back();
    for (const uint64_t seed : test.seeds) {
      if (dealt++ % night.shards == night.shard - 1) seeds.back().push_back(seed);
    }
  }
  return seeds;
}

bool HuntIsOver(const Night& night, const NightTest& test) {
  if (!test.hunt) return false;
  std::set<std::string_view> controls;
  for (const NightTest& other : night.tests) {
    if (!other.control_of.empty() && (test.name + "/").starts_with(other.control_of + "/"))
      controls.insert(other.name);
  }
  bool begun = false, ended = false;
  for (const NightRun& run : night.runs) {
    begun |= run.test == test.name;
    ended |= run.test == test.name && run.status != RunStatus::kMissed;
    ended |= controls.contains(run.test) && run.status > RunStatus::kKnown;
  }
  return begun && ended;
}

Json ToJson(const Night& night) {
  Json json = {{"version", kNightVersion}};
  NightMembers(night, Into(json));
  json["cleave_optimised"] = night.cleave_optimised;
  Json& tests = json["tests"] = Json::array();
  for (const NightTest& test : night.tests) {
    TestMembers(test, Into(tests.emplace_back()));
    if (test.explore.budget > 0) ExplorationMembers(test.explore, Into(tests.back()["explore"]));
    if (!test.explore.impossible.empty())
      tests.back()["explore"]["impossible"] = ToJson(test.explore.impossible);
    if (!test.known.empty()) tests.back()["known"] = test.known;
    if (!test.fault.empty()) tests.back()["fault"] = test.fault;
    if (test.hunt) tests.back()["hunt"] = true;
    if (!test.control_of.empty()) tests.back()["control_of"] = test.control_of;
    if (!test.notes.empty()) tests.back()["notes"] = test.notes;
    if (!test.explore.shrinks) tests.back()["explore"]["shrinks"] = false;
    if (!test.explore.ended_early.empty())
      tests.back()["explore"]["ended_early"] = test.explore.ended_early;
    if (night.past.contains(test.name)) tests.back()["past"] = ToJson(night.past.at(test.name));
  }
  std::set<std::string_view> tonight;
  for (const NightTest& test : night.tests) tonight.insert(test.name);
  for (const auto& [name, past] : night.past) {
    if (!tonight.contains(name)) json["past_of_other_tests"][name] = ToJson(past);
  }
  if (night.skipped > 0) json["skipped"] = night.skipped;
  for (const Dismissal& entry : night.dismissed)
    DismissalMembers(entry, Into(json["dismissed"].emplace_back()));
  for (const TestedPromise& promise : night.promises)
    PromiseMembers(promise, Into(json["promises"].emplace_back()));
  if (!night.commits.empty()) json["commits"] = ToJson(night.commits);
  return json;
}

Json ToJson(const NightRun& run) {
  Json json = {{"status", StatusName(run.status)}};
  RunMembers(run, Into(json));
  AddAttempt(run.first, json);
  if (!run.known.empty()) json["known"] = run.known;
  if (!run.beside_expected.empty()) json["beside_expected"] = run.beside_expected;
  if (run.keeps_going) json["keep_going"] = true;
  if (run.alone) AddAttempt(*run.alone, json["alone"]);
  if (run.explored.spent > 0) ExploredMembers(run.explored, Into(json["explored"]));
  if (run.explored.spent > 0) json["explored"]["pace"] = run.explored.pace;
  return json;
}

Night NightFromJson(Json stored) {
  const Json json = UpgradeNight(std::move(stored));
  Night night;
  NightMembers(night, OutOf(json));
  night.cleave_optimised = TextAt(json, "cleave_optimised");
  if (night.shard < 1 || night.shard > night.shards || night.shards > kMostShards) {
    throw std::runtime_error("there is no such shard");
  }
  night.commits = CommitLogFromJson(At(json, "commits"));
  for (const auto& one : At(json, "past_of_other_tests").items())
    night.past[one.key()] = TestPastFromJson(one.value());
  if (json.contains("skipped")) json.at("skipped").get_to(night.skipped);
  for (const Json& entry : ListAt(json, "dismissed"))
    DismissalMembers(night.dismissed.emplace_back(), OutOf(entry));
  for (const Json& promise : ListAt(json, "promises"))
    PromiseMembers(night.promises.emplace_back(), OutOf(promise));
  for (const Json& test : json.at("tests")) {
    TestMembers(night.tests.emplace_back(), OutOf(test));
    if (test.contains("past"))
      night.past[night.tests.back().name] = TestPastFromJson(test.at("past"));
    if (test.contains("known")) test.at("known").get_to(night.tests.back().known);
    night.tests.back().fault = TextAt(test, "fault");
    night.tests.back().hunt = At(test, "hunt") == true;
    night.tests.back().control_of = TextAt(test, "control_of");
    if (test.contains("notes")) test.at("notes").get_to(night.tests.back().notes);
    if (!test.contains("explore")) continue;
    night.tests.back().explore.impossible =
        MissingFaultsFromJson(At(test.at("explore"), "impossible"));
    ExplorationMembers(night.tests.back().explore, OutOf(test.at("explore")));
    night.tests.back().explore.shrinks = test.at("explore").value("shrinks", true);
    night.tests.back().explore.ended_early = TextAt(test.at("explore"), "ended_early");
  }
  return night;
}

NightRun NightRunFromJson(Json stored) {
  const Json json = UpgradeNightRun(std::move(stored));
  NightRun run;
  RunMembers(run, OutOf(json));
  const auto status = json.at("status").get<std::string>();
  const auto* named = std::find(kStatusNames.begin(), kStatusNames.end(), status);
  if (named == kStatusNames.end()) throw std::runtime_error(Format("unknown status '{}'", status));
  run.status = static_cast<RunStatus>(named - kStatusNames.begin());
  if (run.status != RunStatus::kPassed && run.causes.empty()) {
    throw std::runtime_error("the run has not passed, but has no cause");
  }
  run.first = AttemptFromJson(json);
  if (json.contains("known")) json.at("known").get_to(run.known);
  if (json.contains("beside_expected")) json.at("beside_expected").get_to(run.beside_expected);
  run.keeps_going = At(json, "keep_going") == true;
  if (json.contains("alone")) run.alone = AttemptFromJson(json.at("alone"));
  if (!json.contains("explored")) return run;
  ExploredMembers(run.explored, OutOf(json.at("explored")));
  run.explored.pace = json.at("explored").value("pace", Json());
  return run;
}

}  // namespace cleave
