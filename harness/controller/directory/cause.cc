// See cause.h.
#include "harness/controller/directory/cause.h"

#include "harness/cluster/states/losses.h"
#include "harness/controller/directory/call_kinds.h"

namespace cleave {
namespace {

class CauseFinder {
 public:
  CauseFinder(Crash crash, const std::shared_ptr<const Recording>& first_run,
              const StateFails& fails)
      : crash_(std::move(crash)),
        recording_(*crash_.recording),
        calls_(recording_.calls()),
        first_run_(first_run),
        fails_(fails) {}

  Cause Find() {
    Reduce();
    if (crash_.rules == CrashRules::kStrict && PreferExt4()) Reduce();
    if (!crash_.loss.empty()) PreferNoLoss();
    if (const std::optional<Crash> plain = PlainerCrash()) {
      return FindCause(*plain, first_run_, fails_);
    }
    if (const std::optional<Cause::Kind> kind = KindOfError()) return {*kind, crash_};
    if (crash_.loss.empty()) return WithoutLoss();
    const bool only_last = crash_.loss.front().call + 1 == crash_.point;
    return {only_last ? Cause::kTornWrite : Cause::kMissingSync, crash_};
  }

 private:
  bool Fails(const Crash& crash, const FileTree& state) {
    const std::optional<bool> fails = fails_(crash, state);
    over_ = !fails;
    return fails == true;
  }
  bool Fails(const Crash& crash) { return !over_ && Fails(crash, crash.State()); }

  void Reduce() {
    for (size_t before = 0; std::exchange(before, crash_.point) != crash_.point;) {
      GiveCallsBack();
      MoveBack();
    }
  }

  /// The oldest first, because a lost name or size takes the later ones along.
  void GiveCallsBack() {
    const CrashPoint point(recording_, crash_.rules, crash_.point);
    Loss& loss = crash_.loss;
    point.Leave(Loss(loss), &loss);
    const auto takes = [&](Loss other) {
      if (!Fails(crash_, point.Leave(other))) return false;
      loss = std::move(other);
      return true;
    };
    for (size_t needed = 0, step = loss.size(); needed < loss.size() && !over_;) {
      step = std::min(step, loss.size() - needed);
      Loss fewer = loss;
      fewer.erase(fewer.begin() + needed, fewer.begin() + needed + step);
      if (takes(std::move(fewer))) continue;
      if ((step /= 2) > 0) continue;
      step = loss.size();
      // A call is only blamed for being torn if its whole loss would do no harm.
      Loss whole = loss;
      whole[needed] = {loss[needed].call};
      if (!loss[needed].IsWhole() || loss[needed].zeros) takes(std::move(whole));
      ++needed;
    }
  }

  /// Moves the crash back in time, until the check would pass one point earlier.
  void MoveBack() {
    // Losing the last call gives the same state as crashing before it.
    for (Loss& loss = crash_.loss; crash_.point > 1 && !loss.empty(); loss.pop_back()) {
      const LostPart& last = loss.back();
      if (!last.IsWhole() || last.zeros || last.call + 1 != crash_.point) break;
      --crash_.point;
    }
    size_t passes = crash_.loss.empty() ? 0 : crash_.loss.back().call;
    for (size_t step = 1; crash_.point - passes > 1; step *= 2) {
      step = std::min(step, (crash_.point - passes) / 2);
      const size_t earlier = crash_.point - step;
      (Fails(crash_.At(crash_.rules, earlier, crash_.loss)) ? crash_.point : passes) = earlier;
    }
  }

  /// The same calls may also do harm as far as ext4 can lose them.
  bool PreferExt4() {
    const CrashPoint ext4(recording_, CrashRules::kExt4, crash_.point);
    Crash milder = crash_.At(CrashRules::kExt4, crash_.point, crash_.loss);
    std::erase_if(milder.loss, [&](const LostPart& part) {
      return !std::ranges::binary_search(ext4.pending(), part.call);
    });
    const auto torn = [](const LostPart& part) { return !part.IsWhole(); };
    if (std::ranges::any_of(milder.loss, torn) && !crash_.OnExt4()) return false;
    if (!Fails(milder)) return false;
    crash_ = std::move(milder);
    return true;
  }

  /// Prefers a nearby crash that fails with nothing lost, because then no sync can be the fix.
  void PreferNoLoss() {
    constexpr size_t kMostPoints = 32;
    size_t first =
        std::max(std::max<size_t>(crash_.loss.front().call, 1) + kMostPoints, crash_.point);
    // The same loss has passed before this line, so an earlier failure has another cause.
    if (calls_[crash_.point - 1].kind == LoggedCall::kLine) first = crash_.point + kMostPoints;
    // What follows a failed call has another cause.
    const size_t last =
        crash_.Failure() ? calls_.size() : recording_.failure().value_or(calls_.size());
    for (size_t point = first - kMostPoints; point <= last; ++point) {
      if (Fails(crash_.At(crash_.rules, point))) {
        crash_.point = point;
        crash_.loss = {};
        return MoveBack();
      }
      const bool goes_on = point < calls_.size() && calls_[point].ChangesData();
      if (point >= crash_.point + (goes_on ? kMostPoints : 0)) return;
    }
  }

  /// A crash that fails in a like way without the failed call, or without the earlier life.
  std::optional<Crash> PlainerCrash() {
    const std::optional<size_t> failure = crash_.Failure();
    const auto goes_on = [](const LoggedCall& call) {
      return call.ChangesData() || call.kind == LoggedCall::kLine;
    };
    std::optional<Crash> plain;
    if (failure && *failure > 0 &&
        std::none_of(calls_.begin() + *failure, calls_.begin() + crash_.point, goes_on)) {
      EachWholeLoss(CrashPoint(recording_, crash_.rules, *failure), [&](const Loss& loss) {
        const Crash before = crash_.At(crash_.rules, *failure, loss);
        if (Fails(before)) plain = before;
        return !plain;
      });
    }
    if (plain || !crash_.loss.empty() || (!failure && crash_.LifeNow() <= 1)) return plain;
    const std::string kind = KindOfPoint(recording_, crash_.point);
    std::vector<size_t> like;
    for (size_t point = 1; point <= first_run_->calls().size(); ++point) {
      if (KindOfPoint(*first_run_, point) == kind) like.push_back(point);
    }
    if (like.empty()) return std::nullopt;
    for (const size_t point : {like.front(), like.back()}) {
      if (Crash usual = {first_run_, crash_.rules, point}; Fails(usual)) return usual;
    }
    return std::nullopt;
  }

  std::optional<Cause::Kind> KindOfError() {
    const std::optional<size_t> failure = crash_.Failure();
    if (crash_.loss.empty() && IsRestOfWrite(recording_, crash_.point)) return Cause::kShortWrite;
    if (!failure) return std::nullopt;
    const LoggedCall& failed = calls_[*failure];
    if (failed.kind == LoggedCall::kRefused) {
      return crash_.loss.empty() ? std::optional(Cause::kMishandledError) : std::nullopt;
    }
    if (!crash_.loss.empty()) {
      // The sync would have saved the data of its file, and on ext4 the names.
      const size_t lost = crash_.loss.front().call;
      const bool its_own = calls_[lost].ChangesNames() || calls_[lost].file == failed.file;
      return lost < *failure && its_own ? std::optional(Cause::kIgnoredError) : std::nullopt;
    }
    const auto evicts = [](const LoggedCall& call) { return call.kind == LoggedCall::kEvict; };
    const bool lacks_pages = std::any_of(calls_.begin(), calls_.begin() + crash_.point, evicts) ||
                             !Fails(crash_.At(CrashRules::kKill, crash_.point));
    return lacks_pages ? Cause::kIgnoredError : Cause::kMishandledError;
  }

  /// The file with the mapped pages that the kernel writes together with this one, as far as the
  /// program can have changed them before the last call. `end` gets the point after them.
  FileBytes WithMappedPages(size_t call, size_t* end) const {
    const FileId id = calls_[call].file;
    const Recording::Versions<FileBytes>& cached = recording_.files()[id].cached;
    FileBytes bytes = VersionAt(cached, crash_.point);
    const off_t size = std::min(bytes.size(), VersionAt(cached, crash_.point - 1).size());
    for (; call < calls_.size() && calls_[call].mapped && calls_[call].file == id; ++call) {
      const off_t page = calls_[call].offset;
      if (page >= size) continue;
      FileBytes::Block spare;
      const FileBytes::PagePtr later = VersionAt(cached, call + 1).PageAt(page);
      bytes.Write(page, FileBytes::View(later, &spare).substr(0, size - page));
    }
    *end = call;
    return bytes;
  }

  /// The kernel writes a mapped page long after the program has changed it, so the true order of
  /// the last call and the next mapped pages is unknown. If the check fails in both orders, it
  /// fails in the true one.
  Cause WithoutLoss() {
    const size_t last = crash_.point - 1;
    const CrashPoint now(recording_, crash_.rules, crash_.point);
    std::set<FileId> tried;
    for (size_t call = crash_.point, end = 0; call < calls_.size(); ++call) {
      const FileId file = calls_[call].file;
      if (!calls_[call].mapped || !tried.insert(file).second) continue;
      if (Fails(crash_, now.WithBytes(file, WithMappedPages(call, &end)))) continue;
      const CrashPoint after(recording_, std::max(crash_.rules, CrashRules::kExt4), end);
      if (std::ranges::binary_search(after.pending(), last) &&
          Fails(crash_, after.Leave({{last}}))) {
        break;
      }
      return {Cause::kMissingMsync, crash_, file};
    }
    return {crash_.LifeNow() > 1 ? Cause::kBadRecovery : Cause::kNotAtomic, crash_};
  }

  Crash crash_;
  const Recording& recording_;
  const std::vector<LoggedCall>& calls_;
  const std::shared_ptr<const Recording>& first_run_;
  const StateFails& fails_;
  bool over_ = false;
};

}  // namespace

Cause FindCause(Crash crash, const std::shared_ptr<const Recording>& first_run,
                const StateFails& fails) {
  return CauseFinder(std::move(crash), first_run, fails).Find();
}

}  // namespace cleave
