// Judges polls that name the offset from which they read, as those of the workload log do.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/final_reads.h"
#include "checkers/streaming/log_history.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class Seeks {
 public:
  Seeks(LogHistory* log, Findings* findings)
      : log_(*log),
        findings_(*findings),
        values_(findings->values()),
        final_(FinalPhase(findings->history())),
        kept_(log->messages.size(), kNone) {}

  std::string Run() {
    for (const LogSeek& poll : log_.seeks) Judge(poll);
    std::string undecided;
    for (const auto& [reader, wait] : waits_) {
      if (JudgeEnd(*wait.first, *wait.second)) continue;
      undecided = Format("{} lacks the end of its log, but the replica had no time to catch up",
                         findings_.Name(wait.second->operation));
    }
    ReportLacking();
    return undecided;
  }

 private:
  using Record = std::pair<int64_t, ValueId>;   // offset and value
  using Reader = std::pair<int32_t, uint32_t>;  // process and log
  struct Lack {
    const LogPlace* place;
    uint32_t poll;
  };

  Reader ReaderOf(const LogSeek& poll) const {
    return {findings_.op(poll.operation).process, poll.key};
  }
  /// The known records of the poll's log, from its offset up to `last`.
  std::span<const LogPlace> Known(const LogSeek& poll, int64_t last) const {
    const auto where = [](const LogPlace& place) { return std::pair(place.key, place.offset); };
    const auto begin =
        std::ranges::lower_bound(log_.places, std::pair(poll.key, poll.from), {}, where);
    return {begin, std::ranges::upper_bound(begin, log_.places.end(), std::pair(poll.key, last), {},
                                            where)};
  }
  std::string Poll(uint32_t poll) const {
    return findings_.Name(poll) + OnNode(findings_.history(), poll);
  }
  std::string Proof(const LogPlace& place) const {
    return Format("Offset {} holds {} according to {}", place.offset,
                  findings_.Text(log_.messages[place.message].value),
                  findings_.Name(place.operation));
  }

  void Judge(const LogSeek& poll) {
    const Operation& op = findings_.op(poll.operation);
    const bool final = (op.call > final_ || op.final) && !findings_.options().prefix;
    const std::vector<Record> records = SortedRecords(poll);
    if (final) NoteWait(poll, records.empty());
    const bool gapless = final && GoesOn(poll, records);
    if (records.empty()) return;
    const auto known = Known(poll, records.back().first);
    findings_.Step(known.size(), poll.operation);
    for (const LogPlace& place : known) {
      if (!final) {
        if (std::ranges::binary_search(records, place.offset, {}, &Record::first)) continue;
        return Skipped(poll, place, place.offset > records.front().first);
      }
      const Record record(place.offset, log_.messages[place.message].value);
      if (std::ranges::binary_search(records, record)) {
        kept_[place.message] = poll.operation;
        if (gapless) log_.ReadUpTo(place.message);
      } else {
        lacking_[ReaderOf(poll)].push_back({&place, poll.operation});
      }
    }
  }

  /// Whether the final polls have read the log from its beginning up to this one.
  bool GoesOn(const LogSeek& poll, const std::vector<Record>& records) {
    int64_t& last = read_.try_emplace(poll.key, -1).first->second;
    if (poll.from > 0 && poll.from - 1 > last) return false;
    if (records.empty()) log_.keys[poll.key].read_to_end = true;
    if (!records.empty()) last = std::max(last, records.back().first);
    return true;
  }

  /// Reports the first record that is out of order.
  std::vector<Record> SortedRecords(const LogSeek& poll) {
    std::vector<Record> records;
    const Operation& op = findings_.op(poll.operation);
    bool ordered = true;
    for (const ValueId entry : values_.Elements(op.output)) {
      const auto pair = values_.Elements(entry);
      const int64_t offset = OffsetOf(values_, pair[0]).value_or(kNoOffset);
      const bool first = records.empty();
      if (ordered && (first ? offset < poll.from : offset <= records.back().first)) {
        ordered = false;
        const std::string text =
            Format("{} returned offset {}{}{} {}.", Poll(poll.operation), offset,
                   findings_.Of(op.key), first ? ", but asked for those from" : " after offset",
                   first ? poll.from : records.back().first);
        findings_.Report(first ? "nonmonotonic-poll" : "int-nonmonotonic-poll", op.key,
                         {poll.operation}, [&] {
                           return Explained{text, {{"offset", offset}}};
                         });
      }
      records.emplace_back(offset, pair[1]);
    }
    if (!ordered) std::ranges::sort(records);
    return records;
  }

  void Skipped(const LogSeek& poll, const LogPlace& place, bool inside) {
    const KeyId key = log_.keys[poll.key].independent;
    const char* name = inside ? "int-poll-skip" : "poll-skip";
    findings_.Report(name, key, {place.operation, poll.operation}, [&] {
      return Explained{Format("A poll{} skipped a record.\n"
                              "{}, but {} asked from offset {} and passed over it.",
                              findings_.Of(key), Proof(place), Poll(poll.operation), poll.from),
                       {{"offset", place.offset}}};
    });
  }

  void NoteWait(const LogSeek& poll, bool empty) {
    if (!empty) {
      waits_.erase(ReaderOf(poll));
      return;
    }
    auto& [first, last] = waits_[ReaderOf(poll)];
    if (first == nullptr || first->from != poll.from) first = &poll;
    last = &poll;
  }

  /// Returns false if records are missing that may only be late.
  bool JudgeEnd(const LogSeek& first, const LogSeek& last) {
    for (const LogPlace& place : Known(last, INT64_MAX)) {
      const LogMessage& m = log_.messages[place.message];
      // The run itself waits for the records with which it drains the logs.
      if (m.send != kNone && findings_.op(m.send).call > final_) continue;
      const bool inferred = findings_.op(place.operation).ret == kNever && m.proof != kNone;
      if (findings_.op(inferred ? m.proof : place.operation).ret >
          findings_.op(first.operation).call)
        continue;
      // A test that marks its final polls decides itself how long it waits.
      if (!findings_.op(last.operation).final &&
          !HadTimeToConverge(findings_.history(), first.operation, last.operation)) {
        return false;
      }
      lacking_[ReaderOf(last)].push_back({&place, last.operation});
    }
    return true;
  }

  void ReportLacking() {
    std::set<uint32_t> lost_before;
    for (const auto& [reader, lacks] : lacking_) {
      std::vector<Lack> lost, diverged;
      std::set<uint32_t> diverged_before;
      for (const Lack& lack : lacks) {
        const bool kept = kept_[lack.place->message] != kNone;
        if (!(kept ? diverged_before : lost_before).insert(lack.place->message).second) continue;
        (kept ? diverged : lost).push_back(lack);
        if (!kept) log_.messages[lack.place->message].lost = true;
      }
      if (!lost.empty()) Lacks("lost-write", lost);
      if (!diverged.empty()) Lacks("diverged", diverged);
    }
  }

  void Lacks(const char* name, const std::vector<Lack>& all) {
    const Lack& lack = all.front();
    const size_t count = all.size();
    const LogPlace& place = *lack.place;
    const KeyId key = log_.keys[place.key].independent;
    const uint32_t kept = kept_[place.message];
    findings_.Report(name, key, {place.operation, lack.poll, kept}, [&] {
      const std::string log = Format("At the end the log{}", findings_.Of(key));
      const std::string records = NumberOf("record", count);
      const std::string what = kept == kNone
                                   ? Format("{} has lost {}", log, records)
                                   : Format("{}{} lacks {} that another replica has", log,
                                            OnNode(findings_.history(), lack.poll), records);
      return Explained{
          Format("{}.\n{}, but {} lacks it{} returned it.", what, Proof(place), Poll(lack.poll),
                 kept == kNone ? ", and no final poll" : Format(", while {}", Poll(kept))),
          {{"offset", place.offset},
           {"count", count},
           {"value", values_.ToShortJson(log_.messages[place.message].value)}}};
    });
    findings_.CountMore(name, count - 1);
    for (size_t i = 1; i < count; ++i) findings_.NoteUnlisted(name, {&all[i].place->operation, 1});
  }

  LogHistory& log_;
  Findings& findings_;
  const ValueTable& values_;
  const Position final_;
  std::vector<uint32_t> kept_;  // by message: a final poll that returned it
  std::map<uint32_t, int64_t> read_;  // by log: the last offset for GoesOn
  std::map<Reader, std::vector<Lack>> lacking_;
  /// The first and the last of the empty polls with which a reader ends.
  std::map<Reader, std::pair<const LogSeek*, const LogSeek*>> waits_;
};

}  // namespace

std::string JudgeSeeks(LogHistory* log, Findings* findings) { return Seeks(log, findings).Run(); }

}  // namespace cleave
