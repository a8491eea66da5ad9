// Seeded bugs. Each one changes the code at one or two places. They exist to show that the checkers
// find them; without a bug the store is meant to be correct.
#pragma once

#include <string_view>

namespace cleave::embedded {

/// A bug's name, such as "stale-read". It lives as long as the program.
using Bug = std::string_view;
inline constexpr Bug kNoBug = "";

struct BugInfo {
  Bug name;
  std::string_view summary;
};

// The bugs of the parts that protocols share. Only protocols whose table names one have it.
inline constexpr Bug kAckBeforeCommit = "ack-before-commit";          // Replica::Propose
inline constexpr Bug kDoubleApply = "double-apply";                   // StateMachine::Apply
inline constexpr Bug kLostUpdateCas = "lost-update-cas";              // Replica::Propose
inline constexpr Bug kLostUpdate = "lost-update";                     // replica/optimistic.cc
inline constexpr Bug kWriteSkew = "write-skew";                       // replica/optimistic.cc
inline constexpr Bug kFracturedRead = "fractured-read";               // Replica::ReadOn
inline constexpr Bug kDirtyRead = "dirty-read";                       // Replica::Look
inline constexpr Bug kHalfSnapshot = "half-snapshot";                 // Replica::ApplyCommitted
inline constexpr Bug kChecksumNotVerified = "checksum-not-verified";  // server/frame.cc
inline constexpr Bug kLogNotSynced = "log-not-synced";                // RaftCore::TakePersist

}  // namespace cleave::embedded
