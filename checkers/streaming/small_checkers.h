// The checkers of Jepsen's smaller tests, and of logs. Each has a file of its name.
#pragma once

#include "checkers/checker.h"
#include "checkers/findings.h"

namespace cleave {

/// Judges Jepsen's bank, key by key. A read returns {account: balance}, or is a transaction of only
/// ["r", account, balance]. Transfers only tell which accounts exist. Anomalies: wrong-total,
/// nil-balance, negative-value (unless `negative_balances`) and unexpected-key (neither the
/// complete read nor a transfer names the account). Unknown without a complete read. O(operations +
/// accounts of distinct reads).
CheckResult CheckBank(const History& history, const CheckOptions& options);

/// The operations on a key belong to one session and follow each other (in Jepsen: read-init, write
/// 1, read, write 2, read). The register begins with 0. A read must return the last value, or the
/// value of a write of unknown outcome that was not seen before. A read of null says nothing. This
/// is Jepsen's causal test without its positions and links. Exact for this question. Unknown if
/// nothing was read, or if operations on a key overlap. O(operations), as sessions are short.
CheckResult CheckCausal(const History& history, const CheckOptions& options);

/// Clients write unique ids and read all ids of a key. A read that shows a write must also show
/// every write that was acknowledged before that one was called. Strict serializability promises
/// this, serializability does not. The question is that of CockroachDB's comments test, Jepsen's
/// causal-reverse. Exact. Unknown if no read saw anything. O(events + elements of all reads).
CheckResult CheckComments(const History& history, const CheckOptions& options);

/// An `insert` reads, by a predicate, that no row exists for its key, and then inserts one. So at
/// most one insert of each key may be ok. The key is the independent key, or the first part of
/// [key, [a-id, b-id]]. This is Jepsen's adya g2. Exact for this question. Unknown unless some key
/// has two inserts, one of them ok. O(operations + values).
CheckResult CheckG2(const History& history, const CheckOptions& options);

/// Judges sends and polls, also in transactions, with the questions of jepsen.tests.kafka.
/// docs/reference/checkers.md lists the anomalies, and log_history.h the parts. Unknown if no
/// message was polled, or if a committed one was not. It sorts the offsets once, and is otherwise
/// linear in the sent and polled messages.
CheckResult CheckLog(const History& history, const CheckOptions& options);

/// The ok operations of which CheckLog finds a message lost, in call order. Not set if the history
/// is not one of logs, or if its polls do not tell.
std::optional<std::vector<uint32_t>> SendsOfLostMessages(const History& history);

/// A transaction only reads, [["r", key, value]…], or writes one key, [["w", key, value]]. Each key
/// is written once. Of two reads of the same keys, one must see every write that the other sees.
/// Snapshot isolation promises this, parallel snapshot isolation does not. This is Jepsen's
/// long-fork. Exact for this question. Unknown if no two reads can be compared, a key is written
/// twice, or a read does not name `group_size` keys. O(keys · reads log reads).
CheckResult CheckLongFork(const History& history, const CheckOptions& options);

/// `add` returns its row, and `read` returns all rows in the order of their timestamps. A row is
/// {"val", "sts", "proc", "node", "tb"} or [val, sts, proc, node, tb]; only the first two are
/// needed. In each read, timestamps must not fall, and values must rise, in the whole table and for
/// each process. No acknowledged row may be lost, no row may be there twice, and no row of a failed
/// add may be there. These are the questions of CockroachDB's monotonic test. Exact for them.
/// Unknown if no read saw any row. O(rows of all reads).
CheckResult CheckMonotonic(const History& history, const CheckOptions& options);

/// `write` k inserts k's subkeys one after the other. `read` k asks for them one by one, from the
/// last to the first, and returns [k, [subkey or null…]]. If a read sees a subkey, all subkeys
/// written earlier must be there. This is CockroachDB's sequential test. Exact for this question.
/// Unknown if no read saw anything. O(elements of all reads).
CheckResult CheckSequential(const History& history, const CheckOptions& options);

/// Each account must have an opening balance that explains all its reads. A read counts the
/// transfers that were acknowledged before its call, and may count those of unknown outcome and
/// those that overlap it. If the promise allows stale reads, only the final reads must count
/// anything. Sound, but not exact: each read of each account is bounded by itself, so transfers of
/// unknown outcome widen the bounds. O(operations · accounts).
Shown AccountForTransfers(Findings* findings);

}  // namespace cleave
