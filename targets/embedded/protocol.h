// What a protocol is to the embedded store: a deterministic machine without I/O and without a
// clock. Its inputs are the operations of clients, messages of other nodes, the time, and the
// notice that a write is on disk. Its outputs are messages, writes and answers.
//
// server/ connects it to sockets and a disk, and simulation/ to virtual ones, where thousands of
// runs take seconds. So the tests run the same code as the server.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/embedded/answer.h"
#include "targets/embedded/bugs.h"

namespace cleave::embedded {

/// A node's index in the cluster's list of nodes.
using NodeId = uint32_t;
inline constexpr NodeId kNobody = UINT32_MAX;

/// Messages may be lost, arrive late and in another order, and arrive twice unless they say `once`.
/// A damaged message never arrives.
struct Message {
  NodeId from = kNobody;
  NodeId to = kNobody;
  bool once = false;
  std::string content;  // only the protocol reads it
};

/// What a node must remember. It becomes durable as one unit: after a crash all of it is there, or
/// nothing.
struct Write {
  uint64_t sequence = 0;
  std::vector<std::string> records;  // added to those from before
  bool replace = false;              // they take the place of all records from before
  bool sync = true;                  // wait until the disk has it
  std::vector<Message> messages;     // to be sent once it is durable, and not before
  /// Whether there is nothing to write, so that the messages may be sent at once.
  bool Empty() const { return records.empty() && !replace; }
};

/// An operation as the HTTP interface parsed it. See server/operation.h.
struct Operation {
  bool read = false;
  std::string key;      // the key of a read that is no transaction
  std::string command;  // {"f": "put", "key": …, "value": …, "client": …, "seq": …}
};

struct Response {
  uint64_t request;
  Answer answer;
};

/// All times are in milliseconds.
struct NodeOptions {
  NodeId self = 0;
  std::vector<std::string> names;               // of all nodes
  Bug bug = kNoBug;                             // one of ProtocolInfo::bugs
  std::map<std::string, std::string> settings;  // of ProtocolInfo::flags
  uint64_t seed = 1;                            // of random timeouts
  int64_t patience = 200;  // a node that is silent for longer may be replaced in its role
  int64_t heartbeat = 40;
  int64_t request_timeout = 5000;    // after this a client is told "timeout"
  uint64_t snapshot_entries = 5000;  // applied between two snapshots; more for a large state
  uint64_t keep_entries = 1000;      // entries kept before a snapshot for slow nodes
  /// A clock that somebody may set. No correct protocol needs it.
  std::function<int64_t()> wall_clock = nullptr;
  /// The simulation learns here which command each node applied at which place.
  std::function<void(uint64_t index, const std::string& command)> applied = nullptr;

  uint32_t nodes() const { return static_cast<uint32_t>(names.size()); }
  uint32_t Majority() const { return nodes() / 2 + 1; }
};

class Protocol {
 public:
  virtual ~Protocol() = default;

  /// Every operation is answered once. An error says whether it is definite: then the operation was
  /// not executed and never will be.
  virtual void Submit(uint64_t request, const Operation& operation, int64_t now) = 0;
  virtual void Receive(Message message, int64_t now) = 0;
  /// Called at Deadline(), and now and then before it.
  virtual void Tick(int64_t now) = 0;
  virtual int64_t Deadline() const = 0;
  /// The writes up to this one are durable.
  virtual void Written(uint64_t sequence) = 0;

  virtual std::vector<Message> TakeMessages() = 0;
  /// What to write next, or messages that wait for earlier writes; nullopt if there is neither.
  virtual std::optional<Write> TakeWrite() = 0;
  virtual std::vector<Response> TakeResponses() = 0;
  /// What happened, as lines for the server's log.
  virtual std::vector<std::string> TakeNotes() = 0;

  /// For GET /v1/status and the harness. "role" is "leader" on the node that clients should ask,
  /// and the leader with the highest "term" counts.
  virtual Value Status() const = 0;
  /// The term that this node leads. No two nodes may lead the same one.
  virtual std::optional<uint64_t> Leads() const { return std::nullopt; }
  /// The node's data, if all nodes should have the same once nothing is under way; otherwise "".
  virtual std::string State() const { return ""; }
  /// For GET /v1/dump: the node's own data, in the audit's format. 503 while it is not at rest.
  virtual Answer Dump() const { return {501, "this protocol has no dump"}; }
};

/// A row of protocols.cc.
struct ProtocolInfo {
  std::string name;  // also of the target: cleave test NAME
  std::string summary;
  std::vector<BugInfo> bugs;
  /// `records` are those of all writes since the last that replaced them, in order. Throws if they
  /// make no sense.
  std::function<std::unique_ptr<Protocol>(const NodeOptions& options,
                                          const std::vector<std::string>& records, int64_t now)>
      make;
  std::vector<TargetFlag> flags = {};
  std::string workload = "register";  // unless --workload names another one
  /// Slow nodes may need a snapshot, which Status() shows by "last_index" and "log_entries".
  bool sends_snapshots = false;
  bool sharded = false;  // each node has its own keys, and so is a replica group
};

}  // namespace cleave::embedded
