// A run has phases, and features take part in it through one interface. The run calls its parts in
// the order of their list, so no part has to know another.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/asio.h"

namespace cleave {

struct LastPhase;
struct TestOutcome;

/// The audit comes twice within the last phase: before the last writes, and after them.
enum class RunPhase : uint8_t { kSetup, kMain, kHeal, kRecovery, kFinal, kAudit, kDone };

/// "setup", "main", "heal", "recovery", "final", "audit" or "done".
const char* PhaseName(RunPhase phase);

class RunPart {
 public:
  enum Rest : uint8_t { kBeforeLastWrites, kAfterLastWrites };

  virtual ~RunPart() = default;

  /// The store is ready, and no client has begun.
  virtual asio::awaitable<void> BeforeClients() { co_return; }
  /// Gets every invocation and completion once it is recorded.
  virtual void Take(const Event&, RunPhase) {}
  /// Gets a write of unknown outcome that the history lacks.
  virtual void TakeUnrecorded(const Event&) {}
  /// The faults are healed, or the run is about to hold. It may be called more than once.
  virtual asio::awaitable<void> AfterFaults() { co_return; }
  /// The store has recovered, and no client works.
  virtual asio::awaitable<void> AtRest(const LastPhase&, Rest, TestOutcome*) { co_return; }
  /// Some check has found the run's first violation, and nothing was healed or restarted since.
  /// Returns whether the main phase must end.
  virtual bool AtViolation(const std::string& /*what*/) { return false; }

  /// What it is waiting for now: "the dump of n3". "" if nothing.
  virtual std::string WaitsFor() const { return ""; }
  /// What is to be said at the end.
  virtual std::vector<std::string> Warnings() const { return {}; }
};

using RunParts = std::vector<std::shared_ptr<RunPart>>;

/// A part that needs no class of its own. Each function may be empty.
struct PartCallbacks {
  std::function<asio::awaitable<void>()> before_clients = nullptr;
  std::function<void(const Event& event)> take = nullptr;
  std::function<asio::awaitable<void>()> after_faults = nullptr;
  std::function<std::vector<std::string>()> warnings = nullptr;
};
std::shared_ptr<RunPart> PartOf(PartCallbacks callbacks);

/// A part that gives each event to `listener->Take`. The pointer may be a shared one.
template <class Pointer>
std::shared_ptr<RunPart> ListeningPart(Pointer listener) {
  return PartOf({.take = [listener](const Event& event) { listener->Take(event); }});
}

}  // namespace cleave
