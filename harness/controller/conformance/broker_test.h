// A simulated broker with transactions and one consumer group, as Kafka has them. It has at most
// one bug, and knows what has really happened.
#pragma once

#include <algorithm>
#include <optional>

#include "harness/base/json.h"
#include "harness/base/random.h"
#include "harness/controller/conformance/broker_logs_test.h"

namespace cleave::simulated {

class Broker {
 public:
  Broker(Bug one, uint64_t seed) : bug(one), random_(seed) {}

  /// The bug strikes no more, but its damage stays.
  void Heal() {
    healed_ = true;
    for (auto& [name, log] : logs) {
      for (Record& record : log.records) {
        if (record.sender == nullptr) record.state = State::kAborted;
      }
    }
  }

  void SetMember(int32_t process, bool member) {
    if (members_.contains(process) == member) return;
    if (members_.erase(process) == 0) members_.insert(process);
    ++generation_;
    for (auto& [name, log] : logs) {
      const std::vector<size_t> next = log.Read(log.consumed);
      if (!next.empty() && Strikes(Bug::kRebalanceSkips)) log.consumed = next[0] + 1;
      if (Strikes(Bug::kForgetsOffsets)) log.consumed = 0;
    }
  }

  /// Returns the offset. A retry gets the offset of the first attempt.
  size_t Send(Transaction* txn, const std::string& name, int64_t value) {
    std::deque<Record>& records = logs[name].records;
    const auto same = [&](const Record& one) { return one.sender == txn && one.value == value; };
    const size_t first = std::ranges::find_if(records, same) - records.begin();
    if (first < records.size() && !Strikes(Bug::kRetryAppends, txn)) return first;
    const size_t offset = PlaceFor(txn, &records);
    txn->sent.push_back(&(records[offset] = {value, txn}));
    txn->struck |= foreseen_.contains({name, value});
    newest_ = value;
    const bool taken = offset > 0 && records[offset - 1].state == State::kCommitted;
    return taken && Strikes(Bug::kWrongOffset, txn) ? offset - 1 : offset;
  }

  /// Not set if an open transaction hides the end.
  std::optional<Json> Poll(Transaction* txn, const std::string& name, size_t from) {
    BrokerLog& log = logs[name];
    std::vector<size_t> at = log.Read(from);
    if (at.empty() && !log.Read(from, [](const Record&) { return true; }).empty())
      return std::nullopt;
    if (at.size() > 1 && Strikes(Bug::kSkipsFirst, txn)) at.erase(at.begin());
    if (at.size() > 2 && Strikes(Bug::kSkipsInside, txn)) at.erase(at.begin() + 1);
    if (at.size() > 1 && Strikes(Bug::kSwapsPolled, txn)) std::swap(at[0], at[1]);
    if (from > 0 && Strikes(Bug::kGoesBack, txn)) at.insert(at.begin(), from - 1);
    Json records = Fetch(txn, &log, at);
    if (!at.empty() && Strikes(Bug::kInvents, txn)) records[0][1] = -7;
    if (!at.empty() && Strikes(Bug::kForesees)) {
      constexpr int64_t kAhead = 60;  // No open call has such a value yet.
      records[0][1] = newest_ + kAhead;
      guesses_[txn] = {name, newest_ + kAhead};
    }
    return records;
  }

  /// The members get the logs in turn.
  Json Consume(Transaction* txn) {
    if (!std::exchange(txn->consumes, true)) txn->generation = generation_;
    Json polled = Json::object();
    const std::vector<int32_t> members(members_.begin(), members_.end());
    for (auto& [name, log] : logs) {
      const size_t turn = generation_ + std::stoul(name.substr(1));
      if (members.at(turn % members.size()) != txn->process || !log.pending.empty()) continue;
      const bool goes_on = txn->offsets.contains(name) && !Strikes(Bug::kPollsAgain, txn);
      const auto at = log.Read(goes_on ? txn->offsets[name] : log.consumed, [&](const Record& one) {
        if (bug == Bug::kReadsOpen) return !healed_;
        return one.sender == txn && Strikes(Bug::kReadsOwn, txn);
      });
      if (at.empty()) continue;
      txn->offsets[name] = at.back() + 1;
      Json& records = polled[name] = Fetch(txn, &log, at);
      if (at.size() > 1 && txn->plans_abort && Strikes(Bug::kLiesToAborted, txn)) {
        std::swap(records[0][1], records[1][1]);
      }
    }
    return polled;
  }

  /// Returns false if a rebalance has fenced the member since its poll.
  bool AddOffsets(Transaction* txn) {
    if (!txn->offsets.empty() && txn->generation != generation_ && bug != Bug::kNoFence)
      return false;
    for (const auto& [name, offset] : txn->offsets) logs[name].pending.insert(txn);
    return true;
  }

  /// `answered`: the client still waits for the answer.
  void End(Transaction* txn, bool commit, bool answered) {
    if (!commit && !answered && !txn->sent.empty() && Strikes(Bug::kHangs, txn)) return;
    if (txn->plans_abort)
      commit = Strikes(answered ? Bug::kCommitsAborted : Bug::kCommitsUnansweredAbort, txn);
    txn->state = commit ? State::kCommitted : State::kAborted;
    const bool lost = commit && !txn->sent.empty() && Strikes(Bug::kLoses, txn);
    for (Record* record : txn->sent) record->state = lost ? State::kAborted : txn->state;
    if (commit && txn->sent.size() > 1 &&
        Strikes(answered ? Bug::kTears : Bug::kTearsUnanswered, txn)) {
      txn->sent.back()->state = State::kAborted;
    }
    for (const auto& [name, offset] : txn->offsets) {
      BrokerLog& log = logs[name];
      if (!log.pending.contains(txn)) continue;
      if (!commit && log.consumed > 0 && Strikes(Bug::kOffsetsStayPending, txn)) continue;
      log.pending.erase(txn);
      if (commit || Strikes(Bug::kAbortKeepsOffsets)) log.consumed = offset;
    }
  }

  /// The history now has what the transaction has polled.
  void Report(Transaction* txn) {
    txn->reported = true;
    for (Record* record : txn->polled) record->delivered = true;
    if (guesses_.contains(txn)) foreseen_.insert(guesses_[txn]);
  }

  const Bug bug;
  std::map<std::string, BrokerLog> logs;
  std::deque<Transaction> transactions;

 private:
  bool Strikes(Bug which, Transaction* txn = nullptr) {
    if (which != bug || healed_ || !random_.Chance(0.7)) return false;
    if (txn != nullptr) txn->struck = true;
    return true;
  }

  /// The bugs of order keep a place free, and give it to a later send.
  size_t PlaceFor(Transaction* txn, std::deque<Record>* records) {
    const auto free = std::ranges::find(*records, nullptr, &Record::sender);
    std::set<Bug> passes;
    for (auto one = free; one != records->end(); ++one) {
      const Transaction* other = one->sender;
      if (other == txn) passes.insert(Bug::kSwapsSent);
      if (other == nullptr || other->acknowledged >= txn->began) continue;
      passes.insert(other->process == txn->process ? Bug::kOvertakesItself : Bug::kOvertakesOthers);
    }
    // The gravest of them describes the send.
    if (!passes.empty() && Strikes(*passes.rbegin(), txn)) return free - records->begin();
    const bool reorders = bug >= Bug::kOvertakesOthers && bug <= Bug::kSwapsSent;
    if (reorders && free == records->end() && Strikes(bug)) records->emplace_back();
    records->emplace_back();
    return records->size() - 1;
  }

  static Json Fetch(Transaction* txn, BrokerLog* log, const std::vector<size_t>& offsets) {
    Json records = Json::array();
    for (const size_t offset : offsets) {
      txn->polled.push_back(&log->records.at(offset));
      records.push_back(Json::array({offset, txn->polled.back()->value}));
    }
    return records;
  }

  using Guess = std::pair<std::string, int64_t>;  // a log and a value

  Random random_;
  bool healed_ = false;
  std::set<int32_t> members_;
  int generation_ = 0;
  int64_t newest_ = 0;
  std::map<const Transaction*, Guess> guesses_;
  std::set<Guess> foreseen_;
};

}  // namespace cleave::simulated
