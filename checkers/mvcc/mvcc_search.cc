// See mvcc_search.h.
#include "checkers/mvcc/mvcc_search.h"

#include <algorithm>

#include "checkers/mvcc/mvcc_causes.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class MvccSearch {
  using End = MvccSearchResult::End;

 public:
  MvccSearch(const MvccLog& log, const MvccLeases& leases, const MvccWatched& watched,
             int64_t empty, MvccKeys* keys, MvccReplay* replay)
      : log_(log),
        leases_(leases),
        watched_(watched),
        keys_(*keys),
        replay_(*replay),
        causes_(log, empty),
        revision_(empty),
        uses_(causes_.families()),
        ends_(log.history().leases.size()) {
    // Nothing depends on the revisions that only a progress notification shows.
    for (const MvccRequest& request : log.history().requests) {
      last_ = std::max(last_, request.revision);
    }
    if (!log.revisions().empty()) last_ = std::max(last_, log.revisions().back().number);
    if (!log.history().report) {
      steps_left_ = 200'000 + 4 * static_cast<int64_t>(log.revisions().size() + replay->looks());
    }
  }

  MvccSearchResult Run() {
    keys_.BeginExactly();
    replay_.OnObjection([this](const char*, const char*, int64_t,
                               std::initializer_list<uint32_t> operations,
                               const auto& words) { Object(operations, words); });
    replay_.Rewind(revision_);
    if (!Looks()) return result_;
    for (Choice choice = Begin(revision_ + 1); choice.revision <= last_;) {
      if (--steps_left_ < 0) return {End::kGaveUp};
      revision_ = choice.revision;
      wrong_ = false;
      if (Makes(&choice) && Looks()) {
        choice = Begin(revision_ + 1);
        continue;
      }
      if (choices_.empty()) return result_;
      choice = choices_.back();
      choices_.pop_back();
      if (choice.used != nullptr) --*choice.used;
      keys_.Undo(choice.changes);
      replay_.Rewind(choice.revision);
    }
    const auto caused = [](const Choice& choice) { return choice.stage != Stage::kOthers; };
    return {End::kFound, static_cast<uint64_t>(std::ranges::count_if(choices_, caused))};
  }

 private:
  /// The causes of a gap are tried in this order.
  enum class Stage : uint8_t { kNew, kOthers, kRequests, kRanges, kLeases };
  struct Choice {
    int64_t revision = 0;
    size_t changes = 0;  // of the keys, before it
    Stage stage = Stage::kNew;
    uint32_t at = kNone;       // the cause or the lease that was tried last
    uint32_t* used = nullptr;  // the count that it raised
  };

  Choice Begin(int64_t revision) const { return {revision, keys_.changes()}; }

  void Object(std::initializer_list<uint32_t> operations,
              const std::function<std::string()>& words) {
    wrong_ = true;
    if (revision_ <= result_.revision) return;
    result_ = {.revision = revision_, .operations = operations, .why = words()};
  }

  bool Looks() {
    replay_.LookBefore(revision_ + 1);
    return !wrong_;
  }

  bool Makes(Choice* choice) {
    const std::span<const MvccRevision> later = log_.revisions(revision_);
    const bool known = !later.empty() && later[0].number == revision_;
    const MvccRevision made = known ? later[0] : MvccRevision{revision_};
    if (made.writer != nullptr) {
      replay_.Execute(made);
      return !wrong_;
    }
    // A watch has seen that it changed nothing, whatever happened before.
    const bool hopeless = log_.history().report && !known && keys_.Closed(revision_);
    if (!hopeless && Fills(made, choice)) {
      choices_.push_back(*choice);
      if (choice->used != nullptr) ++*choice->used;
      for (const MvccChange& change : changes_) replay_.Apply(change);
      return !wrong_;
    }
    if (hopeless) choices_.clear();
    const uint32_t witness = log_.Witness(revision_);
    const MvccWatch* const watch = hopeless ? keys_.WatchOfGap(revision_) : nullptr;
    Object({witness, watch == nullptr ? kNone : watch->operation}, [&] {
      return Format(
          "No request in the history can have made {}.\n{}{}", MvccRevisionWords(revision_),
          known ? log_.Proof(MostTellingChange(made))
                : Format("{} shows that the store reached it.", Capital(log_.Name(witness))),
          watch == nullptr
              ? ""
              : Format(" {} passed it without an event.", Capital(log_.Name(watch->operation))));
    });
    return false;
  }

  /// Moves the choice on to the next cause that fits the gap, and sets changes_.
  bool Fills(const MvccRevision& gap, Choice* choice) {
    const bool unseen = gap.changes.empty();
    const MvccEntry example = unseen ? MvccEntry() : MostTellingChange(gap).entry;
    const auto enter = [choice](Stage stage) {
      if (choice->stage >= stage) return false;
      choice->stage = stage;
      return true;
    };
    changes_.clear();
    if (enter(Stage::kOthers) && unseen && !log_.history().report) return true;
    if (unseen && keys_.Closed(revision_)) return false;
    for (const Stage stage : {Stage::kRequests, Stage::kRanges}) {
      if (choice->stage > stage || (unseen && stage == Stage::kRanges)) continue;
      const MvccEffect effect(stage == Stage::kRanges ? kNone : example.key, example.value);
      uint32_t& i = choice->at;
      i = enter(stage) ? causes_.First(unseen ? MvccCauses::kAny : effect, revision_)
                       : causes_.Next(i, revision_);
      for (; i != kNone; i = causes_.Next(i, revision_)) {
        choice->used = &uses_[causes_[i].family];
        if (*choice->used < causes_[i].twins && Runs(*causes_[i].request) && Fits(gap)) return true;
      }
    }
    if (enter(Stage::kLeases)) choice->at = 0;
    const MvccLease only = unseen ? kUnknownLease : keys_[example.key].last.entry.lease;
    if (!unseen && (choice->at != 0 || only == 0 || only == kUnknownLease)) return false;
    for (auto lease = keys_.held().upper_bound(unseen ? choice->at : only - 1);
         lease != keys_.held().end() && (unseen || *lease == only); ++lease) {
      choice->at = *lease;
      if (Ends(*lease, choice) && Fits(gap)) return true;
    }
    return false;
  }

  void Step(uint32_t operation) {
    --steps_left_;
    log_.findings().Step(64, operation);
    changes_.clear();
  }

  /// Sets changes_ to those of an unanswered request. Returns false if it cannot run now.
  bool Runs(const MvccRequest& request) {
    Step(request.operation);
    const bool holds = keys_.Holds(request.conditions, revision_ - 1).value_or(true);
    for (const MvccStep& step : holds ? request.then : request.otherwise) {
      if (step.kind == MvccStep::Kind::kPut) {
        if (!log_.history().report && ends_[step.lease] > 0) return false;
        const MvccEntry put = {step.range.key, step.value, revision_, 0, 0, step.lease};
        changes_.push_back({put, request.operation});
      }
      if (step.kind != MvccStep::Kind::kDelete) continue;
      for (const MvccKey key : keys_.Live(step.range)) {
        changes_.push_back({{key, kNoValue, revision_}, request.operation});
      }
    }
    return true;
  }

  /// The same for the end of a lease.
  bool Ends(MvccLease lease, Choice* choice) {
    Step(0);
    if (!leases_.MayEnd(lease, revision_, revision_, ends_[lease])) return false;
    const MvccRequest* const revocation = leases_.RevocationIn(lease, revision_, revision_);
    choice->used = revocation == nullptr ? &ends_[lease] : nullptr;
    for (const MvccKey key : keys_.Attached(lease))
      changes_.push_back({{key, kNoValue, revision_}});
    return true;
  }

  /// Whether changes_ agree with what the answers show of the gap, which is added to them.
  bool Fits(const MvccRevision& gap) {
    const auto key = [](const MvccChange& change) { return change.entry.key; };
    std::ranges::sort(changes_, {}, key);
    changes_.erase(std::ranges::unique(changes_, {}, key).begin(), changes_.end());
    size_t shown = 0;
    for (MvccChange& change : changes_) {
      if (const MvccChange* const known = gap.ChangeOf(key(change))) {
        if (!MayBeSameValue(known->entry.value, change.entry.value)) return false;
        if (MergeMvccFields(known->entry, &change.entry) != nullptr) return false;
        change.describer = known->describer;
        ++shown;
        continue;
      }
      const MvccChange* const before = log_.ChangeBefore(key(change), revision_);
      if (before != nullptr && before->seen_until >= revision_) return false;
      if (watched_.Has(key(change), revision_)) return false;
    }
    return !changes_.empty() && shown == gap.changes.size();
  }

  const MvccLog& log_;
  const MvccLeases& leases_;
  const MvccWatched& watched_;
  MvccKeys& keys_;
  MvccReplay& replay_;
  const MvccCauses causes_;
  int64_t revision_, last_ = 0, steps_left_ = INT64_MAX;
  std::vector<uint32_t> uses_, ends_;  // by family of causes, and by lease
  std::vector<Choice> choices_;
  std::vector<MvccChange> changes_;  // of the cause that is being tried
  bool wrong_ = false;
  MvccSearchResult result_;
};

}  // namespace

MvccSearchResult SearchMvccGaps(const MvccLog& log, const MvccLeases& leases,
                                const MvccWatched& watched, int64_t empty, MvccKeys* keys,
                                MvccReplay* replay) {
  return MvccSearch(log, leases, watched, empty, keys, replay).Run();
}

}  // namespace cleave
