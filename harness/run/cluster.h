// The machines of a test and the network between them, as targets and faults see them.
// harness/cluster implements this for local Linux namespaces.
//
// A node may be another machine. There, a synchronous function that changes something only sends
// a request, and one that reads something returns what the node said last. Settle brings both up to
// date. Files and commands go through on_node.h.
#pragma once

#include <signal.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/json.h"
#include "harness/run/asio.h"
#include "harness/run/faults/clock_shift.h"
#include "harness/run/nodes/server_exit.h"

namespace cleave {

class LinkGate;

/// A server process to run on a node.
struct Program {
  std::vector<std::string> argv;                   // argv[0]: a path
  std::map<std::string, std::string> environment;  // added to a minimal environment
  std::string log = "stdout.log";                  // in the node's log directory; appended to
  bool not_root = false;      // for servers that refuse uid 0: see harness/base/unprivileged.h
  int stop_signal = SIGTERM;  // asks it to shut down cleanly
  bool server = true;         // false: a command such as initdb, whose end is no crash
  std::vector<ExpectedExit> exits = {};
  std::vector<std::string> failures = {};  // a line of a log with one of these texts is a crash
  /// The TCP and UDP ports on which it would serve anybody. Before it starts on another machine,
  /// that machine's firewall closes them to all but NodeSite::admitted.
  std::vector<uint16_t> ports = {};
  /// It gets an empty /tmp of its own. The node's folders, argv[0] and `visible` stay in sight.
  bool private_tmp = false;
  std::vector<std::string> visible = {};
  /// Its output goes through a terminal. Most languages then write each line at once, and a kill
  /// loses none. Only a local node does that.
  bool terminal = false;
};

/// One process as /proc shows it.
struct ProcessState {
  int pid;     // as the node's machine sees it
  char state;  // R, S, D, T (stopped), Z, …
  std::string command;
  uint64_t memory = 0;  // bytes in RAM, with those that it shares
};

/// What the processes of a node got of the processors since Node::LimitProcessor.
struct ProcessorUse {
  std::chrono::nanoseconds time{0};  // that has passed since
  std::chrono::nanoseconds used{0};  // on a processor, by the processes that still run
  int looks = 0;                     // how often somebody looked whether a process could run
  double could_run = 1;              // the share of these looks at which one could
};

/// What a node's wall clock shows.
struct ClockReport {
  std::vector<ClockReading> readings;  // of a program that was started like the node's server
  std::vector<int> unaffected;         // processes on the node that see the true time all the same
};

/// How a node loses power: what was written and not synced is lost, or in a torn way: some of it.
struct PowerLoss {
  bool torn = false;
  uint64_t seed = 0;    // decides what a torn loss keeps
  bool strict = false;  // a name is durable only if its own directory was synced
  bool zeros = true;    // a torn loss may keep the size of an append without its data
};

/// What a disk had lost when its power came back.
struct LostData {
  uint64_t bytes = 0, files = 0;  // contents, and the files that they were in
  uint64_t names = 0;             // files and folders that were made, renamed or removed
  Json destroyed = {};            // lists of the "files" and "names" that changed last
};

/// How a disk fails the programs that use it.
struct DiskTrouble {
  enum Kind { kFull, kErrors, kSlow, kLies };  // kLies: it says that it has synced, and has not
  static constexpr int kKinds = kLies + 1;

  Kind kind = kFull;
  double share = 1;                     // kErrors: of the operations that end with an I/O error
  std::chrono::milliseconds slower{0};  // kSlow: each operation
  uint64_t seed = 0;                    // kErrors: decides which operations fail
  std::string files = {};               // only files and folders whose path contains this; "": all
};

/// Where a node is. The paths are those that programs on the node use.
struct NodeSite {
  bool remote = false;                 // it shares no files with the controller
  std::filesystem::path logs = {};     // files in it arrive in Node::log_directory()
  std::filesystem::path scratch = {};  // for uploads and copies; no fault strikes it
  /// The addresses of all nodes, and that of the controller as this node sees it. Servers must
  /// admit no others. Empty if nobody else can reach the node.
  std::vector<std::string> admitted = {};
};

class Node;

/// Hears of every start of a program on a node, and then once of its end.
class NodeWatcher {
 public:
  virtual ~NodeWatcher() = default;
  /// Called before the program can write to its log.
  virtual void Starts(const Node& node, const Program& program) = 0;
  /// `asked`: Kill ended it, or it ended after Stop or ExpectExit.
  virtual void Ended(const Node& node, ServerExit exit, bool asked) = 0;
};

/// One machine. Start … Kill may be repeated. All operations have deadlines of their own.
class Node {
 public:
  virtual ~Node() = default;
  virtual const std::string& name() const = 0;  // "n1"
  /// An IP address that the controller and the other nodes reach.
  virtual const std::string& address() const = 0;
  /// A folder on the node's machine. It survives Kill and Start.
  virtual const std::filesystem::path& data_directory() const = 0;
  /// A folder on the controller: nodes/<name>/ of the run.
  virtual const std::filesystem::path& log_directory() const = 0;
  virtual NodeSite site() const { return {.logs = log_directory(), .scratch = log_directory()}; }
  /// Waits until the node has done all that it was asked, and until Processes, MeasureProcessor and
  /// DiskTroubles are up to date. Throws the first error of these requests, once.
  virtual asio::awaitable<void> Settle();
  /// Does a task of on_node.h on the node's machine, and returns the result. A node on another
  /// machine passes both on unchanged. Several tasks may go on at once.
  virtual asio::awaitable<Json> Perform(Json task);
  /// Starts a program in the node's namespaces. Throws if it cannot be executed. If the program
  /// exits at once, Running() and ExitDescription() show that.
  virtual asio::awaitable<void> Start(const Program& program) = 0;
  /// SIGKILLs everything on the node and waits until it is gone. No effect when nothing runs.
  virtual asio::awaitable<void> Kill() = 0;
  /// Sends the program's stop_signal, and kills the node after the grace period.
  virtual asio::awaitable<void> Stop(std::chrono::milliseconds grace) = 0;
  /// Send SIGSTOP or SIGCONT to every process on the node.
  virtual void Pause() = 0;
  virtual void Resume() = 0;
  /// Whether they are stopped, because Pause was called later than Resume.
  virtual bool Paused() const { return false; }
  virtual bool Running() const = 0;
  /// "exited with 1", "killed by signal 9", "" while it runs or was never started.
  virtual std::string ExitDescription() const = 0;
  /// The same for code that decides by it.
  virtual ServerExit Exit() const { return {}; }
  /// Says that the program is being asked to end in another way than by Stop.
  virtual void ExpectExit() {}
  /// Afterwards the log has all that a program with Program::terminal has written so far.
  virtual void FlushOutput() {}
  /// Replaces the watcher, which may be nullptr.
  virtual void SetWatcher(NodeWatcher*) {}
  virtual std::vector<ProcessState> Processes() const = 0;
  /// SIGKILLs one of these processes.
  virtual void KillProcess(int /*pid*/) { throw std::logic_error(name() + " has no processes"); }
  /// From now on, the node's processes can run only in this share of the time, also those that
  /// start later. 1 ends that.
  virtual void LimitProcessor(double /*share*/) {
    throw std::logic_error(name() + " cannot limit its processor");
  }
  virtual ProcessorUse MeasureProcessor() const { return {}; }
  /// Changes the wall clock that programs on the node see, those that run and those that start
  /// later. Throws if the cluster was made without clocks to change.
  virtual void SetClock(const ClockShift&) { throw std::logic_error(name() + " has no own clock"); }
  /// Reads the clock on the node, several times within `span`.
  virtual asio::awaitable<ClockReport> ReadClock(std::chrono::nanoseconds /*span*/) {
    throw std::logic_error(name() + " has no own clock");
  }

  /// Undoes what programs have changed in the data directory and not synced. Nothing may run on the
  /// node. This and the functions below throw if the cluster was made without disks of its own.
  /// Only the node's own machine can answer at once: faults call LosePowerOn.
  virtual LostData LosePower(const PowerLoss&) { throw NoDisk(); }
  /// Makes durable what was written until now, as it would be on a machine that runs for long.
  virtual void SyncDisk() {}
  /// From now on, the disk fails in this way, too.
  virtual void TroubleDisk(const DiskTrouble&) { throw NoDisk(); }
  virtual void HealDisk(DiskTrouble::Kind) { throw NoDisk(); }
  /// How many operations the disk has failed in this way since the cluster began.
  virtual uint64_t DiskTroubles(DiskTrouble::Kind) const { throw NoDisk(); }
  /// The calls that the last trouble of this kind has struck. Faults ask by StruckCallsOn.
  virtual Json StruckCalls(DiskTrouble::Kind) const { return Json::array(); }

 private:
  std::logic_error NoDisk() const { return std::logic_error(name() + " has no own disk"); }
};

/// A directed link: packets from one node to another, by their index in Cluster::nodes().
using Link = std::pair<int, int>;

/// What happens to packets on their way. `tc netem` knows the same kinds, except two. kFlap: the
/// link goes down and up again and again. kHold: packets wait until it ends, and then arrive in
/// their order. kGate, only in a local cluster: packets with a payload wait for `gate`.
struct Disturbance {
  enum Kind { kDelay, kLoss, kDuplicate, kReorder, kCorrupt, kRate, kReset, kFlap, kHold, kGate };
  static constexpr int kKinds = kGate + 1;

  Kind kind = kDelay;
  double share = 1;                     // of the packets that it strikes, chosen at random
  std::chrono::milliseconds delay{0};   // kDelay; kReorder: how long packets are held back;
                                        // kFlap: the longest time up, or down
  std::chrono::milliseconds jitter{0};  // kDelay: at most this much more, without reordering
  uint64_t kilobits = 0;                // kRate: per second, for each link
  bool checksum_fits = false;           // kCorrupt: the receiver cannot notice it
  uint64_t seed = 0;                    // the k-th packet of a link always meets the same fate
  std::shared_ptr<LinkGate> gate = nullptr;
};

/// Packets of one link since the cluster began.
struct LinkTraffic {
  uint64_t passed = 0, dropped = 0;
};

class Network {
 public:
  virtual ~Network() = default;
  /// Like Node::Settle: waits for Cut and Disturb, and updates what the other functions return.
  virtual asio::awaitable<void> Settle();
  /// From now on, drops every packet on these links, and on no others. One transaction.
  virtual void Cut(std::span<const Link> links) = 0;
  /// The links that the kernel says are cut now.
  virtual std::vector<Link> CutLinks() const = 0;
  /// Packets dropped by cuts since the cluster began.
  virtual uint64_t DroppedPackets() const = 0;

  /// From now on, disturbs the packets on these links, and on no others. Replaces the disturbance
  /// of the same kind; different kinds add up. Without links, it ends.
  virtual void Disturb(const Disturbance&, std::span<const Link> /*links*/) {
    throw std::logic_error("this network cannot disturb packets");
  }
  /// The links that are disturbed in this way now, ascending.
  virtual std::vector<Link> DisturbedLinks(Disturbance::Kind) const { return {}; }
  /// Packets that were delayed, lost, … since the cluster began.
  virtual uint64_t DisturbedPackets(Disturbance::Kind) const { return 0; }
  /// Packets of these links that kHold holds back now.
  virtual uint64_t HeldPackets(std::span<const Link> /*links*/) const { return 0; }
  /// Empty if this network does not count the packets of single links.
  virtual std::map<Link, LinkTraffic> Traffic() const { return {}; }
};

class Cluster {
 public:
  virtual ~Cluster() = default;
  virtual std::span<const std::unique_ptr<Node>> nodes() const = 0;
  virtual Network& network() = 0;
  /// From now on, this host name has these addresses, on the nodes and on the controller.
  virtual void GiveName(const std::string& name, const std::vector<std::string>& /*addresses*/) {
    throw std::logic_error("this cluster cannot name a host " + name);
  }
};

}  // namespace cleave
