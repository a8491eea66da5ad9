// See mvcc_log.h.
#include "checkers/mvcc/mvcc_log.h"

#include <algorithm>

#include "checkers/words.h"

namespace cleave {

std::string MvccKeyWords(std::string_view key) { return Shortened(DumpJson(std::string(key))); }

const char* MergeMvccFields(const MvccEntry& seen, MvccEntry* known) {
  const auto differs = [](int64_t from, int64_t* to, int64_t unknown) {
    if (*to == unknown) *to = from;
    return from != unknown && from != *to;
  };
  if (differs(seen.version, &known->version, 0)) return "version";
  if (differs(seen.create, &known->create, 0)) return "create revision";
  return differs(seen.lease, &known->lease, kUnknownLease) ? "lease" : nullptr;
}

MvccLog::MvccLog(const MvccHistory& history, Findings* findings)
    : history_(history), findings_(*findings) {
  FindSightings();
  for (const MvccRequest& request : history.requests) TakePuts(request);
  ForEachEntry(&MvccLog::JudgeValue);
  // Members that disagree about whether a write happened also disagree about later revisions.
  const int64_t diverged = horizon_;
  for (const MvccRequest& request : history.requests) {
    findings_.Step(16, request.operation);
    if (!request.ok() || !request.Writes()) continue;
    if (request.revision < diverged) TakeWrite(request);
    went_back_ = went_back_ || request.revision >= diverged;
  }
  for (const MvccRequest& request : history.requests) JudgeRead(request);
  JudgeCompactions();
  ForEachEntry(&MvccLog::Learn);
}

void MvccLog::ForEachEntry(void (MvccLog::*take)(const MvccEntry&, int64_t, uint32_t)) {
  for (const MvccWatch& watch : history_.watches) {
    for (const MvccMessage& message : watch.messages) {
      for (const MvccEvent& event : message.events) {
        (this->*take)(event.entry, event.entry.mod, message.operation);
        if (event.previous) (this->*take)(*event.previous, event.entry.mod - 1, message.operation);
      }
    }
  }
  for (const MvccRequest& request : history_.requests) {
    for (const MvccStep& step : request.steps()) {
      const int64_t at = step.at == 0 ? request.revision : std::min(step.at, request.revision);
      for (const MvccEntry& entry : step.entries) (this->*take)(entry, at, request.operation);
    }
  }
}

void MvccLog::Report(const char* name, const char* kind, int64_t revision,
                     std::initializer_list<uint32_t> operations,
                     const std::function<std::string()>& words) const {
  (std::string_view(name).starts_with("watch-") ? of_watches_ : of_others_) = true;
  findings_.Report(name, kNoKey, operations, [&] {
    return Explained{words(), {{"revision", revision}}, kind};
  });
}

const MvccRequest* MvccLog::CompactionOf(int64_t revision, Position position) const {
  for (const MvccRequest& request : history_.requests) {
    if (request.call > position) break;
    if (request.at >= revision && request.outcome != Outcome::kFail) return &request;
  }
  return nullptr;
}

std::string MvccLog::Words(const MvccEntry& change) const {
  return (change.deleted() ? "the deletion of "
                           : "the put of " + history_.text(change.value) + " to ") +
         MvccKeyWords(change.key) + " at " + MvccRevisionWords(change.mod);
}

std::string MvccLog::Proof(const MvccChange& change) const {
  const auto found = revisions_.find(change.entry.mod);
  const bool made = found != revisions_.end() && found->second.writer != nullptr &&
                    found->second.writer->operation == change.source;
  const MvccEntry& entry = change.entry;
  const std::string key = MvccKeyWords(entry.key), revision = MvccRevisionWords(entry.mod);
  const std::string did =
      entry.deleted() ? " deleted " + key : " set " + key + " to " + history_.text(entry.value);
  return Capital(Name(change.source)) +
         (made ? did + " at " + revision : " shows that " + revision + did) + ".";
}

void MvccLog::FindSightings() {
  std::vector<Sighting> all;
  const auto add = [&](uint32_t operation, int64_t revision) {
    if (revision > 0) all.push_back({findings_.op(operation).ret, revision, operation});
  };
  for (const MvccRequest& request : history_.requests) add(request.operation, request.revision);
  for (const MvccWatch& watch : history_.watches) {
    add(watch.operation, watch.opened_at);
    for (const MvccMessage& message : watch.messages) {
      add(message.operation, message.progress);
      for (const MvccEvent& event : message.events) add(message.operation, event.entry.mod);
    }
  }
  std::ranges::sort(all, {}, [](const Sighting& s) { return std::pair(s.ret, -s.revision); });
  for (const Sighting& sighting : all) {
    if (sighting.revision > newest()) sightings_.push_back(sighting);
  }
}

uint32_t MvccLog::Witness(int64_t revision) const {
  return std::ranges::lower_bound(sightings_, revision, {}, &Sighting::revision)->operation;
}

const MvccLog::Sighting* MvccLog::NewestBefore(Position call) const {
  const auto after = std::ranges::lower_bound(sightings_, call, {}, &Sighting::ret);
  return after == sightings_.begin() ? nullptr : &after[-1];
}

void MvccLog::TakePuts(const MvccRequest& request) {
  for (const auto* branch : {&request.then, &request.otherwise}) {
    const bool possible =
        request.ok() ? branch == &request.steps() : request.outcome == Outcome::kInfo;
    for (const MvccStep& step : *branch) {
      if (step.kind != MvccStep::Kind::kPut) continue;
      Put& put = puts_[{step.range.key, step.value}];
      put.possible = put.possible || possible;
      if (!possible) put.failed = request.operation;
    }
  }
}

void MvccLog::TakeWrite(const MvccRequest& request) {
  const int64_t number = request.revision;
  MvccRevision& revision = revisions_[number];
  const Sighting* const before = NewestBefore(request.call);
  const auto write = [&] { return Name(request.operation); };
  if (revision.writer != nullptr) {
    const uint32_t other = revision.writer->operation;
    Report("duplicate-revision", "revision went back", number, {other, request.operation}, [&] {
      return "The store gave " + MvccRevisionWords(number) + " to two writes.\n" + Name(other) +
             " and " + write() + " both changed keys, and both got that revision.";
    });
  } else if (before != nullptr && before->revision >= number) {
    Report("revision-regressed", "revision went back", number,
           {before->operation, request.operation}, [&] {
             return "The store went back from " + MvccRevisionWords(before->revision) + " to " +
                    std::to_string(number - 1) + ".\n" + Name(before->operation) + " returned " +
                    MvccRevisionWords(before->revision) + ". After that, " + write() +
                    " was called and made " + MvccRevisionWords(number) + ".";
           });
  } else {
    revision.writer = &request;
    const auto add = [&](const MvccEntry& entry) {
      revision.changes.emplace(entry.key, MvccChange{entry, request.operation});
    };
    for (const MvccStep& step : request.steps()) {
      if (step.kind == MvccStep::Kind::kPut) {
        add({.key = step.range.key, .value = step.value, .mod = number, .lease = step.lease});
      }
      if (step.kind != MvccStep::Kind::kDelete) continue;
      if (!step.listed && step.count > 0) add({step.range.key, kNoValue, number});
      for (const MvccEntry& entry : step.entries) add({entry.key, kNoValue, number});
    }
    return;
  }
  went_back_ = true;
  horizon_ = std::min(horizon_, number - 1);
}

void MvccLog::JudgeRead(const MvccRequest& request) {
  const uint32_t read = request.operation;
  int64_t named = 0;
  for (const auto* branch : {&request.then, &request.otherwise}) {
    if (request.ok() && branch != &request.steps()) continue;
    for (const MvccStep& step : *branch) named = std::max(named, step.at);
  }
  if (request.ok() && named > request.revision - (request.Writes() ? 1 : 0)) {
    Report("future-read", "", named, {read}, [&] {
      return "A read returned the keys of a revision that the store had not reached.\n" +
             Name(read) + " read " + MvccRevisionWords(named) + ", and returned " +
             MvccRevisionWords(request.revision) + " as the current one.";
    });
  }
  const Sighting* const before = NewestBefore(request.call);
  if (before == nullptr || request.local) return;
  const bool denied = request.refusal == MvccRequest::Refusal::kFutureRevision && named > 0 &&
                      named <= before->revision;
  const bool old = request.revision > 0 && !request.Writes() && request.revision < before->revision;
  if (!denied && !old) return;
  if (went_back_) {
    if (old) horizon_ = std::min(horizon_, request.revision);
    return;
  }
  Report("stale-read", "", request.revision, {before->operation, read}, [&] {
    return "A request saw an older revision than one that had been returned before.\n" +
           Name(before->operation) + " returned " + MvccRevisionWords(before->revision) +
           ". After that, " + Name(read) + " was called and " +
           (old ? "saw " + MvccRevisionWords(request.revision)
                : "was told that " + MvccRevisionWords(named) + " is in the future") +
           ".";
  });
}

void MvccLog::JudgeCompactions() const {
  std::vector<const MvccRequest*> compactions;
  for (const MvccRequest& request : history_.requests) {
    if (request.ok() && request.at > 0) compactions.push_back(&request);
  }
  std::ranges::sort(compactions, {}, &MvccRequest::ret);
  auto next = compactions.begin();
  const MvccRequest* last = nullptr;
  for (const MvccRequest& request : history_.requests) {
    for (; next != compactions.end() && (*next)->ret < request.call; ++next) {
      if (last == nullptr || (*next)->at > last->at) last = *next;
    }
    if (last == nullptr || !request.ok() || request.local || went_back_) continue;
    for (const MvccStep& step : request.steps()) {
      if (step.at == 0 || step.at >= last->at) continue;
      Report("read-of-compacted", "", step.at, {last->operation, request.operation}, [&] {
        return "A read returned a revision that had been compacted.\n" + Name(last->operation) +
               " removed everything before " + MvccRevisionWords(last->at) + ". After that, " +
               Name(request.operation) + " read " + MvccRevisionWords(step.at) + ".";
      });
    }
  }
}

void MvccLog::JudgeValue(const MvccEntry& entry, int64_t, uint32_t source) {
  if (entry.deleted() || history_.incomplete) return;
  Put& put = puts_[{entry.key, entry.value}];
  if (std::exchange(put.possible, true)) return;  // it is reported once
  horizon_ = std::min(horizon_, entry.mod);
  const std::string shows = Proof({entry, source});
  if (put.failed == kNone) {
    Report("read-of-unwritten", "", entry.mod, {source}, [&] {
      return "The store has a value that nobody wrote.\n" + shows + " No request puts that there.";
    });
  } else {
    Report("failed-write-visible", "failed write", entry.mod, {put.failed, source}, [&] {
      return "A write took effect, although the store had answered that it did not.\n" + shows +
             " Only " + Name(put.failed) + " puts that there, and its answer says that it did not.";
    });
  }
}

void MvccLog::Learn(const MvccEntry& entry, int64_t at, uint32_t source) {
  findings_.Step(16, source);
  const int64_t number = entry.mod;
  if (number > at) {
    if (at >= horizon_) return;
    return Report("future-read", "", at, {source}, [&] {
      return "An answer about " + MvccRevisionWords(at) + " has a later change.\n" +
             Proof({entry, source});
    });
  }
  MvccRevision& revision = revisions_[number];
  const auto found = revision.changes.find(entry.key);
  const bool same = found != revision.changes.end() && found->second.entry.value == entry.value;
  if (found == revision.changes.end() && revision.writer == nullptr) {
    revision.changes.emplace(entry.key, MvccChange{entry, source});
  } else if (!same) {
    const bool known = found != revision.changes.end();
    const uint32_t other = known ? found->second.source : revision.writer->operation;
    if (number < horizon_ && !went_back_) {
      Report("conflicting-revision", "", number, {other, source}, [&] {
        return "Two answers disagree about what " + MvccRevisionWords(number) + " changed.\n" +
               (known ? Proof(found->second)
                      : Name(other) + " made that revision, and left " + MvccKeyWords(entry.key) +
                            " alone.") +
               " " + Proof({entry, source});
      });
    }
    horizon_ = std::min(horizon_, number);
  } else if (const char* field = MergeMvccFields(entry, &found->second.entry)) {
    if (number >= horizon_ || !disputed_.insert(number).second) return;
    const auto fields = [](const MvccEntry& e) {
      return "version " + std::to_string(e.version) + ", create revision " +
             std::to_string(e.create) + " and " +
             (e.lease > 0 ? "lease " + std::to_string(e.lease) : "no lease");
    };
    Report("wrong-metadata", "", number, {found->second.source, source}, [&] {
      return std::string("Answers disagree about the ") + field + " of " + MvccKeyWords(entry.key) +
             ".\n" + Proof(found->second) + " Other answers give it " +
             fields(found->second.entry) + ", but " + Name(source) + " gives it " + fields(entry) +
             ".";
    });
  }
}

}  // namespace cleave
