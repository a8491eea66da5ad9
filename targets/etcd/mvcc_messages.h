// Translates between the operations of the data type "mvcc" and the JSON of etcd's gateway. It adds
// nothing and leaves nothing out, so that the checker sees what etcd said.
#pragma once

#include <optional>
#include <string>

#include "harness/base/json.h"

namespace cleave {

class EtcdMvccMessages {
 public:
  /// `prefix` is that of every key in the store.
  EtcdMvccMessages(std::string prefix, bool serializable);

  struct Request {
    std::string path;
    Json body;
  };
  /// For all functions but "watch" and "poll".
  Request RequestOf(const std::string& f, const Json& value) const;
  /// The answers throw StoreError "nonsense" for what etcd cannot have sent.
  Json AnswerOf(const std::string& f, const Json& value, const Json& reply) const;

  /// The watch that stands for a connection. The watches of a crowd are all alike, so it is the
  /// first that delivers anything: one that etcd forgot to cancel, perhaps.
  struct Followed {
    std::optional<int64_t> id = {};
    int unconfirmed = 0;  // requests of the crowd for which etcd has not created a watch
  };

  /// The requests that open a watch, one on each line.
  std::string WatchRequests(const Json& value) const;
  /// Adds a message of a watch to the answer of a poll, or says there that the watch has "ended".
  void AddMessage(const std::string& line, Followed* followed, Json* answer) const;

 private:
  std::string Key(const Json& name) const;
  Json Step(const std::string& f, const Json& value) const;
  Json Condition(const Json& condition) const;
  Json Entry(const Json& kv) const;
  void AddResult(const std::string& f, const Json& reply, Json* result) const;
  Json Event(const Json& event) const;

  const std::string prefix_;
  const bool serializable_;
  const int64_t first_lease_;  // etcd's id of lease 0
};

}  // namespace cleave
