// See mvcc.h. Answers name their revisions, so the checker collects what each revision changed, and
// compares the watches and the other answers with that. Only the causes of gaps are searched.
#include "checkers/mvcc/mvcc.h"

#include <algorithm>

#include "checkers/mvcc/mvcc_search.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class MvccJudge {
  using End = MvccSearchResult::End;

 public:
  MvccJudge(const MvccHistory& history, const MvccLog& log)
      : history_(history),
        log_(log),
        covered_(JudgeMvccWatches(log)),
        leases_(log),
        keys_(log, leases_, covered_),
        replay_(log, leases_, &keys_) {}

  Shown Run() {
    replay_.RunWithDoubts();
    const bool search = !log_.AnyIsWrong() && !history_.unread_writes && HasOpenGaps();
    const std::string doubt = search ? Search() : "";
    Shown shown = Figures();
    shown.unknown = history_.unread.empty() ? doubt : history_.unread;
    if (history_.report && shown.unknown.empty() && !log_.AnyIsWrong()) {
      shown.data["holds"] = Json::array({"linearizable"});
    }
    // Watches are not linearizable, so reports must name another promise than the run's.
    if (log_.OnlyWatchesAreWrong()) shown.data["broken"] = "correct watches";
    return shown;
  }

 private:
  /// Without these, the replay had no doubts.
  bool HasOpenGaps() const {
    if (!history_.report && !keys_.hidden_changes()) return false;
    return std::ranges::count(history_.requests, true, &MvccRequest::writes) < log_.newest() - 1 ||
           history_.Beginning() != 1;
  }

  /// Returns why the verdict is unknown, if it is.
  std::string Search() {
    const MvccWatched watched(covered_, history_.keys.size());
    const auto from = [&](int64_t empty) {
      return SearchMvccGaps(log_, leases_, watched, empty, &keys_, &replay_);
    };
    // A new store is at revision 1. An etcd that was used before may be empty at a later one.
    const int64_t beginning = history_.Beginning();
    const bool counts_from_0 = !log_.revisions().empty() && log_.revisions()[0].number == 1;
    const MvccSearchResult fresh = from(counts_from_0 ? 0 : 1);
    const bool used = history_.report && beginning > 1;
    searched_ = fresh.end == End::kImpossible && used ? from(beginning) : fresh;
    if (searched_.end != End::kImpossible) return "";
    std::string why = fresh.why;
    std::ranges::replace(why, '\n', ' ');
    if (history_.report && !history_.source->has_all_clients()) {
      return Format("other clients may be missing, so give the folder of the whole report. {}",
                    why);
    }
    if (used && fresh.revision <= beginning) {
      return Format("etcd may have had keys before the test began. {}", why);
    }
    log_.findings().Report("non-linearizable", kNoKey, fresh.operations, [&] {
      return Explained{Format("No choice of the requests without an answer explains {}.\n"
                              "The best choice ends there. {}",
                              MvccRevisionWords(fresh.revision), why),
                       {{"revision", fresh.revision}}};
    });
    return "";
  }

  Shown Figures() const {
    uint64_t events = 0;
    for (const MvccWatch& watch : history_.watches) {
      for (const MvccMessage& message : watch.messages) events += message.events.size();
    }
    const auto answers =
        static_cast<uint64_t>(std::ranges::count(history_.requests, true, &MvccRequest::ok));
    Shown shown = {Format("{} and {} of watches agree on all revisions up to {}",
                          NumberOf("answer", answers), NumberOf("event", events), log_.newest()),
                   "",
                   {{"answers", answers},
                    {"watches", history_.watches.size()},
                    {"events", events},
                    {"revision", log_.newest()}}};
    if (searched_.end == End::kGaveUp) shown.data["gaps-searched"] = false;
    if (history_.report) {
      shown.valid = Format("the answers of all {} requests can be put in one order", answers);
      if (!history_.watches.empty()) {
        shown.valid += Format(", and the watches agree with it in {}", NumberOf("event", events));
      }
      shown.data["operations"] = history_.requests.size();
      shown.data["gaps"] = searched_.gaps;
    }
    std::vector<std::string> fields;
    for (const ValueId field : history_.left_out) fields.push_back(log_.findings().Text(field));
    if (!fields.empty())
      shown.valid += Format("; unknown fields were left out: {}", Listed(fields, ", "));
    return shown;
  }

  const MvccHistory& history_;
  const MvccLog& log_;
  const std::vector<MvccCoverage> covered_;
  const MvccLeases leases_;
  MvccKeys keys_;
  MvccReplay replay_;
  MvccSearchResult searched_;
};

Shown JudgeMvcc(const MvccHistory& history, Findings* findings) {
  const MvccLog log(history, findings);
  if (log.newest() > 0) return MvccJudge(history, log).Run();
  return {"", history.unread.empty() ? "no answer has a revision" : history.unread};
}

}  // namespace

CheckResult CheckMvcc(const History& history, const CheckOptions& options) {
  return Judged("mvcc", history, options,
                [&](Findings* findings) { return JudgeMvcc(ReadMvccHistory(history), findings); });
}

CheckResult CheckEtcd(const History& history, const CheckOptions& options) {
  return Judged("etcd", history, options,
                [&](Findings* findings) { return JudgeMvcc(ReadMvccReport(history), findings); });
}

}  // namespace cleave
