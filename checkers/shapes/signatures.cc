// See signatures.h. A shape need not look deeper than its checker would pass over in silence: the
// checkers of transactions, banks and logs refuse a malformed part themselves as they read it.
#include "checkers/shapes/signatures.h"

#include <algorithm>
#include <map>

#include "checkers/register/delete_answer.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "checkers/streaming/log_values.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/reading/consumer_fields.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/versioned_values.h"

namespace cleave {
namespace shape {
namespace {

using Values = const ValueTable&;
using Op = const Operation&;

bool IsMap(Values values, ValueId v) { return values.kind(v) == ValueKind::kMap; }

/// The elements of a list; none for any other value.
std::span<const ValueId> Parts(Values values, ValueId v) {
  return values.IsList(v) ? values.Elements(v) : std::span<const ValueId>();
}

template <class Fits>
bool IsListOf(Values values, ValueId v, Fits fits) {
  return values.IsList(v) && std::ranges::all_of(values.Elements(v), fits);
}

bool Echoes(Values values, Op op, ValueId v) {
  return v == op.input || OnlyAcknowledges(values, v);
}

/// An ok with the answer false, or with an error, may well mean that the update did not happen.
bool Acknowledges(Values values, Op op, ValueId v) {
  if (v == op.input) return true;
  const std::string_view word = WordOf(values, v);
  if (word == "fail" || word == "failed" || word == "timeout" || word == "error") return false;
  const ValueId error = FieldOf(values, v, "error");
  return values.kind(v) != ValueKind::kFalse && (error == kNoValue || error == kNull);
}

constexpr ValueShape kAny{"any value", [](Values, Op, ValueId) { return true; }};
constexpr ValueShape kDone{"an acknowledgement", Acknowledges};
constexpr ValueShape kEcho{"the invocation's value, or none", Echoes};
constexpr ValueShape kTaken{"an acknowledgement of the element that the invocation names",
                            [](Values values, Op op, ValueId v) {
                              return op.input == kNull ? Echoes(values, op, v)
                                                       : Acknowledges(values, op, v);
                            }};
constexpr ValueShape kWhole{"a whole number of 64 bits",
                            [](Values values, Op, ValueId v) { return values.IsInt(v); }};
constexpr ValueShape kWholeOrNull{"a whole number of 64 bits", [](Values values, Op, ValueId v) {
                                    return v == kNull || values.IsInt(v);
                                  }};
constexpr ValueShape kText{"a string", [](Values values, Op, ValueId v) {
                             return v == kNull || values.kind(v) == ValueKind::kString;
                           }};
constexpr ValueShape kList{
    "a list", [](Values values, Op, ValueId v) { return v == kNull || values.IsList(v); }};
constexpr ValueShape kEmptyList{"an empty list", [](Values values, Op, ValueId v) {
                                  return values.IsList(v) && values.Elements(v).empty();
                                }};
constexpr ValueShape kOldAndNew{
    "[old, new], or [key [old new]] if every value begins with its key",
    [](Values values, Op, ValueId v) { return Parts(values, v).size() == 2; }};
constexpr ValueShape kNoTransaction{
    "no transaction, which --model rw-register or multi-register reads",
    [](Values values, Op, ValueId v) { return v == kNull || !HasMicroOperations(values, v); }};
constexpr ValueShape kToken{"a fencing token: a number, also in a string or as {\"fence\": number}",
                            [](Values values, Op, ValueId v) {
                              return OnlyAcknowledges(values, v) ||
                                     FencingToken(values, v) != kNoValue;
                            }};

// Deletes and versions.

/// A value might be a key or a condition. Go writes "" for a value that was not set.
constexpr ValueShape kNoArgument{
    "no value, because the key has a field of its own", [](Values values, Op, ValueId v) {
      return v == kNull || (values.kind(v) == ValueKind::kString && values.AsText(v).empty());
    }};
constexpr ValueShape kDeleted{
    "an acknowledgement, or the number of deleted keys", [](Values values, Op, ValueId v) {
      return OnlyAcknowledges(values, v) || DeleteFoundKey(values, v).has_value();
    }};

constexpr const char* kVersionedWords = "[version, value], or [version, [old, new]] in a cas";
constexpr ValueShape kVersioned{kVersionedWords, [](Values values, Op op, ValueId v) {
                                  if (!IsVersionAndValue(values, v)) return false;
                                  const size_t size = Parts(values, values.Elements(v)[1]).size();
                                  return op.function != kCas || size == 1 || size == 2;
                                }};
constexpr ValueShape kVersionMade{kVersionedWords, [](Values values, Op op, ValueId v) {
                                    return OnlyAcknowledges(values, v) ||
                                           (IsVersionAndValue(values, v) &&
                                            values.Elements(v)[1] == values.Elements(op.input)[1]);
                                  }};
constexpr ValueShape kVersionRead{kVersionedWords, [](Values values, Op, ValueId v) {
                                    return v == kNull || IsVersionAndValue(values, v);
                                  }};
constexpr ValueShape kOfEtcd{"a request or a response as etcd's robustness tests write them",
                             [](Values values, Op, ValueId v) { return IsMap(values, v); }};
constexpr ValueShape kOfMvcc{"a map, as targets/etcd/mvcc.md describes it",
                             [](Values values, Op, ValueId v) { return IsMap(values, v); }};
constexpr ValueShape kOfSql{"an object, as checkers/predicates/README.md describes it",
                            [](Values values, Op, ValueId v) { return IsMap(values, v); }};

// Transactions.

bool IsRead(Values values, ValueId micro) {
  const auto parts = Parts(values, micro);
  if (parts.size() != 2 && parts.size() != 3) return false;
  return WordOf(values, parts[0]) == "r" || WordOf(values, parts[0]) == "read";
}

bool IsWrite(Values values, ValueId micro) {
  const auto parts = Parts(values, micro);
  if (parts.size() != 3) return false;
  return WordOf(values, parts[0]) == "w" || WordOf(values, parts[0]) == "write";
}

/// A transaction that reads must say what it saw.
bool AcknowledgesWrites(Values values, Op op, ValueId v) {
  return op.input != kNull && OnlyAcknowledges(values, v) &&
         std::ranges::none_of(Parts(values, op.input),
                              [&](ValueId m) { return IsRead(values, m); });
}

bool AnswersTransaction(Values values, Op op, ValueId v) {
  return values.IsList(v) || AcknowledgesWrites(values, op, v);
}

bool IsProgram(Values values, ValueId v) {
  return IsListOf(values, v, [&](ValueId micro) {
    const auto parts = Parts(values, micro);
    return IsRead(values, micro) || IsWrite(values, micro) ||
           (parts.size() == 3 && WordOf(values, parts[0]) == "append");
  });
}

constexpr const char* kTransactionWords =
    "a transaction, [[\"r\", \"w\" or \"append\", key, value]…]";
constexpr ValueShape kTransaction{kTransactionWords, [](Values values, Op, ValueId v) {
                                    return v == kNull || IsProgram(values, v);
                                  }};
constexpr ValueShape kResults{kTransactionWords, AnswersTransaction};
constexpr ValueShape kResultsOrValue{
    kTransactionWords, [](Values values, Op op, ValueId v) {
      return IsTransaction(values, op) ? AnswersTransaction(values, op, v)
                                       : op.function == kRead || Acknowledges(values, op, v);
    }};

/// The value of an operation on several registers.
bool IsOfRegisters(Values values, Op op, ValueId v) {
  if (IsMap(values, v)) return op.function != kTxn;
  return IsListOf(values, v, [&](ValueId micro) {
    return IsRead(values, micro) || (op.function != kRead && IsWrite(values, micro));
  });
}

constexpr const char* kRegistersWords =
    "[[\"r\" or \"w\", key, value]…], or {key: value} in a read or a write";
constexpr ValueShape kAskRegisters{
    kRegistersWords, [](Values values, Op op, ValueId v) {
      // The invocation may leave it to the answer to say what was read.
      const bool open = v == kNull || WordOf(values, v) == "read";
      return open ? op.outcome == Outcome::kFail ||
                        (op.outcome == Outcome::kOk && op.output != kNoValue && op.output != v)
                  : IsOfRegisters(values, op, v);
    }};
constexpr ValueShape kRegisters{kRegistersWords, [](Values values, Op op, ValueId v) {
                                  if (IsOfRegisters(values, op, v)) return true;
                                  return op.function == kRead ? v == kNull
                                                              : AcknowledgesWrites(values, op, v);
                                }};

// The workloads of the streaming checkers.

constexpr ValueShape kTransferred{"{from, to, amount}", [](Values values, Op, ValueId v) {
                                    return FieldOf(values, v, "from") != kNoValue &&
                                           FieldOf(values, v, "to") != kNoValue;
                                  }};
constexpr ValueShape kBalances{"the balances, {account: balance} or [balance…]",
                               [](Values values, Op, ValueId v) {
                                 return v == kNull || IsMap(values, v) || values.IsList(v);
                               }};
constexpr ValueShape kBankResults{kTransactionWords, [](Values values, Op op, ValueId v) {
                                    return IsProgram(values, v) ||
                                           AcknowledgesWrites(values, op, v);
                                  }};

bool IsStampedRow(Values values, ValueId row) {
  const auto is_stamp = [&](ValueId v) { return values.IsInt(v) || DecimalOf(values, v); };
  if (IsMap(values, row)) {
    return values.IsInt(FieldOf(values, row, "val")) && is_stamp(FieldOf(values, row, "sts"));
  }
  const auto parts = Parts(values, row);
  return values.IsInt(row) || (parts.size() >= 2 && values.IsInt(parts[0]) && is_stamp(parts[1]));
}

constexpr ValueShape kRow{
    "a row, {val, sts, proc} or [val, sts, proc], with numbers as val and sts",
    [](Values values, Op, ValueId v) { return v == kNull || IsStampedRow(values, v); }};
constexpr ValueShape kRows{
    "a list of rows, {val, sts, proc} or [val, sts, proc], with numbers as val and sts",
    [](Values values, Op, ValueId v) {
      return v == kNull || IsListOf(values, v, [&](ValueId r) { return IsStampedRow(values, r); });
    }};

constexpr ValueShape kSubkeys{"[key, [subkey or null…]]", [](Values values, Op, ValueId v) {
                                const auto parts = Parts(values, v);
                                if (parts.size() == 2 && values.IsList(parts[1])) v = parts[1];
                                return v == kNull || IsListOf(values, v, [&](ValueId subkey) {
                                         return subkey == kNull || values.IsInt(subkey) ||
                                                !WordOf(values, subkey).empty();
                                       });
                              }};

constexpr ValueShape kInserted{
    "[a-id, b-id] on an independent key, or [key, [a-id, b-id]]",
    [](Values values, Op, ValueId v) { return Parts(values, v).size() == 2; }};

/// Whether the answer to a send is the message, or [offset, message].
bool PlacesMessage(Values values, ValueId message, ValueId answer) {
  const auto pair = Parts(values, answer);
  return answer == message || (pair.size() == 2 && pair[1] == message);
}

/// Whether the answer repeats every send of the invocation.
bool AnswersSends(Values values, Op op, ValueId v) {
  if (!values.IsList(v)) return v == kNull;
  const auto asked = Parts(values, op.input), done = values.Elements(v);
  for (size_t i = 0; i < asked.size(); ++i) {
    const auto send = Parts(values, asked[i]);
    if (send.size() != 3) continue;
    const auto sent = Parts(values, i < done.size() ? done[i] : kNull);
    if (sent.size() != 3 || sent[1] != send[1] || !PlacesMessage(values, send[2], sent[2])) {
      return false;
    }
  }
  return true;
}

constexpr const char* kLogWords =
    "[[\"send\", log, value] or [\"poll\"]…], answered [[\"send\", log, [offset, value]] or "
    "[\"poll\", {log: [[offset, value]…]}]…]; or a number, answered [offset, number] by a send and "
    "[[offset, number]…] by a poll";
constexpr ValueShape kAskSend{kLogWords, [](Values values, Op op, ValueId v) {
                                if (v == kNull) return values.IsList(op.output);
                                return values.IsInt(v) ? op.function != kTxn
                                                       : LooksLikeTransaction(values, v);
                              }};
constexpr ValueShape kAskPoll{kLogWords, [](Values values, Op, ValueId v) {
                                return v == kNull || OffsetOf(values, v) ||
                                       LooksLikeTransaction(values, v);
                              }};
constexpr ValueShape kSent{kLogWords, [](Values values, Op op, ValueId v) {
                             if (!values.IsInt(op.input)) return AnswersSends(values, op, v);
                             return Echoes(values, op, v) || PlacesMessage(values, op.input, v);
                           }};
constexpr ValueShape kPolled{kLogWords, AnswersSends};

/// A name may have parts, such as a topic and a partition.
bool IsLogName(Values values, ValueId log) {
  const auto is_plain = [&](ValueId v) { return values.kind(v) < ValueKind::kList; };
  return is_plain(log) ||
         (values.Elements(log).size() > 1 && std::ranges::all_of(values.Elements(log), is_plain));
}

constexpr ValueShape kLogNames{
    "a list of logs", [](Values values, Op, ValueId v) {
      return v == kNull || IsListOf(values, v, [&](ValueId log) { return IsLogName(values, log); });
    }};

constexpr ValueShape kAssigned{"an acknowledgement", [](Values values, Op op, ValueId v) {
                                 return SeeksToBeginning(values, op) || Acknowledges(values, op, v);
                               }};

constexpr ValueShape kTables{
    "{table: [id, version…] or null}", [](Values values, Op, ValueId v) {
      if (!IsMap(values, v)) return v == kNull || WordOf(values, v) == "gone";  // switched off
      const auto parts = values.Elements(v);
      for (size_t at = 0; at + 1 < parts.size(); at += 2) {
        const ValueId rows = parts[at + 1];
        const size_t width = WordOf(values, parts[at]) == "tickets" ? 1 : 2;
        if (WordOf(values, parts[at]).empty() || Parts(values, rows).size() % width != 0 ||
            (rows != kNull && !values.IsList(rows))) {
          return false;
        }
      }
      return true;
    }};

using Table = std::map<std::string_view, std::vector<Signature>>;

Table MakeTable() {
  Table table;
  const auto add = [&](std::initializer_list<std::string_view> checkers,
                       const std::vector<Signature>& signatures) {
    for (const std::string_view checker : checkers) table[checker] = signatures;
  };
  add({"linearizable", "read-after-write", "conditions"},
      {{{"read", "get"}, kNoTransaction, kAny},
       {{"write", "put"}, kNoTransaction, kDone},
       {{"cas"}, kOldAndNew, kDone},
       {{"delete"}, kNoArgument, kDeleted}});
  add({"eventual-register"}, {{{"read"}, kNoTransaction, kAny},
                              {{"write"}, kNoTransaction, kDone},
                              {{"cas"}, kOldAndNew, kDone},
                              {{"delete"}, kNoArgument, kDeleted}});
  add({"versioned-register"},
      {{{"read"}, kAny, kVersionRead, true}, {{"write", "cas"}, kVersioned, kVersionMade}});
  add({"sql"}, {{{"create", "sql", "dump"}, kOfSql, kOfSql}});
  add({"etcd"}, {{{"etcd"}, kOfEtcd, kOfEtcd}});
  add({"mvcc"}, {{{"get", "put", "delete", "transact"}, kOfMvcc, kOfMvcc},
                 {{"grant", "revoke", "compact", "watch", "poll"}, kOfMvcc, kOfMvcc}});
  const std::vector<Signature> registers = {{{"txn"}, kTransaction, kResults},
                                            {{"read", "write"}, kAny, kResultsOrValue},
                                            {{"get"}, kAny, kAny},
                                            {{"put"}, kAny, kDone},
                                            {{"delete"}, kNoArgument, kEcho},
                                            {{"cas"}, kOldAndNew, kDone}};
  add({"rw-register"}, registers);
  for (const ConsistencyLevelInfo& level : ConsistencyLevels()) add({level.checker}, registers);
  add({"append", "long-fork"}, {{{"txn", "read", "write"}, kTransaction, kResults}});
  add({"multi-register"},
      {{{"txn", "write"}, kAskRegisters, kRegisters}, {{"read"}, kAny, kRegisters, true}});
  add({"kv-append"}, {{{"get"}, kAny, kText, true},
                      {{"put", "append"}, kText, kDone},
                      {{"delete"}, kNoArgument, kEcho}});

  // If reads may lag, an element is not lost as long as any of the last reads may have it.
  add({"set", "eventual-set"}, {{{"add", "broadcast"}, kAny, kTaken}, {{"read"}, kAny, kList}});
  add({"linearizable-set", "listing"},
      {{{"add", "remove"}, kAny, kTaken}, {{"read"}, kAny, kList, true}});
  add({"list"}, {{{"append", "add"}, kAny, kTaken}, {{"read"}, kAny, kList, true}});

  add({"counter"}, {{{"add"}, kWhole, kDone}, {{"read"}, kAny, kWholeOrNull, true}});
  add({"eventual-counter"}, {{{"add"}, kWhole, kDone}, {{"read"}, kAny, kWholeOrNull}});
  add({"linearizable-counter"}, {{{"add"}, kWholeOrNull, kTaken},
                                 {{"inc", "increment", "dec", "decrement"}, kWholeOrNull, kEcho},
                                 {{"read"}, kAny, kWholeOrNull, true}});
  add({"unique-ids", "linearizable-ids"}, {{{"generate"}, kAny, kAny}});

  add({"queue", "total-queue"},
      {{{"enqueue"}, kAny, kTaken}, {{"dequeue"}, kAny, kAny}, {{"drain"}, kAny, kList}});
  add({"jobs"}, {{{"enqueue"}, kAny, kTaken},
                 {{"dequeue", "acquire", "hold", "release"}, kAny, kAny},
                 {{"drain"}, kAny, kEmptyList}});
  add({"fifo-queue", "unordered-queue"}, {{{"enqueue"}, kAny, kTaken}, {{"dequeue"}, kAny, kAny}});
  add({"priority-queue"},
      {{{"enqueue", "insert"}, kWhole, kTaken}, {{"dequeue", "delete-min"}, kAny, kAny}});
  add({"stack"}, {{{"push"}, kAny, kTaken}, {{"pop"}, kAny, kAny}});

  add({"mutex", "owner-mutex", "reentrant-mutex", "semaphore"},
      {{{"acquire", "release"}, kAny, kDone}});
  add({"fenced-mutex"}, {{{"acquire"}, kAny, kToken}, {{"release"}, kAny, kDone}});
  add({"lock"}, {{{"acquire"}, kAny, kToken}, {{"release", "commit"}, kAny, kDone}});

  add({"bank"}, {{{"read"}, kAny, kBalances},
                 {{"transfer"}, kTransferred, kDone},
                 {{"txn"}, kTransaction, kBankResults}});
  add({"monotonic"}, {{{"add"}, kAny, kRow}, {{"read"}, kAny, kRows, true}});
  add({"sequential"}, {{{"read"}, kAny, kSubkeys, true}, {{"write"}, kAny, kDone}});
  add({"comments"}, {{{"write", "add"}, kAny, kTaken}, {{"read"}, kAny, kList, true}});
  add({"causal"}, {{{"read-init", "read"}, kAny, kAny}, {{"write"}, kAny, kDone}});
  add({"g2"}, {{{"insert"}, kInserted, kDone}});
  add({"log"}, {{{"send", "txn"}, kAskSend, kSent},
                {{"poll"}, kAskPoll, kPolled},
                {{"assign", "subscribe"}, kLogNames, kAssigned},
                {{"crash", "debug-topic-partitions"}, kAny, kAny}});
  add({"migration"},
      {{{"write", "insert", "alter"}, kAny, kDone}, {{"scan", "watch"}, kAny, kTables}});
  return table;
}

}  // namespace
}  // namespace shape

std::span<const Signature> SignaturesOf(std::string_view checker) {
  static const shape::Table table = shape::MakeTable();
  const auto row = table.find(checker);
  return row == table.end() ? std::span<const Signature>() : row->second;
}

}  // namespace cleave
