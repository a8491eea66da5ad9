// Starts, stops, pauses and kills the program of a node.
#include "harness/cluster/local_node.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#include <boost/process/v2/posix/default_launcher.hpp>
#include <boost/process/v2/stdio.hpp>
#include <iostream>
#include <stdexcept>

#include "harness/base/child_mounts.h"
#include "harness/base/environment.h"
#include "harness/cluster/points/node_traps.h"
#include "harness/cluster/processes/crash_files.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/cluster/processes/node_run.h"
#include "harness/cluster/processes/output_terminal.h"
#include "harness/cluster/processes/private_tmp.h"
#include "harness/cluster/processes/server_tree.h"
#include "harness/run/nodes/assertion_file.h"
#include "harness/run/nodes/next_start.h"

namespace cleave {
namespace {

namespace process = boost::process::v2;
using std::chrono::milliseconds;

constexpr milliseconds kStartLimit(10'000);
constexpr milliseconds kKillLimit(10'000);
constexpr milliseconds kPauseLimit(2'000), kPauseInTrap(30);

std::vector<std::string> Environment(const Program& program, const std::filesystem::path& home,
                                     const std::filesystem::path& logs) {
  std::map<std::string, std::string> variables = MinimalEnvironment(home);
  if (exists(logs / kAssertionFolder)) variables.merge(AssertionVariables(logs / kAssertionFolder));
  for (const auto& [name, value] : program.environment) variables[name] = value;
  if (program.terminal) {
    variables.insert({{"TERM", "dumb"}, {"NO_COLOR", "1"}});
    // Python would write a line and its end apart, and another thread could come between them.
    variables.erase("PYTHONUNBUFFERED");
  }
  std::vector<std::string> lines;
  for (const auto& [name, value] : variables) lines.push_back(name + "=" + value);
  return lines;
}

/// Gives the launcher its environment, and some descriptors under their own numbers. Boost 1.81 has
/// process_environment and bind_fd for this. But the first is declared and never defined, and the
/// on_setup of the second returns nothing.
struct LauncherSetup {
  std::vector<const char*> environment;  // ends with nullptr
  int report;
  int net_namespace;
  int board, view;  // or -1

  boost::system::error_code on_setup(process::posix::default_launcher& launcher,
                                     const process::filesystem::path&, const char* const*) {
    launcher.env = environment.data();
    launcher.fd_whitelist.push_back(LauncherDescriptor());
    launcher.fd_whitelist.push_back(report);
    launcher.fd_whitelist.push_back(net_namespace);
    if (board >= 0) launcher.fd_whitelist.push_back(board);
    if (view >= 0) launcher.fd_whitelist.push_back(view);
    return {};
  }
};

/// A path is resolved in the controller's directory. A bare name is looked for in the node's PATH.
std::string ProgramPath(const std::string& path) {
  if (path.find('/') == std::string::npos) return path;
  return std::filesystem::absolute(path);
}

}  // namespace

LocalNode::LocalNode(asio::io_context& io, std::string name, std::string address,
                     const std::filesystem::path& nodes_directory, int net_namespace,
                     const LocalClusterOptions& options)
    : io_(io),
      name_(std::move(name)),
      address_(std::move(address)),
      log_directory_(nodes_directory / name_),
      data_directory_(log_directory_ / "data"),
      net_namespace_(net_namespace),
      backtraces_(options.backtraces),
      core_files_(options.core_files) {
  std::filesystem::create_directories(data_directory_);
  if (options.clocks) clock_ = std::make_unique<NodeClock>(log_directory_ / "clock");
  if (options.disks) disk_ = std::make_unique<Disk>(data_directory_, log_directory_ / "removed");
  if (options.calls) traps_ = std::make_shared<NodeTraps>(options.disks, options.only_log_calls);
  if (!options.files) return;
  view_ = std::make_unique<FileView>(name_, *options.files, nodes_directory.parent_path(),
                                     DiskFolder(), disk_.get(), options.files->survey);
  view_->Record().Write(log_directory_);
  data_directory_ /= kOwnLayer;
  starts_in_data_ = options.starts_in_data;
}

LocalNode::~LocalNode() {
  if (run_) run_->KillBlocking();
  try {
    if (view_) view_->Record().Write(log_directory_);
  } catch (const std::exception& error) {
    std::cerr << "cleave: " << error.what() << "\n";
  }
}

std::shared_ptr<NodeRun> LocalNode::Launch(const Program& program) {
  const std::filesystem::path log_path = log_directory_ / program.log;
  const ScopedFd log(
      Checked(open(log_path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), log_path));
  if (program.terminal && !terminal_) {
    terminal_ =
        OutputTerminal::Open(io_, ScopedFd(Checked(fcntl(log.get(), F_DUPFD_CLOEXEC, 0), "dup")));
  }
  const int output = program.terminal ? terminal_->output() : log.get();
  int report[2];
  Checked(pipe2(report, O_CLOEXEC), "pipe");
  ScopedFd report_read(report[0]);
  // These must not close on exec.
  const ScopedFd report_write(Checked(dup(report[1]), "dup"));
  const ScopedFd net_namespace(Checked(dup(net_namespace_), "dup"));
  const ScopedFd board(traps_ && program.server ? Checked(dup(traps_->BeginLife()), "dup") : -1);
  close(report[1]);
  std::map<std::string, std::string> asked = program.environment;
  if (view_) asked[kViewVariable] = name_;
  const ScopedFd mounts = MountsFor(asked);
  const ScopedFd view(view_ ? Checked(dup(mounts.get()), "dup") : -1);

  std::vector<std::string> arguments = {kNodeInitCommand,
                                        std::to_string(net_namespace.get()),
                                        std::to_string(report_write.get()),
                                        program.not_root ? "user" : "root",
                                        host_,
                                        DiskFolder(),
                                        clock_ ? clock_->file().string() : "",
                                        std::to_string(board.get()),
                                        ProgramPath(program.argv.at(0))};
  arguments.insert(arguments.end(), program.argv.begin() + 1, program.argv.end());
  std::vector<std::string> environment = Environment(program, data_directory_, log_directory_);
  if (view_) environment.push_back(kViewOfNode + ("=" + std::to_string(view.get())));
  if (starts_in_data_) environment.push_back(kStartInData + std::string("=1"));
  if (program.private_tmp) {
    std::vector<std::filesystem::path> visible(program.visible.begin(), program.visible.end());
    visible.insert(visible.end(), {log_directory_, site().scratch, ProgramPath(program.argv[0])});
    environment.push_back(kKeptInTmp + ("=" + EntriesOfTmp(visible)));
  }
  if (starts_ > 0) environment.push_back(kEarlierStarts + ("=" + std::to_string(starts_)));
  ++starts_;
  if (program.server) AskForCrashFiles(log_directory_, backtraces_, core_files_, &environment);
  LauncherSetup setup{{}, report_write.get(), net_namespace.get(), board.get(), view.get()};
  for (const std::string& line : environment) setup.environment.push_back(line.c_str());
  setup.environment.push_back(nullptr);

  const std::string executable = "/proc/self/fd/" + std::to_string(LauncherDescriptor());
  NodeRun::Process launcher(asio::any_io_executor(io_.get_executor()), executable, arguments,
                            process::process_stdio{nullptr, output, output}, setup);
  auto run = std::make_shared<NodeRun>(io_, std::move(launcher), std::move(report_read));
  run->Watch();
  return run;
}

asio::awaitable<Json> LocalNode::Perform(Json task) {
  if (task.value("do", "") == kNextStartTask) {
    host_ = task.value("host", host_);
    if (!task.contains("host") && starts_ > 0) --starts_;
    return []() -> asio::awaitable<Json> { co_return Json::object(); }();
  }
  if (!NodeTraps::IsTask(task)) {
    return view_ ? PerformInView(std::move(task)) : Node::Perform(std::move(task));
  }
  if (!traps_) throw std::logic_error("nobody watches the system calls of " + name_);
  return NodeTraps::Perform(traps_, std::move(task));
}

asio::awaitable<void> LocalNode::Start(const Program& program) {
  if (Running()) throw std::logic_error(name_ + " already runs a program");
  ReportEnd();  // the event loop may not have seen it yet
  if (before_start) before_start();
  if (disk_ && program.server) disk_->ServerStarts();
  if (watcher_ != nullptr) watcher_->Starts(*this, program);
  const std::shared_ptr<NodeRun> run = run_ = Launch(program);
  stopped_ = killed_ = reported_ = false;
  run->OnEnd([this] { ReportEnd(); });
  stop_signal_ = program.stop_signal;
  paused_ = false;
  std::exception_ptr failure;
  try {
    co_await run->Executed(kStartLimit);
  } catch (const std::system_error& error) {
    failure =
        std::make_exception_ptr(std::system_error(error.code(), name_ + ": " + run->ErrorText()));
  } catch (const std::runtime_error& error) {
    // A fault was faster than exec. That is a start and a kill, as it would be a moment later.
    if (!run->Running() && (killed_ || stopped_ || run != run_)) co_return;
    failure = std::make_exception_ptr(std::runtime_error(name_ + ": " + error.what()));
  }
  if (!failure && limit_) {
    limit_->Hold(false);
    limit_->Follow(run->init());
  }
  if (!failure) co_return;
  co_await Kill();
  std::rethrow_exception(failure);
}

asio::awaitable<void> LocalNode::Kill() {
  const std::shared_ptr<NodeRun> run = run_;
  if (!run) co_return;
  if (run->init() == 0 && run->Running()) {  // it was launched a moment ago
    try {
      co_await run->Executed(kStartLimit);
    } catch (const std::runtime_error&) {  // whoever started it gets the error
    }
  }
  killed_ = killed_ || run->Running();
  run->Signal(SIGKILL);
  const bool gone = co_await run->Ended(kKillLimit);
  if (!gone) throw std::runtime_error(name_ + ": its processes survive SIGKILL");
}

asio::awaitable<void> LocalNode::Stop(std::chrono::milliseconds grace) {
  const std::shared_ptr<NodeRun> run = run_;
  if (!run) co_return;
  ExpectExit();
  Resume();
  run->Signal(stop_signal_);
  bool gone = co_await run->Ended(grace);
  if (gone) co_return;
  run->Signal(kStopOverdue);  // Only a server behind a script outlives this.
  gone = co_await run->Ended(grace);
  if (!gone) co_await Kill();
}

void LocalNode::ExpectExit() {
  stopped_ = stopped_ || Running();
  if (traps_) traps_->Release();  // a server cannot shut down while its calls are held
}

void LocalNode::Pause() {
  if (!Running()) return;
  paused_ = true;
  if (limit_) limit_->Hold(true);
  try {
    StopNamespace(run_->init(), traps_ ? kPauseInTrap : kPauseLimit);
  } catch (const std::runtime_error&) {
    if (!traps_) throw;
    // A thread that waits in a trap stops when its call returns. The trap may just have sprung.
    if (!traps_->Holds()) StopNamespace(run_->init(), kPauseLimit);
  }
}

void LocalNode::Resume() {
  paused_ = false;
  if (limit_) limit_->Hold(false);
  if (Running()) ContinueNamespace(run_->init());
}

bool LocalNode::Running() const { return run_ && run_->Running(); }

std::string LocalNode::ExitDescription() const { return run_ ? run_->ExitDescription() : ""; }

ServerExit LocalNode::Exit() const { return run_ ? run_->Exit() : ServerExit{}; }

void LocalNode::FlushOutput() {
  if (terminal_) terminal_->Flush();
}

void LocalNode::SetWatcher(NodeWatcher* watcher) {
  ReportEnd();
  watcher_ = watcher;
}

void LocalNode::ReportEnd() {
  if (!run_ || reported_ || Running()) return;
  reported_ = true;
  run_->OnEnd(nullptr);
  FlushOutput();
  const ServerExit exit = Exit();
  // A program that ended in another way was faster than the kill.
  const bool asked = stopped_ || (killed_ && exit.signal == SIGKILL);
  if (watcher_ != nullptr) watcher_->Ended(*this, exit, asked);
}

std::vector<ProcessState> LocalNode::Processes() const {
  if (!Running() || run_->init() == 0) return {};
  return NamespaceProcesses(run_->init());
}

}  // namespace cleave
