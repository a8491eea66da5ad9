// Maelstrom's codes (doc/protocol.md, "Errors") by name. The checkers' names are used for its codes
// 22 (mismatch) and 30 (conflict).
#include "targets/described/errors.h"

namespace cleave {
namespace {

constexpr UserError kUserErrors[] = {
    {"timeout", false, false, "no answer in time"},
    {"connection-closed", false, false, "the connection ended after something was sent"},
    {"next-read-decides", false, false, "the store has given up, and its next read decides"},
    {"crash", false, false, "any other error that leaves the outcome unknown"},
    {"connection-refused", true, false, "nothing was sent"},
    {"unreachable", true, false, "the node could not be reached; nothing was sent"},
    {"not-supported", true, false, "the store has no such function"},
    {"temporarily-unavailable", true, false, "refused before anything was done, e.g. no leader"},
    {"malformed-request", true, false, "refused because it was not understood"},
    {"abort", true, false, "any other error after which the operation certainly did not happen"},
    {"key-does-not-exist", true, true, "the key does not exist, and the function needs it"},
    {"key-already-exists", true, true, "the key exists already, and the function would create it"},
    {"mismatch", true, true, "cas: the key held another value, which is given as \"observed\""},
    {"conflict", true, true, "a transaction was rolled back because of another one"},
    {"rolled-back", true, true, "log: the transaction has aborted, as its last step asked"},
    {"insufficient", true, true, "bank: the account does not hold the amount"},
    {"too-late", true, true, "g2: the other row is there already"},
    {"empty", true, true, "queue: the queue is empty; \"observed\" is []"},
    {"lock-lost", true, true, "lock: the client no longer holds it"},
};

}  // namespace

std::span<const UserError> UserErrors() { return kUserErrors; }

const UserError* FindUserError(std::string_view code) {
  for (const UserError& error : kUserErrors) {
    if (error.code == code) return &error;
  }
  return nullptr;
}

}  // namespace cleave
