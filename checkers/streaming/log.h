// Checks Kafka-style logs: messages are sent to the end of a log and polled in the order of their
// offsets.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Judges sends and polls, also in transactions. Anomalies: lost-write, G1a, unwritten,
/// precommitted-read, duplicate, inconsistent-offsets, and for each process (int-)poll-skip,
/// (int-)nonmonotonic-poll and (int-)nonmonotonic-send. This is jepsen.tests.kafka without its
/// cycles. If a process subscribed (rather than assigned), skips and repetitions between its polls
/// are only counted. Unknown if no message was polled, or if an acknowledged one was not.
/// O(messages log messages).
/// log_seeks.h judges polls that name their offset, and log_time.h real time and the final polls.
CheckResult CheckLog(const History& history, const CheckOptions& options);

}  // namespace cleave
