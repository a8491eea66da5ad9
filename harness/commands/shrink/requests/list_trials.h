// Tests many lists of requests at once. Scopes do not touch each other, so one run plays each list
// in a scope of its own. The names of the objects that differ tell which lists have failed.
#pragma once

#include <set>

#include "harness/commands/shrink/requests/request_case.h"
#include "harness/commands/shrink/rerun.h"

namespace cleave {

/// Lists in one run. Those that must keep up with faults are fewer.
inline constexpr size_t kListsAtOnce = 48, kTimedListsAtOnce = 18;
inline constexpr int kReplayClientsOfNode = 3;
inline constexpr char kRequestFile[] = "requests.json", kNotRecovered[] = "did-not-recover";

inline size_t WidthOf(const RequestCase& way) {
  return way.timed ? kTimedListsAtOnce : kListsAtOnce;
}

/// The scopes that an anomaly is about. A server's log may name any scope.
struct NamedScopes {
  std::set<std::string> scopes;
  /// What stands before the scope in the names of the objects that differ, such as "stream/".
  std::set<std::string> types;
  bool complete = true;  // otherwise the anomaly names only the first of its scopes
};

/// Objects of other types than `types` have another bug. If `types` is empty, all objects count.
NamedScopes ScopesOfAnomaly(const std::filesystem::path& run, const SeenAnomaly& wanted,
                            const std::set<std::string>& types = {});

struct FailedLists {
  /// Ascending. If some lists have failed in most of their copies, the others are left out.
  std::vector<size_t> places;
  double share = 0;  // of its copies, in which the best list has failed
  bool Mostly() const { return share > 0.5; }
};

class ListTrials {
 public:
  ListTrials(const Original& original, const NightDirectory& directory, const Rerun& rerun,
             bool quiet);
  ListTrials(const ListTrials&) = delete;
  ListTrials& operator=(const ListTrials&) = delete;

  /// nullopt if the time is over. If the anomaly names no scope, as a crash does, a bisection finds
  /// one list.
  std::optional<FailedLists> Failing(const std::vector<ApiRequests>& lists, const RequestCase& way);
  /// Whether the list that was chosen last passes by itself. Names are then no longer trusted.
  bool Misled(const RequestCase& chosen, bool is_result = false);
  /// Writes kRequestFile, and returns the number of its lists. Copies may `fill` the run.
  size_t Write(std::vector<ApiRequests> lists, const RequestCase& way, bool fill) const;

  /// The rest of the budget is for the fresh runs, and must be enough for one of them.
  double Deadline() const { return budget_ - std::max(0.15 * budget_, failing_run_); }
  void Say(const std::string& news) const;
  ChildTrials& runs() const { return *runs_; }
  bool out_of_budget() const { return out_of_budget_; }

 private:
  FailedLists ListsOf(const NamedScopes& named, size_t count) const;
  TrialEnd Play(const std::vector<ApiRequests>& lists, const RequestCase& way);

  const SeenAnomaly wanted_;
  const std::set<std::string> types_;
  const std::filesystem::path folder_;
  const double budget_;
  const bool quiet_;
  std::unique_ptr<ChildTrials> runs_;
  std::string last_run_;
  size_t played_ = 0;       // lists in the last run, with their copies
  double failing_run_ = 0;  // seconds
  int chosen_by_name_ = 0;
  bool in_doubt_ = false, damage_spreads_ = false, out_of_budget_ = false;
};

}  // namespace cleave
