// See dumps.h.
#include "harness/controller/directory/dumps.h"

#include "harness/base/format.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

/// Whether the run with the failed call has claimed nothing else than the twin, so far as it came.
bool ClaimsTheSame(const Recording& run, size_t failure, const Recording& twin) {
  const std::string_view all = run.LinesAt(run.calls().size());
  const std::string_view usual = twin.LinesAt(twin.calls().size());
  return all == usual || (usual.starts_with(all) && all == run.LinesAt(failure));
}

/// The point of the twin at which it has printed these lines.
size_t PointOfTwin(const Recording& twin, std::string_view lines) {
  for (const size_t point : PointsOfLines(twin)) {
    if (twin.LinesAt(point).size() == lines.size()) return point;
  }
  return 0;
}

std::string QuotedPart(const std::string& dump, size_t difference) {
  constexpr size_t kBefore = 20, kLongest = 60;
  if (difference >= dump.size() && (dump.empty() || dump.back() == '\n')) return "nothing more";
  const size_t line = difference == 0 ? 0 : dump.rfind('\n', difference - 1) + 1;
  const size_t begin = std::max(line, difference - std::min(difference, kBefore));
  const std::string part = dump.substr(begin, dump.find('\n', difference) - begin);
  return Format("\"{}{}\"", begin > line ? "…" : "", Shorten(part, kLongest));
}

}  // namespace

std::vector<Crash> PromisedBy(const Crash& crash, const std::shared_ptr<const Recording>& twin,
                              const Recording& first_run) {
  if (crash.life == kLifeOfCheck) return PromisedBy(*crash.earlier, twin, first_run);
  const Recording& run = *crash.recording;
  const std::vector<LoggedCall>& calls = run.calls();
  const std::optional<size_t> failure = run.failure();
  if (failure && twin && ClaimsTheSame(run, *failure, *twin)) {
    return PromisedBy({twin, CrashRules::kKill, PointOfTwin(*twin, crash.Lines())}, twin,
                      first_run);
  }
  // After an error, a line of a new kind may only report it.
  std::set<std::string> usual;
  if (failure) {
    for (const size_t line : PointsOfLines(first_run))
      usual.insert(KindOfCall(first_run, line - 1));
  }
  const auto promises = [&](size_t call) {
    return calls[call].kind == LoggedCall::kLine &&
           (!failure || call < *failure || usual.contains(KindOfCall(run, call)));
  };
  size_t last = crash.point, next = crash.point;
  while (last > 0 && !promises(last - 1)) --last;
  while (next < calls.size() && !promises(next) && calls[next].kind != LoggedCall::kRestart) ++next;
  std::vector<Crash> kills = {crash.At(CrashRules::kKill, last), crash.At(CrashRules::kKill, next)};
  // A commit that a kill or an error has interrupted may be there as well.
  for (const std::optional<size_t> cut : {failure, run.restart()}) {
    if (cut && *cut >= last && *cut < next) kills.push_back(crash.At(CrashRules::kKill, *cut));
  }
  return kills;
}

std::string DifferenceOfDumps(const std::string& dump, const std::vector<std::string>& right) {
  const std::string shown = Redact(dump);
  std::string words, first;
  for (size_t i = 0; i < std::min<size_t>(right.size(), 2); ++i) {
    const std::string other = Redact(right[i]);
    const auto differs = std::ranges::mismatch(shown, other).in1;
    const size_t at = differs - shown.begin();
    const std::string found =
        Format("line {} of the dump has {}", std::count(shown.begin(), differs, '\n') + 1,
               QuotedPart(shown, at));
    const std::string difference = Format("{}, but it had {}", found, QuotedPart(other, at));
    if (i == 0) {
      words = Format("After the crash, {} when the program printed its last line.", difference);
    } else if (difference != first) {
      words += Format(" Nor is it the dump at the next printed line: {} then.", difference);
    }
    first = difference;
  }
  return words;
}

}  // namespace cleave
