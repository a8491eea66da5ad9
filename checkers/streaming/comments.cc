// Checks that a read which shows a write also shows every write that was acknowledged before it.
// Acknowledged writes are numbered in the order of their returns, and each write remembers how many
// had returned when it was called. Let n be the largest such number among the writes that a read
// shows. Then the read lacks a write exactly if it does not show all of the first n.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/moments.h"
#include "checkers/streaming/sightings.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/with_promise.h"
#include "checkers/words.h"

namespace cleave {
namespace {

struct Comment {
  uint32_t write = kNone;   // the first attempt that did not fail
  uint32_t failed = kNone;  // an attempt that failed
  uint32_t before = 0;      // how many writes had been acknowledged when it was called
  uint32_t rank = kNone;    // its number among the acknowledged ones
  uint32_t stamp = 0;       // marks the last read that showed it
};

class CommentsOfKey {
 public:
  CommentsOfKey(Findings* findings, std::vector<Comment>* comments, KeyId key, uint32_t* stamp)
      : findings_(*findings), comments_(*comments), key_(key), stamp_(*stamp) {}

  /// Returns how many reads saw something.
  uint64_t Run(std::span<const Moment> moments) {
    for (const Moment m : moments) m.is_return ? Return(m.operation) : Call(m.operation);
    uint64_t seeing = 0;
    for (const uint32_t read : reads_) seeing += Read(read);
    for (const ValueId v : touched_) comments_[v] = {};
    return seeing;
  }

 private:
  Comment& At(ValueId v) {
    Comment& c = comments_[v];
    if (c.write == kNone && c.failed == kNone && c.stamp == 0) touched_.push_back(v);
    return c;
  }

  void Call(uint32_t i) {
    const Operation& op = findings_.op(i);
    findings_.Step(1, i);
    if (op.function == kRead) return;
    if (op.function != kWrite && op.function != kAdd) {
      UnknownFunction(findings_.history(), i, "write, read");
    }
    Comment& c = At(op.input);
    if (op.outcome == Outcome::kFail) {
      c.failed = i;
    } else if (c.write == kNone) {
      c.write = i;
      c.before = static_cast<uint32_t>(acknowledged_.size());
    }
  }

  void Return(uint32_t i) {
    const Operation& op = findings_.op(i);
    if (op.outcome != Outcome::kOk) return;
    if (op.function == kRead) {
      if (op.output == kNoValue || op.output == kNull) return;
      if (!findings_.values().IsList(op.output)) {
        throw std::invalid_argument("a read of comments returns a list; " + findings_.Name(i) +
                                    " has " + findings_.Text(op.output));
      }
      reads_.push_back(i);
      return;
    }
    Comment& c = comments_[op.input];
    if (c.rank != kNone) return;
    c.rank = static_cast<uint32_t>(acknowledged_.size());
    acknowledged_.push_back(i);
  }

  bool Read(uint32_t read) {
    const auto seen = findings_.values().Elements(findings_.op(read).output);
    findings_.Step(2 * seen.size(), read);
    ++stamp_;
    ValueId latest = kNoValue;  // the seen write that was called after the most acknowledged ones
    for (const ValueId v : seen) {
      Comment& c = At(v);
      if (c.stamp == stamp_) continue;
      c.stamp = stamp_;
      if (c.write == kNone || findings_.op(c.write).call > findings_.op(read).ret) {
        Unexpected(read, v);
      } else if (latest == kNoValue || c.before > comments_[latest].before) {
        latest = v;
      }
    }
    if (latest == kNoValue) return !seen.empty();
    const uint32_t before = comments_[latest].before;
    uint32_t shown = 0;
    for (const ValueId v : seen) {
      Comment& c = comments_[v];
      if (c.rank < before && c.stamp == stamp_) ++shown;
      c.stamp = stamp_ + 1;  // so that an id that is there twice counts once
    }
    ++stamp_;
    if (shown < before) Missing(read, latest, before - shown);
    return true;
  }

  void Unexpected(uint32_t read, ValueId v) {
    const uint32_t write = comments_[v].write, failed = comments_[v].failed;
    findings_.Report("unexpected", key_, {read, write != kNone ? write : failed}, [&] {
      std::string why = ", which nobody ever wrote.";
      if (write != kNone) {
        why = ", which " + findings_.Who(write) + " only called to write afterwards " +
              Findings::Event(findings_.op(write).call) + ".";
      } else if (failed != kNone) {
        why = ", but " + findings_.Name(failed) + " of it had certainly failed.";
      }
      return Explained{
          findings_.Name(read) + findings_.Of(key_) + " shows " + findings_.Text(v) + why,
          {{"value", findings_.values().ToShortJson(v)}}};
    });
  }

  void Missing(uint32_t read, ValueId latest, uint32_t missing) {
    if (findings_.Full()) return findings_.CountMore("causal-reverse", 1);
    const uint32_t first =
        *std::find_if(acknowledged_.begin(), acknowledged_.end(),
                      [&](uint32_t i) { return comments_[findings_.op(i).input].stamp != stamp_; });
    const uint32_t later = comments_[latest].write;
    findings_.Report("causal-reverse", key_, {read, first, later}, [&] {
      const ValueId v = findings_.op(first).input;
      const std::string early = findings_.Text(v), late = findings_.Text(latest);
      return Explained{"A read" + findings_.Of(key_) + " shows " + late + " and not " + early +
                           ", although " + early + " had been acknowledged before " + late +
                           " was written.\nThe write of " + early + " had been acknowledged to " +
                           findings_.Who(first) + " " + Findings::Event(findings_.op(first).ret) +
                           " before " + findings_.Who(later) + " called the write of " + late +
                           " " + Findings::Event(findings_.op(later).call) + ". " +
                           Capital(findings_.Name(read)) + " shows only the later one.",
                       {{"missing", missing}, {"first", findings_.values().ToShortJson(v)}}};
    });
  }

  Findings& findings_;
  std::vector<Comment>& comments_;  // by value
  const KeyId key_;
  uint32_t& stamp_;
  std::vector<uint32_t> acknowledged_;  // writes in the order of their returns
  std::vector<uint32_t> reads_;
  std::vector<ValueId> touched_;
};

/// A read, and the places of the writes that it shows among those of its key, in ascending order.
using ShownComments = std::pair<uint32_t, std::vector<uint32_t>>;

/// Of two reads, one must show all that the other shows.
void ChainComments(Findings* findings, std::span<const uint32_t> writes,
                   std::vector<ShownComments> reads) {
  std::ranges::stable_sort(reads, {}, [](const ShownComments& read) { return read.second.size(); });
  const auto only_in = [&](const ShownComments& a, const ShownComments& b) {
    const auto found = std::ranges::find_if(
        a.second, [&](uint32_t place) { return !std::ranges::binary_search(b.second, place); });
    return found == a.second.end() ? kNone : writes[*found];
  };
  for (size_t i = 1; i < reads.size(); ++i) {
    const uint32_t a = reads[i - 1].first, b = reads[i].first, x = only_in(reads[i - 1], reads[i]);
    if (x == kNone) continue;
    const uint32_t y = only_in(reads[i], reads[i - 1]);
    findings->Report("incomparable-reads", findings->op(a).key, {a, b, x, y}, [&] {
      const std::string first = findings->Text(findings->op(x).input);
      const std::string second = findings->Text(findings->op(y).input);
      return Explained{"Two reads" + findings->Of(findings->op(a).key) + " disagree whether " +
                           first + " or " + second + " was written first.\n" + findings->Name(a) +
                           " shows only " + first + ", and " + findings->Name(b) + " only " +
                           second + ".",
                       {}};
    });
  }
}

/// With the narrow question, this is linearizability: the reads form a chain of growing sets, which
/// puts all operations into layers, and no pair of operations contradicts real time.
Shown FollowComments(Findings* findings) {
  Sightings sightings(findings, [&](uint32_t write, uint32_t) {
    return "id " + findings->Text(findings->op(write).input) +
           findings->Of(findings->op(write).key);
  });
  const ByKey keys(findings->history());
  for (size_t k = 0; k < keys.size(); ++k) {
    std::vector<uint32_t> writes;
    boost::unordered_flat_set<ValueId> ids;
    for (const uint32_t i : keys.Operations(k)) {
      const Operation& op = findings->op(i);
      const bool writes_id = op.function != kRead && op.outcome != Outcome::kFail;
      if (writes_id && ids.insert(op.input).second) writes.push_back(i);
    }
    std::vector<ShownComments> reads;
    for (const uint32_t i : keys.Operations(k)) {
      const Operation& op = findings->op(i);
      if (op.function != kRead || op.outcome != Outcome::kOk) continue;
      if (!findings->values().IsList(op.output)) continue;
      const auto seen = findings->values().Elements(op.output);
      ids.clear();
      ids.insert(seen.begin(), seen.end());
      reads.emplace_back().first = i;
      for (uint32_t place = 0; place < writes.size(); ++place) {
        const bool shown = ids.contains(findings->op(writes[place]).input);
        shown ? sightings.Shows(i, writes[place]) : sightings.Lacks(i, writes[place]);
        if (shown) reads.back().second.push_back(place);
      }
    }
    ChainComments(findings, writes, std::move(reads));
  }
  return sightings.Judge();
}

}  // namespace

CheckResult CheckComments(const History& history, const CheckOptions& options) {
  CheckResult narrow = Judged("comments", history, options, [&](Findings* findings) {
    findings->Hold(history.values().size() * sizeof(Comment), "the comments");
    std::vector<Comment> comments(history.values().size());
    const Moments moments(history);
    uint32_t stamp = 0;
    uint64_t seeing = 0;
    for (size_t i = 0; i < moments.keys(); ++i) {
      seeing += CommentsOfKey(findings, &comments, moments.key(i), &stamp).Run(moments.Of(i));
    }
    Shown shown;
    shown.data = {{"reads-that-saw", seeing}};
    if (seeing == 0) shown.unknown = "no read saw any write, so there was no order to judge";
    shown.valid = "all " + std::to_string(seeing) +
                  " reads that saw a write saw all that had been acknowledged before it";
    return shown;
  });
  return WithPromise(std::move(narrow), history, options, FollowComments);
}

}  // namespace cleave
