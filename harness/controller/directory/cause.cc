// See cause.h.
#include "harness/controller/directory/cause.h"

#include <algorithm>

namespace cleave {
namespace {

class CauseFinder {
 public:
  CauseFinder(Crash crash, const StateFails& fails)
      : crash_(std::move(crash)), calls_(crash_.recording->calls()), fails_(fails) {}

  Cause Find() {
    for (size_t before = 0; std::exchange(before, crash_.point) != crash_.point;) {
      GiveCallsBack();
      MoveBack();
    }
    if (!crash_.loss.empty()) PreferNoLoss();
    if (FollowsFailedSync()) return {Cause::kIgnoredError, crash_};
    if (crash_.loss.empty()) return WithoutLoss();
    const bool only_last = crash_.loss.front().call + 1 == crash_.point;
    return {only_last ? Cause::kTornWrite : Cause::kMissingSync, crash_};
  }

 private:
  bool Fails(size_t point, const Loss& loss) const {
    const Crash other = {crash_.recording, crash_.rules, point, loss, crash_.earlier};
    return fails_(other.State(), other.Lines());
  }

  /// The oldest first, because a lost name or size takes the later ones along.
  void GiveCallsBack() {
    const CrashPoint point(*crash_.recording, crash_.rules, crash_.point);
    Loss& loss = crash_.loss;
    point.Leave(Loss(loss), &loss);
    const auto takes = [&](Loss other) {
      if (!fails_(point.Leave(other), crash_.Lines())) return false;
      loss = std::move(other);
      return true;
    };
    for (size_t needed = 0, step = loss.size(); needed < loss.size();) {
      step = std::min(step, loss.size() - needed);
      Loss fewer = loss;
      fewer.erase(fewer.begin() + needed, fewer.begin() + needed + step);
      if (takes(std::move(fewer))) continue;
      if ((step /= 2) > 0) continue;
      step = loss.size();
      // A call is only blamed for being torn if its whole loss would do no harm.
      Loss whole = loss;
      whole[needed].bytes = {};
      if (!loss[needed++].IsWhole()) takes(std::move(whole));
    }
  }

  /// Moves the crash back in time, until the check would pass one point earlier.
  void MoveBack() {
    // Losing the last call gives the same state as crashing before it.
    for (Loss& loss = crash_.loss; crash_.point > 1 && !loss.empty(); loss.pop_back()) {
      if (!loss.back().IsWhole() || loss.back().call + 1 != crash_.point) break;
      --crash_.point;
    }
    size_t passes = crash_.loss.empty() ? 0 : crash_.loss.back().call;
    for (size_t step = 1; crash_.point - passes > 1; step *= 2) {
      step = std::min(step, (crash_.point - passes) / 2);
      const size_t earlier = crash_.point - step;
      (Fails(earlier, crash_.loss) ? crash_.point : passes) = earlier;
    }
  }

  /// Prefers a nearby crash that fails with nothing lost, because then no sync can be the fix.
  void PreferNoLoss() {
    constexpr size_t kMostPoints = 32;
    const size_t first =
        std::max(std::max<size_t>(crash_.loss.front().call, 1) + kMostPoints, crash_.point);
    for (size_t point = first - kMostPoints; point <= calls_.size(); ++point) {
      if (Fails(point, {})) {
        crash_.point = point;
        crash_.loss = {};
        return MoveBack();
      }
      const bool goes_on = point < calls_.size() && calls_[point].ChangesData();
      if (point >= crash_.point + (goes_on ? kMostPoints : 0)) return;
    }
  }

  bool FollowsFailedSync() const {
    const std::optional<size_t> failed = crash_.recording->failed_sync();
    if (!failed || *failed >= crash_.point) return false;
    if (!crash_.loss.empty() && crash_.loss.front().call < *failed) return true;
    const auto evicts = [](const LoggedCall& call) { return call.kind == LoggedCall::kEvict; };
    if (!crash_.loss.empty()) return false;
    if (std::any_of(calls_.begin(), calls_.begin() + crash_.point, evicts)) return true;
    return !fails_(CacheAt(crash_.point), crash_.Lines());
  }

  FileTree CacheAt(size_t point) const {
    return CrashPoint(*crash_.recording, CrashRules::kKill, point).Leave({});
  }

  /// The point after the mapped pages that the kernel writes together with this one.
  size_t EndOfWriteback(size_t call) const {
    const FileId file = calls_[call].file;
    while (call < calls_.size() && calls_[call].mapped && calls_[call].file == file) ++call;
    return call;
  }

  /// The kernel writes a mapped page long after the program has changed it, so the true order of
  /// the last call and the next mapped pages is unknown. If the check fails in both orders, it
  /// fails in the true one.
  Cause WithoutLoss() {
    const size_t last = crash_.point - 1;
    const CrashPoint now(*crash_.recording, crash_.rules, crash_.point);
    std::set<FileId> tried;
    for (size_t call = crash_.point; call < calls_.size(); ++call) {
      const FileId file = calls_[call].file;
      if (!calls_[call].mapped || !tried.insert(file).second) continue;
      const size_t end = EndOfWriteback(call);
      if (fails_(now.WithLaterBytes(file, end), crash_.Lines())) continue;
      const CrashPoint after(*crash_.recording, std::max(crash_.rules, CrashRules::kExt4), end);
      if (std::ranges::binary_search(after.pending(), last) &&
          fails_(after.Leave({{last}}), crash_.Lines())) {
        break;
      }
      return {Cause::kMissingMsync, crash_, file};
    }
    return {Cause::kNotAtomic, crash_};
  }

  Crash crash_;
  const std::vector<LoggedCall>& calls_;
  const StateFails& fails_;
};

}  // namespace

bool Crash::OnExt4() const {
  if (earlier && !earlier->OnExt4()) return false;
  return rules != CrashRules::kStrict ||
         CrashPoint(*recording, CrashRules::kExt4, point).Leave(loss)->Hash() == State()->Hash();
}

bool Crash::EndsWithinPage() const {
  const CrashPoint there(*recording, rules, point);
  return std::ranges::any_of(loss, [&](const LostPart& part) {
    const off_t end = part.bytes.begin;
    return end % kDiskPage != 0 && end > there.SizeBefore(part.call);
  });
}

Cause FindCause(Crash crash, const StateFails& fails) {
  return CauseFinder(std::move(crash), fails).Find();
}

}  // namespace cleave
