// Tries every mechanism in a table in the same way: in a child, which reports through a pipe and is
// killed when it takes too long.
#include "harness/cluster/probe/probe.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <exception>
#include <stdexcept>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/probe/probe_trials.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

constexpr int kDeadline = 5000;  // milliseconds

enum class Where { kHere, kInside };  // inside private namespaces

struct Mechanism {
  const char* name;
  bool used;
  Where where;
  std::string (*trial)();
  const char* remedy;
  const char* fault = "";
  const char* key = "";
  const char* option = "";
};

constexpr const char* kUserNamespaces =
    "sysctl -w kernel.unprivileged_userns_clone=1 (Debian 10), "
    "kernel.apparmor_restrict_unprivileged_userns=0 (Ubuntu 24.04), user.max_user_namespaces=10000 "
    "(RHEL 7), whichever exists; or run as root";
constexpr const char* kContainer =
    "in a container: --security-opt seccomp=unconfined --security-opt systempaths=unconfined";
constexpr const char* kNftables =
    "needs CONFIG_NF_TABLES and CONFIG_NF_TABLES_BRIDGE: modprobe nf_tables nf_tables_bridge";
constexpr const char* kPtrace =
    "sysctl -w kernel.yama.ptrace_scope=1; in a container: --cap-add SYS_PTRACE";
constexpr const char* kSeccomp =
    "needs Linux 5.14 with CONFIG_SECCOMP_FILTER, and no other listener around Cleave, as WSL 2 "
    "has in its mirrored mode";
constexpr const char* kClocks =
    "needs an x86-64 machine with Linux 5.5, and ptrace: sysctl -w kernel.yama.ptrace_scope=1; in "
    "a container: --cap-add SYS_PTRACE --security-opt seccomp=unconfined";

constexpr Mechanism kMechanisms[] = {
    {"user namespaces", true, Where::kHere, trials::UserNamespace, kUserNamespaces},
    {"private namespaces", true, Where::kInside, trials::PrivateNamespaces, kContainer},
    {"node namespaces", true, Where::kInside, trials::NodeNamespaces, kContainer},
    {"veth and bridge", true, Where::kInside, trials::VethAndBridge, "modprobe veth bridge"},
    {"nftables, bridge family", true, Where::kInside, trials::NftablesBridge, kNftables},
    {"packet sockets", false, Where::kInside, trials::PacketSockets,
     "needs Linux 4.20 with CONFIG_PACKET: modprobe af_packet", "that disturbs packets"},
    {"SIGSTOP and SIGCONT", true, Where::kHere, trials::StopAndContinue, "none is known"},
    {"FUSE", false, Where::kInside, trials::Fuse,
     "modprobe fuse, and let the user open it: chmod 666 /dev/fuse", "that strikes disks"},
    {"ptrace", false, Where::kHere, trials::Ptrace, kPtrace, "clock"},
    {"seccomp user notification", false, Where::kHere, trials::SeccompNotification, kSeccomp,
     "clock"},
    {"connections of commands", false, Where::kInside, trials::GateOfConnections,
     "needs Linux 5.12: modprobe -a nft_queue nfnetlink_queue nft_chain_nat nft_nat tcp_diag", "",
     "", "--run"},
    {"sockets for commands", false, Where::kHere, trials::LentDescriptor, kSeccomp, "", "",
     "--run with --connect or --cluster"},
    {"clocks of nodes", false, Where::kInside, trials::ClocksOfNodes, kClocks, "clock"},
    {"shared localhost", false, Where::kInside, trials::SharedLocalhost,
     "needs Linux 5.12: modprobe -a nft_chain_nat nft_nat nft_ct nft_queue nfnetlink_queue "
     "tcp_diag udp_diag",
     "", "localhost"},
};

/// The answer of a trial: "+what was seen" or "-why not".
std::string Try(std::string (*trial)()) {
  try {
    return "+" + trial();
  } catch (const std::exception& error) {
    return std::string("-") + error.what();
  }
}

[[noreturn]] void RunChild(const Mechanism& mechanism, int answer_fd) {
  // Failures are reported in the answer and nowhere else.
  const int null = open("/dev/null", O_RDWR);
  for (int fd : {0, 1, 2}) dup2(null, fd);
  const auto attempt = [&] {
    const std::string answer = Try(mechanism.trial);
    return write(answer_fd, answer.data(), answer.size()) < 0 ? 1 : 0;
  };
  if (mechanism.where == Where::kHere) _exit(attempt());
  try {
    _exit(EnterPrivateNamespaces(attempt));
  } catch (const std::exception& error) {
    const std::string answer = std::string("-") + error.what();
    _exit(write(answer_fd, answer.data(), answer.size()) < 0 ? 1 : 0);
  }
}

/// The answer that arrives before the deadline. If there is none, an answer that says why.
std::string ReadAnswer(int fd) {
  pollfd waiting = {fd, POLLIN, 0};
  if (poll(&waiting, 1, kDeadline) <= 0) return "-it did not end in time";
  char buffer[4096];
  const ssize_t size = read(fd, buffer, sizeof buffer);
  return size > 0 ? std::string(buffer, size) : "-the trial was killed";
}

std::string Answer(const Mechanism& mechanism) {
  int answer[2];
  Checked(pipe2(answer, O_CLOEXEC), "pipe");
  const ScopedFd reading(answer[0]);
  ScopedFd writing(answer[1]);
  const pid_t child = Checked(fork(), "fork");
  if (child == 0) RunChild(mechanism, writing.get());
  writing.Close();
  const std::string text = ReadAnswer(reading.get());
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  return text;
}

ProbeResult ProbeOne(const Mechanism& mechanism) {
  const std::string answer = Answer(mechanism);
  ProbeResult result;
  result.name = mechanism.name;
  result.used = mechanism.used;
  result.fault = mechanism.fault;
  result.key = mechanism.key;
  result.option = mechanism.option;
  result.works = answer[0] == '+';
  // EnterPrivateNamespaces adds a line for each reason that it knows. Those lines are better than a
  // general remedy.
  const size_t line_end = answer.find('\n');
  result.detail = answer.substr(1, line_end == std::string::npos ? line_end : line_end - 1);
  if (result.works) return result;
  result.remedy = line_end == std::string::npos ? mechanism.remedy : answer.substr(line_end + 1);
  result.remedy.erase(0, result.remedy.find_first_not_of(' '));
  return result;
}

}  // namespace

std::vector<ProbeResult> Probe() {
  std::vector<ProbeResult> results;
  for (const Mechanism& mechanism : kMechanisms) results.push_back(ProbeOne(mechanism));
  return results;
}

ProbeResult Probe(std::string_view name) {
  for (const Mechanism& mechanism : kMechanisms) {
    if (mechanism.name == name) return ProbeOne(mechanism);
  }
  throw std::logic_error("there is no mechanism " + std::string(name));
}

std::string FormatProbes(const std::vector<ProbeResult>& results) {
  size_t width = 0;
  for (const ProbeResult& result : results) width = std::max(width, result.name.size());
  std::string text;
  for (const ProbeResult& result : results) {
    text += (result.works ? "  works    " : "  MISSING  ") + result.name;
    text += std::string(width - result.name.size() + 2, ' ') + result.detail;
    if (!result.fault.empty()) text += "  (for the fault " + result.fault + ")";
    if (!result.key.empty()) text += "  (for the key \"" + result.key + "\")";
    if (!result.option.empty()) text += "  (for " + result.option + ")";
    text += "\n";
    if (!result.remedy.empty()) text += "           to enable: " + result.remedy + "\n";
  }
  return text;
}

}  // namespace cleave
