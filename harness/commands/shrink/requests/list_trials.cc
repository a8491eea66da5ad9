// See list_trials.h.
#include "harness/commands/shrink/requests/list_trials.h"

#include <re2/re2.h>

#include <iomanip>
#include <iostream>

#include "harness/base/write_file.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/run_files.h"
#include "harness/history/checks.h"
#include "harness/verdict/judge.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {

NamedScopes ScopesOfAnomaly(const std::filesystem::path& run, const SeenAnomaly& wanted,
                            const std::set<std::string>& types) {
  static const RE2 kScope("(api[0-9]{3})"), kObject("^(.*?)(api[0-9]{3})");
  if (wanted.name == kNotRecovered) return {UnansweredScopes(ReadRun(run).history), {}};
  NamedScopes named;
  const Judgement results = JudgementFromJson(TryReadResults(run));
  for (const auto& [check, cited] : AnomaliesOf(results)) {
    if (!CheckNamed(check->checker).Has(CheckInfo::kAudits) || cited->kind != wanted.kind) continue;
    std::string type, scope;
    const Json& paths = ListAt(cited->detail, "paths");
    if (paths.empty() || std::cmp_less(paths.size(), CountAt(cited->detail, "objects")))
      named.complete = false;
    for (const Json& path : paths) {
      if (!path.is_string() || !RE2::PartialMatch(path.get<std::string>(), kObject, &type, &scope))
        continue;
      named.types.insert(type);
      if (types.empty() || types.contains(type)) named.scopes.insert(scope);
    }
    if (!named.types.empty()) continue;
    const std::string text = cited->explanation + DumpJson(cited->detail);
    re2::StringPiece rest(text);
    while (RE2::FindAndConsume(&rest, kScope, &scope)) named.scopes.insert(scope);
  }
  return named;
}

ListTrials::ListTrials(const Original& original, const NightDirectory& directory,
                       const Rerun& rerun, bool quiet)
    : wanted_(original.result.anomalies[0]),
      types_(ScopesOfAnomaly(original.directory, wanted_).types),
      folder_(directory.path()),
      budget_(rerun.limits.budget),
      quiet_(quiet) {
  ChildTrialOptions options = rerun.trials;
  options.request = original.request;
  options.on_result = [this](TrialEnd, const RunAttempt& run) { last_run_ = run.directory; };
  runs_ = std::make_unique<ChildTrials>(options, directory);
}

void ListTrials::Say(const std::string& news) const {
  if (quiet_) return;
  std::cerr << std::setw(6) << static_cast<int64_t>(runs_->Now()) << " s  " << news << "\n";
}

/// An anomaly that depends on timing shows in only some copies of a list.
size_t ListTrials::Write(std::vector<ApiRequests> lists, const RequestCase& way, bool fill) const {
  constexpr size_t kRequestsOfCopies = 1500;  // beyond these, each list gets only one copy
  const size_t given = lists.size();
  size_t requests = 0;
  for (const ApiRequests& list : lists) requests += list.size();
  for (size_t i = 0; fill && lists.size() < WidthOf(way); ++i) {
    if (i >= given && requests >= kRequestsOfCopies) break;
    requests += lists.emplace_back(ApiRequests(lists[i])).size();
  }
  const int nodes = way.scenario.schedule.nodes;
  ApiRequests all;
  for (size_t i = 0; i < lists.size(); ++i) {
    for (const ApiRequest& request : lists[i]) {
      ApiRequest& moved = all.emplace_back(MovedToScope(request, i));
      moved.client =
          lists[i].back().client % nodes + nodes * static_cast<int>(i % kReplayClientsOfNode);
      if (!way.timed) moved.at = 0;
    }
  }
  std::ranges::stable_sort(all, {}, &ApiRequest::at);
  ReplaceFile(folder_ / kRequestFile, RequestFileText(all));
  return lists.size();
}

TrialEnd ListTrials::Play(const std::vector<ApiRequests>& lists, const RequestCase& way) {
  played_ = Write(lists, way, true);
  if (!runs_->Possible(way.scenario)) return TrialEnd::kUndecided;
  const double begin = runs_->Now();
  const TrialEnd end = runs_->Run({&way.scenario}, Deadline())[0].end;
  out_of_budget_ = out_of_budget_ || end == TrialEnd::kStopped;
  if (end == TrialEnd::kFailed) failing_run_ = runs_->Now() - begin;
  if (end == TrialEnd::kOther) Say("a run showed another anomaly");
  if (end == TrialEnd::kValid) Say("a run was valid");
  return end;
}

/// One wrong counter, such as etcd's revision, makes the objects of innocent scopes differ too. So
/// a list that was chosen by its name is in doubt, until a part of it fails. The check costs a run,
/// so only the first two such lists and the result get it.
bool ListTrials::Misled(const RequestCase& chosen, bool is_result) {
  if ((chosen_by_name_ > 2 && !is_result) || !std::exchange(in_doubt_, false)) return false;
  // One valid run may be chance, and each later step would then need a bisection.
  // A list that leaves no data behind is vacuous.
  const auto passes = [&] {
    const TrialEnd end = Play({chosen.requests}, chosen);
    return end == TrialEnd::kValid || end == TrialEnd::kUndecided;
  };
  damage_spreads_ = passes();
  if (damage_spreads_) damage_spreads_ = passes();
  return damage_spreads_;
}

/// Which of the `count` lists of the last run have failed, if these scopes have.
FailedLists ListTrials::ListsOf(const NamedScopes& named, size_t count) const {
  std::map<size_t, size_t> failures;
  for (const std::string& scope : named.scopes) {
    const size_t place = std::stoul(scope.substr(3));
    if (place < played_) ++failures[place % count];
  }
  FailedLists all, mostly;
  for (const auto& [list, times] : failures) {
    const size_t copies = named.complete ? (played_ - list + count - 1) / count : times;
    all.share = std::max(all.share, static_cast<double>(times) / static_cast<double>(copies));
    all.places.push_back(list);
    if (2 * times > copies) mostly.places.push_back(list);
  }
  mostly.share = all.share;
  return all.Mostly() ? mostly : all;
}

std::optional<FailedLists> ListTrials::Failing(const std::vector<ApiRequests>& lists,
                                               const RequestCase& way) {
  size_t from = 0, count = lists.size(), suspects = count;
  for (; count > 0; count = std::min(suspects, (count + 1) / 2)) {
    const auto begin = lists.begin() + static_cast<ptrdiff_t>(from);
    const TrialEnd end = Play({begin, begin + static_cast<ptrdiff_t>(count)}, way);
    if (end == TrialEnd::kStopped) return std::nullopt;
    NamedScopes named;
    if (end == TrialEnd::kFailed) named = ScopesOfAnomaly(folder_ / last_run_, wanted_, types_);
    if (end != TrialEnd::kFailed || (named.scopes.empty() && !named.types.empty())) {
      from += count;
      suspects -= count;
      continue;
    }
    FailedLists failed = damage_spreads_ ? FailedLists{} : ListsOf(named, count);
    if (count == 1 && failed.places.empty()) failed = {{0}, 1};
    in_doubt_ = failed.places.size() > 1 && failed.Mostly();
    chosen_by_name_ += in_doubt_;
    for (size_t& place : failed.places) place += from;
    if (!failed.places.empty()) return failed;
    suspects = count;
  }
  return FailedLists{};
}

}  // namespace cleave
