// See etcd_facts.h.
#include "checkers/etcd/etcd_facts.h"

#include <algorithm>
#include <set>

namespace cleave {
namespace {

class EtcdProofs {
  using Kind = EtcdStep::Kind;

 public:
  EtcdProofs(const std::vector<EtcdOp>& ops, Findings* findings) : findings_(*findings) {
    for (const EtcdOp& op : ops) {
      if (op.ok()) ok_.push_back(&op);
    }
  }

  EtcdFacts Run() {
    for (const EtcdOp* op : ok_) Writes(*op);
    for (const auto& writer : facts_.writers) revisions_.push_back(writer.first);
    for (const EtcdOp* op : ok_) {
      for (const EtcdResult& result : op->results) {
        for (const EtcdEntry& entry : result.entries) Learn(*op, entry);
      }
    }
    for (const EtcdOp* op : ok_) Sees(*op);
    RealTime();
    return std::move(facts_);
  }

 private:
  std::string Name(const EtcdOp& op) const { return EtcdName(findings_.history(), op); }
  static std::string Revision(int64_t number) { return "revision " + std::to_string(number); }

  template <class Words>
  void Report(const char* anomaly, const EtcdOp& op, const EtcdOp* other, Words words) {
    facts_.contradictory = true;
    findings_.Report(anomaly, kNoKey, {op.operation, other == nullptr ? kNone : other->operation},
                     [&] {
                       return Explained{words() + ".", {}};
                     });
  }

  void Writes(const EtcdOp& op) {
    if (!op.writes) return;
    const auto [first, fresh] = facts_.writers.emplace(op.revision, &op);
    if (!fresh) {
      const EtcdOp& other = *first->second;
      Report("duplicate-revision", op, &other, [&] {
        return Name(other) + " and " + Name(op) + " both made " + Revision(op.revision);
      });
    }
    for (size_t i = 0; i < op.results.size(); ++i) {
      const EtcdStep& step = op.steps()[i];
      if (step.kind == Kind::kPut || (step.kind == Kind::kDelete && op.results[i].deleted > 0)) {
        facts_.changes[step.key].emplace(op.revision,
                                         EtcdChange{step.kind == Kind::kPut, step.value, &op});
      }
    }
  }

  /// A read shows what happened in a gap.
  void Learn(const EtcdOp& op, const EtcdEntry& entry) {
    if (facts_.writers.contains(entry.revision)) return;
    facts_.changes[entry.key].emplace(entry.revision, EtcdChange{true, entry.value, &op});
  }

  void RealTime() {
    std::vector<const EtcdOp*> by_return = ok_;
    std::ranges::sort(by_return, {}, &EtcdOp::ret);
    const EtcdOp *newest = nullptr, *compaction = nullptr;
    auto returned = by_return.begin();
    for (const EtcdOp* op : ok_) {
      for (; (*returned)->ret < op->call; ++returned) {
        if (newest == nullptr || (*returned)->revision > newest->revision) newest = *returned;
        if ((*returned)->kind != EtcdOp::Kind::kCompact) continue;
        if (compaction == nullptr || (*returned)->at > compaction->at) compaction = *returned;
      }
      if (op->kind == EtcdOp::Kind::kCompact) continue;
      if (newest != nullptr && op->revision - (op->writes ? 1 : 0) < newest->revision) {
        Report(op->writes ? "revision-regressed" : "stale-read", *op, newest, [&] {
          return Name(*op) + (op->writes ? " made " : " saw ") + Revision(op->revision) +
                 ", although " + Name(*newest) + " had returned " + Revision(newest->revision) +
                 " before it was called";
        });
      }
      if (compaction != nullptr && op->at != 0 && op->at < compaction->at) {
        Report("read-of-compacted", *op, compaction, [&] {
          return Name(*op) + " returned the keys of " + Revision(op->at) + ", although " +
                 Name(*compaction) + " had removed everything before " + Revision(compaction->at);
        });
      }
    }
  }

  /// The last known change of the key up to a revision; nullptr if there is none.
  std::pair<const int64_t, EtcdChange>* LastChange(std::string_view key, int64_t revision) {
    const auto changes = facts_.changes.find(key);
    if (changes == facts_.changes.end()) return nullptr;
    const auto after = changes->second.upper_bound(revision);
    return after == changes->second.begin() ? nullptr : &*std::prev(after);
  }

  std::string Changed(const std::pair<const int64_t, EtcdChange>& change) const {
    const auto& [revision, what] = change;
    const std::string at = " at " + Revision(revision);
    if (!facts_.writers.contains(revision)) {
      return Name(*what.source) + " shows that it became " + EtcdText(what.value) + at;
    }
    return Name(*what.source) +
           (what.present ? " had set it to " + EtcdText(what.value) : " had deleted it") + at;
  }

  void SeesEntry(const EtcdOp& op, const EtcdEntry& entry, int64_t at) {
    auto* const last = LastChange(entry.key, at);
    const auto saw = [&] {
      return Name(op) + " at " + Revision(at) + " returned " + EtcdText(entry.value) + " of " +
             Revision(entry.revision) + " for " + EtcdText(entry.key);
    };
    if (entry.revision > at) {
      Report("future-read", op, nullptr, saw);
    } else if (last == nullptr || last->first < entry.revision) {
      const EtcdOp* writer = facts_.writers.at(entry.revision);  // Learn has added all others
      Report("read-of-unwritten", op, writer, [&] {
        return saw() + ", but " + Name(*writer) + " made that revision and did not write the key";
      });
    } else if (last->first > entry.revision || !last->second.present ||
               last->second.value != entry.value) {
      Report(last->first > entry.revision ? "stale-read" : "read-of-unwritten", op,
             last->second.source, [&] { return saw() + ", but " + Changed(*last); });
    } else {
      last->second.seen_until = std::max(last->second.seen_until, at);
    }
  }

  void SeesNo(const EtcdOp& op, std::string_view key, int64_t at) {
    const auto* const last = LastChange(key, at);
    if (last == nullptr || !last->second.present) return;
    const auto acknowledged = std::ranges::upper_bound(revisions_, at) -
                              std::ranges::upper_bound(revisions_, last->first);
    if (acknowledged < at - last->first) return;  // it may have been deleted in a gap
    Report("lost-write", op, last->second.source, [&] {
      return Name(op) + " at " + Revision(at) + " did not find " + EtcdText(key) + ", but " +
             Changed(*last) + ", and no revision in between deleted it";
    });
  }

  void SeesCondition(const EtcdOp& op, const EtcdCondition& condition, int64_t at) {
    if (condition.version != 0) return;
    if (condition.revision == 0) return SeesNo(op, condition.key, at);
    const auto* const last = LastChange(condition.key, at);
    if (last == nullptr || last->first <= condition.revision) return;
    Report("lost-update", op, last->second.source, [&] {
      return Name(op) + " at " + Revision(op.revision) + " found " + EtcdText(condition.key) +
             " unchanged since " + Revision(condition.revision) + ", but " + Changed(*last);
    });
  }

  void Sees(const EtcdOp& op) {
    if (op.kind != EtcdOp::Kind::kTransaction) return;
    if (op.at > op.revision) {
      return Report("future-read", op, nullptr, [&] {
        return Name(op) + " returned the keys of " + Revision(op.at) + " when etcd was only at " +
               Revision(op.revision);
      });
    }
    const int64_t before = op.at != 0 ? op.at : op.revision - (op.writes ? 1 : 0);
    for (const EtcdCondition& condition : op.conditions) {
      if (op.succeeded) SeesCondition(op, condition, before);
    }
    std::set<std::string_view> changed;  // a transaction sees its own changes
    const auto at = [&](std::string_view key) {
      return changed.contains(key) ? op.revision : before;
    };
    for (size_t i = 0; i < op.results.size(); ++i) {
      const EtcdStep& step = op.steps()[i];
      const EtcdResult& result = op.results[i];
      if (step.kind == Kind::kDelete && result.deleted == 0) SeesNo(op, step.key, at(step.key));
      if (step.kind != Kind::kRange) {
        changed.insert(step.key);
        continue;
      }
      std::set<std::string_view> shown;
      for (const EtcdEntry& entry : result.entries) {
        SeesEntry(op, entry, at(entry.key));
        shown.insert(entry.key);
      }
      const bool cut = step.limit != 0 && std::ssize(result.entries) >= step.limit;
      for (auto known = facts_.changes.lower_bound(step.key);
           known != facts_.changes.end() && step.Reaches(known->first); ++known) {
        findings_.Step(1, op.operation);
        if (cut && known->first > *shown.rbegin()) break;
        if (!shown.contains(known->first)) SeesNo(op, known->first, at(known->first));
      }
    }
  }

  Findings& findings_;
  std::vector<const EtcdOp*> ok_;   // in call order
  std::vector<int64_t> revisions_;  // those of facts_.writers
  EtcdFacts facts_;
};

}  // namespace

EtcdFacts FindEtcdFacts(const std::vector<EtcdOp>& ops, Findings* findings) {
  return EtcdProofs(ops, findings).Run();
}

}  // namespace cleave
