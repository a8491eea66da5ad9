// Asks the store who leads during the main phase, also for the faults, the sequences and the
// schedule, and writes each new answer into the history:
//
//   leader    {"node": "n2"}, or null while the store names none
//   rejoined  {"node": "n1"}: a former leader follows again
//
// If the store cannot tell, the view may guess. The event "guessed-leader" proves no anomaly.
//
// A store with replica groups has the events of store_shape.h instead. "The leader" is then that of
// the group whose turn it is.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/fault.h"
#include "harness/run/live/service_watch.h"
#include "harness/run/live/store_view.h"

namespace cleave {

class LeaderWatch {
 public:
  using Mark = std::function<void(const std::string& what, Json value)>;

  /// `cluster` has only the store's nodes. With `eager` a schedule waits for the answers. Otherwise
  /// a `running` store, which is a user's, is asked at most once a second, since each question is a
  /// login. All must outlive the run of the executor, and so must this object.
  LeaderWatch(asio::any_io_executor executor, Cluster& cluster, Target& target, StoreView& view,
              bool eager, bool running, Mark mark);

  /// Gets every invocation and completion. The first one begins the watch.
  void Take(const Event& event);
  void End() { ended_ = true; }
  void Record(const std::string& what, Json value) const { mark_(what, std::move(value)); }

  /// Asks at once. Throws if nobody answers.
  asio::awaitable<std::optional<std::string>> Ask();
  /// A fault must follow a change of the leader at once, so the watch hardly rests any more.
  void Hurry() { hurried_ = true; }
  /// How often the store has named another leader.
  int changes() const { return changes_; }
  /// The last node that the store has named; "" if it has named none.
  const std::string& leader() const { return leader_; }

  /// Whether another node than `old` leads, and writes succeed without `old` again.
  bool Replaced(const std::string& old) const;
  /// Gives the next replica group its turn.
  void NextGroup() { view_.groups().NextTurn("failovers"); }
  /// From now on, the watch also asks whether all nodes follow.
  void AwaitSteady();
  /// "" once there is a leader, all others follow it, and writes succeed.
  std::string WhyNotSteady() const;

 private:
  asio::awaitable<void> Watch();
  std::chrono::nanoseconds Pause() const;
  void Note(const std::optional<std::string>& named);
  void NoteGuess();
  void NoteGroups();
  asio::awaitable<void> AskFollowers();
  asio::awaitable<bool> Follows(Node& node);

  const asio::any_io_executor executor_;
  Cluster& cluster_;
  Target& target_;
  StoreView& view_;
  const bool eager_;
  const std::chrono::milliseconds shortest_pause_;
  const Mark mark_;
  ServiceWatch service_;
  const Node* guessed_ = nullptr;                   // the last guess
  std::chrono::steady_clock::time_point troubled_;  // the last fault, or operation without answer
  std::chrono::nanoseconds quickest_ = std::chrono::hours(1);  // of all questions
  StoreShape recorded_;
  std::string group_;  // to which `leader_` belongs
  Json answer_ = "none yet";
  std::string leader_;  // the last that was named
  std::set<std::string> deposed_;
  std::set<std::string> writers_;  // nodes that have acknowledged writes under this leader
  std::string unsteady_;
  int good_looks_ = 0, writes_ = 0;  // in a row, and since the first of them
  int faults_ = 0;                   // in force
  int changes_ = 0;
  bool written_ = false;  // a write has succeeded
  bool begun_ = false, ended_ = false, checking_ = false, hurried_ = false;
};

}  // namespace cleave
