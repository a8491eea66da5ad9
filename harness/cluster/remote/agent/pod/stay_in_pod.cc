// The first process of Cleave's ephemeral container: see serve_pod.h. Kubernetes cannot remove such
// a container, and it may be privileged, so it must end by itself.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/remote/agent/claim.h"
#include "harness/cluster/remote/agent/pod/serve_pod.h"
#include "harness/cluster/remote/agent/store_identity.h"

namespace cleave {
namespace {

constexpr const char* kExpectation = "/tmp/expects-an-agent";
/// Seconds. Another pod may still pull the image. The next run of a suite uses the same container.
constexpr int kWaitForFirstAgent = 150, kWaitForNextAgent = 10, kWaitAfterSigterm = 2;

bool AgentIsExpected() {
  struct stat status = {};
  return stat(kExpectation, &status) == 0 && time(nullptr) < status.st_mtime + kWaitForFirstAgent;
}

/// The pod may share its pid namespace, so only processes of this container count.
std::vector<pid_t> AgentsInContainer() {
  const std::string own = ProcessFile(getpid(), "cgroup");
  std::vector<pid_t> pids = AllProcesses();
  std::erase_if(pids, [&](pid_t pid) {
    return pid == getpid() || ProcessFile(pid, "comm") != "cleave-agent\n" ||
           ProcessFile(pid, "cgroup") != own;
  });
  return pids;
}

void RemoveAgentFolders() {
  for (const auto& entry : std::filesystem::directory_iterator("/tmp")) {
    if (entry.is_directory() && exists(entry.path() / "made-by-cleave")) {
      AgentFolder(entry.path()).Remove();
    }
  }
}

}  // namespace

int ExpectAgentInPod() {
  const ScopedFd file(open(kExpectation, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  Checked(file.get(), kExpectation);
  return 0;
}

void AgentHasComeToPod() { unlink(kExpectation); }

int StayInPod() {
  sigset_t stop;
  sigemptyset(&stop);
  sigaddset(&stop, SIGTERM);
  sigprocmask(SIG_BLOCK, &stop, nullptr);
  ExpectAgentInPod();
  bool stopping = false, served = false;
  for (time_t end = time(nullptr) + kWaitForNextAgent;;) {
    const timespec nap = {0, stopping ? 20'000'000 : 500'000'000};
    const bool told = sigtimedwait(&stop, nullptr, &nap) == SIGTERM;
    while (waitpid(-1, nullptr, WNOHANG) > 0) continue;
    const std::vector<pid_t> agents = AgentsInContainer();
    if (told) {  // The pod is being deleted, and a paused store could not shut down.
      stopping = true;
      end = time(nullptr) + kWaitAfterSigterm;
      for (const pid_t pid : agents) kill(pid, SIGTERM);
    }
    if (std::exchange(served, !agents.empty()) && !served) RemoveAgentFolders();
    if (stopping && (!served || time(nullptr) > end)) return served ? 1 : 0;
    if (!stopping && (served || AgentIsExpected())) end = time(nullptr) + kWaitForNextAgent;
    if (time(nullptr) > end) return 0;
  }
}

}  // namespace cleave
