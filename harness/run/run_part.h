// A run has phases, and features take part in it through one interface. The run calls its parts in
// the order of their list, so no part has to know another.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/asio.h"
#include "harness/run/generator.h"

namespace cleave {

class Client;
class Node;
struct LastPhase;
struct Program;
struct TestOutcome;

using ClientOpener = std::function<std::unique_ptr<Client>(Node& node, int32_t process)>;

/// A mark of this name, with {"what": WORDS}, says that a check has found a violation.
inline constexpr char kViolationMark[] = "violation";

/// The audit comes twice within the last phase: before the last writes, and after them.
enum class RunPhase : uint8_t { kSetup, kMain, kHeal, kRecovery, kFinal, kAudit, kDone };

/// "setup", "main", "heal", "recovery", "final", "audit" or "done".
const char* PhaseName(RunPhase phase);

class RunPart {
 public:
  enum Rest : uint8_t { kBeforeLastWrites, kAfterLastWrites };

  virtual ~RunPart() = default;

  /// These two get what the earlier parts have made, and may be called more than once. Without
  /// faults, the generator is nullptr.
  virtual ClientOpener WrapClients(ClientOpener open) { return open; }
  virtual GeneratorPtr WrapFaults(GeneratorPtr faults) { return faults; }

  /// A server is about to start, also the first time. It has not written to its log yet.
  virtual void ServerStarts(const Node&, const Program&) {}
  /// The store is ready, and no client has begun.
  virtual asio::awaitable<void> BeforeClients() { co_return; }
  /// Gets every invocation and completion once it is recorded.
  virtual void Take(const Event&, RunPhase) {}
  /// Gets every other event: see TestSetup::mark.
  virtual void TakeMark(const Event&) {}
  /// Gets a write of unknown outcome that the history lacks.
  virtual void TakeUnrecorded(const Event&) {}
  /// The main phase would end. If a part returns faults, the clients go on until these end.
  virtual GeneratorPtr AtTimeLimit(int64_t /*now*/) { return nullptr; }
  /// The faults are healed, or the run is about to hold. It may be called more than once.
  virtual asio::awaitable<void> AfterFaults() { co_return; }
  /// The nodes have had their time to recover.
  virtual void AfterRecovery(bool /*all_ready*/) {}
  /// The final reads come next.
  virtual asio::awaitable<void> BeforeFinalReads(const LastPhase&) { co_return; }
  /// The store has recovered, and no client works.
  virtual asio::awaitable<void> AtRest(const LastPhase&, Rest, TestOutcome*) { co_return; }
  /// Some check has found the run's first violation, and nothing was healed or restarted since.
  /// Returns whether the main phase must end.
  virtual bool AtViolation(const std::string& /*what*/) { return false; }
  /// The nodes are about to be stopped for good.
  virtual void BeforeStop() {}

  /// What it is waiting for now: "the dump of n3". "" if nothing.
  virtual std::string WaitsFor() const { return ""; }
  /// What is to be said at the end.
  virtual std::vector<std::string> Warnings() const { return {}; }
  /// What is printed at the end but does not qualify the verdict. "" if nothing.
  virtual std::string ClosingNote() const { return ""; }

  /// Why a machine is out of reach; "" while none is. That ends the run.
  virtual std::string Lost() const { return ""; }
  /// The run waits for machines no longer, because it was interrupted or is overdue.
  virtual void Hurry() {}
  /// The nodes are stopped, and the machines can be given back.
  virtual asio::awaitable<void> Release(std::vector<std::string>* /*warnings*/) { co_return; }
};

using RunParts = std::vector<std::shared_ptr<RunPart>>;

/// A part that needs no class of its own. Each function may be empty.
struct PartCallbacks {
  std::function<asio::awaitable<void>()> before_clients = nullptr;
  std::function<void(const Event& event)> take = nullptr;
  std::function<asio::awaitable<void>()> after_faults = nullptr;
  std::function<std::vector<std::string>()> warnings = nullptr;
  std::function<ClientOpener(ClientOpener open)> wrap_clients = nullptr;
  std::function<GeneratorPtr(GeneratorPtr faults)> wrap_faults = nullptr;
  std::function<GeneratorPtr(int64_t now)> at_time_limit = nullptr;
  std::function<std::string()> note = nullptr;
  std::function<std::string()> lost = nullptr;
  std::function<void()> hurry = nullptr;
  std::function<asio::awaitable<void>(std::vector<std::string>*)> release = nullptr;
};
std::shared_ptr<RunPart> PartOf(PartCallbacks callbacks);

/// A part that gives each event to `listener->Take`. The pointer may be a shared one.
template <class Pointer>
std::shared_ptr<RunPart> ListeningPart(Pointer listener) {
  return PartOf({.take = [listener](const Event& event) { listener->Take(event); }});
}

}  // namespace cleave
