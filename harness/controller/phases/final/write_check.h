// Asks whether the store takes writes again, through every node that took them before. The writes
// follow the final reads. They stay out of the history, unless only a checker can tell whether the
// store has kept them: see WriteProof.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/controller/phases/final/key_probes.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/run/live/service_survey.h"

namespace cleave {

/// From the second attempt on, a write may take this long: a slow store is not a broken one.
inline constexpr int64_t kPatienceWithWrites = 10 * kSecond;

std::string CommonestOf(const std::vector<std::string>& errors);
/// Why the store may not be to blame for writes that have ended with this error, which is in the
/// form of ErrorInOneLine.
std::optional<std::string> ExcuseOfError(const std::string& error);
/// The function, or "create". A create-if-absent is usually another request than a cas, so neither
/// speaks for the other.
std::string KindOfCall(const std::string& f, const Json& value);

class WriteCheck {
 public:
  WriteCheck(const Workload& workload, const ServiceSurvey& survey);

  /// Takes every event of a client in the main phase. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked);
  /// Repeats Workload::write_again or go_on, for the recovery time at most. Adds the nodes that
  /// still owe an answer to Recovery::missing. It may run again, after a restart.
  asio::awaitable<void> Run(const LastPhase& phase, KeptWrites* kept, Recovery* recovery);
  /// The same calls on a few more new keys, for each node that has passed them all in Run.
  std::vector<KeyProbe> ProbesOfNewKeys(const LastPhase& phase);
  const ServiceSurvey& survey() const { return survey_; }
  /// The first of `count` numbers that no write has had.
  int64_t TakeNumbers(int64_t count) { return std::exchange(number_, number_ + count); }
  /// The nodes through which a write was ok in Run.
  const std::set<const Node*>& writable() const { return writable_; }
  /// The writing functions that Run does not call, which include those that were never ok in the
  /// main phase. Also the workload's optional reads.
  const std::set<std::string>& left_out() const { return left_out_; }

 private:
  using Nodes = std::set<const Node*>;
  /// One function of Workload::write_again. A node is asked for it once it has passed the one
  /// before. With Workload::go_on, it is any function that has written in the main phase.
  struct Call {
    std::string kind, f;  // see KindOfCall
    Nodes before = {};  // they have answered it in the main phase
    int64_t count = 0;  // of these answers
    bool worked = false;  // One was ok. Refusals alone may come from a function that never works.
    Nodes passed = {};
    /// The nodes that are not known to serve it, and were compared with those that do. Those that
    /// refuse the very request which two others take are `odd`.
    Nodes compared = {}, odd = {};
    std::map<const Node*, std::vector<std::string>> errors = {};
  };

  std::vector<Op> CallsThatWork(int64_t number) const;
  bool Passes(const Call& call, const Event& event) const;
  /// The kind of the call that the event completes; "" unless that changes data. It must get every
  /// invocation.
  std::string KindOfWrite(const Event& event);
  bool Note(Call& call, const Event& event, const Node* node);
  bool ServedAsEqual(const Call& call, const Node* node) const;
  Nodes Owing(size_t call, const Target& target) const;
  bool Unsettled(const Target& target) const;
  asio::awaitable<void> GoOn(const LastPhase& phase, int64_t timeout, KeptWrites* kept);
  /// Returns false if a write was not kept.
  asio::awaitable<bool> Round(const LastPhase& phase, Nodes nodes, int attempt, KeptWrites* kept,
                              Recovery* recovery);
  asio::awaitable<void> FindOddNodes(const LastPhase& phase, LastRequests& requests);
  /// Makes all calls with this number, and returns whether the node has served one of them.
  asio::awaitable<bool> Serves(LastRequests& requests, Node& node, int64_t number, size_t call);
  void Blame(const LastPhase& phase, Recovery* recovery) const;

  const Workload& workload_;
  const ServiceSurvey& survey_;
  std::vector<Call> calls_;
  std::map<int64_t, std::string> writing_;  // the kinds, by process
  std::set<std::string> left_out_;
  Nodes asked_, writable_;
  int turn_ = 0;  // the next one for Workload::go_on
  int64_t number_ = 0;  // the next one for Workload::write_again
  int64_t passes_ = 0;
  bool has_failed_ = false;  // any write of the run
};

}  // namespace cleave
