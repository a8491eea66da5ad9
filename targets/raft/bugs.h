// The bugs that can be switched on in Raft itself.
#pragma once

#include <vector>

#include "targets/embedded/bugs.h"

namespace cleave::raft {

inline constexpr embedded::Bug kStaleRead = "stale-read";  // RaftCore::Read, RaftCore::CheckQuorum
inline constexpr embedded::Bug kVoteNotPersisted = "vote-not-persisted";  // RaftCore::TakePersist
inline constexpr embedded::Bug kLogNotPersisted = "log-not-persisted";    // RaftCore::TakePersist
inline constexpr embedded::Bug kCommitOldTerm = "commit-old-term";        // RaftCore::OwnTermRule
inline constexpr embedded::Bug kClockLease = "clock-lease";               // RaftCore::Read
inline constexpr embedded::Bug kVoteCountedTwice = "vote-counted-twice";  // HandleVoteReply

/// These, and those of the shared parts, in the order in which people should read them.
std::vector<embedded::BugInfo> Bugs();

}  // namespace cleave::raft
