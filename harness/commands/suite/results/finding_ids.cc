// See finding_ids.h. Two ids for one bug are a nuisance, but one id for two bugs hides a bug.
#include "harness/commands/suite/results/finding_ids.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/verdict.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/calm_failure.h"
#include "harness/record/crash_words.h"

namespace cleave {
namespace {

using IdWords = std::vector<std::string>;

constexpr size_t kMostRequestsInId = 3;
constexpr char kByRequests[] = "-by-", kAfterFaults[] = "-after-", kAndInId[] = "-and-";

std::string WorkloadOfRun(const NightRun& run) {
  const std::vector<std::string>& words = run.explored.words;
  const auto option = std::ranges::find(words, "--workload");
  return words.end() - option < 2 ? "" : option[1];
}

/// An anomaly of SQL names the features that it needs.
struct SuspectFeatures {
  explicit SuspectFeatures(const SeenAnomaly& seen) : names(seen.features) {
    shape = AnomalyNamed(seen.name).Has(AnomalyInfo::kPhenomenon) ? "cycle" : seen.name;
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
  const unsigned families = seen.features.empty() ? FamiliesOf(seen.name, seen.kind) : 0;
  if (families == 0) return std::size(kFamilyIds);
  return families == kLosesWrites ? 0 : families == kBreaksIsolation ? 2 : 1;
}

IdWords TextsAt(const Json& json, const char* key) {
  IdWords texts;
  for (const Json& text : ListAt(json, key)) {
    if (text.is_string()) texts.push_back(text);
  }
  return texts;
}

size_t RankOfCycle(const SeenAnomaly& seen) {
  return seen.features.empty() ? RankOfShape(AnomalyNamed(seen.name)) : SIZE_MAX;
}
bool IsCycleOfRun(const SeenAnomaly& seen) { return RankOfCycle(seen) != SIZE_MAX; }

/// The final reads also miss a write that only some replicas lack.
bool ShowsMissingWrite(const SeenAnomaly& seen) {
  return AnomalyNamed(seen.kind).Has(AnomalyInfo::kLoss) ||
         CheckNamed(seen.check).Has(CheckInfo::kReadsBack);
}

/// What the store does without any fault is no consequence of what it does after one.
bool ComesTooEarlyFor(const SeenAnomaly& seen, const SeenAnomaly& cause) {
  return NoFaultPreceded(seen.needs) && !NamesOrNone(ContextOf(cause.needs).faults).empty();
}

/// Those of the faults that had struck by then. A fault without its shape stands for every shape.
IdWords FaultsThatPrecede(const SeenAnomaly& seen, IdWords faults) {
  const AnomalyContext::Names before = ContextOf(seen.needs).faults;
  std::erase_if(faults, [&before](const std::string& fault) {
    const auto is_it = [&](const auto& one) {
      return one == fault || one.starts_with(fault + ":");
    };
    return before && std::ranges::none_of(*before, is_it);
  });
  return faults;
}

/// Whether `seen` is what one must expect of a store that shows `cause`.
bool FollowsFrom(const SeenAnomaly& seen, const SeenAnomaly& cause) {
  using enum AnomalyInfo::Trait;
  if (AnomalyNamed(seen.name).Has(kStaysDown)) return IsCrash(cause.name);
  // The audit has found another field that differs in the same objects, or the checker of logs
  // has traced the anomaly to its cause.
  const std::string follows = TextAt(seen.needs, "follows");
  if (!follows.empty()) return cause.kind == follows;
  if (RankOfFamily(cause) == std::size(kFamilyIds) || ComesTooEarlyFor(seen, cause)) return false;
  if (IsCycleOfRun(seen)) return !IsCycleOfRun(cause) || RankOfCycle(cause) < RankOfCycle(seen);
  const AnomalyInfo kind = AnomalyNamed(seen.kind);
  // One loss takes writes that were seen, and others that were not.
  if (kind.Has(kStale) && ContextOf(cause.needs).fate) return &cause < &seen;
  if (kind.Has(kFollowsLoss)) return ShowsMissingWrite(cause);
  if (ShowsMissingWrite(seen)) return false;
  // Beside a checker's anomaly, the audit gives its differences no kind of their own.
  return kind.Has(kFollowsAny) && &cause < &seen && cause.kind != seen.kind && !IsCycleOfRun(cause);
}

/// What the last request of the shrunk list has used.
IdWords ShrunkRequests(const NightRun& run, const SeenAnomaly& speaker) {
  const Json& shrunk = run.explored.shrunk;
  const IdWords names = TextsAt(shrunk, "to-skip");
  const IdWords got = NamesOrNone(ContextOf(speaker.needs).requests);
  const auto was_sent = [&got](const std::string& name) {
    return std::ranges::count(got, name) > 0;
  };
  const bool fits =
      TextAt(shrunk, "anomaly") == speaker.kind && std::ranges::all_of(names, was_sent);
  return fits ? names : IdWords();
}

/// The parts of a narrow id.
struct FindingName {
  FindingName(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& common = {})
      : speaker(SpeakerOf(run, seen)) {
    const AnomalyContext context = ContextOf(speaker.needs);
    if (!speaker.bug.id.empty()) {
      stem = speaker.bug.id;
    } else if (speaker.needs.is_null() || !speaker.features.empty()) {
      stem = BroadId(run, speaker);
      narrow = !speaker.features.empty() || !speaker.log_line.empty();
    } else if (IsCrash(speaker.name)) {
      const std::string frames = Join(NamesOrNone(context.frames), " ");
      stem = AsId(Join({kCrashAnomaly, LogTemplate(speaker.log_line), context.ending,
                        frames.empty() ? "" : "at " + frames},
                       " "));
      narrow = context.ending.empty();
    } else {
      const bool cycle = IsCycleOfRun(speaker);
      stem = AsId(cycle ? std::string(AnomalyNamed(speaker.name).shape)
                        : speaker.kind + " " + LogTemplate(speaker.log_line));
      faults = common.value_or(NamesOrNone(context.near));
      if (seen.needs != speaker.needs) faults = FaultsThatPrecede(seen, faults);
      requests = ShrunkRequests(run, speaker);
      const IdWords got = NamesOrNone(context.requests);
      if (requests.empty() && got.size() <= kMostRequestsInId) requests = got;
      narrow = !faults.empty() || !requests.empty() || !speaker.log_line.empty();
    }
  }

  const SeenAnomaly& speaker;
  std::string stem;
  IdWords requests, faults;
  bool narrow = true;
};

std::string PartOfId(const char* mark, const IdWords& names) {
  return names.empty() ? "" : mark + AsId(Join(names, " and "));
}

/// Takes "MARKa-and-b" from the beginning of `rest`, as far as these are among the names.
void SkipNames(std::string_view mark, IdWords names, std::string_view* rest) {
  for (std::string& name : names) name = AsId(name);
  // The longest first, because one name may begin with another.
  std::ranges::sort(names, std::greater(), &std::string::size);
  for (; rest->starts_with(mark); mark = kAndInId) {
    const std::string_view next = rest->substr(mark.size());
    const auto name = std::ranges::find_if(names, [next](const std::string& one) {
      const std::string_view behind = next.substr(std::min(one.size(), next.size()));
      return next.starts_with(one) &&
             (behind.empty() || behind.starts_with(kAndInId) || behind.starts_with(kAfterFaults));
    });
    if (name == names.end()) return;
    *rest = next.substr(name->size());
  }
}

/// What a user can do in place of accepting a broad id.
std::string WayAround(const NightRun& run, const SeenAnomaly& speaker) {
  const AnomalyContext context = ContextOf(speaker.needs);
  if (context.requests) {
    return "`cleave shrink` finds the requests for --skip-requests, which hides nothing.";
  }
  const bool calm = NamesOrNone(context.faults).empty();
  const std::string workload = WorkloadOfRun(run);
  const std::string what = !calm ? "FAULT" : workload.empty() ? "WORKLOAD" : workload;
  return "In a search, --avoid " + what + " hides nothing.";
}

}  // namespace

bool IsWriteThatStaysAway(const SeenAnomaly& seen) {
  const std::optional<AnomalyContext::Fate> fate = ContextOf(seen.needs).fate;
  return fate && fate != AnomalyContext::Fate::kOnOneNode;
}

// A crash speaks only for itself.
const SeenAnomaly& SpeakerOf(const NightRun& run, const SeenAnomaly& seen) {
  const std::vector<SeenAnomaly>& all = run.first.anomalies;
  const auto same = [&seen](const SeenAnomaly& other) {
    return other.kind == seen.kind && other.name == seen.name && other.log_line == seen.log_line &&
           other.needs == seen.needs;
  };
  auto speaker = std::ranges::find_if(all, same);
  if (speaker == all.end() || !seen.bug.id.empty()) return seen;
  for (size_t step = 0; step < all.size() && speaker->bug.id.empty(); ++step) {
    const auto causes = [&speaker](const SeenAnomaly& other) {
      return FollowsFrom(*speaker, other);
    };
    auto cause = std::ranges::find_if(all, causes);
    if (cause == all.end()) break;
    // A message says best why a node stays down.
    const auto explains = [&](const SeenAnomaly& other) {
      return !other.log_line.empty() && causes(other);
    };
    if (const auto better = std::find_if(cause, all.end(), explains); better != all.end())
      cause = better;
    speaker = cause;
  }
  return *speaker;
}

bool Explains(const SeenAnomaly& cause, const SeenAnomaly& seen) {
  using enum AnomalyInfo::Trait;
  if (ComesTooEarlyFor(seen, cause)) return false;
  const auto has = [](const SeenAnomaly& one, uint32_t traits) {
    return AnomalyNamed(one.name).Has(traits) || AnomalyNamed(one.kind).Has(traits);
  };
  const bool old_answer = has(seen, kByStaleRead) && !has(seen, kLoss);
  if (has(cause, kLoss | kDivergence)) {
    if (old_answer || has(seen, kByLostWrite)) return true;
  } else if (has(cause, kStale | kNeedsClock)) {
    return old_answer;
  }
  return FollowsFrom(seen, cause) ||
         (IsCycleOfRun(seen) && RankOfCycle(seen) == RankOfCycle(cause));
}

std::string BroadId(const NightRun& run, const SeenAnomaly& seen) {
  if (!seen.features.empty()) {
    const SuspectFeatures features(seen);
    return AsId(features.shape + " with " + Join(features.names, " and "));
  }
  size_t rank = RankOfFamily(seen);
  if (rank == std::size(kFamilyIds)) {
    const SeenAnomaly& speaker = SpeakerOf(run, seen);
    return AsId(speaker.kind + " " + LogTemplate(speaker.log_line));
  }
  // A lost write also makes reads stale, and transactions inconsistent.
  for (const SeenAnomaly& other : run.first.anomalies) {
    if (!ComesTooEarlyFor(seen, other)) rank = std::min(rank, RankOfFamily(other));
  }
  return kFamilyIds[rank];
}

std::string FindingId(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& faults) {
  const FindingName name(run, seen, faults);
  return name.stem + PartOfId(kByRequests, name.requests) + PartOfId(kAfterFaults, name.faults);
}

std::string StemOfFinding(const NightRun& run, const SeenAnomaly& seen) {
  return FindingName(run, seen).stem;
}

std::string CoverWords(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& faults) {
  const FindingName name(run, seen, faults);
  const SeenAnomaly& speaker = name.speaker;
  if (!speaker.bug.id.empty())
    return "It covers the failures that match the signature of this bug.";
  std::string text = "every \"" + (IsCycleOfRun(speaker) ? name.stem : speaker.kind) + "\"";
  if (!speaker.features.empty()) text = "every such anomaly that uses " + Join(speaker.features);
  if (IsCrash(speaker.name)) {
    const IdWords frames = NamesOrNone(ContextOf(speaker.needs).frames);
    text = frames.empty() ? "every crash" : "every crash in " + frames.front();
    if (!name.narrow) text += " that leaves neither a message nor a backtrace";
  } else if (speaker.needs.is_null() && RankOfFamily(speaker) < std::size(kFamilyIds)) {
    text = "a whole family of anomalies";
  }
  if (speaker.name == "rule-broken") text = "every breach of this rule";
  if (!speaker.log_line.empty()) text += " with this message";
  if (!name.requests.empty()) text += " in a scope that got " + Join(name.requests, " and ");
  if (!name.faults.empty()) text += " that follows " + Join(name.faults, " and ");
  if (name.narrow) return "It covers " + text + ".";
  return "No narrower id exists: it covers " + text + ". " + WayAround(run, speaker);
}

bool NarrowIdAccepts(const std::string& id, const NightRun& run, const SeenAnomaly& seen) {
  const FindingName name(run, seen);
  if (!id.starts_with(name.stem)) return false;
  std::string_view rest = std::string_view(id).substr(name.stem.size());
  IdWords faults = NamesOrNone(ContextOf(name.speaker.needs).faults);
  // A fault without its shape stands for every shape.
  for (const std::string& fault : IdWords(faults))
    faults.push_back(fault.substr(0, fault.find(':')));
  SkipNames(kByRequests, NamesOrNone(ContextOf(name.speaker.needs).requests), &rest);
  SkipNames(kAfterFaults, FaultsThatPrecede(seen, faults), &rest);
  return rest.empty();
}

std::vector<std::string> AcceptingIds(const NightRun& run, const SeenAnomaly& seen) {
  const SeenAnomaly& speaker = SpeakerOf(run, seen);
  const std::string broad = speaker.bug.id.empty() ? BroadId(run, seen) : speaker.bug.id;
  std::vector<std::string> ids = {broad, broad + "-in-" + AsId(WorkloadOfRun(run)),
                                  FindingId(run, seen)};
  if (!seen.bug.id.empty()) return ids;
  const SuspectFeatures features(seen);
  for (const std::string& name : features.names)
    ids.push_back(AsId(features.shape + " with " + name));
  return ids;
}

}  // namespace cleave
