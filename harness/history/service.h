// Says whether the store served an operation. The running test and all checks ask this one
// function. It reads the errors of the clients' protocol, and never the words of a store.
#pragma once

#include "harness/history/event.h"
#include "harness/history/history.h"

namespace cleave {

/// From no service to full service.
enum class Service : uint8_t {
  kAway,           // there was no answer, or the store said that it cannot serve
  kRejected,       // for another reason, such as a conflict between transactions
  kRefusedByData,  // rightly, as for a key that does not exist
  kLockHeld,       // the same for a lock that somebody holds
  kAnswered,       // it is ok, or its failure tells what the state was
};

/// The error of a write whose response may be an acknowledgement. Only a guess of `cleave init`
/// says that it is none.
inline constexpr char kGuessedError[] = "guessed-error";

/// The first part of an operation's error, such as "timeout". The rest is the store's own text.
ValueId ErrorSymbol(const History& history, size_t operation);
const Json& ErrorSymbol(const Event& completion);

Service ServiceOf(const History& history, size_t operation);
Service ServiceOf(const Event& completion);

/// A rightful refusal is service.
inline bool IsService(Service service) { return service >= Service::kRefusedByData; }
inline bool WasServed(const History& history, size_t operation) {
  return IsService(ServiceOf(history, operation));
}

/// Whether the operation has a result that a model can judge.
inline bool IsAnswer(const Operation& op) {
  return op.outcome == Outcome::kOk ||
         (op.outcome == Outcome::kFail && (op.mismatch || op.has_observed));
}

}  // namespace cleave
