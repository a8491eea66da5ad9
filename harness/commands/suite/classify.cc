// See classify.h. Invariant: a run is green only if the suite accounts for each of its anomalies,
// and if it would have been valid without them.
#include "harness/commands/suite/classify.h"

#include <algorithm>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/commands/suite/results/refused_workload.h"
#include "harness/commands/suite/results/standstill.h"
#include "harness/record/severity.h"

namespace cleave {
namespace {

using Patterns = std::vector<std::string>;

bool IsAmong(const SeenAnomaly& seen, const Patterns& patterns) {
  return std::any_of(patterns.begin(), patterns.end(), [&seen](const std::string& pattern) {
    return NamesAnomaly(pattern, seen.name) || NamesAnomaly(pattern, seen.kind);
  });
}

/// A known anomaly may be ANOMALY@TEXT, so that it does not hide another bug of that name.
std::string TicketByNames(const SeenAnomaly& seen, const Expectation& expectation,
                          const NightRun& run) {
  const Patterns ids = AcceptingIds(run, seen);
  std::string facts = Format("{}\n{}", Join(run.explored.words, " "), seen.log_line);
  // A node that does not recover has no message of its own. A crash never borrows another's.
  for (const SeenAnomaly& other : run.first.anomalies) {
    if (seen.name != kCrashAnomaly && (other.name != seen.name || seen.log_line.empty()))
      facts += "\n" + other.log_line;
  }
  for (const KnownFailure& known : expectation.known) {
    for (const std::string& pattern : known.anomalies) {
      const size_t at = pattern.find('@');
      if (at != std::string::npos && !facts.contains(pattern.substr(at + 1)))
        continue;
      const std::string anomaly = pattern.substr(0, at);
      const auto is_id = [&](const std::string& id) { return NamesAnomaly(anomaly, kIdMark + id); };
      const bool narrow = anomaly.starts_with(kIdMark) &&
                          NarrowIdAccepts(anomaly.substr(std::size(kIdMark) - 1), run, seen);
      if (narrow || IsAmong(seen, Patterns(1, anomaly)) || std::ranges::any_of(ids, is_id))
        return known.ticket;
    }
  }
  return "";
}

SeenAnomaly WithoutBug(SeenAnomaly seen) {
  seen.bug = {};
  return seen;
}

/// An anomaly that looks like a published bug also has the ids that it would have without that.
std::string TicketOf(const SeenAnomaly& seen, const Expectation& expectation, const NightRun& run) {
  if (expectation.known.empty()) return "";
  std::string ticket = TicketByNames(seen, expectation, run);
  const auto published = [](const SeenAnomaly& one) { return !one.bug.id.empty(); };
  if (!ticket.empty() || std::ranges::none_of(run.first.anomalies, published)) return ticket;
  NightRun plain = run;
  for (SeenAnomaly& one : plain.first.anomalies) one = WithoutBug(one);
  return TicketByNames(WithoutBug(seen), expectation, plain);
}

/// Another failure of the run may speak for an accepted anomaly, so each is also taken alone.
std::vector<std::string> EntriesNeeded(const Expectation& expectation, const NightRun& run) {
  std::vector<std::string> needed;
  for (const KnownFailure& entry : expectation.known) {
    Expectation only;
    only.known = {entry};
    const auto accepts = [&](const SeenAnomaly& seen) {
      if (!seen.ticket.empty())
        return expectation.known.size() == 1 || !TicketOf(seen, only, run).empty();
      if (&SpeakerOf(run.first.anomalies, seen) == &seen) return false;
      NightRun alone = run;
      alone.first.anomalies = {seen};
      return !TicketOf(alone.first.anomalies[0], only, alone).empty();
    };
    if (std::ranges::any_of(run.first.anomalies, accepts)) needed.push_back(entry.Words());
  }
  return needed;
}

/// A ticket excuses only its own anomalies.
void Blame(std::vector<SeenAnomaly> wrong, NightRun* run) {
  const auto known = [](const SeenAnomaly& seen) { return !seen.ticket.empty(); };
  const bool all_known = std::all_of(wrong.begin(), wrong.end(), known);
  if (!all_known) std::erase_if(wrong, known);
  std::ranges::stable_sort(wrong, {},
                           [](const SeenAnomaly& seen) { return SeverityOf(seen.name); });
  run->status = all_known ? RunStatus::kKnown : RunStatus::kFailed;
  run->ticket = wrong[0].ticket;
  run->sentence = wrong[0].sentence;
  for (const SeenAnomaly& seen : wrong) {
    if (std::count(run->causes.begin(), run->causes.end(), seen.name) == 0)
      run->causes.push_back(seen.name);
  }
}

constexpr char kCutShortCause[] = "cut short";

struct Shortfall {
  RunStatus status;
  std::string cause, sentence;
};

/// A canary has done its job at its anomaly, unless none of the faults of its row has struck.
bool MayStopAtAnomaly(const Expectation& expectation, const Omissions& left_out, bool of_search) {
  // A finished search gets its tickets afterwards, and its later runs have gone on.
  if (of_search) return true;
  const bool idle = expectation.names_faults && left_out.struck.empty() && !left_out.idle.empty();
  return !expectation.LooksBeyondAnomalies() && !idle;
}

/// Why the attempt would not have been valid, even without its anomalies.
std::optional<Shortfall> ShortfallOf(const Expectation& expectation, const RunAttempt& attempt,
                                     const NightRun& run) {
  using enum RunStatus;
  if (!RefusedWorkloadOf(run).empty()) return {{kUndecided, "refused workload", attempt.reason}};
  if (!RefusedChoiceOf(run).empty())
    return {{kUndecided, "refused values", "The store took no value of this size."}};
  if (!attempt.error.empty()) return {{kError, attempt.error, attempt.reason}};
  if (attempt.anomalies.empty()) {
    if (attempt.judgement.verdict == Verdict::kValid) return std::nullopt;
    return {{kUndecided, attempt.judgement.Word(), attempt.reason}};
  }
  if (expectation.only_shows) return std::nullopt;
  const bool cut = attempt.judgement.left_out && attempt.judgement.left_out->cut_short;
  if (cut &&
      MayStopAtAnomaly(expectation, *attempt.judgement.left_out, !run.explored.words.empty()))
    return std::nullopt;
  if (cut || attempt.interrupted)
    return {{kUndecided, kCutShortCause, "The run ended early, so it may hide other failures."}};
  if (!attempt.other_verdict) return std::nullopt;
  return {{kUndecided, VerdictName(*attempt.other_verdict),
           Format("The suite allows its {}, but the run would not have passed without that: {}",
                  attempt.anomalies[0].kind, attempt.other_reason)}};
}

/// Whether it is the expected anomaly, or can follow from one that the attempt shows.
bool ComesWithExpected(const Expectation& expectation, const RunAttempt& attempt,
                       const SeenAnomaly& seen) {
  const auto named = [&expectation](const SeenAnomaly& one) {
    return IsAmong(one, expectation.expect) || IsAmong(one, expectation.also);
  };
  return named(seen) || std::ranges::any_of(attempt.anomalies, [&](const SeenAnomaly& cause) {
           return named(cause) && Explains(cause, seen);
         });
}

/// The anomalies of the attempt must have their tickets.
void ClassifyAttempt(const Expectation& expectation, const RunAttempt& attempt, NightRun* run) {
  const auto set = [run](RunStatus status, const Patterns& causes, const std::string& sentence) {
    run->status = status;
    run->causes = causes;
    run->sentence = sentence;
    run->ticket.clear();
  };
  set(RunStatus::kPassed, {}, "");
  std::vector<SeenAnomaly> wrong = attempt.anomalies;
  const bool shown = std::any_of(wrong.begin(), wrong.end(), [&](const SeenAnomaly& seen) {
    return IsAmong(seen, expectation.expect);
  });
  run->beside_expected.clear();
  const bool affected = IsAffected(expectation.versions, attempt.store_version);
  // In such a run, only the expected anomaly and those of `never` count.
  const bool only_looks = expectation.only_shows && affected && !expectation.expect.empty();
  std::erase_if(wrong, [&](const SeenAnomaly& seen) {
    if (IsAmong(seen, expectation.never)) return false;
    if (only_looks || (shown && expectation.only_shows)) return true;
    // One defect shows as many anomalies, so the expected one may have company.
    if (shown && ComesWithExpected(expectation, attempt, seen)) {
      if (!IsAmong(seen, expectation.expect)) run->beside_expected.insert(seen.kind);
      return true;
    }
    return IsAmong(seen, expectation.allow) ||
           (!affected && IsAmong(seen, expectation.versions.instead));
  });
  if (!wrong.empty()) Blame(std::move(wrong), run);
  if (run->status == RunStatus::kFailed) return;
  const std::optional<Shortfall> lack = ShortfallOf(expectation, attempt, *run);
  if (lack && (!only_looks || lack->status == RunStatus::kError))
    return set(lack->status, {lack->cause}, lack->sentence);
  if (run->status == RunStatus::kKnown || shown || expectation.expect.empty()) return;
  const std::string expected =
      expectation.expect[0] == "*" ? "anomaly" : Join(expectation.expect, " or ");
  if (affected) {
    return set(RunStatus::kMissed, {Format("no {}", expected)},
               Format("The run was {}: the expected {} did not appear.", attempt.judgement.Word(),
                      expected));
  }
  set(RunStatus::kOtherVersion, {expected},
      Format("This is {}. {}", attempt.store_version, VersionsInWords(expectation.versions)));
}

}  // namespace

void ClassifyRun(const Expectation& expectation, NightRun* run) {
  if (expectation.bugs) {
    RecogniseBugs(*expectation.bugs,
                  Format("{} {}", expectation.arguments, Join(run->explored.words, " ")),
                  run->first.store_version, &run->first.anomalies);
  }
  for (SeenAnomaly& seen : run->first.anomalies) seen.ticket = TicketOf(seen, expectation, *run);
  run->known = EntriesNeeded(expectation, *run);
  ClassifyAttempt(expectation, run->first, run);
  if (!OnlyStoodStill(*run)) return;
  if (!run->alone) {
    if (!WasHurried(*run)) return;
    run->status = RunStatus::kUndecided;
    run->sentence += " That was in faster time, and counts only if it repeats at the normal rate.";
    return;
  }
  char load[64];
  std::snprintf(load, sizeof load, " The load was up to %.1f per core.", run->first.load);
  run->sentence += load;
  NightRun again;
  RunAttempt alone = *run->alone;
  for (SeenAnomaly& seen : alone.anomalies) seen.ticket = TicketOf(seen, expectation, again);
  ClassifyAttempt(expectation, alone, &again);
  // A run is vacuous only if every node has recovered.
  const bool vacuous =
      again.status == RunStatus::kUndecided && again.causes[0] == VerdictName(Verdict::kVacuous);
  if (again.status > RunStatus::kKnown && !vacuous) {
    run->sentence += Format(" Repeated {}, the run did not pass either ({}).",
                            MannerOfRepetition(*run), Join(again.causes));
    return;
  }
  // It is no pass, because a real failure does not repeat every time either.
  run->status = RunStatus::kUndecided;
  run->sentence += Format(" Repeated {}, every node recovered.", MannerOfRepetition(*run));
}

bool NeedsRepeatAlone(const NightRun& run) { return !run.alone && StoodStillOnBusyMachine(run); }

bool NeedsFullLength(const NightRun& run) {
  return run.status == RunStatus::kUndecided && run.causes.at(0) == kCutShortCause;
}

}  // namespace cleave
