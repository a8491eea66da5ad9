// Judges the messages of a log against real time.
#pragma once

#include "checkers/streaming/log_history.h"

namespace cleave {

/// Reports each message that was polled before its send was called (`future-read`). If the log is
/// promised to be linearizable, it also reports each message that lies before one that was known
/// when its send was called (`reordered-send`). The messages must have their `index`. O(messages
/// log messages).
void JudgeRealTime(const LogHistory& log, Findings* findings);

/// Reports acknowledged messages at the end of a log that consumers waited for in vain
/// (`lost-write`). It judges polls that name no offset; log_seeks.h judges the others. Returns why
/// a history without anomalies is undecided, or "". O(operations + messages + assigned logs).
std::string JudgeFinalPolls(const LogHistory& log, Findings* findings);

/// Returns why the history is undecided if no poll has returned an acknowledged message, or "". A
/// run's last writes come after its final polls, and do not count. Polls that name their offset may
/// read only a part of a log, so they are asked for every message only if some are marked as final.
/// O(operations + messages).
std::string WhyUnseen(const LogHistory& log, const Findings& findings);

}  // namespace cleave
