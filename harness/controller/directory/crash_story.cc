// See crash_story.h.
#include "harness/controller/directory/crash_story.h"

#include <sys/stat.h>

#include <cstring>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

std::string BytesInWords(ByteRange range) {
  if (range.begin + 1 == range.end) return Format("byte {}", range.begin);
  return Format("bytes {} to {}", range.begin, range.end - 1);
}

ByteRange RangeOfWrite(const LoggedCall& write) {
  return {write.offset, write.offset + write.length};
}

CrashStep StartOfLife(size_t life) {
  return {CrashStep::kStart, life == kLifeOfCheck ? "the check starts"
                             : life == 1          ? "--run starts"
                                                  : Format("--run starts its life {}", life)};
}

std::string LifeInWords(size_t life) {
  if (life == kLifeOfCheck) return "The check then began to recover. ";
  return Format("The program then began its life {}. ", life);
}

}  // namespace

std::string AsCode(const std::string& text) { return Format("`{}`", text); }

std::string FolderInWords(const std::string& path) {
  return path.empty() || path == "." ? "the data directory"
                                     : Format("the directory {}", AsCode(path));
}

std::string SomeInWords(std::vector<std::string> parts) {
  constexpr size_t kMostNamed = 3;
  if (parts.size() > kMostNamed + 1) {
    const size_t more = parts.size() - kMostNamed;
    parts.resize(kMostNamed);
    parts.push_back(Format("{} more", Grouped(more)));
  }
  return JoinWithAnd(std::move(parts));
}

CrashStory::CrashStory(const Crash& crash)
    : crash_(crash), recording_(*crash.recording), calls_(recording_.calls()) {
  CrashPoint(recording_, crash.rules, crash.point).Leave(crash.loss, &all_lost_);
}

bool CrashStory::IsFolder(FileId file) const {
  return file != kNoFile && S_ISDIR(recording_.files()[file].attributes.front().second.mode);
}

std::string CrashStory::FileInWords(const LoggedCall& call) const {
  return IsFolder(call.file) ? FolderInWords(call.path) : AsCode(call.path);
}

CrashStep CrashStory::StepOf(const LoggedCall& call) const {
  CrashStep step = {CrashStep::kCall, Format("{} {}", VerbOfCall(call), call.path)};
  switch (call.kind) {
    case LoggedCall::kLine:
      return {CrashStep::kLine, Shorten(Redact(WithoutLastBlanks(call.bytes)), 80)};
    case LoggedCall::kCreate:
      return {step.kind, (IsFolder(call.file) ? "mkdir " : "create ") + call.new_path};
    case LoggedCall::kLink:
    case LoggedCall::kRename: return {step.kind, Format("{} to {}", step.text, call.new_path)};
    case LoggedCall::kExchange: return {step.kind, Format("{} and {}", step.text, call.new_path)};
    case LoggedCall::kWrite:
      if (call.hole) step.text = Format("punch {}", call.path);
      step.note = BytesInWords(RangeOfWrite(call)) + (call.mapped ? ", through a mapping" : "");
      return step;
    case LoggedCall::kResize:
      return {step.kind, Format("truncate {}", call.path),
              Format("to {}", CountOf(call.offset, "byte"))};
    case LoggedCall::kEvict:
      return {step.kind, Format("close {}", call.path), "its unsaved pages leave the cache"};
    case LoggedCall::kAttributes: return {step.kind, step.text, "its mode or attributes"};
    case LoggedCall::kSyncAll: return {step.kind, VerbOfCall(call)};
    case LoggedCall::kFailedSync: return {CrashStep::kFailed, step.text, "fails with EIO"};
    case LoggedCall::kRefused:
      return {CrashStep::kFailed,
              IsFolder(call.file) ? Format("create in {}", call.path) : step.text,
              IsRestOfWrite(recording_, &call - calls_.data())
                  ? "is short: it takes none of its further bytes"
                  : Format("fails with {}", strerrorname_np(call.error))};
    case LoggedCall::kRestart: return StartOfLife(call.offset);
    default: return {step.kind, step.text, IsFolder(call.file) ? "a directory" : ""};
  }
}

std::string CrashStory::CallInWords(const LoggedCall& call) const {
  const CrashStep step = StepOf(call);
  if (call.kind == LoggedCall::kLine) return Format("the line \"{}\"", step.text);
  if (call.kind == LoggedCall::kRestart) return "the restart";
  const bool placed = call.kind == LoggedCall::kWrite || call.kind == LoggedCall::kResize;
  return AsCode(step.text) + (placed ? Format(" ({})", step.note) : "");
}

std::string CrashStory::LastInWords() const {
  if (last().kind != LoggedCall::kLine) return CallInWords(last());
  return Format("the program printed \"{}\"", StepOf(last()).text);
}

std::string CrashStory::FailureInWords(size_t place) const {
  const LoggedCall& call = calls_[place];
  const std::string file = FileInWords(call);
  if (call.kind == LoggedCall::kFailedSync) return Format("a sync of {} failed with EIO", file);
  if (IsRestOfWrite(recording_, place)) {
    return Format("a write to {} took only its first {}", file,
                  CountOf(calls_[place - 1].length, "byte"));
  }
  const std::string what = IsFolder(call.file) ? "a new name in "
                           : call.length > 0   ? "a write to "
                                               : "an allocation for ";
  return Format("{}{} failed with {}", what, file, strerrorname_np(call.error));
}

std::string CrashStory::LostBytes(const LostPart& part) const {
  const ByteRange write = RangeOfWrite(calls_[part.call]);
  return BytesInWords(
      {std::max(write.begin, part.bytes.begin), std::min(write.end, part.bytes.end)});
}

bool CrashStory::LosesPower() const {
  const std::optional<size_t> failure = crash_.Failure();
  return !crash_.loss.empty() || (failure && calls_[*failure].kind == LoggedCall::kFailedSync &&
                                  !IsFolder(calls_[*failure].file));
}

std::string CrashStory::Sentences() const {
  std::string story;
  if (crash_.earlier)
    story = Format("{} {}", CrashStory(*crash_.earlier).Sentences(), LifeInWords(crash_.life));
  if (const std::optional<size_t> failure = crash_.Failure()) {
    story += Format("A{}. ", FailureInWords(*failure).substr(1));
  }
  if (const std::optional<size_t> restart = crash_.Restart()) {
    story += Format("The program was killed{}, and the kernel kept what was not synced. {}",
                    *restart > 0 ? Format(" after {}", CallInWords(calls_[*restart - 1])) : "",
                    LifeInWords(crash_.LifeNow()));
  }
  if (crash_.point == 0) return story;
  const bool torn = !crash_.loss.empty() && crash_.loss.back().call + 1 == crash_.point;
  story += crash_.rules == CrashRules::kKill ? "A kill came "
           : LosesPower()                    ? "Power was lost "
                                             : "A crash that lost nothing came ";
  story += (torn ? "during " : "after ") + CallInWords(last());
  std::vector<std::string> lost;
  for (const LostPart& part : crash_.loss) {
    const bool is_last = part.call + 1 == crash_.point;
    const std::string call = is_last ? "that call" : CallInWords(calls_[part.call]);
    lost.push_back(
        LosesOnlyOldName(crash_, part) ? Format("the removal of the old name by {}", call)
        : !part.IsWhole()              ? Format("{} of {}", LostBytes(part), call)
        : part.zeros
            ? (calls_[part.call].kind == LoggedCall::kWrite ? "the data of " : "the size of ") +
                  call
            : call);
  }
  story += lost.empty() ? "." : Format(", and with it {}.", SomeInWords(lost));
  if (std::ranges::none_of(crash_.loss, &LostPart::zeros)) return story;
  return Format("{} A file's size and its data reach the disk apart, so it had zeros there.",
                story);
}

CrashStep CrashStory::StepAtCrash(size_t place) const {
  const LoggedCall& call = calls_[place];
  CrashStep step = StepOf(call);
  const std::span<const LostPart> lost = PartsOf(all_lost_, place);
  const auto failed = [&](const Recording::Change& change) {
    return change.call == place && change.failed_at <= crash_.point;
  };
  std::string fate;
  if (!lost.empty() && LosesOnlyOldName(crash_, lost[0])) {
    fate = "the old name stays too";
  } else if (!lost.empty()) {
    fate = lost[0].zeros ? "lost, and zeros remain" : "lost";
    if (!lost[0].IsWhole()) fate += ": " + LostBytes(lost[0]);
  } else if (call.kind == LoggedCall::kWrite && crash_.rules != CrashRules::kKill &&
             std::ranges::any_of(recording_.files()[call.file].changes, failed)) {
    fate = "the failed sync has not saved it";
  }
  if (fate.empty()) return step;
  return {CrashStep::kLost, step.text, step.note + (step.note.empty() ? "" : "; ") + fate};
}

std::vector<CrashStep> CrashStory::Steps(const std::string& fix) const {
  constexpr size_t kBefore = 9, kAfter = 2, kMostLost = 12;
  std::vector<CrashStep> steps;
  if (crash_.earlier) steps = CrashStory(*crash_.earlier).Steps();
  std::erase_if(steps, [](const CrashStep& step) { return step.kind == CrashStep::kLater; });
  steps.push_back(StartOfLife(crash_.life));
  std::set<size_t> shown;
  const auto show = [&](size_t from, size_t to) {
    for (; from < std::min(to, crash_.point); ++from) shown.insert(from);
  };
  show(crash_.point - std::min(crash_.point, kBefore), crash_.point);
  for (size_t i = 0; i < std::min(crash_.loss.size(), kMostLost); ++i) {
    show(crash_.loss[i].call, crash_.loss[i].call + 1);
  }
  for (const std::optional<size_t> call : {crash_.Failure(), crash_.Restart()}) {
    if (call) show(*call - (*call > 0 ? 1 : 0), *call + 2);
  }
  size_t next = 0;
  for (const size_t call : shown) {
    if (call == next + 1) steps.push_back(StepAtCrash(next++));
    if (call > next)
      steps.push_back({CrashStep::kSkipped, Format("{} more steps", Grouped(call - next))});
    if (call + 1 == crash_.point && !fix.empty()) steps.push_back({CrashStep::kFix, fix});
    if (calls_[call].kind == LoggedCall::kRestart) steps.push_back({CrashStep::kCrash, "kill"});
    steps.push_back(StepAtCrash(call));
    next = call + 1;
  }
  if (IsRestOfWrite(recording_, next)) steps.push_back(StepOf(calls_[next++]));
  steps.push_back({CrashStep::kCrash, crash_.rules == CrashRules::kKill ? "kill"
                                      : LosesPower()                    ? "power loss"
                                                                        : "crash"});
  for (; next < std::min(calls_.size(), crash_.point + kAfter); ++next) {
    const CrashStep later = StepOf(calls_[next]);
    if (later.kind != CrashStep::kCall) break;
    steps.push_back({CrashStep::kLater, later.text, later.note});
  }
  return steps;
}

}  // namespace cleave
