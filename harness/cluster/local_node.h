// One node of a local cluster: its directories, and the program that runs in its namespaces.
//
// Invariant: a node runs at most one program at a time and waits for its end. No program outlives
// its node.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/disk/disk.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/processes/processor_limit.h"
#include "harness/cluster/view/file_view.h"
#include "harness/run/cluster.h"

namespace cleave {

class NodeRun;  // one life of a node's program
class NodeTraps;
class OutputTerminal;

class LocalNode : public Node {
 public:
  /// Makes the directories. The network owns `net_namespace`. It and `io` must outlive the node.
  LocalNode(asio::io_context& io, std::string name, std::string address,
            const std::filesystem::path& nodes_directory, int net_namespace,
            const LocalClusterOptions& options);
  ~LocalNode() override;

  const std::string& name() const override { return name_; }
  const std::string& address() const override { return address_; }
  const std::filesystem::path& data_directory() const override { return data_directory_; }
  const std::filesystem::path& log_directory() const override { return log_directory_; }

  asio::awaitable<Json> Perform(Json task) override;
  asio::awaitable<void> Start(const Program& program) override;
  asio::awaitable<void> Kill() override;
  asio::awaitable<void> Stop(std::chrono::milliseconds grace) override;
  void Pause() override;
  void Resume() override;
  bool Paused() const override { return paused_; }
  bool Running() const override;
  std::string ExitDescription() const override;
  ServerExit Exit() const override;
  void ExpectExit() override;
  void FlushOutput() override;
  void SetWatcher(NodeWatcher* watcher) override;
  std::vector<ProcessState> Processes() const override;
  void KillProcess(int pid) override;
  void LimitProcessor(double share) override;
  ProcessorUse MeasureProcessor() const override;
  void SetClock(const ClockShift& shift) override;
  asio::awaitable<ClockReport> ReadClock(std::chrono::nanoseconds span) override;
  LostData LosePower(const PowerLoss& loss) override;
  void SyncDisk() override;
  void TroubleDisk(const DiskTrouble& trouble) override;
  void HealDisk(DiskTrouble::Kind kind) override;
  uint64_t DiskTroubles(DiskTrouble::Kind kind) const override;
  Json StruckCalls(DiskTrouble::Kind kind) const override;

  /// The files of the data directory, out of the reach of disk faults.
  std::filesystem::path DataBelowDisk() const { return disk_ ? disk_->Below() : DiskFolder(); }
  /// The root of the node's disk. With a view, the data directory is only one folder in it.
  std::filesystem::path DiskFolder() const { return log_directory_ / "data"; }
  /// nullptr: the node shares the machine's files.
  FileView* view() const { return view_.get(); }
  /// The node's pid 1, as the controller sees it; 0 while nothing runs.
  pid_t Init() const;
  /// Is called before each program starts. May be empty.
  std::function<void()> before_start;

 private:
  std::shared_ptr<NodeRun> Launch(const Program& program);
  asio::awaitable<Json> PerformInView(Json task);
  /// Tells the watcher of an end that it has not heard of.
  void ReportEnd();
  std::vector<int> Unaffected() const;  // processes that do not see the node's clock

  asio::io_context& io_;
  std::string name_, host_ = name_;
  std::string address_;
  std::filesystem::path log_directory_;
  std::filesystem::path data_directory_;
  int net_namespace_;
  bool backtraces_, core_files_;
  std::unique_ptr<NodeClock> clock_;  // nullptr: programs see the true time
  std::unique_ptr<Disk> disk_;        // nullptr: the machine's own disk
  std::shared_ptr<NodeTraps> traps_;  // nullptr: nobody watches the calls of its servers
  std::unique_ptr<FileView> view_;
  bool starts_in_data_ = false;
  std::shared_ptr<OutputTerminal> terminal_;  // once a program has asked for one
  std::shared_ptr<NodeRun> run_;
  int starts_ = 0;
  bool paused_ = false;                    // the program that runs now
  std::unique_ptr<ProcessorLimit> limit_;  // nullptr: programs run whenever they can
  int stop_signal_ = 0;                    // of the program that was started last

  NodeWatcher* watcher_ = nullptr;
  bool stopped_ = false, killed_ = false, reported_ = false;  // the program that was started last
};

}  // namespace cleave
