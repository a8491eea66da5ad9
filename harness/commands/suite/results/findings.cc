// See findings.h.
#include "harness/commands/suite/results/findings.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict.h"
#include "harness/record/calm_failure.h"
#include "harness/record/crash_words.h"
#include "harness/record/findings/accepted.h"
#include "reports/sections/evidence.h"
#include "reports/short_keys.h"

namespace cleave {
namespace {

unsigned FamiliesOf(const SeenAnomaly& seen) { return cleave::FamiliesOf(seen.name, seen.kind); }

/// Chance decides who first sees that replicas have diverged: the facts, a client or the audit.
bool ShowsDivergence(const SeenAnomaly& of_facts, const SeenAnomaly& other) {
  return of_facts.name == "state-differs" &&
         (other.name == "diverged" || other.kind == "lost write");
}

bool HasMessageOfCrash(const SeenAnomaly& seen) {
  return seen.name == kCrashAnomaly && !seen.log_line.empty() && !seen.needs.contains("last-line");
}

bool IsBlamed(const NightRun& run, const SeenAnomaly& seen, bool accepted) {
  if (accepted) return run.status >= RunStatus::kKnown && !seen.ticket.empty();
  return run.status == RunStatus::kFailed && seen.ticket.empty() &&
         std::ranges::contains(run.causes, seen.name);
}

/// What the runs are blamed for. In each run, an anomaly comes before those that follow from it.
std::vector<Occurrence> BlamedIn(const std::vector<const NightRun*>& runs, bool accepted) {
  std::vector<Occurrence> blamed;
  for (const NightRun* run : runs) {
    for (const bool speaks : {true, false}) {
      for (const SeenAnomaly& seen : run->first.anomalies) {
        if (!IsBlamed(*run, seen, accepted)) continue;
        if ((&SpeakerOf(run->first.anomalies, seen) == &seen) == speaks)
          blamed.push_back({run, &seen});
      }
    }
  }
  return blamed;
}

/// The faults before it, each also without its shape.
std::set<std::string> FaultsBeforeOccurrence(const Occurrence& one) {
  std::set<std::string> names;
  for (const Json& fault :
       ListAt(SpeakerOf(one.run->first.anomalies, *one.anomaly).needs, "faults")) {
    if (!fault.is_string()) continue;
    const std::string name = fault;
    names.insert({name, name.substr(0, name.find(':'))});
  }
  return names;
}

void AddUnlessCovered(const std::string& id, const Occurrence& one, std::vector<std::string>* ids) {
  const auto covers = [&](const std::string& old) {
    return old == id || NarrowIdAccepts(old, *one.run, *one.anomaly);
  };
  if (std::ranges::none_of(*ids, covers)) ids->push_back(id);
}

/// If one feature of SQL is enough for such an anomaly, the others were there by chance. Returns
/// the id with that feature, or "".
std::string IdWithOneFeature(const Occurrence& one, const std::set<std::string>& alone) {
  if (alone.empty()) return "";
  for (const std::string& id : AcceptingIds(*one.run, *one.anomaly)) {
    if (alone.contains(id)) return id;
  }
  return "";
}

/// Several runs show better than one what a bug needs.
FaultsOfId FaultsOfFinding(const SearchFinding& finding, FaultsOfId fixed) {
  constexpr size_t kMostFaultsInId = 3;
  if (fixed) {
    for (const Occurrence& one : finding.all) {
      const std::set<std::string> before = FaultsBeforeOccurrence(one);
      std::erase_if(*fixed, [&before](const std::string& name) { return !before.contains(name); });
    }
    return fixed;
  }
  if (finding.runs.size() < 2) return std::nullopt;
  std::vector<std::string> common = finding.FaultsInCommon();
  if (common.empty() && finding.RunsWithoutFaults() == 0) return std::nullopt;
  if (common.size() <= kMostFaultsInId) return common;
  // The evidence of each run then points to some of them.
  return std::nullopt;
}

void AddIdsOfFinding(const std::set<std::string>& alone, const FaultsOfId& fixed,
                     SearchFinding* finding) {
  const FaultsOfId faults = FaultsOfFinding(*finding, fixed);
  for (const Occurrence& one : finding->all) {
    const std::string own = FindingId(*one.run, *one.anomaly, faults);
    const std::string simplest = IdWithOneFeature(one, alone);
    AddUnlessCovered(simplest.empty() ? own : simplest, one, &finding->ids);
    if (finding->covers.empty() && own == finding->ids[0]) {
      finding->covers = CoverWords(*one.run, *one.anomaly, faults);
    }
  }
}

/// Which field speaks for a diverged object may vary from run to run. So the kinds whose fields
/// have differed in the same objects all get one key.
std::map<std::string, std::string> KeysOfFields(const std::vector<Occurrence>& blamed) {
  std::map<std::string, std::string> keys;
  for (const Occurrence& one : blamed) {
    const std::string widest = TextAt(one.anomaly->needs, "follows"), &kind = one.anomaly->kind;
    if (widest.empty()) continue;
    // A checker's anomaly is no field. It may follow from a loss in one run, and not in the next.
    const AnomalyInfo cause = AnomalyNamed(widest);
    if (!cause.name.empty() && !cause.Has(AnomalyInfo::kFollowsAny)) continue;
    const std::string kept = keys.try_emplace(widest, widest).first->second;
    const std::string joined = keys.try_emplace(kind, kind).first->second;
    for (auto& entry : keys) {
      if (entry.second == joined) entry.second = kept;
    }
  }
  return keys;
}

}  // namespace

bool RepeatsFailure(const SeenAnomaly& wanted, const SeenAnomaly& seen) {
  // Not the other way round, because a busy machine can keep a correct store from recovering.
  if (wanted.name == kNoRecoveryAnomaly && seen.name == kCrashAnomaly) return true;
  if (HasMessageOfCrash(wanted) && HasMessageOfCrash(seen)) {
    return MessageOfAnomaly(wanted) == MessageOfAnomaly(seen);
  }
  if (wanted.kind == "lost write" && IsWriteThatStaysAway(seen)) return true;
  // The stored run of an earlier release does not say which value has differed.
  if (wanted.kind == "state-differs" && seen.name == wanted.kind) return true;
  const bool cycles = wanted.name.starts_with('G') && seen.name.starts_with('G') &&
                      FamiliesOf(wanted) != 0 && FamiliesOf(seen) != 0;
  if (seen.kind == wanted.kind || cycles) return true;
  return (FamiliesOf(wanted) & FamiliesOf(seen)) != 0 || ShowsDivergence(wanted, seen) ||
         ShowsDivergence(seen, wanted);
}

std::string Occurrence::Link() const {
  const bool has_place = run->first.has_report && anomaly->number > 0;
  return EvidencePath(run->first) + (has_place ? "#" + AnchorOfAnomaly(anomaly->number - 1) : "");
}

std::vector<std::string> SearchFinding::FaultsInCommon() const {
  std::set<std::string> common = FaultsBeforeOccurrence(all.at(0));
  for (const Occurrence& one : all) {
    const std::set<std::string> own = FaultsBeforeOccurrence(one);
    std::erase_if(common, [&own](const std::string& name) { return !own.contains(name); });
  }
  for (const std::string& name : std::set(common)) {
    if (const size_t shape = name.find(':'); shape != name.npos)
      common.erase(name.substr(0, shape));
  }
  return {common.begin(), common.end()};
}

size_t SearchFinding::RunsWithoutFaults() const {
  std::set<const NightRun*> calm;
  for (const Occurrence& one : all) {
    if (FaultsBeforeOccurrence(one).empty()) calm.insert(one.run);
  }
  return calm.size();
}

std::string CalmFailureWords(const SearchFinding& finding) {
  std::string kind;
  for (const Occurrence& one : finding.all) {
    if (!NoFaultPreceded(one.anomaly->needs)) continue;
    if (kind.empty() || one.anomaly->kind == "stale read") kind = one.anomaly->kind;
  }
  if (kind.empty()) return "";
  const std::string words = Format("The store fails without any fault ({}). ", kind);
  if (kind == "stale read") return words + kBeyondStaleReads;
  std::vector<std::string> ids = finding.ids;
  for (std::string& id : ids) id.insert(0, kIdMark);
  return Format("{}Look beyond that with --known {}.", words, Join(ids, ","));
}

const Occurrence& SearchFinding::In(const NightRun& run) const {
  const auto own = std::ranges::find(all, &run, &Occurrence::run);
  return own != all.end() ? *own : all.at(0);
}

bool SearchFinding::ShrunkIn(const NightRun& run) const {
  const Json& shrunk = run.explored.shrunk;
  if (shrunk.is_null()) return false;
  // Older searches did not say which anomaly it was.
  return !shrunk.contains("anomaly") || std::ranges::any_of(all, [&](const Occurrence& one) {
    const bool same =
        !shrunk.contains("number") || CountAt(shrunk, "number") == one.anomaly->number;
    return one.run == &run && one.anomaly->kind == TextAt(shrunk, "anomaly") && same;
  });
}

std::vector<SearchFinding> FindingsOfSearch(const std::vector<const NightRun*>& runs, bool accepted,
                                            const FaultsOfId& fixed) {
  const std::vector<Occurrence> blamed = BlamedIn(runs, accepted);
  std::set<std::string> alone;
  for (const auto& [run, seen] : blamed) {
    if (seen->bug.id.empty() && seen->features.size() == 1)
      alone.insert(BroadId(run->first.anomalies, *seen));
  }
  const std::map<std::string, std::string> fields = KeysOfFields(blamed);
  std::map<std::string, size_t> places;
  std::vector<SearchFinding> findings;
  for (const Occurrence& one : blamed) {
    const SeenAnomaly& speaker = SpeakerOf(one.run->first.anomalies, *one.anomaly);
    std::string key = IdWithOneFeature(one, alone);
    if (speaker.bug.id.empty() && fields.contains(speaker.kind)) key = fields.at(speaker.kind);
    if (key.empty()) key = StemOfFinding(*one.run, *one.anomaly);
    const auto [place, fresh] = places.try_emplace(key, findings.size());
    SearchFinding& finding = fresh ? findings.emplace_back() : findings[place->second];
    if (fresh || finding.runs.back() != one.run) finding.runs.push_back(one.run);
    finding.all.push_back(one);
    finding.severity = std::min(finding.severity, SeverityOf(one.anomaly->name));
    const auto same = [&one](const Occurrence& old) {
      return old.anomaly->kind == one.anomaly->kind;
    };
    if (std::ranges::none_of(finding.occurrences, same)) finding.occurrences.push_back(one);
  }
  for (SearchFinding& finding : findings) AddIdsOfFinding(alone, fixed, &finding);
  std::ranges::stable_sort(findings, {}, &SearchFinding::severity);
  return findings;
}

std::vector<std::string> AcceptedBy(const std::string& ticket, const std::vector<NightRun>& runs) {
  std::set<std::string> stems;
  for (const NightRun& run : runs) {
    for (const SeenAnomaly& seen : run.first.anomalies) {
      if (seen.ticket == ticket) stems.insert(StemOfFinding(run, seen));
    }
  }
  return {stems.begin(), stems.end()};
}

std::string WordForShrink(const Occurrence& one) {
  const SeenAnomaly& seen = *one.anomaly;
  const bool alone =
      std::ranges::count(one.run->first.anomalies, seen.kind, &SeenAnomaly::kind) < 2;
  return alone || seen.number == 0 ? seen.kind : std::to_string(seen.number);
}

std::string EvidencePath(const RunAttempt& attempt) {
  return attempt.directory + (attempt.has_report ? "/report.html" : "/output.log");
}

std::string SentenceOf(const SeenAnomaly& anomaly) {
  if (const std::string last = TextAt(anomaly.needs, "last-line"); !last.empty()) {
    return Format("{} The last line of its log, which may not be the cause, is: {}",
                  anomaly.sentence, last);
  }
  const char* source = anomaly.name == "corrupt" ? " The check says: " : " Its log says: ";
  return WithShortKeys(anomaly.sentence) +
         (anomaly.log_line.empty() ? "" : source + anomaly.log_line);
}

}  // namespace cleave
