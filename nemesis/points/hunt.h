// One start of a fault at a point: it finds the point, and strikes there.
#pragma once

#include <memory>

#include "nemesis/points/point_action.h"
#include "nemesis/points/point_book.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/points/trap_set.h"

namespace cleave {

class PointHunt {
 public:
  struct Setup {
    FaultContext& context;
    PointBook& book;
    std::string name;  // see PointBook::busy
    const PointAction* strike;
    Json parameters;
    PointFault::Amend amend;
    Node* recovering = nullptr;  // the node that the last hunt has started again
  };

  explicit PointHunt(Setup setup);

  /// Runs beside the nemesis, and never throws.
  static asio::awaitable<void> Run(std::shared_ptr<PointHunt> self);
  /// Returns once no call that the parameters name can pass unseen, or Run has ended. A search and
  /// a hunt with a wait of its own set their traps later, so it returns at once for them.
  asio::awaitable<void> AwaitTrap();
  /// Ends Run, lets held calls go on, and starts the struck server again.
  asio::awaitable<void> End();
  /// For a fault that is destroyed while Run waits.
  void Abandon() { ending_ = abandoned_ = true; }

  const Evidence& evidence() const { return evidence_; }
  /// The node that was struck or restarted; nullptr if none was.
  Node* victim() const { return victim_; }

 private:
  using Clock = std::chrono::steady_clock;

  asio::awaitable<void> Hunt();
  asio::awaitable<void> AwaitRecovery(Node& node);
  asio::awaitable<void> Learn();
  /// Chooses among the known points. Returns the trap.
  Json Search();
  asio::awaitable<void> SetTrap(Json trap);
  asio::awaitable<void> Strike();
  asio::awaitable<void> Crash(Node& node);
  /// Returns false if the hunt ends meanwhile. A wait ends early once `until` is true.
  asio::awaitable<bool> Wait(int64_t milliseconds, std::function<bool()> until = nullptr);
  int64_t Age() const;  // milliseconds since the start

  Setup setup_;
  Json& parameters_ = setup_.parameters;
  Random random_;
  const CallAim aim_;
  const int64_t interval_, patience_;  // milliseconds
  const Clock::time_point began_ = Clock::now();
  std::vector<Node*> nodes_;  // that get the trap
  PointSearch search_;
  std::unique_ptr<TrapSet> traps_;
  Node* victim_ = nullptr;
  Evidence evidence_ = Evidence::object();
  int64_t start_time_ = 0;  // of the last recovery, in milliseconds
  std::unique_ptr<Fault> crash_;  // holds the victim until the hunt ends
  bool own_disks_ = true, ended_server_ = false, failed_file_ = false;
  bool trap_set_ = false;
  bool running_ = true, ending_ = false, abandoned_ = false;
};

}  // namespace cleave
