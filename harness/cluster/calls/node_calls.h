// The launcher of a node answers those system calls of its programs that would bypass the node's
// own disk or clock, and watches those at which a fault may strike.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include "harness/cluster/calls/held_call.h"
#include "harness/cluster/calls/unmodelled.h"

namespace cleave {

/// Must live until the process ends, because its threads do. Functions return -1 with errno if
/// they fail.
class NodeCalls {
 public:
  using Answer = std::function<void(const HeldCall&)>;

  /// To be called before the node's pid 1 is forked. `clock` is the file of the node's clock, or
  /// "". `board` is the descriptor of points/board.h, or -1. A node with none of these and without
  /// a disk or a view of its own gets no filter.
  int Hold(const std::filesystem::path& data_directory, const std::string& clock, int board = -1);
  /// To be called after the fork. Starts the threads that answer.
  int Serve(int own_pid_namespace);

  /// Rules with the same number share the answer of the first. All answers run on one thread.
  void On(CallRule rule, Answer answer);
  /// This sees every call before the answers do. It answers the call, or calls Pass.
  void First(Answer look) { first_ = std::move(look); }
  /// Gives the call to its answer. Other threads may do that for calls on files and sockets.
  void Pass(const HeldCall& call) const;
  /// Serve runs this on a thread of its own.
  void Beside(std::function<void()> work) { threads_.push_back(std::move(work)); }
  /// The launcher's /proc. The path leads to the node's, where processes have other numbers.
  int proc() const { return proc_.get(); }
  void Note(const UnmodelledCall& use) { unmodelled_->Note(use); }
  /// To a file in the node's log directory.
  void Append(const char* file, const std::string& line) { unmodelled_->Append(file, line); }

 private:
  void AnswerAll() const;

  ScopedFd proc_, listener_;
  std::unique_ptr<UnmodelledLog> unmodelled_;
  std::vector<CallRule> rules_;
  std::vector<Answer> answers_;  // one for each rule
  Answer first_;
  std::vector<std::function<void()>> threads_;
};

/// The calls that sync a whole file system.
std::vector<CallRule> CallsThatSyncAll();
/// Does that for the disk over this folder. Returns 0, or a negative error.
int SyncNodeDisk(const std::filesystem::path& folder);

// These add their rules, and throw std::system_error. The first adds none for an ordinary folder,
// and the second none without a view.
void AnswerDiskCalls(const std::filesystem::path& data_directory, NodeCalls& calls);
void NoteRenamesAcrossMounts(const std::filesystem::path& data_directory, NodeCalls& calls);
void AnswerClockCalls(const std::string& clock_file, NodeCalls& calls);
void WatchPoints(const std::filesystem::path& data_directory, int board, NodeCalls& calls);

}  // namespace cleave
