// See cause_words.h.
#include "harness/controller/directory/cause_words.h"

#include <sys/stat.h>

#include <algorithm>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/controller/directory/workspace.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

constexpr const char* kVerbOfCall[] = {"create",          "link",   "remove", "rename", "exchange",
                                       "write",           "resize", "evict",  "change", "sync",
                                       "sync everything", "sync",   "print"};
static_assert(std::size(kVerbOfCall) == LoggedCall::kLine + 1);

std::string AsCode(const std::string& text) { return "`" + text + "`"; }

std::string FolderInWords(const std::string& path) {
  return path.empty() || path == "." ? "the data directory" : "the directory " + AsCode(path);
}

std::string BytesInWords(ByteRange range) {
  if (range.begin + 1 == range.end) return "byte " + std::to_string(range.begin);
  return "bytes " + std::to_string(range.begin) + " to " + std::to_string(range.end - 1);
}

/// At most three of them.
std::string SomeInWords(std::vector<std::string> parts) {
  constexpr size_t kMostNamed = 3;
  if (parts.size() > kMostNamed + 1) {
    const size_t more = parts.size() - kMostNamed;
    parts.resize(kMostNamed);
    parts.push_back(Grouped(more) + " more");
  }
  return JoinWithAnd(std::move(parts));
}

class CrashDescriber {
 public:
  explicit CrashDescriber(const Crash& crash)
      : crash_(crash), recording_(*crash.recording), calls_(recording_.calls()) {
    CrashPoint(recording_, crash.rules, crash.point).Leave(crash.loss, &all_lost_);
  }

  const LoggedCall& last() const { return calls_[crash_.point - 1]; }
  std::string Who() const { return crash_.earlier ? "the check" : "the program"; }

  std::string FileInWords(const LoggedCall& call) const {
    return IsFolder(call.file) ? FolderInWords(call.path) : AsCode(call.path);
  }

  /// "write log", and for a write its bytes.
  CrashStep StepOf(const LoggedCall& call) const {
    CrashStep step = {CrashStep::kCall, kVerbOfCall[call.kind] + (" " + call.path)};
    switch (call.kind) {
      case LoggedCall::kLine:
        return {CrashStep::kLine, Shorten(Redact(WithoutLastBlanks(call.bytes)), 80)};
      case LoggedCall::kCreate:
        return {step.kind, (IsFolder(call.file) ? "mkdir " : "create ") + call.new_path};
      case LoggedCall::kLink:
      case LoggedCall::kRename: return {step.kind, step.text + " to " + call.new_path};
      case LoggedCall::kExchange: return {step.kind, step.text + " and " + call.new_path};
      case LoggedCall::kWrite:
        step.note = BytesInWords(RangeOf(call)) + (call.mapped ? ", through a mapping" : "");
        return step;
      case LoggedCall::kResize:
        return {step.kind, "truncate " + call.path, "to " + CountOf(call.offset, "byte")};
      case LoggedCall::kEvict:
        return {step.kind, "close " + call.path, "its unsaved pages leave the cache"};
      case LoggedCall::kAttributes: return {step.kind, step.text, "its mode or attributes"};
      case LoggedCall::kSyncAll: return {step.kind, kVerbOfCall[call.kind]};
      case LoggedCall::kFailedSync: return {CrashStep::kFailed, step.text, "fails with EIO"};
      default: return {step.kind, step.text, IsFolder(call.file) ? "a directory" : ""};
    }
  }

  std::string CallInWords(const LoggedCall& call) const {
    const CrashStep step = StepOf(call);
    if (call.kind == LoggedCall::kLine) return "the line \"" + step.text + "\"";
    const bool placed = call.kind == LoggedCall::kWrite || call.kind == LoggedCall::kResize;
    return AsCode(step.text) + (placed ? " (" + step.note + ")" : "");
  }

  /// What follows "before" in a headline.
  std::string LastInWords() const {
    if (last().kind != LoggedCall::kLine) return CallInWords(last());
    return Who() + " printed \"" + StepOf(last()).text + "\"";
  }

  /// The files and folders whose sync would save the lost calls before the last one. With `masked`,
  /// those with the same MaskedPath are listed once.
  std::vector<std::string> ToSync(bool masked) const {
    std::vector<std::string> all;
    for (const LostPart& part : crash_.loss) {
      if (part.call + 1 == crash_.point) continue;
      const LoggedCall& call = calls_[part.call];
      std::string path = masked ? recording_.files()[call.file].last_path : call.path;
      if (call.ChangesNames()) {
        path =
            std::filesystem::path(call.new_path.empty() ? call.path : call.new_path).parent_path();
      }
      if (masked) path = MaskedPath(path + (call.ChangesNames() ? "/" : ""));
      if (!masked) path = call.ChangesNames() ? FolderInWords(path) : AsCode(path);
      if (!std::ranges::contains(all, path)) all.push_back(path);
    }
    return all;
  }

  /// The last lost call that a sync could have saved.
  const LoggedCall& LastToSync() const {
    const auto before =
        std::ranges::lower_bound(crash_.loss, crash_.point - 1, {}, &LostPart::call);
    return calls_[std::prev(before)->call];
  }

  std::string Story() const {
    std::string story;
    if (crash_.earlier) {
      story = CrashDescriber(*crash_.earlier).Story() + " The check then began to recover. ";
    }
    const std::optional<size_t> failed = recording_.failed_sync();
    if (failed && *failed < crash_.point) {
      story += "A sync of " + FileInWords(calls_[*failed]) + " failed with EIO. ";
    }
    const bool torn = !crash_.loss.empty() && crash_.loss.back().call + 1 == crash_.point &&
                      !crash_.loss.back().IsWhole();
    story += crash_.rules == CrashRules::kKill ? "A kill came " : "Power was lost ";
    story += (torn ? "during " : "after ") + CallInWords(last());
    std::vector<std::string> lost;
    for (const LostPart& part : crash_.loss) {
      const bool is_last = part.call + 1 == crash_.point;
      const std::string call = is_last ? "that call" : CallInWords(calls_[part.call]);
      lost.push_back(part.IsWhole() ? call : LostBytes(part) + " of " + call);
    }
    return story + (lost.empty() ? "." : ", and with it " + SomeInWords(lost) + ".");
  }

  /// `fix` stands before the last call.
  std::vector<CrashStep> Steps(const std::string& fix) const {
    constexpr size_t kBefore = 9, kAfter = 2, kMostLost = 12;
    std::vector<CrashStep> steps;
    if (crash_.earlier) steps = CrashDescriber(*crash_.earlier).Steps("");
    std::erase_if(steps, [](const CrashStep& step) { return step.kind == CrashStep::kLater; });
    steps.push_back({CrashStep::kStart, crash_.earlier ? "--check starts" : "--run starts"});
    std::set<size_t> shown;
    const auto show = [&](size_t from, size_t to) {
      for (; from < std::min(to, crash_.point); ++from) shown.insert(from);
    };
    show(crash_.point - std::min(crash_.point, kBefore), crash_.point);
    for (size_t i = 0; i < std::min(crash_.loss.size(), kMostLost); ++i) {
      show(crash_.loss[i].call, crash_.loss[i].call + 1);
    }
    if (const auto failed = recording_.failed_sync()) show(*failed - (*failed > 0), *failed + 2);
    size_t next = 0;
    for (const size_t call : shown) {
      if (call == next + 1) steps.push_back(StepAtCrash(next++));
      if (call > next) steps.push_back({CrashStep::kSkipped, Grouped(call - next) + " more steps"});
      if (call + 1 == crash_.point && !fix.empty()) steps.push_back({CrashStep::kFix, fix});
      steps.push_back(StepAtCrash(call));
      next = call + 1;
    }
    steps.push_back({CrashStep::kCrash, crash_.rules == CrashRules::kKill ? "kill" : "power loss"});
    for (; next < std::min(calls_.size(), crash_.point + kAfter); ++next) {
      CrashStep later = StepOf(calls_[next]);
      if (later.kind != CrashStep::kCall) break;
      steps.push_back({CrashStep::kLater, later.text, later.note});
    }
    return steps;
  }

 private:
  static ByteRange RangeOf(const LoggedCall& write) {
    return {write.offset, write.offset + std::ssize(write.bytes)};
  }

  bool IsFolder(FileId file) const {
    return file != kNoFile && S_ISDIR(recording_.files()[file].attributes.front().second.mode);
  }

  std::string LostBytes(const LostPart& part) const {
    const ByteRange write = RangeOf(calls_[part.call]);
    return BytesInWords(
        {std::max(write.begin, part.bytes.begin), std::min(write.end, part.bytes.end)});
  }

  CrashStep StepAtCrash(size_t place) const {
    const LoggedCall& call = calls_[place];
    CrashStep step = StepOf(call);
    const auto lost = std::ranges::find(all_lost_, place, &LostPart::call);
    const auto failed = [&](const Recording::Change& change) {
      return change.call == place && change.failed_at <= crash_.point;
    };
    std::string fate;
    if (lost != all_lost_.end()) {
      fate = lost->IsWhole() ? "lost" : "lost: " + LostBytes(*lost);
    } else if (call.kind == LoggedCall::kWrite &&
               std::ranges::any_of(recording_.files()[call.file].changes, failed)) {
      fate = "the failed sync has not saved it";
    }
    if (fate.empty()) return step;
    return {CrashStep::kLost, step.text, step.note + (step.note.empty() ? "" : "; ") + fate};
  }

  const Crash& crash_;
  const Recording& recording_;
  const std::vector<LoggedCall>& calls_;
  Loss all_lost_;
};

/// Returns the words for the sync in the picture.
std::string TellMissingSync(const Cause& cause, const CrashDescriber& describer,
                            CrashFinding* finding) {
  const Recording& recording = *cause.crash.recording;
  const bool msync = cause.kind == Cause::kMissingMsync;
  const std::string mapped = msync ? recording.files()[cause.mapped].last_path : "";
  const std::vector<std::string> files =
      msync ? std::vector{AsCode(mapped)} : describer.ToSync(false);
  const std::string what = SomeInWords(files), before = describer.CallInWords(describer.last());
  std::vector<std::string> masked =
      msync ? std::vector{MaskedPath(mapped)} : describer.ToSync(true);
  std::ranges::sort(masked);
  const bool line = describer.last().kind == LoggedCall::kLine;
  finding->name = "missing-sync";
  finding->cause = "sync " + Join(masked) + " before " +
                   (line ? "a line" : KindOfCall(recording, cause.crash.point - 1));
  // A directory may need several syncs, so the headline names the call that this one must follow.
  const bool names = !msync && describer.LastToSync().ChangesNames();
  const std::string since =
      names ? "after " + describer.CallInWords(describer.LastToSync()) + ", " : "";
  finding->headline = what + (files.size() > 1 ? " were" : " was") + " not synced " + since +
                      "before " + describer.LastInWords() + ".";
  if (msync) {
    finding->crash += " The pages that were changed through a mapping were still only in memory.";
    finding->advice = "Sync " + what + ", as with msync, before " + before + ".";
  } else {
    finding->advice = "Sync " + what + " after " + describer.CallInWords(describer.LastToSync()) +
                      ", and before " + before + ".";
  }
  return "sync " + what + " here";
}

void TellIgnoredError(const Crash& crash, const CrashDescriber& describer, CrashFinding* finding) {
  const std::vector<LoggedCall>& calls = crash.recording->calls();
  const size_t failed = *crash.recording->failed_sync();
  const std::string file = describer.FileInWords(calls[failed]);
  bool repeated = false;
  for (size_t i = failed + 1; i < crash.point && !repeated; ++i) {
    if (calls[i].file == calls[failed].file && calls[i].kind == LoggedCall::kWrite) break;
    repeated = calls[i].file == calls[failed].file && calls[i].kind == LoggedCall::kSync;
  }
  const auto goes_on = [](const LoggedCall& call) { return call.kind != LoggedCall::kEvict; };
  if (std::none_of(calls.begin() + failed + 1, calls.begin() + crash.point, goes_on)) {
    finding->name = "torn-write";
    finding->cause = "stop at a failed " + KindOfCall(*crash.recording, failed);
    finding->headline = "The check fails on what a failed sync of " + file + " leaves.";
    finding->advice =
        "The program was right to stop. But the file can keep its new size, with zeros or older "
        "bytes in the unsaved pages. Let the recovery detect that, as with a checksum.";
    return;
  }
  finding->name = "ignored-sync-error";
  finding->cause = "go on after a failed " + KindOfCall(*crash.recording, failed);
  const std::string then = describer.last().kind == LoggedCall::kLine
                               ? describer.LastInWords()
                               : "the program went on to " + describer.LastInWords();
  finding->headline =
      repeated ? "A second sync of " + file + " saved nothing of the failed one, but " + then + "."
               : "A sync of " + file + " failed, but " + then + ".";
  finding->advice =
      "Stop after a failed sync, or write its data again. Linux marks the pages clean, so no later "
      "sync saves them.";
}

void TellUnsafeUpdate(const Cause& cause, const CrashDescriber& describer, CrashFinding* finding) {
  const LoggedCall& last = describer.last();
  const std::string call = describer.CallInWords(last);
  const bool line = last.kind == LoggedCall::kLine, torn = cause.kind == Cause::kTornWrite;
  finding->name = torn ? "torn-write" : "not-atomic";
  finding->cause = (torn ? "tear " : "crash after ") +
                   (line ? "a line" : KindOfCall(*cause.crash.recording, cause.crash.point - 1));
  if (torn) {
    finding->headline = "The check fails if a write to " + AsCode(last.path) + " is torn.";
    finding->advice =
        "No sync would help, because a disk writes only 512 bytes as a whole. Let the recovery "
        "detect a torn write, as with a checksum, and cut it off before the next write. Or write a "
        "new file and rename it.";
  } else if (line) {
    finding->headline = "The data was not even written when " + describer.LastInWords() + ".";
    finding->advice = "No sync would help. Write the data and sync it before you print that line.";
  } else {
    finding->headline = "An update is not atomic: the check fails if a crash follows " + call + ".";
    finding->advice =
        "No sync would help, because nothing was lost. Let the recovery finish or undo such an "
        "update, or write a new file and rename it.";
  }
}

}  // namespace

std::string KindOfCall(const Recording& recording, size_t place) {
  const LoggedCall& call = recording.calls()[place];
  const std::string verb = kVerbOfCall[call.kind];
  if (call.file != kNoFile) return verb + " " + MaskedPath(recording.files()[call.file].last_path);
  // Only the line's first word counts, because the rest may be a value that varies.
  const auto letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  return verb + " " + std::string(call.bytes.begin(), std::ranges::find_if_not(call.bytes, letter));
}

CrashFinding DescribeCrash(const Crash& crash) {
  const CrashDescriber describer(crash);
  return {.crash = describer.Story(), .on_ext4 = crash.OnExt4(), .steps = describer.Steps("")};
}

CrashFinding DescribeCause(const Cause& cause) {
  const CrashDescriber describer(cause.crash);
  CrashFinding finding = DescribeCrash(cause.crash);
  if (cause.kind == Cause::kMissingSync || cause.kind == Cause::kMissingMsync) {
    finding.steps = describer.Steps(TellMissingSync(cause, describer, &finding));
  } else if (cause.kind == Cause::kIgnoredError) {
    TellIgnoredError(cause.crash, describer, &finding);
  } else {
    TellUnsafeUpdate(cause, describer, &finding);
  }
  const Crash* const earlier = cause.crash.earlier.get();
  if (earlier != nullptr) {
    finding.cause += " in the recovery";
    finding.headline = "The recovery does not survive a crash. " +
                       Uppercase(finding.headline.substr(0, 1)) + finding.headline.substr(1);
  }
  finding.headline = Uppercase(finding.headline.substr(0, 1)) + finding.headline.substr(1);
  const bool by_kill =
      cause.kind == Cause::kNotAtomic && (earlier == nullptr || earlier->loss.empty());
  finding.where = by_kill           ? "A kill is enough, on any file system."
                  : finding.on_ext4 ? "This can happen on ext4."
                                    : "This cannot happen on ext4 with its usual options, but it "
                                      "can on a file system that keeps only what was synced.";
  if (finding.on_ext4 && cause.crash.EndsWithinPage()) {
    finding.where = "This can happen on ext4 if the append crosses the end of a page.";
  }
  return finding;
}

}  // namespace cleave
