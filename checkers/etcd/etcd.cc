// See etcd.h. Every answer has a revision, which fixes its place in the order. So the model replays
// the operations by revision, and searches only for the request that fills each gap (etcd_facts.h).
#include "checkers/etcd/etcd.h"

#include <algorithm>
#include <set>

#include "checkers/etcd/etcd_facts.h"
#include "checkers/etcd/etcd_store.h"
#include "checkers/etcd/etcd_watches.h"
#include "checkers/words.h"

namespace cleave {
namespace {

class EtcdReplay {
 public:
  /// The furthest that any choice for the gaps came.
  struct Stuck {
    int64_t revision = -1;
    const EtcdOp* op = nullptr;  // nullptr: nothing fills the gap at `revision`
    std::string why = {};
    bool after_gap = false;
  };

  EtcdReplay(const std::vector<EtcdOp>& ops, const EtcdFacts& facts, Findings* findings)
      : facts_(facts), findings_(*findings) {
    for (const EtcdOp& op : ops) {
      if (op.ok() && op.kind != EtcdOp::Kind::kCompact) {
        Revision& revision = revisions_[op.revision];
        if (!op.writes) revision.readers.push_back(&op);
        if (revision.first == nullptr || op.ret < revision.first->ret) revision.first = &op;
      }
      if (!op.ok() || op.kind == EtcdOp::Kind::kRevoke) fillers_.push_back({&op});
    }
    const EtcdOp* first = nullptr;
    for (auto revision = revisions_.rbegin(); revision != revisions_.rend(); ++revision) {
      if (first == nullptr || revision->second.first->ret < first->ret)
        first = revision->second.first;
      revision->second.first = first;
    }
    Pin();
  }

  bool empty() const { return revisions_.empty(); }
  /// The last revision before anything that the history shows.
  int64_t Beginning() const {
    const int64_t first = revisions_.begin()->first;
    return facts_.writers.contains(first) ? first - 1 : first;
  }
  /// The first operation to return that shows this revision or a later one.
  const EtcdOp& Witness(int64_t revision) const {
    return *revisions_.lower_bound(revision)->second.first;
  }
  const Stuck& stuck() const { return stuck_; }
  size_t gaps() const { return choices_.size(); }

  /// Whether all answers are right for some choice, if the store is empty at revision `empty`.
  bool Run(int64_t empty) {
    if (stuck_.revision >= 0) return false;
    store_.Undo(0);
    if (!Reads(empty)) return false;
    size_t from = 0;  // the first filler to try
    for (int64_t revision = empty + 1; revision <= revisions_.rbegin()->first;) {
      if (Makes(revision, std::exchange(from, 0)) && Reads(revision)) {
        ++revision;
        continue;
      }
      if (choices_.empty()) return false;
      revision = choices_.back().revision;
      from = choices_.back().filler + 1;
      fillers_[from - 1].used = false;
      choices_.pop_back();
      store_.Undo(revision);
    }
    return true;
  }

 private:
  struct Revision {
    std::vector<const EtcdOp*> readers = {};
    const EtcdOp* first = nullptr;  // see Witness
  };
  struct Filler {
    const EtcdOp* op = nullptr;
    int64_t pinned = 0;   // the only gap that it can fill; 0: any
    size_t twin = kNone;  // an earlier filler that no read can tell from this one
    bool used = false;
  };
  struct Choice {
    int64_t revision;
    size_t filler;
  };

  /// The request without the values that no read shows.
  std::string Likeness(const EtcdOp& op,
                       const std::set<std::pair<std::string_view, EtcdValue>>& seen) const {
    Json words = Json::array({op.lease});
    for (const EtcdCondition& c : op.conditions) words.push_back({c.key, c.revision, c.version});
    for (const auto* branch : {&op.then, &op.otherwise}) {
      words.push_back(nullptr);
      for (const EtcdStep& step : *branch) {
        words.push_back({static_cast<int>(step.kind), step.key, step.lease});
        if (seen.contains({step.key, step.value}))
          words.push_back({step.value.hash, step.value.text});
      }
    }
    return DumpJson(words);
  }

  /// Uses what reads show of the gaps, so that the search has few choices left.
  void Pin() {
    std::map<std::pair<std::string_view, EtcdValue>, std::set<size_t>> putters;
    for (size_t i = 0; i < fillers_.size(); ++i) {
      for (const auto* branch : {&fillers_[i].op->then, &fillers_[i].op->otherwise}) {
        for (const EtcdStep& step : *branch) {
          if (step.kind == EtcdStep::Kind::kPut) putters[{step.key, step.value}].insert(i);
        }
      }
    }
    std::set<std::pair<std::string_view, EtcdValue>> seen;
    for (const auto& [key, changes] : facts_.changes) {
      for (const auto& [revision, change] : changes) {
        if (facts_.writers.contains(revision)) continue;
        seen.emplace(key, change.value);
        shown_[revision].emplace_back(key, change.value);
        const std::set<size_t>& possible = putters[{key, change.value}];
        if (possible.size() == 1) fillers_[*possible.begin()].pinned = revision;
        if (!possible.empty() || (stuck_.op != nullptr && stuck_.revision < revision)) continue;
        stuck_ = {revision, change.source,
                  "returned " + EtcdText(change.value) + " of revision " +
                      std::to_string(revision) + " for " + EtcdText(key) +
                      ", which no request in the history can have written",
                  true};
      }
    }
    std::map<std::string, size_t> latest;
    for (size_t i = 0; i < fillers_.size(); ++i) {
      const EtcdOp& op = *fillers_[i].op;
      if (op.ok()) {
        fillers_[i].pinned = op.revision;
      } else {
        const auto [twin, fresh] = latest.try_emplace(Likeness(op, seen), i);
        if (!fresh) fillers_[i].twin = std::exchange(twin->second, i);
      }
    }
  }

  bool Fail(int64_t revision, const EtcdOp* op, std::string why) {
    if (revision > stuck_.revision || (revision == stuck_.revision && stuck_.op == nullptr)) {
      stuck_ = {revision, op, std::move(why), op == nullptr || !choices_.empty()};
    }
    return false;
  }

  bool Answers(const EtcdOp& op) {
    findings_.Step(16, op.operation);
    std::string why = store_.Do(op, op.writes ? op.revision : op.revision + 1);
    return why.empty() ||
           Fail(op.revision, &op, "at revision " + std::to_string(op.revision) + " " + why);
  }

  bool Reads(int64_t revision) {
    const auto found = revisions_.find(revision);
    return found == revisions_.end() ||
           std::ranges::all_of(found->second.readers,
                               [&](const EtcdOp* op) { return Answers(*op); });
  }

  /// Whether the changes that a filler has just made agree with what later reads show.
  bool Fits(int64_t revision) {
    const auto made = store_.ChangesOf(revision);
    for (const auto& shown : shown_[revision]) {
      const auto same = [&](const EtcdStore::Written& w) {
        return w.version != 0 && w.key == shown.first && w.value == shown.second;
      };
      if (std::ranges::none_of(made, same)) return false;
    }
    return !made.empty() && std::ranges::none_of(made, [&](const EtcdStore::Written& written) {
      const auto changes = facts_.changes.find(written.key);
      if (changes == facts_.changes.end()) return false;
      const auto next = changes->second.lower_bound(revision);
      return next != changes->second.begin() && std::prev(next)->second.seen_until >= revision;
    });
  }

  bool Makes(int64_t revision, size_t from) {
    if (const auto writer = facts_.writers.find(revision); writer != facts_.writers.end()) {
      return Answers(*writer->second);
    }
    const Position before = Witness(revision).ret;
    for (size_t i = from; i < fillers_.size() && fillers_[i].op->call < before; ++i) {
      Filler& filler = fillers_[i];
      if (filler.used || (filler.pinned != 0 && filler.pinned != revision)) continue;
      if (filler.twin != kNone && !fillers_[filler.twin].used) continue;
      findings_.Step(16, filler.op->operation);
      store_.Do(*filler.op, revision);
      if (Fits(revision)) {
        filler.used = true;
        choices_.push_back({revision, i});
        return true;
      }
      store_.Undo(revision);
    }
    return Fail(revision, nullptr, "");
  }

  const EtcdFacts& facts_;
  Findings& findings_;
  std::map<int64_t, Revision> revisions_;  // those in answers
  std::map<int64_t, std::vector<std::pair<std::string_view, EtcdValue>>> shown_;  // by gap
  std::vector<Filler> fillers_;                                                   // in call order
  std::vector<Choice> choices_;
  EtcdStore store_;
  Stuck stuck_;
};

/// Sets `*used` if other requests than those of the history made its first revisions.
Shown ReplayEtcd(const EtcdOps& read, const EtcdFacts& facts, Findings* findings, bool* used) {
  const History& history = findings->history();
  EtcdReplay replay(read.ops, facts, findings);
  if (replay.empty()) return {"", "no request has an answer with a revision"};
  const auto valid = [&](const EtcdReplay& done) {
    return Shown{"the answers of all " +
                     std::to_string(std::ranges::count(read.ops, true, &EtcdOp::ok)) +
                     " requests can be put in one order",
                 "",
                 {{"operations", read.ops.size()},
                  {"gaps", done.gaps()},
                  {"holds", Json::array({"linearizable"})}}};
  };
  // A new etcd is at revision 1. One that was used before may be empty at a later revision.
  const int64_t beginning = replay.Beginning();
  if (replay.Run(std::min<int64_t>(beginning, 1))) return valid(replay);
  const EtcdReplay::Stuck& stuck = replay.stuck();
  const bool was_used = beginning > 1 && stuck.revision <= beginning;
  if (beginning > 1) {
    EtcdReplay later(read.ops, facts, findings);
    *used = later.Run(beginning);
    if (*used) return valid(later);
  }
  const EtcdOp& op = stuck.op != nullptr ? *stuck.op : replay.Witness(stuck.revision);
  const std::string what =
      EtcdName(history, op) + " " +
      (stuck.op != nullptr ? stuck.why
                           : "returned revision " + std::to_string(op.revision) +
                                 ", but no request in the history can have made revision " +
                                 std::to_string(stuck.revision));
  if (stuck.after_gap && !history.has_all_clients()) {
    return {"", "other clients may be missing, so give the folder of the whole report: " + what};
  }
  if (was_used) return {"", "etcd may have had keys before the test began: " + what};
  findings->Report("non-linearizable", kNoKey, {op.operation}, [&] {
    const char* whatever = "\nNo choice of the requests without an answer explains more.";
    return Explained{what + "." + (stuck.after_gap ? whatever : ""),
                     {{"revision", stuck.revision}}};
  });
  return {};
}

}  // namespace

CheckResult CheckEtcd(const History& history, const CheckOptions& options) {
  return Judged("etcd", history, options, [&](Findings* findings) {
    const EtcdOps read = ExtractEtcdOps(history);
    // An operation that was not understood leaves a gap, so these anomalies stand without it.
    const EtcdFacts facts = FindEtcdFacts(read.ops, findings);
    if (facts.contradictory || !read.unread.empty()) return Shown{"", read.unread};
    bool used = false;
    Shown shown = ReplayEtcd(read, facts, findings, &used);
    if (read.watches.empty() || findings->Count("non-linearizable") > 0) return shown;
    const uint64_t events = JudgeEtcdWatches(read, used || !shown.unknown.empty(), findings);
    shown.valid += ", and the watches agree with it in " + NumberOf("event", events);
    shown.data["events"] = events;
    return shown;
  });
}

}  // namespace cleave
