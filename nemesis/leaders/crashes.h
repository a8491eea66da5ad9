// Crashes the servers of a storm of leaders, at once or at a system call, and starts them again.
#pragma once

#include "harness/run/fault.h"
#include "nemesis/actions/action.h"
#include "nemesis/leaders/round.h"
#include "nemesis/leaders/work.h"
#include "nemesis/points/trap_set.h"

namespace cleave {

class StormCrashes {
 public:
  /// `tell` gets each crash in words, such as "n2 was killed".
  StormCrashes(FaultContext& context, StormWork& work,
               std::function<void(const Node&, const std::string&)> tell)
      : context_(context), work_(work), tell_(std::move(tell)) {}

  /// Also starts a server that has ended by itself. Spares one that another fault has taken.
  asio::awaitable<void> Restart(Node& node, CrashKind kind, uint64_t seed, StormTime down = {});
  struct Victim {
    Node* node = nullptr;
    StormTime down = {};  // until it starts again
  };
  /// Crashes all these nodes at once, and returns when they have started again.
  asio::awaitable<void> CrashAll(std::vector<Victim> victims, CrashKind kind, uint64_t seed);
  /// Strikes in the background, if the call comes before Lift.
  void Aim(Node& node, const AimedCrash& aim, uint64_t seed);
  /// Returns when all struck servers have been started again.
  asio::awaitable<void> Lift();
  /// Crashes that cut may hit each point once more.
  void ForgetCuts() { cut_at_.clear(); }

  bool Striking() const { return striking_ > 0; }
  int64_t hits() const { return hits_; }
  int64_t count() const { return kills_ + power_losses_; }
  /// When the storm has last started a server.
  StormClock::time_point last_start() const { return last_start_; }
  void AddEvidence(Evidence* evidence) const;

 private:
  asio::awaitable<void> Start(Node& node);
  /// No other fault starts or stops while a copy of it exists.
  using Claim = std::shared_ptr<ActionBoard::ServerClaim>;
  /// Null if the storm is over, or another fault has taken the node.
  asio::awaitable<Claim> ClaimServer(const Node& node);
  asio::awaitable<void> RestartBeside(Victim victim, CrashKind kind, uint64_t seed);
  /// `place` says at which call it strikes, and may be empty.
  asio::awaitable<void> Crash(Node& node, CrashKind kind, uint64_t seed, std::string place);
  /// A crash that cuts takes a whole round, so all kinds of them go through the points together.
  std::set<std::string>& PointsHitBy(const AimedCrash& aim) {
    return aim.cuts ? cut_at_ : struck_[aim.crash];
  }
  asio::awaitable<void> Lurk(Node& node, AimedCrash aim, uint64_t seed);
  asio::awaitable<void> Strike(Node& node, TrapSet& traps, AimedCrash aim, uint64_t seed);

  FaultContext& context_;
  StormWork& work_;
  const std::function<void(const Node&, const std::string&)> tell_;
  int lurking_ = 0, striking_ = 0;
  std::map<CrashKind, std::set<std::string>> struck_;  // points
  std::set<std::string> cut_at_;
  std::weak_ptr<ActionBoard::ServerClaim> claim_;
  bool lifted_ = false;
  int64_t kills_ = 0, power_losses_ = 0, hits_ = 0;
  StormClock::time_point last_start_;
};

}  // namespace cleave
