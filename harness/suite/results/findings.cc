// See findings.h. An anomaly that the tables do not list is a finding of its own, so a new checker
// never has its findings hidden.
#include "harness/suite/results/findings.h"

#include <algorithm>
#include <set>

#include "harness/base/words.h"
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

unsigned FamiliesOf(const SeenAnomaly& seen) { return cleave::FamiliesOf(seen.name, seen.kind); }

constexpr char kCrashAnomaly[] = "crashed", kNoRecoveryAnomaly[] = "did-not-recover";

bool IsBlamed(const NightRun& run, const SeenAnomaly& seen) {
  return run.status == RunStatus::kFailed && seen.ticket.empty() &&
         std::ranges::count(run.causes, seen.name) > 0;
}

bool IsDown(const SeenAnomaly& seen) {
  return seen.name == kCrashAnomaly || seen.name == kNoRecoveryAnomaly;
}

/// What the run is blamed for. Later crashes, and a node that stays down, follow from the first.
std::vector<const SeenAnomaly*> BlamedIn(const NightRun& run) {
  std::vector<const SeenAnomaly*> blamed;
  const auto& all = run.first.anomalies;
  const auto crash = std::ranges::find_if(all, [&](const SeenAnomaly& seen) {
    return seen.name == kCrashAnomaly && IsBlamed(run, seen);
  });
  for (const SeenAnomaly& seen : all) {
    if (IsBlamed(run, seen) && (!IsDown(seen) || crash == all.end() || &seen == &*crash))
      blamed.push_back(&seen);
  }
  return blamed;
}

std::string WorkloadOfRun(const NightRun& run) {
  const std::vector<std::string>& words = run.explored.words;
  const auto option = std::ranges::find(words, "--workload");
  return words.end() - option < 2 ? "" : option[1];
}

/// The workloads that fail without any fault, if another one is known to need faults. Then the
/// store has two bugs, even if their anomalies are alike.
std::set<std::string> WorkloadsWithABugOfTheirOwn(const std::vector<const NightRun*>& runs) {
  std::set<std::string> fail, fail_calm, pass_calm;
  for (const NightRun* run : runs) {
    const bool calm = At(run->explored.pace, "faults") == 0;
    if (!BlamedIn(*run).empty()) (calm ? fail_calm : fail).insert(WorkloadOfRun(*run));
    if (calm && run->status == RunStatus::kPassed) pass_calm.insert(WorkloadOfRun(*run));
  }
  const bool two = std::ranges::any_of(fail, [&](const std::string& workload) {
    return pass_calm.contains(workload) && !fail_calm.contains(workload);
  });
  return two ? fail_calm : std::set<std::string>();
}

/// An anomaly of SQL names the features that it needs.
struct SuspectFeatures {
  explicit SuspectFeatures(const SeenAnomaly& seen) : names(seen.features) {
    const std::string& name = seen.name;
    const bool cycle =
        name.starts_with('G') || name == "OTV" || name == "PMP" || name == "lost-update";
    shape = cycle ? "cycle" : name;
    std::ranges::sort(names);
  }

  std::string shape;  // all cycles have the same
  std::vector<std::string> names;
};

/// Small letters, digits and hyphens, so that a shell needs no quotes.
std::string AsId(const std::string& words) {
  std::string id;
  for (const unsigned char c : words) {
    if (std::isalnum(c) != 0) id += static_cast<char>(std::tolower(c));
    if (std::isalnum(c) == 0 && !id.empty() && id.back() != '-') id += '-';
  }
  if (id.ends_with('-')) id.pop_back();
  return id;
}

/// The gravest first.
constexpr const char* kFamilyIds[] = {"lost-writes", "wrong-answers", "isolation"};

/// A place in kFamilyIds, or beyond it. A kind that does not prove a loss is only a wrong answer.
size_t RankOfFamily(const SeenAnomaly& seen) {
  const unsigned families = SuspectFeatures(seen).names.empty() ? FamiliesOf(seen) : 0;
  if (families == 0) return std::size(kFamilyIds);
  return families == kLosesWrites ? 0 : families == kBreaksIsolation ? 2 : 1;
}

/// The crash that speaks for a node which stays down, or which ended without a message.
const SeenAnomaly& SpeakerOf(const NightRun& run, const SeenAnomaly& seen) {
  const bool recognised = seen.name == kCrashAnomaly && !seen.bug.id.empty();
  if (!IsDown(seen) || !seen.log_line.empty() || recognised) return seen;
  const SeenAnomaly* speaker = &seen;
  for (const SeenAnomaly& other : run.first.anomalies) {
    if (other.name != kCrashAnomaly) continue;
    if (!other.log_line.empty()) return other;
    if (speaker->name != kCrashAnomaly) speaker = &other;
  }
  return *speaker;
}

void AddOnce(const std::string& id, std::vector<std::string>* ids) {
  if (std::ranges::count(*ids, id) == 0) ids->push_back(id);
}

/// Gives the anomalies of one bug the same key.
class FindingKeys {
 public:
  explicit FindingKeys(const std::vector<const NightRun*>& runs)
      : apart_(WorkloadsWithABugOfTheirOwn(runs)) {
    for (const NightRun* run : runs) {
      unsigned families = 0;
      for (const SeenAnomaly* seen : BlamedIn(*run)) {
        if (!seen->bug.id.empty()) continue;
        const SuspectFeatures features(*seen);
        if (features.names.empty()) families |= FamiliesOf(*seen);
        if (features.names.size() == 1) alone_.insert(PlainFindingId(*run, *seen));
      }
      if (families > kBreaksIsolation) together_.insert(SideOf(*run));
    }
  }

  /// If one feature of SQL is enough for such an anomaly, the others were there by chance.
  std::string IdOf(const NightRun& run, const SeenAnomaly& seen) const {
    for (const std::string& id : AcceptingIds(run, seen)) {
      if (alone_.contains(id)) return id;
    }
    const bool sided = !apart_.empty() && IsOfFamily(run, seen);
    return FindingId(run, seen) + (sided ? "-in-" + AsId(WorkloadOfRun(run)) : "");
  }

  std::string Of(const NightRun& run, const SeenAnomaly& seen) const {
    if (!IsOfFamily(run, seen)) return IdOf(run, seen);
    const std::string side = SideOf(run);
    const bool isolation = FindingId(run, seen) == kFamilyIds[2] && !together_.contains(side);
    return side + (isolation ? "isolation" : "wrong data");
  }

 private:
  static bool IsOfFamily(const NightRun& run, const SeenAnomaly& seen) {
    return std::ranges::count(kFamilyIds, FindingId(run, seen)) > 0;
  }
  std::string SideOf(const NightRun& run) const {
    return apart_.contains(WorkloadOfRun(run)) ? "calm " : "";
  }

  const std::set<std::string> apart_;
  /// The sides on which failures of isolation come with other wrong answers, so that one bug
  /// explains both.
  std::set<std::string> together_;
  std::set<std::string> alone_;  // the ids of anomalies that have only one feature of SQL
};

/// Puts the gravest id first. Then adds those of the crashes that followed, which are no finding,
/// but would become one as soon as the first crash is accepted.
void CompleteIds(std::vector<SearchFinding>* findings) {
  std::set<std::string> taken;
  for (const SearchFinding& finding : *findings)
    taken.insert(finding.ids.begin(), finding.ids.end());
  for (SearchFinding& finding : *findings) {
    std::ranges::sort(finding.ids, {}, [](const std::string& id) {
      const auto family = [&id](const char* one) { return id.starts_with(one); };
      return std::pair(std::ranges::find_if(kFamilyIds, family) - kFamilyIds, id);
    });
    if (!IsDown(*finding.sightings[0].anomaly)) continue;
    for (const NightRun* run : finding.runs) {
      for (const SeenAnomaly& seen : run->first.anomalies) {
        const std::string id = FindingId(*run, seen);
        if (IsDown(seen) && IsBlamed(*run, seen) && !taken.contains(id)) AddOnce(id, &finding.ids);
      }
    }
  }
}

}  // namespace

std::string PlainFindingId(const NightRun& run, const SeenAnomaly& seen) {
  if (const SuspectFeatures features(seen); !features.names.empty())
    return AsId(features.shape + " with " + Join(features.names, " and "));
  size_t rank = RankOfFamily(seen);
  if (rank == std::size(kFamilyIds)) {
    const SeenAnomaly& speaker = SpeakerOf(run, seen);
    return AsId(speaker.kind + " " + LogTemplate(speaker.log_line));
  }
  // A lost write also makes reads stale, and transactions inconsistent.
  for (const SeenAnomaly& other : run.first.anomalies) rank = std::min(rank, RankOfFamily(other));
  return kFamilyIds[rank];
}

std::string FindingId(const NightRun& run, const SeenAnomaly& seen) {
  const std::string& published = SpeakerOf(run, seen).bug.id;
  return published.empty() ? PlainFindingId(run, seen) : published;
}

std::vector<std::string> AcceptingIds(const NightRun& run, const SeenAnomaly& seen) {
  std::vector<std::string> ids = {FindingId(run, seen)};
  ids.push_back(ids[0] + "-in-" + AsId(WorkloadOfRun(run)));
  if (!seen.bug.id.empty()) return ids;
  const SuspectFeatures features(seen);
  for (const std::string& name : features.names)
    ids.push_back(AsId(features.shape + " with " + name));
  return ids;
}

std::vector<std::string> IdsOfFailures(const std::vector<const NightRun*>& runs) {
  std::vector<std::string> ids;
  for (const NightRun* run : runs) {
    for (const SeenAnomaly& seen : run->first.anomalies) {
      if (IsBlamed(*run, seen)) AddOnce(FindingId(*run, seen), &ids);
    }
  }
  return ids;
}

bool RepeatsFailure(const SeenAnomaly& wanted, const SeenAnomaly& seen) {
  // Not the other way round, because a busy machine can keep a correct store from recovering.
  if (wanted.name == kNoRecoveryAnomaly && seen.name == kCrashAnomaly) return true;
  const bool cycles = wanted.name.starts_with('G') && seen.name.starts_with('G') &&
                      FamiliesOf(wanted) != 0 && FamiliesOf(seen) != 0;
  return seen.kind == wanted.kind || cycles || (FamiliesOf(wanted) & FamiliesOf(seen)) != 0;
}

bool SearchFinding::ShrunkIn(const NightRun& run) const {
  const Json& shrunk = run.explored.shrunk;
  if (shrunk.is_null()) return false;
  // Older searches did not say which anomaly it was.
  return !shrunk.contains("anomaly") || std::ranges::any_of(sightings, [&](const Sighting& one) {
    return one.anomaly->kind == TextAt(shrunk, "anomaly");
  });
}

std::vector<SearchFinding> FindingsOfSearch(const std::vector<const NightRun*>& runs) {
  const FindingKeys keys(runs);
  std::map<std::string, size_t> places;
  std::vector<SearchFinding> findings;
  for (const NightRun* run : runs) {
    for (const SeenAnomaly* seen : BlamedIn(*run)) {
      const auto [place, fresh] = places.try_emplace(keys.Of(*run, *seen), findings.size());
      SearchFinding& finding = fresh ? findings.emplace_back() : findings[place->second];
      if (fresh || finding.runs.back() != run) finding.runs.push_back(run);
      const auto same = [seen](const Sighting& one) { return one.anomaly->kind == seen->kind; };
      if (std::ranges::none_of(finding.sightings, same)) finding.sightings.push_back({run, seen});
      AddOnce(keys.IdOf(*run, *seen), &finding.ids);
    }
  }
  CompleteIds(&findings);
  return findings;
}

std::string SentenceOf(const SeenAnomaly& anomaly) {
  const char* source = anomaly.name == "corrupt" ? " The check says: " : " Its log says: ";
  return anomaly.sentence + (anomaly.log_line.empty() ? "" : source + anomaly.log_line);
}

}  // namespace cleave
