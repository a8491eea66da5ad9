// The nemesis as the runner sees it: one more process, whose operations start and stop faults.
#pragma once

#include <string>
#include <vector>

#include "harness/run/client.h"

namespace cleave {

/// How badly a server ended. What excuses one of these also excuses those before it.
enum class ExitKind {
  kStopped,      // as it does when it is told to: with code 0, or by SIGTERM or SIGKILL
  kError,        // with another code
  kAborted,      // by another signal, or with a failure in its log
  kMemoryError,  // with a segfault, or the report of a runtime or a sanitizer
};

/// A fault because of which a correct server may end now.
struct Excuse {
  std::string fault;
  ExitKind worst = ExitKind::kAborted;
  bool lingers = true;  // the server may notice it some time later
};

/// Implemented by nemesis/. Invoke takes "start-<fault>" and "stop-<fault>" and never throws: a
/// fault that could not be injected is a Completion with an error and evidence that says so.
class NemesisDriver : public Client {
 public:
  /// RunTest calls this when the main phase begins, and again after a WarmUp, with the nanoseconds
  /// since the run began. The schedule counts from the last call, as its replay does.
  virtual void MainPhaseBegan(int64_t time) = 0;
  /// No fault will start any more.
  virtual void MainPhaseEnded() {}
  /// Starts or stops a fault on exactly the nodes that `op` names, and returns its completion's
  /// value. It stays out of the schedule, because a replay has its own audit. Throws if it fails.
  virtual asio::awaitable<Json> InvokeForAudit(const Op& op) {
    throw std::logic_error("this nemesis cannot " + op.f + " for the audit");
  }
  /// The operations that heal whatever is active now, in the order to do them; empty when all is
  /// well.
  virtual std::vector<Op> HealOps() const = 0;
  /// What is active now, or can never be healed, in a few words each, for the progress line:
  /// "partition n1|n2 n3".
  virtual std::vector<std::string> Active() const = 0;
  virtual std::vector<Excuse> ExcusesOf(const std::string& /*node*/) const { return {}; }
  /// The nanoseconds that an operation may take beyond those of an ordinary fault.
  virtual int64_t ExtraTime() const { return 0; }
};

}  // namespace cleave
