// See mvcc_replay.h.
#include "checkers/mvcc/mvcc_replay.h"

#include <algorithm>

#include "checkers/mvcc/mvcc_gaps.h"
#include "checkers/words.h"

namespace cleave {
namespace {

class MvccReplay {
 public:
  MvccReplay(const std::vector<MvccCoverage>& watched, MvccLog* log)
      : log_(*log), leases_(*log), keys_(*log, leases_, watched), gaps_(*log, leases_, &keys_) {}

  void Run() {
    const std::vector<Look> looks = Looks();
    auto look = looks.begin();
    const auto look_before = [&](int64_t revision) {
      for (; look != looks.end() && look->at < std::min(revision, log_.horizon()); ++look) {
        Judge(*look);
      }
    };
    for (auto& [number, revision] : log_.revisions()) {
      look_before(number);
      if (number >= log_.horizon()) return;
      if (revision.writer != nullptr) {
        Execute(*revision.writer, number - 1, &revision);
        continue;
      }
      gaps_.Explain(number, &revision);
      for (const auto& change : revision.changes) Apply(change.second);
    }
    look_before(INT64_MAX);
  }

 private:
  /// What an operation saw of one revision: a whole request that wrote nothing, a get that names
  /// the revision, or what an event says that the key was before.
  struct Look {
    int64_t at = 0;
    uint32_t operation = 0;
    const MvccRequest* request = nullptr;
    const MvccStep* step = nullptr;
    const MvccEvent* event = nullptr;
    bool writes = false;  // it is the request that makes the next revision
  };

  std::vector<Look> Looks() const {
    std::vector<Look> looks;
    for (const MvccRequest& request : log_.history().requests) {
      if (request.revision == 0) continue;
      if (!request.Writes()) looks.push_back({request.revision, request.operation, &request});
      for (const MvccStep& step : request.steps()) {
        if (step.at == 0 || step.at > request.revision) continue;
        looks.push_back({step.at, request.operation, nullptr, &step});
      }
    }
    for (const MvccWatch& watch : log_.history().watches) {
      for (const MvccMessage& message : watch.messages) {
        for (const MvccEvent& event : message.events) {
          if (!event.previous) continue;  // a compaction may have removed it
          looks.push_back({event.entry.mod - 1, message.operation, nullptr, nullptr, &event});
        }
      }
    }
    std::ranges::stable_sort(looks, {}, &Look::at);
    return looks;
  }

  void Judge(const Look& look) {
    log_.findings().Step(16, look.operation);
    if (look.event != nullptr) {
      const MvccEntry& previous = *look.event->previous;
      if (previous.key != look.event->entry.key) return WrongRange(look, "of another key");
      return SeesEntry(look, previous, "watch-wrong-previous");
    }
    if (look.step != nullptr) return Sees(look, *look.step, look.at);
    if (look.request->kind != MvccRequest::Kind::kRevoke) {
      return Execute(*look.request, look.at, nullptr);
    }
    for (const std::string_view name : keys_.Attached(look.request->lease)) {
      if (!keys_.InDoubt(keys_[name], look.at)) Outlives(keys_[name].last, look.at, kNone);
    }
  }

  /// `made` is the revision that the request made, if any.
  void Execute(const MvccRequest& request, int64_t before, const MvccRevision* made) {
    const Look look = {.at = before, .operation = request.operation, .writes = made != nullptr};
    const std::optional<bool> holds = keys_.Holds(request.conditions, before);
    if (holds && *holds != request.succeeded) WrongBranch(request, before);
    for (const MvccStep& step : request.steps()) {
      log_.findings().Step(16, request.operation);
      if (step.at == 0) Sees(look, step, before);
      if (made == nullptr || step.kind == MvccStep::Kind::kGet) continue;
      for (auto at = made->changes.lower_bound(step.range.key);
           at != made->changes.end() && step.range.Has(at->first); ++at) {
        if (keys_[at->first].last.entry.mod <= before) Apply(at->second);
      }
    }
  }

  void WrongBranch(const MvccRequest& request, int64_t before) {
    MvccChange last;
    for (const MvccCondition& condition : request.conditions) {
      last = keys_[condition.key].last;
      last.entry.key = condition.key;
      if (keys_.Holds({condition}, before) == false) break;
    }
    const char* const name = request.succeeded ? "lost-update" : "wrong-condition";
    log_.Report(name, "", before, {request.operation, last.source}, [&] {
      return std::string(request.succeeded ? "A transaction succeeded against its condition.\n"
                                           : "A transaction failed, but its conditions held.\n") +
             log_.Name(request.operation) + " compared " + MvccKeyWords(last.entry.key) + " at " +
             MvccRevisionWords(before) + ". " + State(last);
    });
  }

  /// A sentence about the last change of a key.
  std::string State(const MvccChange& last) const {
    if (last.source == kNone) return "Nothing had written that key.";
    const auto revision = log_.revisions().find(last.entry.mod);
    if (revision != log_.revisions().end() && revision->second.changes.contains(last.entry.key)) {
      return log_.Proof(last) + " That was its last known change.";
    }
    return Capital(log_.Name(last.source)) + " shows that it was gone at " +
           MvccRevisionWords(last.entry.mod) + ".";
  }

  void Apply(MvccChange change) {
    MvccEntry& entry = change.entry;
    const MvccKeys::Key& key = keys_[entry.key];
    const MvccEntry& old = key.last.entry;
    if (!entry.deleted()) {
      const bool created = entry.version == 1 || entry.create == entry.mod;
      if (created && !old.deleted()) SeesNo({entry.mod - 1, change.source}, entry.key);
      MvccEntry expected;
      if (created || (old.deleted() && !keys_.InDoubt(key, entry.mod - 1))) {
        expected = {.create = entry.mod, .version = 1};
      } else if (!keys_.InDoubt(key, entry.mod - 1)) {
        expected = {.create = old.create, .version = old.version == 0 ? 0 : old.version + 1};
      }
      if (const char* field = MergeMvccFields(expected, &entry)) {
        log_.Report("wrong-metadata", "", entry.mod, {change.source, key.last.source}, [&] {
          const auto fields = [](const MvccEntry& e) {
            return "version " + std::to_string(e.version) + " and create revision " +
                   std::to_string(e.create);
          };
          return MvccKeyWords(entry.key) + " has a wrong " + field + ".\n" + log_.Proof(change) +
                 " Answers give it " + fields(entry) + ", but it should have " + fields(expected) +
                 ". " + State(key.last);
        });
      }
      Outlives(change, entry.mod, kNone);
    }
    keys_.Set(change);
  }

  /// Reports a key that exists at this revision, if its lease was revoked by then.
  void Outlives(const MvccChange& change, int64_t at, uint32_t reader) {
    const int64_t lease = change.entry.lease;
    const MvccRequest* const revoke = leases_.Revocation(lease);
    if (revoke == nullptr || revoke->revision > at) return;
    if (!outlived_.insert(lease).second) return;
    log_.Report("key-outlived-lease", "", at, {change.source, revoke->operation, reader}, [&] {
      return MvccKeyWords(change.entry.key) + " outlived its lease.\n" + log_.Proof(change) +
             " That put has lease " + std::to_string(lease) + ", which " +
             log_.Name(revoke->operation) + " had ended at " + MvccRevisionWords(revoke->revision) +
             ". The key still existed at " + MvccRevisionWords(at) + ".";
    });
  }

  void WrongRange(const Look& look, const std::string& what) {
    log_.Report("wrong-range", "", look.at, {look.operation}, [&] {
      return "An answer does not fit its request.\n" + log_.Name(look.operation) +
             " returned entries " + what + ".";
    });
  }

  void SeesEntry(const Look& look, const MvccEntry& entry, const char* anomaly) {
    MvccKeys::Key& key = keys_[entry.key];
    const MvccChange& last = key.last;
    if (entry.mod >= log_.horizon()) return;
    if (!last.entry.deleted() && last.entry.mod == entry.mod) {
      key.known_until = std::max(key.known_until, look.at);
      return Outlives(last, look.at, look.operation);
    }
    // The log has reported an entry from the future, unless the request itself makes it later.
    if (entry.mod > look.at + (look.writes ? 1 : 0)) return;
    log_.Report(anomaly, "", look.at, {look.operation, last.source}, [&] {
      return "An answer shows " + MvccKeyWords(entry.key) + " as it was not at " +
             MvccRevisionWords(look.at) + ".\n" + log_.Name(look.operation) + " shows it as " +
             log_.Words(entry) + " left it. " + State(last);
    });
  }

  /// The key exists as far as the changes show, but the operation did not find it.
  void SeesNo(const Look& look, std::string_view name) {
    const MvccKeys::Key& key = keys_[name];
    const MvccChange last = key.last;
    if (!keys_.MayBeDeleted(key, look.at, true)) {
      const bool unseen = keys_.MayBeDeleted(key, look.at, false);
      const MvccWatch* const watch = unseen ? keys_.WatchOfGap(look.at) : nullptr;
      const auto gone = [&] {
        return log_.Proof(last) + " " + Capital(log_.Name(look.operation)) +
               " shows that the key was gone at " + MvccRevisionWords(look.at) + ". ";
      };
      if (watch == nullptr) {
        log_.Report("lost-write", "", look.at, {last.source, look.operation}, [&] {
          return MvccKeyWords(name) + " is gone, although nothing deleted it.\n" + gone() +
                 "No revision in between can have deleted it.";
        });
      } else {
        log_.Report("watch-missed-delete", "missed delete", look.at,
                    {last.source, look.operation, watch->operation}, [&] {
                      return "Watches left out the deletion of " + MvccKeyWords(name) + ".\n" +
                             gone() + "Watches passed all revisions that can have deleted it, " +
                             "such as " + log_.Name(watch->operation) + ", without that event.";
                    });
      }
    }
    keys_.Set({{name, kNoValue, look.at}, look.operation});
  }

  void Sees(const Look& look, const MvccStep& step, int64_t at) {
    const std::vector<MvccEntry>& entries = step.entries;
    if (!step.listed) {
      if (step.count >= 0) SeesCount(look, step);
      return;
    }
    for (size_t i = 0; i < entries.size(); ++i) {
      if (!step.range.Has(entries[i].key)) return WrongRange(look, "outside of its range");
      if (i > 0 && entries[i - 1].key >= entries[i].key) return WrongRange(look, "out of order");
      SeesEntry(look, entries[i], "stale-read");
    }
    const int64_t size = std::ssize(entries);
    if (step.limit > 0 && size > step.limit) return WrongRange(look, "beyond its limit");
    const bool cut = step.limit > 0 && size == step.limit;
    const MvccRange shown = {step.range.key, cut ? entries.back().key : step.range.end};
    for (const std::string_view key : keys_.Live(shown)) {
      if (!std::ranges::binary_search(entries, key, {}, &MvccEntry::key)) SeesNo(look, key);
    }
    if (!cut) keys_.Settle(step.range, at);
    if (step.count < 0) return;
    if (step.count < size || (!cut && step.count != size)) {
      return WrongRange(look, "that contradict its count of " + std::to_string(step.count));
    }
    if (cut && !keys_.AnyInDoubt(at)) SeesCount(look, step);
  }

  void SeesCount(const Look& look, const MvccStep& step) {
    const std::vector<std::string_view> live = keys_.Live(step.range);
    log_.findings().Step(live.size(), look.operation);
    if (step.count == std::ssize(live)) return;
    if (step.range.end.empty() && step.count == 0) return SeesNo(look, step.range.key);
    if (step.range.end.empty() ? keys_.InDoubt(keys_[step.range.key], look.at)
                               : keys_.AnyInDoubt(look.at)) {
      return;
    }
    log_.Report("wrong-range", "", look.at, {look.operation}, [&] {
      return "An answer has a wrong count.\n" + log_.Name(look.operation) + " counted " +
             NumberOf("key", static_cast<uint64_t>(step.count)) + " at " +
             MvccRevisionWords(look.at) + ", where the changes until then leave " +
             std::to_string(live.size()) + ".";
    });
  }

  MvccLog& log_;
  MvccLeases leases_;
  MvccKeys keys_;
  MvccGaps gaps_;
  std::set<int64_t> outlived_;  // leases that were reported
};

}  // namespace

void ReplayMvcc(const std::vector<MvccCoverage>& watched, MvccLog* log) {
  MvccReplay(watched, log).Run();
}

}  // namespace cleave
