// See hold.h. The user enters a node with nsenter, which the owner of a user namespace may do
// without root. Whatever runs there ends with the node.
#include "harness/controller/scene/hold.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <termios.h>

#include <fstream>
#include <iostream>
#include <set>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/write_file.h"
#include "harness/cluster/local_node.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/nodes/nodes.h"
#include "reports/facts.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

ino_t UserNamespaceNow() {
  struct stat status = {};
  stat("/proc/self/ns/user", &status);
  return status.st_ino;
}

/// The last word of the line of a file in /proc that begins with the name.
std::string LastWordInProc(const fs::path& file, std::string_view name) {
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with(name)) return line.substr(line.find_last_of(" \t") + 1);
  }
  return "";
}

/// The node's first process that is no shell, under its number on the node; "" if there is none.
std::string ServerPidOn(const Node& node) {
  for (const ProcessState& process : node.Processes()) {
    const fs::path proc = Format("/proc/{}", process.pid);
    std::error_code gone;
    const std::string program = fs::read_symlink(proc / "exe", gone).filename();
    if (gone || program == "sh" || program == "dash" || program == "bash") continue;
    return LastWordInProc(proc / "status", "NSpid:");
  }
  return "";
}

/// Empty if the target names no client, or does not say how to reach this store.
std::vector<std::string> ConsoleOf(const HeldCluster& held, const Node& node) {
  Placeholders values;
  for (const auto& [name, value] : held.target.Access(node)) {
    values[name == "HOST" ? "ip" : Lowercase(name)] = value;
  }
  values["dir"] = held.plan.target->file.parent_path();
  for (const std::string& word : held.plan.target->console) {
    for (const std::string& name : PlaceholdersIn(word)) {
      if (!values.contains(name)) return {};
    }
  }
  return Fill(held.plan.target->console, values);
}

/// A node without a server has no namespaces, so its shell gets those of the clients.
std::string EnterScript(const HeldCluster& held) {
  std::string script = "#!/bin/sh\n# enter NODE [COMMAND...]: runs a command or a shell there.\n";
  script += "case $1 in\n";
  for (const auto& node : held.cluster.nodes()) {
    const pid_t init = static_cast<const LocalNode&>(*node).Init(),
                pid = init > 0 ? init : getpid();
    std::error_code gone;
    const fs::path space = fs::read_symlink(Format("/proc/{}/ns/pid", pid), gone);
    // Without a server, the shell is outside the view, where the user's folder is the real one.
    const auto view = init > 0 ? ViewRecord::Read(node->log_directory()) : std::nullopt;
    const std::string folder = view ? view->folder : node->data_directory().string();
    script += Format("  {}) pid={} space='{}' data={}", node->name(), held.outside.PidOf(pid),
                     space.string(), CommandLine({folder}));
    // The clients share these two with the machine, so only root could enter them.
    script += init > 0 ? " own='-u -i';;\n" : " own=;;\n";
  }
  return script + R"sh(  *) echo "usage: $0 NODE [COMMAND...]" >&2; exit 254;;
esac
if [ "$(readlink "/proc/$pid/ns/pid")" != "$space" ]; then
  echo "$1 has ended" >&2; exit 255
fi
shift
[ $# -gt 0 ] || set -- "${SHELL:-sh}"
exec nsenter -t "$pid" -m -n -p $own )sh" +
         (held.outside.HasOtherUsers() ? "-U --preserve-credentials " : "") +
         R"sh(sh -c 'cd "$0" && exec "$@"' "$data" "$@")sh" + "\n";
}

std::string CommandsOfNode(const HeldCluster& held, const Node& node, const fs::path& enter) {
  std::string text = Format("  {} ({})", node.name(), node.address());
  if (!enter.empty()) {
    text += node.Paused() ? " is paused" : node.Running() ? " runs" : " is down";
  }
  const auto add = [&](const char* label, std::vector<std::string> words) {
    if (!enter.empty()) words.insert(words.begin(), {enter, node.name()});
    text += Format("\n    {}{}", label, Redact(CommandLine(words)));
  };
  if (!enter.empty()) add("shell:    ", {});
  if (const auto console = ConsoleOf(held, node); !console.empty()) add("client:   ", console);
  const std::string server = enter.empty() ? "" : ServerPidOn(node);
  if (!server.empty()) add("debugger: ", {"gdb", "-p", server});
  return text + "\n";
}

}  // namespace

Outside::Outside()
    : proc_(open("/proc", O_PATH | O_CLOEXEC)), users_(UserNamespaceNow()), group_(getpgrp()) {}

std::string Outside::PidOf(pid_t pid) const {
  const ScopedFd process(static_cast<int>(syscall(SYS_pidfd_open, pid, 0)));
  return LastWordInProc(Format("/proc/self/fd/{}/self/fdinfo/{}", proc_.get(), process.get()),
                        "Pid:");
}

bool Outside::HasOtherUsers() const { return UserNamespaceNow() != users_; }

/// The controller is not in the terminal's foreground group, so it may flush input but not read it.
bool Outside::Entered() const {
  pollfd input = {STDIN_FILENO, POLLIN, 0};
  if (poll(&input, 1, 0) <= 0) return false;
  if (isatty(STDIN_FILENO) == 0) return true;
  std::ifstream stat(Format("/proc/self/fd/{}/self/stat", proc_.get()));
  std::string skipped;
  pid_t foreground = -1;
  std::getline(stat, skipped, ')');
  stat >> skipped >> skipped >> skipped >> skipped >> skipped >> foreground;
  if (foreground > 0 && foreground != group_) return false;  // The line is for the shell.
  tcflush(STDIN_FILENO, TCIFLUSH);
  return true;
}

asio::awaitable<void> HoldCluster(const HeldCluster& held, std::function<bool()> over) {
  using Time = std::chrono::steady_clock;
  const TestOptions& options = held.plan.options;
  fs::path enter;
  if (IsLocal(options)) {
    enter = held.directory / "enter";
    WriteFile(enter, EnterScript(held));
    fs::permissions(enter, fs::perms::owner_all);
  }
  std::string text;
  std::set<const Node*> running;
  for (const auto& node : held.cluster.nodes()) {
    text += CommandsOfNode(held, *node, enter);
    if (!enter.empty() && node->Running()) running.insert(node.get());
  }
  auto end = Time::time_point::max();
  if (MayDisturbOthers(options)) {
    end = Time::now() + kLongestSharedHold;
    text += Format("  The hold ends by itself after {} minutes, and heals the faults.\n",
                   kLongestSharedHold.count());
  }
  if (isatty(STDIN_FILENO) != 0) held.outside.Entered();  // What was typed before is no answer.
  std::cerr << text << "Use these commands in another terminal. Press Enter or Ctrl-C here to "
            << "clean up." << std::endl;
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (!over() && Time::now() < end && !held.outside.Entered()) {
    std::erase_if(running, [](const Node* node) {
      if (!node->Running()) std::cerr << "cleave: " << Redact(DescribeNode(*node)) << std::endl;
      return !node->Running();
    });
    timer.expires_after(std::chrono::milliseconds(50));
    co_await timer.async_wait(asio::use_awaitable);
  }
  std::error_code ignored;
  if (!enter.empty()) fs::remove(enter, ignored);
}

}  // namespace cleave
