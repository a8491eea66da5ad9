// See cause_words.h.
#include "harness/controller/directory/cause_words.h"

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/controller/directory/crash_story.h"
#include "harness/record/recorded_assertion.h"

namespace cleave {
namespace {

constexpr char kAdviceOnRecovery[] =
    "Look at what the recovery leaves for the next commit. It must cut off a torn record, and "
    "restore its counters.";

std::string AsSentence(const std::string& words) {
  return Uppercase(words.substr(0, 1)) + words.substr(1);
}

std::string KindOfLastCall(const Crash& crash) {
  const bool line = crash.recording->calls()[crash.point - 1].kind == LoggedCall::kLine;
  return line ? "a line" : KindOfCall(*crash.recording, crash.point - 1);
}

/// The files and folders whose sync would save the lost calls before the last one. With `masked`,
/// those with the same MaskedPath are listed once.
std::vector<std::string> FilesToSync(const Crash& crash, bool masked) {
  std::vector<std::string> all;
  std::set<std::string> listed;
  for (const LostPart& part : crash.loss) {
    if (part.call + 1 == crash.point) continue;
    const LoggedCall& call = crash.recording->calls()[part.call];
    std::string path = masked ? crash.recording->files()[call.file].last_path : call.path;
    if (call.ChangesNames()) {
      const bool of_old_name = call.new_path.empty() || LosesOnlyOldName(crash, part);
      path = std::filesystem::path(of_old_name ? call.path : call.new_path).parent_path();
    }
    if (masked) path = MaskedPath(path + (call.ChangesNames() ? "/" : ""));
    if (!masked) path = call.ChangesNames() ? FolderInWords(path) : AsCode(path);
    if (listed.insert(path).second) all.push_back(path);
  }
  return all;
}

void TellMissingSync(const Cause& cause, const CrashStory& story, CrashFinding* finding) {
  const Crash& crash = cause.crash;
  const bool msync = cause.kind == Cause::kMissingMsync;
  const std::string mapped = msync ? crash.recording->files()[cause.mapped].last_path : "";
  const std::vector<std::string> files =
      msync ? std::vector{AsCode(mapped)} : FilesToSync(crash, false);
  const std::string what = SomeInWords(files), before = story.CallInWords(story.last());
  std::vector<std::string> masked =
      msync ? std::vector{MaskedPath(mapped)} : FilesToSync(crash, true);
  std::ranges::sort(masked);
  finding->name = "missing-sync";
  finding->cause = Format("sync {} before {}", Join(masked), KindOfLastCall(crash));
  finding->steps = story.Steps(Format("sync {} here", what));
  std::string since;
  if (msync) {
    finding->crash += " The pages that were changed through a mapping were still only in memory.";
    finding->advice = Format("Sync {}, as with msync, before {}.", what, before);
  } else {
    const size_t lost =
        std::prev(std::ranges::lower_bound(crash.loss, crash.point - 1, {}, &LostPart::call))->call;
    const std::string after =
        Format("after {}, ", story.CallInWords(crash.recording->calls()[lost]));
    // A directory may need several syncs, so the headline names the call that this one must follow.
    if (crash.recording->calls()[lost].ChangesNames()) since = after;
    finding->advice = Format("Sync {} {}and before {}.", what, after, before);
    if (lost < crash.Restart().value_or(0)) {
      finding->cause += " after a kill";
      since = "after a kill, ";
      finding->advice = Format(
          "Let the recovery sync {} before {}, because it may find what a killed process has not "
          "synced.",
          what, before);
    }
  }
  finding->headline = Format("{} {} not synced {}before {}.", what,
                             files.size() > 1 ? "were" : "was", since, story.LastInWords());
}

std::string WentOnInWords(const CrashStory& story) {
  const bool line = story.last().kind == LoggedCall::kLine;
  return (line ? "" : "the program went on to ") + story.LastInWords();
}

void TellIgnoredError(const Crash& crash, size_t failed, const CrashStory& story,
                      CrashFinding* finding) {
  const std::vector<LoggedCall>& calls = crash.recording->calls();
  const std::string file = story.FileInWords(calls[failed]);
  bool repeated = false;
  for (size_t i = failed + 1; i < crash.point && !repeated; ++i) {
    if (calls[i].file == calls[failed].file && calls[i].kind == LoggedCall::kWrite) break;
    repeated = calls[i].file == calls[failed].file && calls[i].kind == LoggedCall::kSync;
  }
  const auto goes_on = [](const LoggedCall& call) { return call.kind != LoggedCall::kEvict; };
  if (std::none_of(calls.begin() + failed + 1, calls.begin() + crash.point, goes_on)) {
    finding->name = "torn-write";
    finding->cause = Format("stop at a failed {}", KindOfCall(*crash.recording, failed));
    finding->headline = Format("The check fails on what a failed sync of {} leaves.", file);
    finding->advice =
        "The program was right to stop. But the file can keep its new size, with zeros or older "
        "bytes in the unsaved pages. Let the recovery detect that, as with a checksum.";
    return;
  }
  const std::string then = WentOnInWords(story);
  finding->name = "ignored-sync-error";
  finding->cause = Format("go on after a failed {}", KindOfCall(*crash.recording, failed));
  finding->headline =
      repeated ? Format("A second sync of {} saved nothing of the failed one, but {}.", file, then)
               : Format("A sync of {} failed, but {}.", file, then);
  finding->advice =
      "Stop after a failed sync, or write its data again. Linux marks the pages clean, so no later "
      "sync saves them.";
}

std::string KindOfFailure(const Recording& recording, size_t failed) {
  return (IsRestOfWrite(recording, failed) ? "a short " : "a failed ") +
         KindOfCall(recording, failed);
}

void TellMishandledError(const Crash& crash, size_t failed, const CrashStory& story,
                         CrashFinding* finding) {
  const LoggedCall& call = crash.recording->calls()[failed];
  finding->name = "mishandled-error";
  finding->cause = Format("mishandle {}", KindOfFailure(*crash.recording, failed));
  finding->headline =
      Format("{}, and then {}.", story.FailureInWords(failed), WentOnInWords(story));
  finding->advice = call.kind == LoggedCall::kFailedSync
                        ? "What a failed sync was to save may be there all the same. So remove or "
                          "undo nothing that it may need."
                    : IsRestOfWrite(*crash.recording, failed)
                        ? "Look at how many bytes each write has taken. Write the rest, or stop."
                        : "Stop after a failed write, or repeat it, before anything relies on it.";
  finding->where = call.error == ENOSPC ? "A full disk or a quota is enough."
                                        : "One error of the disk is enough, on any file system.";
}

void TellUnsafeUpdate(const Cause& cause, const CrashStory& story, CrashFinding* finding) {
  const LoggedCall& last = story.last();
  const bool torn = cause.kind == Cause::kTornWrite || cause.kind == Cause::kShortWrite;
  finding->name = torn ? "torn-write" : "not-atomic";
  finding->cause = (torn ? "tear " : "crash after ") + KindOfLastCall(cause.crash);
  if (torn && last.ChangesNames()) {
    finding->headline = Format("The check fails if {} leaves both names.", story.CallInWords(last));
    finding->advice = "No sync would help. Let the recovery remove the old name.";
  } else if (torn) {
    finding->headline = Format("The check fails if a write to {} is torn.", AsCode(last.path));
    finding->advice = Format(
        "No sync would help, because a disk writes only {} bytes as a whole, and a file's size "
        "apart from its data. Let the recovery detect a torn write, as with a checksum, and cut it "
        "off before the next write. Or write a new file and rename it.",
        cause.crash.recording->sector());
  } else if (last.kind == LoggedCall::kLine) {
    finding->headline = Format("The data was not even written when {}.", story.LastInWords());
    finding->advice = "No sync would help. Write the data and sync it before you print that line.";
  } else {
    finding->headline = Format("An update is not atomic: the check fails if a crash follows {}.",
                               story.CallInWords(last));
    finding->advice =
        "No sync would help, because nothing was lost. Let the recovery finish or undo such an "
        "update, or write a new file and rename it.";
  }
  if (cause.kind != Cause::kShortWrite) return;
  finding->crash = AsSentence(story.FailureInWords(cause.crash.point)) + ".";
  finding->where = "A full disk or a quota is enough.";
}

void TellBadRecovery(const Crash& crash, const CrashStory& story, CrashFinding* finding) {
  const bool line = story.last().kind == LoggedCall::kLine;
  finding->name = "bad-recovery";
  finding->cause =
      line ? "commit after a recovery" : Format("{} after a recovery", KindOfLastCall(crash));
  finding->headline =
      line ? Format("After a recovery, a commit was lost although {}.", story.LastInWords())
           : Format("After a recovery, the check fails if a crash follows {}.",
                    story.CallInWords(story.last()));
  finding->advice = kAdviceOnRecovery;
}

std::string WhereItHappens(const Cause& cause, bool on_ext4) {
  bool by_kill = cause.kind == Cause::kNotAtomic || cause.kind == Cause::kBadRecovery;
  for (const Crash* crash = &cause.crash; crash != nullptr; crash = crash->earlier.get()) {
    by_kill = by_kill && crash->loss.empty() && !crash->Failure();
  }
  if (by_kill) return "A kill is enough, on any file system.";
  if (on_ext4) return "This can happen on ext4.";
  if (cause.crash.EndsWithinSector()) {
    return "On ext4, this needs an append that crosses the end of a page, as one in a longer run "
           "would.";
  }
  return "This cannot happen on ext4 with its usual options, but it can on a file system that "
         "keeps only what was synced.";
}

}  // namespace

CrashFinding DescribeCrash(const Crash& crash) {
  const CrashStory story(crash);
  return {.crash = story.Sentences(), .on_ext4 = crash.OnExt4(), .steps = story.Steps()};
}

CrashFinding DescribeCause(const Cause& cause) {
  const Crash& crash = cause.crash;
  const CrashStory story(crash);
  const size_t failed = crash.Failure().value_or(0);
  CrashFinding finding = DescribeCrash(crash);
  finding.where = WhereItHappens(cause, finding.on_ext4);
  switch (cause.kind) {
    case Cause::kMissingSync:
    case Cause::kMissingMsync: TellMissingSync(cause, story, &finding); break;
    case Cause::kIgnoredError: TellIgnoredError(crash, failed, story, &finding); break;
    case Cause::kMishandledError: TellMishandledError(crash, failed, story, &finding); break;
    case Cause::kBadRecovery: TellBadRecovery(crash, story, &finding); break;
    default: TellUnsafeUpdate(cause, story, &finding);
  }
  finding.headline = AsSentence(finding.headline);
  if (crash.LifeNow() == kLifeOfCheck) {
    finding.cause += " in the recovery";
    finding.headline = Format("The recovery does not survive a crash. {}", finding.headline);
  }
  return finding;
}

CrashFinding DescribeFailedStart(const Crash& end, const RecordedCommand& run) {
  CrashFinding finding = DescribeCrash(end);
  const CrashStory story(end);
  const std::optional<size_t> failed = end.Failure();
  finding.name = run.assertion.empty() ? kCommandFailed : kAssertionFailed;
  finding.check = run;
  finding.steps.back() = {CrashStep::kCrash, "--run fails"};
  finding.crash = end.earlier ? CrashStory(*end.earlier).Sentences() : "";
  if (failed) {
    finding.cause = Format("die at {}", KindOfFailure(*end.recording, *failed));
    finding.headline = Format("--run {} after {}.", run.Ending(), story.FailureInWords(*failed));
    finding.advice = "The program may stop at such an error, but with an exit code of its own.";
  } else if (end.earlier) {
    finding.cause = "fail in a further life";
    finding.headline = Format("--run {} in its life {}, on a state that the check accepts.",
                              run.Ending(), end.life);
    finding.advice = "Let the program start on whatever a crash leaves, and on its own results.";
  } else {
    finding.cause = "die without a fault";
    finding.headline = Format("--run {} without any fault, when it was repeated.", run.Ending());
  }
  return finding;
}

CrashFinding DescribeLostCommit(const Crash& line) {
  return DescribeCause({Cause::kBadRecovery, line});
}

}  // namespace cleave
