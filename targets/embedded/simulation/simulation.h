// Simulates a whole cluster in one thread and in virtual time, for tests of protocols. It has disks
// that lose unsynced data, clocks that go wrong, clients that retry, faults, and a network that
// loses, delays, duplicates, reorders and damages messages. The same seed gives the same run.
//
// The simulation checks that
// - each term has at most one leader;
// - nodes that keep the whole store apply the same command at the same place;
// - a list to which clients append unique values is strictly serializable: each read is a prefix of
//   the longest one, has no duplicates, and holds everything that was acknowledged or read before
//   the read began;
// - no value is read whose append definitely failed;
// - at most one cas from each value succeeds;
// - transfers leave the sum of all accounts unchanged for every transaction that reads them all;
// - of two inserts that exclude each other at most one succeeds;
// - after healing every client is served again, and all nodes that keep the whole store agree.
#pragma once

#include <deque>
#include <set>

#include "harness/base/random.h"
#include "targets/embedded/protocol.h"

namespace cleave::embedded {

struct SimulationOptions {
  const ProtocolInfo& protocol;
  uint64_t seed = 1;
  Bug bug = kNoBug;
  int64_t duration = 5000;  // milliseconds with faults
};

class Simulation {
 public:
  explicit Simulation(const SimulationOptions& options);
  /// Runs to the end. Returns what was violated, or "" when everything held.
  std::string Run();
  /// Counts of successful client operations, terms with a leader, faults and snapshots. They show a
  /// test that the run was not idle.
  int ok() const { return ok_; }
  size_t terms() const { return leaders_.size(); }
  int faults() const { return faults_; }
  int snapshots() const { return snapshots_; }

 private:
  struct Node {
    std::vector<std::string> disk;  // the records
    std::vector<Write> unsynced;    // written, but not on the disk yet
    std::unique_ptr<Protocol> protocol;
    std::optional<Write> writing;
    int64_t write_done = 0;
    int64_t up_at = 0;  // when a crashed node starts again
    int64_t paused_until = 0;
    int64_t clock_offset = 0;  // of its wall clock
    bool busy = false;         // something happened that may have produced outputs
  };
  struct Flight {
    int64_t at;
    Message message;
  };
  struct Client {
    std::string id;
    int64_t sequence = 0;
    NodeId node = 0;
    bool busy = false;
    bool unknown = false;
    Value op;
    int64_t began = 0;
    int64_t next_try = 0;
    uint64_t request = 0;  // 0: none outstanding
    int64_t try_until = 0;
    size_t must_see = 0;   // reads: the list's minimal length
    size_t must_hold = 0;  // reads: how many values of acknowledged_ the list must hold
  };

  void Advance(bool faults);
  void Pump(NodeId id);
  void Send(const Message& message);
  void DeliverDue();
  void StartDue();
  void Inject();
  void Crash(NodeId id);
  static void Store(Node& node, const Write& write);
  std::optional<Message> Transmit(Message message);
  void Compare(uint64_t index, const std::string& command);
  void Observe(NodeId id);
  void RunClients();
  void Begin(Client& client);
  void Try(Client& client);
  void OnResponse(Client& client, const Answer& answer);
  void OnOk(Client& client, const Value& body);
  void CheckList(Client& client, const Value& list);
  Value Transfer();
  Value Insert();
  void OnTransaction(const Value& op, const Value& body);
  void LearnBalance(const Value& account, const Value& balance);
  void GiveUp(Client& client);
  void CheckEnd();
  void Violate(const std::string& what);

  SimulationOptions options_;
  Random random_;
  uint32_t size_;
  int64_t now_ = 1000;
  double loss_, twice_;  // shares of the messages that are lost, or arrive twice
  double damage_ = 0.002;
  int64_t max_delay_;
  int64_t think_;
  bool writing_allowed_ = true;
  std::vector<Node> nodes_;
  std::vector<Flight> flights_;
  std::set<std::pair<NodeId, NodeId>> cut_;
  int64_t next_fault_ = 1500;
  std::vector<Client> clients_;
  std::map<uint64_t, size_t> requests_;  // outstanding requests, and the client of each
  uint64_t next_request_ = 1;
  int64_t next_value_ = 1;
  int next_client_ = 1;

  std::map<uint64_t, NodeId> leaders_;       // by term
  std::map<uint64_t, std::string> applied_;  // commands by their place
  std::vector<int64_t> longest_;             // the longest list that was read
  std::vector<int64_t> acknowledged_;        // values whose append succeeded, in order
  std::set<int64_t> refused_;                // values whose append had no effect
  size_t seen_ = 0;                          // length of the longest list that was returned
  std::set<int64_t> swapped_;                // values that a cas replaced
  int64_t register_ = 0;                     // what the clients believe the register holds
  /// What the clients believe each account holds. The store has no key for a balance of 0.
  std::map<std::string, int64_t> balances_ = {{"account1", 0}, {"account2", 0}, {"account3", 0}};
  int64_t pair_ = 0;            // the number of the next pair to insert
  std::set<int64_t> inserted_;  // pairs of which one half was inserted
  std::string violation_;
  int ok_ = 0;
  int faults_ = 0;
  int snapshots_ = 0;
};

}  // namespace cleave::embedded
