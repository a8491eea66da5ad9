// See finding_ids.h. Two ids for one bug are a nuisance, but one id for two bugs hides a bug.
#include "harness/commands/suite/results/finding_ids.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/crash_words.h"
#include "harness/record/recorded_assertion.h"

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

IdWords TextsAt(const Json& json, const char* key) {
  IdWords texts;
  for (const Json& text : ListAt(json, key)) {
    if (text.is_string()) texts.push_back(text);
  }
  return texts;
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

/// What the last request of the shrunk list has used.
IdWords ShrunkRequests(const NightRun& run, const SeenAnomaly& speaker) {
  const Json& shrunk = run.explored.shrunk;
  const IdWords names = TextsAt(shrunk, "to-skip");
  const IdWords got = NamesOrNone(ContextOf(speaker.needs).requests);
  const auto was_sent = [&got](const std::string& name) {
    return std::ranges::contains(got, name);
  };
  const bool fits =
      TextAt(shrunk, "anomaly") == speaker.kind && std::ranges::all_of(names, was_sent);
  return fits ? names : IdWords();
}

/// The parts of a narrow id.
struct FindingName {
  FindingName(const NightRun& run, const SeenAnomaly& seen, const FaultsOfId& common = {})
      : speaker(SpeakerOf(run.first.anomalies, seen)) {
    const AnomalyContext context = ContextOf(speaker.needs);
    if (!speaker.bug.id.empty()) {
      stem = speaker.bug.id;
    } else if (speaker.name == kAssertionFailed) {
      stem = speaker.kind;  // It names one place in the code, whichever fault has led there.
    } else if (speaker.needs.is_null() || !speaker.features.empty()) {
      stem = BroadId(run.first.anomalies, speaker);
      narrow = !speaker.features.empty() || !speaker.log_line.empty();
    } else if (IsCrash(speaker.name)) {
      const std::string frames = Join(NamesOrNone(context.frames), " ");
      stem = AsId(Format("{} {} {} {}", kCrashAnomaly, LogTemplate(speaker.log_line),
                         context.ending, frames.empty() ? "" : Format("at {}", frames)));
      narrow = context.ending.empty();
    } else {
      const bool cycle = IsCycleOfRun(speaker);
      stem = AsId(cycle ? std::string(AnomalyNamed(speaker.name).shape)
                        : Format("{} {}", speaker.kind, LogTemplate(speaker.log_line)));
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
  const IdWords faults = NamesOrNone(context.faults);
  const std::string what = faults.empty() ? WorkloadOfRun(run) : Join(faults, ",");
  return what.empty() ? "" : Format("In a search, --avoid {} hides nothing.", what);
}

}  // namespace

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
  std::string text = Format("every \"{}\"", IsCycleOfRun(speaker) ? name.stem : speaker.kind);
  if (!speaker.features.empty())
    text = Format("every such anomaly that uses {}", Join(speaker.features));
  if (IsCrash(speaker.name)) {
    const IdWords frames = NamesOrNone(ContextOf(speaker.needs).frames);
    text = frames.empty() ? "every crash" : Format("every crash in {}", frames.front());
    if (!name.narrow) text += " that leaves neither a message nor a backtrace";
  } else if (speaker.needs.is_null() && HasFamily(speaker)) {
    text = "a whole family of anomalies";
  }
  if (speaker.name == "rule-broken") text = "every breach of this rule";
  if (speaker.name == kAssertionFailed) text = "every failure of this assertion";
  if (!speaker.log_line.empty()) text += " with this message";
  if (!name.requests.empty())
    text += Format(" in a scope that got {}", Join(name.requests, " and "));
  if (!name.faults.empty()) text += Format(" that follows {}", Join(name.faults, " and "));
  if (name.narrow) return Format("It covers {}.", text);
  return WithoutLastBlanks(
      Format("No narrower id exists: it covers {}. {}", text, WayAround(run, speaker)));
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
  const SeenAnomaly& speaker = SpeakerOf(run.first.anomalies, seen);
  const std::string broad =
      speaker.bug.id.empty() ? BroadId(run.first.anomalies, seen) : speaker.bug.id;
  std::vector<std::string> ids = {broad, Format("{}-in-{}", broad, AsId(WorkloadOfRun(run))),
                                  FindingId(run, seen)};
  if (!seen.bug.id.empty()) return ids;
  for (const std::string& name : seen.features) ids.push_back(IdWithFeatures(seen, {name}));
  return ids;
}

}  // namespace cleave
