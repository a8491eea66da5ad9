// Reads binary and JSON formats that record transactions by session.
//
// dbcop (Biswas & Enea) has a JSON format, {"params": …, "data": SESSIONS} or SESSIONS alone:
//   SESSIONS  an array of sessions; a session is an array of transactions
//   a transaction  {"events": [EVENT…], "committed": BOOL}
//   EVENT  {"Read": {"variable": V, "version": N}}, "Write" likewise, or ["r", V, N], ["w", V, N]
// Its first version wrote history.bincode, which Plume, PolySI and AWDIT read too: little-endian
// 64-bit numbers, bytes for booleans, and a length before everything that repeats. Version null is
// the initial state, and so is version 0 unless it is written.
//
// Cobra (Tan et al., OSDI 2020) has a big-endian log for each session, with these entries:
//   S ID    R WRITER WRITE KEY HASH    W WRITE KEY HASH    C ID
// Values are the numbers of writes.
#pragma once

#include <cstddef>

#include "harness/history/formats/session_transactions.h"

namespace cleave {

/// `lines` is the number of lines before the pending text. Holds the whole text in memory.
void ReadDbcop(TextSource* source, size_t lines, EventCollector* collector);

/// Adds the session of one log.
void ReadCobraLog(TextSource* source, EventCollector* collector, SessionTransactions* out);

}  // namespace cleave
