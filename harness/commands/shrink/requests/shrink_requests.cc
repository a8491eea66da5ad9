// See shrink_requests.h.
#include "harness/commands/shrink/requests/shrink_requests.h"

#include <iostream>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/outcome.h"
#include "harness/commands/shrink/requests/list_trials.h"
#include "harness/commands/shrink/subsets.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/run_files.h"
#include "harness/history/anomalies.h"
#include "harness/plan/plan.h"
#include "harness/record/data_folder.h"
#include "harness/verdict/judge.h"
#include "reports/html.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/program.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

class RequestShrinker {
 public:
  RequestShrinker(const Original& original, const NightDirectory& directory, bool quiet,
                  const Rerun& rerun)
      : original_(original),
        directory_(directory),
        limits_(rerun.limits),
        trials_(original, directory, rerun, quiet) {}

  /// Returns whether one of the scopes repeats the anomaly.
  bool Shrink(std::vector<ApiRequests> scopes) {
    std::ranges::stable_sort(scopes, {}, &ApiRequests::size);
    for (const ApiRequests& scope : scopes) suspect_requests_ += scope.size();
    Scenario whole = original_.as_run;
    whole.clients = kReplayClientsOfNode * whole.schedule.nodes;
    whole.rate = 0;
    whole.ops = 0;
    whole.ends_itself = whole.keep_asking = false;
    whole.keep_going = true;
    const std::vector<RequestWay> ways = WaysToRepeat(scopes, whole, kListsAtOnce);
    const RequestWay* chosen = nullptr;
    // What a race shows now and then, a fault may show every time.
    for (const RequestWay& way : ways) {
      const bool enough = first_.Mostly() || way.common.timed || seconds() > trials_.Deadline() / 3;
      if (chosen != nullptr && enough) break;
      if (!ChooseFrom(way)) continue;
      has_races_ = chosen != nullptr;
      chosen = &way;
    }
    if (chosen == nullptr) return false;
    if (Reduce()) return true;
    first_ = {};
    if (ChooseFrom(*chosen)) Reduce();
    return true;
  }

  /// Runs the result alone, and writes its files.
  Json Finish(const Redactor& redact, const WorkloadFile& file) {
    for (ApiRequest& request : best_.requests) request = MovedToScope(request, 0);
    size_t copies = trials_.Write({best_.requests}, best_, !first_.Mostly());
    ChildTrials& runs = trials_.runs();
    runs.Publish(best_.scenario);
    trail_.out_of_budget = trials_.out_of_budget();
    ShrinkOutcome outcome{original_, directory_.path(), redact, trail_};
    outcome.fresh = MeasureFresh(best_.scenario, runs, limits_);
    if (outcome.fresh.runs > 0 && outcome.fresh.failed == 0 && copies == 1) {
      trials_.Write({best_.requests}, best_, true);
      const FailureTally with_copies = MeasureFresh(best_.scenario, runs, limits_);
      if (with_copies.failed > 0) outcome.fresh = with_copies;
      copies = trials_.Write({best_.requests}, best_, with_copies.failed > 0);
    }
    runs.KeepOnly(best_.scenario);
    outcome.runs = runs.runs();
    outcome.others = runs.others();
    outcome.names = runs.names();
    outcome.interrupted = std::isinf(seconds());
    Json result = ShrinkJson(outcome);
    std::string summary = result["summary"];
    const std::string size = SizeInWords(best_.scenario);
    if (const size_t at = summary.find(size); at != std::string::npos)
      summary.replace(at, size.size(), Words());
    if (copies > 1 && outcome.fresh.runs > 0)
      summary += Format(" It depends on timing, so each run sent {} copies.", copies);
    const Json steps = StepsOfCase(best_);
    Json lines = Head(summary);
    lines.insert(lines.end(), steps.begin(), steps.end());
    Json script = WorkloadProgram(file).Ask("script", ",\"steps\":" + DumpJson(lines));
    const fs::path path =
        directory_.path() / fs::path("script" + TextAt(script, "suffix")).filename();
    ReplaceFile(path, TextAt(script, "text"));
    result["summary"] = Format("{} Script: {}", summary, path.string());
    result["script"] = path.filename().string();
    result["before"]["requests"] = suspect_requests_;
    result["after"]["requests"] = best_.requests.size();
    for (const ApiRequest& request : best_.requests) {
      if (result["confirmed"] == true && !request.optional.empty())
        result["to-skip"] = request.optional;
    }
    result["steps"] = Json::array();
    for (const Json& step : steps) {
      result["steps"].push_back(
          Shorten(TextAt(step, "text", Format("({})", TextAt(step, "note"))), 300));
    }
    return result;
  }

  double seconds() const { return trials_.runs().Now(); }

 private:
  /// Returns whether a list has failed more often than the best so far.
  bool ChooseFrom(const RequestWay& way) {
    const auto failed = trials_.Failing(way.lists, way.common);
    if (!failed || failed->share <= first_.share) return false;
    first_ = *failed;
    Take({way.lists[first_.places[0]], way.common.scenario, way.common.timed},
         first_.Mostly() ? "one scope" : "one scope, now and then");
    return true;
  }

  /// Returns false if an innocent list was chosen.
  bool Reduce() {
    if (best_.timed && trials_.Misled(best_)) return false;
    if (best_.timed) RemoveFaults();
    return RemoveRequests();
  }

  void RemoveFaults() {
    if (FaultCount(best_.scenario) == 0) return;
    std::set<size_t> meanwhile;
    const std::vector<ScheduledFault> faults = best_.scenario.schedule.faults;
    const std::vector<Episode> episodes = Episodes(best_.scenario.schedule);
    for (size_t i = 0; i < episodes.size(); ++i) {
      const int64_t end = episodes[i].stop ? faults[*episodes[i].stop].at : INT64_MAX;
      if (faults[episodes[i].start].at <= best_.requests.back().at && end >= best_.requests[0].at)
        meanwhile.insert(i);
    }
    TryFaults(meanwhile);
    // The other half of the time is for the requests.
    for (size_t out = FaultCount(best_.scenario);
         out-- > 0 && seconds() < trials_.Deadline() / 2;) {
      std::set<size_t> kept;
      for (size_t i = 0; i < FaultCount(best_.scenario); ++i) kept.insert(i);
      kept.erase(out);
      TryFaults(kept);
    }
  }

  bool RemoveRequests() {
    const RequestCase whole = best_;
    Subset all;
    for (size_t i = 0; i < whole.requests.size(); ++i) {
      if (whole.requests[i].kind != kBeginKind) all.push_back(i);
    }
    // A list that fails once may only have met the race, and would lead into a dead end.
    const bool needs_two = has_races_ && first_.Mostly();
    bool misled = false;
    const SubsetTest test =
        [&](const std::vector<Subset>& parts) -> std::optional<std::vector<size_t>> {
      std::vector<ApiRequests> lists(parts.size());
      for (size_t part = 0; part < parts.size(); ++part) {
        for (size_t i = 0; i < whole.requests.size(); ++i) {
          if (whole.requests[i].kind == kBeginKind || std::ranges::binary_search(parts[part], i))
            lists[part].push_back(whole.requests[i]);
        }
      }
      auto failed = trials_.Failing(lists, whole);
      if (!failed) return std::nullopt;
      if (needs_two && !failed->Mostly()) failed->places.clear();
      if (!failed->places.empty()) {
        Take({lists[failed->places[0]], whole.scenario, whole.timed}, "fewer requests");
      } else if (misled = trials_.Misled(best_); misled) {
        return std::nullopt;
      }
      return failed->places;
    };
    Random random = Random::For(original_.seed, "shrink requests");
    SmallestFailingSubset(all, WidthOf(whole) / (needs_two ? 2 : 1), test, random);
    return !misled && !trials_.Misled(best_, /*is_result=*/true);
  }

  std::string Words() const {
    const size_t faults = FaultCount(best_.scenario);
    return Format("{} and {}", CountOf(best_.requests.size(), "request"),
                  faults == 0 ? "no faults" : CountOf(faults, "fault"));
  }

  void Take(RequestCase better, const std::string& change) {
    best_ = std::move(better);
    best_.scenario.change = Format("{}: {}", change, Words());
    trail_.steps.push_back({best_.scenario, {}});
    trail_.steps.back().tally.failed = trail_.steps.back().tally.runs = 1;
    trials_.Say(best_.scenario.change);
  }

  void TryFaults(const std::set<size_t>& kept) {
    const RequestCase next = Tightened({best_.requests, WithOnly(best_.scenario, kept), true});
    const auto failed = trials_.Failing({next.requests}, next);
    if (failed && !failed->places.empty()) Take(next, "fewer faults");
  }

  /// What a script says before its first request.
  Json Head(const std::string& summary) const {
    Json steps = Json::array();
    const auto note = [&steps](const std::string& text) { steps.push_back({{"note", text}}); };
    note("Run this only against a throwaway server: it can change settings and delete data.");
    note(Format("{} {}, {}. {}", original_.request.options().target, original_.result.store_version,
                CountOf(best_.scenario.schedule.nodes, "node"), summary));
    for (const SeenAnomaly& seen : ReadAttempt(directory_.path() / "run").anomalies) {
      if (RepeatsFailure(original_.result.anomalies[0], seen)) note(SentenceOf(seen));
    }
    if (best_.requests[0].step > 0) note("If a request gets no answer, send it to another node.");
    return steps;
  }

  const Original& original_;
  const NightDirectory& directory_;
  const ShrinkOptions limits_;
  ListTrials trials_;
  FailedLists first_;       // of the run from which the scope was chosen
  bool has_races_ = false;  // whether the anomaly has also shown now and then in another way
  size_t suspect_requests_ = 0;
  RequestCase best_;
  ShrinkTrail trail_;
};

/// The scopes that may have caused the anomaly, each with its requests.
std::vector<ApiRequests> SuspectScopes(const Original& original, bool beside) {
  constexpr size_t kMostScopes = 500;
  const SeenAnomaly& wanted = original.result.anomalies[0];
  const History history = beside ? ReadHistory(original.directory / kBesideHistory)
                                 : ReadRun(original.directory).history;
  const std::set<std::string> named = wanted.name == kNotRecovered
                                          ? UnansweredScopes(history)
                                          : ScopesOfAnomaly(original.directory, wanted).scopes;
  if (beside && named.empty() && !IsCrash(wanted.name)) return {};
  std::map<std::string, ApiRequests> by_name;
  for (const ApiRequest& request : RequestsOfHistory(history)) {
    if (!named.empty() && !named.contains(request.scope)) continue;
    ApiRequests& list = by_name[request.scope];
    const bool repeated =
        request.kind == kBeginKind && !list.empty() && list.back().text == request.text;
    if (!repeated) list.push_back(request);
  }
  std::vector<ApiRequests> scopes;
  for (auto& [name, list] : by_name) {
    if (scopes.size() < (named.empty() ? kMostScopes : kTimedListsAtOnce))
      scopes.push_back(std::move(list));
  }
  return scopes;
}

}  // namespace

std::optional<Json> ShrinkRequests(Original original, const NightDirectory& directory,
                                   const RerunArguments& arguments, Rerun* rerun) {
  const bool quiet = arguments.quiet;
  const TestOptions options = original.request.options();
  const bool beside = !options.beside.empty() && exists(original.directory / kBesideHistory);
  const auto stored = StoredWorkloadFile(original.directory);
  if (!beside && !(stored && stored->HasRequests())) return std::nullopt;
  const std::vector<ApiRequests> scopes = SuspectScopes(original, beside);
  if (scopes.empty()) return std::nullopt;
  if (arguments.parent == 0) {  // A stored run may come from anybody. A search has made its own.
    RequireConsent({"send the run's stored requests, which can execute code"}, arguments.yes);
  }
  const std::string word = beside ? options.beside : options.workload;
  original.request = original.request.Edited([](const GivenOption& given) {
    return given.option->group != "Workload" && !given.option->Sets(&TestOptions::consistency) &&
           !given.option->Sets(&TestOptions::time_limit);
  });
  original.request.Set(&TestOptions::workload, word);
  original.request.Set(&TestOptions::requests, directory.path() / kRequestFile);
  // Each run that repeats a stuck store waits for all of this time.
  constexpr int64_t kRecoveryTime = 30 * kSecond;
  original.request.Set(&TestOptions::recovery_time, std::min(options.recovery_time, kRecoveryTime));
  if (!quiet) std::cerr << "Shrinking the requests of " << CountOf(scopes.size(), "scope") << ".\n";
  Rerun own = *rerun;
  // A search has better use for its time, and a script mostly fails always or never.
  if (arguments.parent != 0) own.limits.fresh_runs = 2;
  RequestShrinker shrinker(original, directory, quiet, own);
  if (!shrinker.Shrink(scopes)) {
    if (!quiet) std::cerr << "No single scope repeats the anomaly.\n";
    rerun->limits.budget -= shrinker.seconds();
    for (const char* used : {"runs", "tried", kRequestFile}) RemoveRuns(directory.path() / used);
    return std::nullopt;
  }
  return shrinker.Finish(rerun->redact, *RequireRequestsFile(*RequireTarget(options), word));
}

}  // namespace cleave
