// The replicated state: JSON values by key, and the sessions of clients. Commands of the log change
// it.
//
// Invariant: the state depends only on the applied commands. So all nodes agree, and a snapshot can
// replace a prefix of the log. A request with a client name and a sequence number is applied once,
// even when the log contains it several times (Ongaro's thesis, section 6.3).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>

#include "targets/embedded/answer.h"
#include "targets/embedded/bugs.h"

namespace cleave::embedded {

/// The effects of a transaction.
struct Effects {
  std::optional<Answer> refusal;                   // when set, there are no other effects
  Value operations;                                // the micro-operations with what was read
  std::unordered_map<std::string, Value> written;  // the new values
};

class StateMachine {
 public:
  explicit StateMachine(Bug bug) : bug_(bug) {}

  /// `command` is the JSON of an operation, as operation.h makes it; "" is a no-op. Never throws.
  Answer Apply(uint64_t index, const std::string& command);
  /// The same for a parsed command, which may also be {"f": "get", "key": …}. Throws
  /// Value::exception if a member is missing or has another type.
  Answer ApplyParsed(uint64_t index, const Value& command);
  /// The answer to a request that its client repeats, or that is older than the client's last one;
  /// nullopt if the request is new.
  std::optional<Answer> Recall(const Value& command) const;
  /// Keeps the answer for when the client repeats the request, if the command names a client.
  void Remember(uint64_t index, const Value& command, const Answer& answer);
  /// The value of a key as {"value": …}; null when the key is absent.
  Answer Get(const std::string& key) const;
  const Value& At(const std::string& key) const;
  /// What this transaction would do in the current state.
  Effects Try(const Value& transaction) const;
  size_t keys() const { return values_.size(); }
  size_t sessions() const { return sessions_.size(); }

  /// The line `first`, and then one for each value and session, as the audit expects them.
  std::string Dump(const Value& first) const;
  std::string Serialize() const;
  /// Throws std::exception when `state` was not written by Serialize.
  void Restore(const std::string& state);

 private:
  struct Session {
    int64_t sequence = 0;
    uint64_t index = 0;  // of the last applied request; the oldest sessions are forgotten first
    Answer answer;
  };
  Answer Do(const Value& command);
  Answer Transact(const Value& transaction);
  bool Hold(const Value& conditions) const;
  void ForgetOldSessions();

  Bug bug_;
  std::unordered_map<std::string, Value> values_;
  std::unordered_map<std::string, Session> sessions_;
};

}  // namespace cleave::embedded
