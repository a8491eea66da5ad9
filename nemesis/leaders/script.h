// Plays the rounds of round.h. One script decides both the faults and the requests, so each log has
// the length that the round has drawn. If the store has replica groups, it plays some rounds in
// each, and leaves the other nodes connected.
#pragma once

#include <fstream>
#include <optional>

#include "harness/history/faults/storm_steps.h"
#include "nemesis/disk/snapshot_signs.h"
#include "nemesis/leaders/absence_length.h"
#include "nemesis/leaders/crash_share.h"
#include "nemesis/leaders/crashes.h"
#include "nemesis/leaders/load.h"
#include "nemesis/leaders/switched_links.h"

namespace cleave {

/// The nodes that take requests, and the replica groups behind them.
NodeGroup NodesOfStorm(const FaultContext& context);

class LeaderScript {
 public:
  /// `timeout` is the store's election timeout; 0: it is measured on the way.
  LeaderScript(FaultContext& context, const asio::any_io_executor& executor, LeaderStormPlan plan,
               StormTime timeout);

  /// The links of these nodes must go through `links` before Begin.
  const NodeGroup& nodes() const { return nodes_; }
  const std::shared_ptr<SwitchedLinks>& links() const { return links_; }

  void Begin();
  /// Leaves no request open, and no server paused. It may be called twice.
  asio::awaitable<void> End();

  /// Why the storm has proved nothing so far; "" if it has.
  std::string WhyNoEffect() const;
  void AddEvidence(Evidence* evidence) const;
  /// The rounds that have begun since the last call, without the plain first ones.
  DrawnRounds TakeDrawn() { return std::exchange(drawn_, {}); }

 private:
  /// The nodes among which the rounds are played now.
  const NodeGroup& members() const { return majorities_->all(); }
  void PlayAmong(const NodeGroup& members);
  void TakeNextGroup();
  /// Whether the members have had their first rounds, which show the majorities that serve.
  bool KnowsMembers() { return rounds_in_[group_] >= std::ssize(members()); }

  asio::awaitable<void> PlayAll();
  asio::awaitable<void> Reunite();
  LeaderRound DrawRound() const;
  asio::awaitable<void> Play();
  asio::awaitable<void> Commit();
  asio::awaitable<void> PlayInUsualOrder();
  asio::awaitable<void> CollectTail();
  asio::awaitable<void> Elect();
  asio::awaitable<void> CutPower();
  asio::awaitable<void> LetRivalsAskForVotes();

  asio::awaitable<void> PlayInDrawnOrder();
  /// `followers` begins with the candidate, and goes on with its voters.
  NodeGroup NodesOf(FaultOrder::Party party, const std::vector<int>& followers) const;
  /// Moves the node that has spoken first to the front.
  asio::awaitable<void> InterruptElection(std::vector<int>* followers);
  asio::awaitable<void> Strike(FaultOrder order, std::vector<int> followers,
                               std::string circumstance);
  asio::awaitable<void> RelyOnCrashed(int crashed);
  /// Connects a bare majority from the front of `preferred`, and waits for its leader.
  asio::awaitable<void> LetMajorityServe(std::vector<int> preferred);

  /// Long enough for a request or a message to arrive.
  StormTime Moment() const {
    return std::max<StormTime>(timeout_ / 10, std::chrono::milliseconds(10));
  }
  asio::awaitable<void> WakeWithRead(int node, std::string circumstance);
  asio::awaitable<void> PauseAmidAnswers();
  asio::awaitable<void> WakeWithLateAnswers(int old);
  void AskFollowers();
  asio::awaitable<void> StreamReads(int node, int64_t place);

  /// Sets `leader_`, to -1 if the connected nodes do not serve.
  asio::awaitable<void> AwaitLeader();
  struct Patience;
  /// What the connected nodes serve, once one of them has acknowledged a write. Nothing if the wait
  /// was cut short.
  asio::awaitable<void> NoteReadiness(std::weak_ptr<StormClock::time_point> owes_from);
  asio::awaitable<std::optional<Served>> AwaitOtherKeys(Patience* patience);
  /// The name of a replica group that has no majority without the absent nodes.
  std::optional<std::string> GroupWithoutMajority() const;
  bool OnlyLeaderServes() const;
  asio::awaitable<void> FindLeaderBehindFollowers();
  asio::awaitable<void> AskForLeader(std::shared_ptr<std::optional<int>> named);
  void Accuse(StormTime waited, Served served);

  asio::awaitable<void> LetAbsentFallBehind();
  asio::awaitable<void> OutgrowTail();
  asio::awaitable<void> LetAbsentReturn();
  void AimAt(const NodeGroup& nodes);
  void CountSnapshot();
  asio::awaitable<std::string> ChangeOldKeys();

  void Connect(const NodeGroup& group, const std::set<Link>& further = {});
  void NoteCrash(const Node& node, const std::string& words);
  void Pause(int node, const std::string& circumstance = "");
  void ResumeAll(const std::string& circumstance = "");
  NodeGroup Absent() const;
  /// In a random order. In a storm of snapshots, those come first that have not led for longest.
  std::vector<int> Followers();
  Node& NodeAt(int index) const { return *context_.cluster.nodes()[index]; }
  std::string Names(const NodeGroup& group) const;
  /// Tell adds to the round's line in kRoundsFile, and Mark to the history.
  void Tell(const std::string& step);
  void Mark(StormStep::Kind kind, const NodeGroup& nodes = {}, const std::string& text = "");
  void MarkLeader(bool guessed);

  FaultContext& context_;
  LeaderStormStage& stage_;
  const LeaderStormPlan plan_;
  const bool measures_;
  StormTime timeout_;
  StormTime longest_wait_ = {};       // after which a majority has served
  StormWork work_;
  StormLoad load_;
  StormCrashes crashes_;
  const NodeGroup nodes_;
  std::map<NodeGroup, KnownMajorities> known_;  // by their members
  KnownMajorities* majorities_ = nullptr;
  std::string group_;                         // "": the rounds are played among all nodes
  std::map<std::string, int64_t> rounds_in_;  // each group
  int64_t turn_ends_ = 0;                     // after so many rounds
  const std::shared_ptr<SwitchedLinks> links_ = std::make_shared<SwitchedLinks>();
  std::ofstream file_;
  bool ended_ = false;

  int64_t played_ = 0, served_ = 0;  // rounds
  LeaderRound round_;
  DrawnRounds drawn_;
  CrashShare crash_share_;
  Random random_{0};  // of the round
  std::vector<std::string> steps_;
  StormClock::time_point cut_at_, served_at_;
  int leader_ = -1;
  NodeGroup connected_, absent_;   // the latter at the beginning of the round
  NodeGroup has_last_write_;       // as far as the links allow
  std::map<int, int64_t> led_in_;  // the last round of each node, from 1
  std::string marked_links_;
  int marked_leader_ = -1;
  int last_tail_ = 0;                      // writes
  bool wait_was_hindered_ = false;         // the last one for a leader
  StormClock::time_point answered_until_;  // Later messages to a paused leader may name a new one.
  std::vector<StormLoad::SharedBatch> asked_followers_;  // in the first rounds

  bool cuts_at_crash_ = false;      // The next crash closes all links.
  std::optional<int> crashed_;      // the node whose crash has done that in this round
  int absences_without_crash_ = 0;  // in a row, of those that were to end with one

  AbsenceLength absence_{plan_.snapshots, !stage_.snapshots.marker.empty()};
  int last_absence_ = 0, longest_absence_ = 0;  // writes
  bool absence_timed_out_ = false;              // the last one
  int64_t snapshots_ = 0;
  std::optional<SnapshotSigns> signs_;  // since the last long absence began, until they show one
  Json unavailable_;                    // the first majority that has failed
  std::map<NodeGroup, std::string> undecided_;  // why their last failure proves nothing
};

}  // namespace cleave
