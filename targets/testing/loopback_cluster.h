// A cluster for tests of targets. Its nodes are processes of this machine, each with its own
// loopback address. There are no network namespaces: tests can start, kill and ask servers, but
// cannot inject network faults.
#pragma once

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/base/temporary_directory_test.h"
#include "harness/base/unprivileged.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/named_cluster.h"

namespace cleave {

/// Returns a process and all its descendants, each process before its children.
inline std::vector<pid_t> ProcessTree(pid_t root) {
  std::vector<pid_t> tree = {root};
  for (size_t i = 0; i < tree.size(); ++i) {
    const std::string task =
        "/proc/" + std::to_string(tree[i]) + "/task/" + std::to_string(tree[i]);
    std::ifstream children(task + "/children");
    for (pid_t child; children >> child;) tree.push_back(child);
  }
  return tree;
}

/// Runs one server at a time. The server and its files are gone when the node is destroyed.
class LoopbackNode : public NamedNode {
 public:
  LoopbackNode(const std::string& name, std::string address, const std::filesystem::path& root)
      : NamedNode(name, std::move(address), root / name / "logs") {
    data = root / name / "data";
    std::filesystem::create_directories(data);
    prctl(PR_SET_CHILD_SUBREAPER, 1);  // lets this process wait for a killed server's children
  }
  ~LoopbackNode() override { KillNow(); }

  asio::awaitable<void> Start(const Program& program) override {
    if (Running()) throw std::logic_error(name() + " runs already");
    std::vector<char*> argv;
    for (const std::string& word : program.argv) argv.push_back(const_cast<char*>(word.c_str()));
    argv.push_back(nullptr);
    const std::string log = logs / program.log;
    stop_signal_ = program.stop_signal;
    pid_ = fork();
    if (pid_ == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      const int fd = open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
      dup2(fd, STDOUT_FILENO);
      dup2(fd, STDERR_FILENO);
      if (program.not_root && BecomeUnprivileged() != 0) _exit(126);
      for (const auto& [key, value] : program.environment) setenv(key.c_str(), value.c_str(), 1);
      execv(argv[0], argv.data());
      _exit(127);
    }
    co_return;
  }
  asio::awaitable<void> Kill() override {
    KillNow();
    co_return;
  }
  asio::awaitable<void> Stop(std::chrono::milliseconds grace) override {
    Signal(stop_signal_);
    const auto deadline = std::chrono::steady_clock::now() + grace;
    while (Running() && std::chrono::steady_clock::now() < deadline) usleep(1'000);
    return Kill();
  }
  void Pause() override {
    Signal(SIGSTOP);
    if (pid_ > 0) waitpid(pid_, nullptr, WUNTRACED);  // wait until it has really stopped
  }
  void Resume() override { Signal(SIGCONT); }
  bool Running() const override {
    if (pid_ > 0 && waitpid(pid_, &status_, WNOHANG) != 0) pid_ = -1;
    return pid_ > 0;
  }
  ServerExit Exit() const override {
    return Running() || status_ < 0 ? ServerExit{} : ServerExit::OfWaitStatus(status_);
  }
  std::string ExitDescription() const override { return Exit().Text(); }

  /// What the server wrote to this log file, for messages of failed tests.
  std::string Log(const std::string& file) const {
    std::ifstream log(logs / file);
    return std::string(std::istreambuf_iterator<char>(log), {});
  }

 private:
  void Signal(int signal) const {
    if (pid_ > 0) kill(pid_, signal);
  }
  void KillNow() {
    if (!Running()) return;
    const std::vector<pid_t> tree = ProcessTree(pid_);
    for (const pid_t pid : tree) kill(pid, SIGKILL);
    waitpid(pid_, &status_, 0);
    for (const pid_t pid : tree) waitpid(pid, nullptr, 0);
    pid_ = -1;
  }

  mutable pid_t pid_ = -1;
  mutable int status_ = -1;  // of the last program that ended
  int stop_signal_ = SIGTERM;
};

/// A base class, so that the directory outlives the nodes.
struct LoopbackRoot {
  TemporaryDirectory root_;
};

/// The nodes n1 … nN, in a temporary directory that is deleted with the cluster.
class LoopbackCluster : private LoopbackRoot, public NamedCluster<LoopbackNode> {
 public:
  explicit LoopbackCluster(int count) {
    // Each test process gets its own network in 127/8, because etcd and others need fixed ports.
    const int pid = getpid();
    const std::string net =
        "127." + std::to_string(64 + pid / 200 % 128) + "." + std::to_string(1 + pid % 200) + ".";
    for (int i = 1; i <= count; ++i) Add(net + std::to_string(i), root());
  }

  const std::filesystem::path& root() const { return root_; }
  std::string Log(int index, const std::string& file) const { return node(index).Log(file); }
};

}  // namespace cleave
