// See store_identity.h.
#include "harness/cluster/remote/agent/store_identity.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/status.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/run/nodes/socket_table.h"

namespace cleave {
namespace {

/// What listens in the process's net namespace. A Unix socket has the port 0.
std::vector<ListedSocket> ListenersAround(pid_t pid) {
  auto sockets = ParseSocketTable(ProcessFile(pid, "net/tcp") + ProcessFile(pid, "net/tcp6"));
  std::erase_if(sockets, [](const ListedSocket& socket) { return !socket.listens; });
  for (const std::string& line : SplitLines(ProcessFile(pid, "net/unix"))) {
    std::string skipped, flags, inode;
    std::istringstream(line) >> skipped >> skipped >> skipped >> flags >> skipped >> skipped >>
        inode;
    if (flags == "00010000") sockets.push_back({.listens = true, .inode = inode});
  }
  return sockets;
}

/// A server may have a process for each client, so each namespace's table is read once.
class ListenerFinder {
 public:
  std::vector<ListedSocket> HeldBy(pid_t pid) {
    const std::filesystem::path folder = Format("/proc/{}", pid);
    std::error_code error, gone;
    std::set<std::string> held;
    std::filesystem::directory_iterator each(folder / "fd", error);
    for (; !error && each != std::filesystem::directory_iterator(); each.increment(error)) {
      held.insert(read_symlink(each->path(), gone));
    }
    const std::string network = read_symlink(folder / "ns/net", error);
    blind_ = blind_ || error == std::errc::permission_denied;
    if (!tables_.contains(network)) tables_[network] = ListenersAround(pid);
    std::vector<ListedSocket> sockets = tables_[network];
    std::erase_if(sockets, [&](const ListedSocket& socket) {
      return !held.contains(Format("socket:[{}]", socket.inode));
    });
    return sockets;
  }
  /// Whether the kernel has hidden a process's descriptors.
  bool blind() const { return blind_; }

 private:
  std::map<std::string, std::vector<ListedSocket>> tables_;
  bool blind_ = false;
};

bool AnyServes(const std::vector<ListedSocket>& sockets, const Json& wanted) {
  const std::string address = wanted.value("address", "");
  return std::ranges::any_of(sockets, [&](const ListedSocket& socket) {
    return socket.port == wanted.value("port", 0) &&
           (address.empty() || socket.address.empty() || socket.address == address);
  });
}

/// A server that has the number `pid` in a pid namespace of its own; 0 if there is none.
pid_t NamesakeOf(pid_t pid) {
  const std::string last = Format("\t{}", pid);
  for (const pid_t other : AllProcesses()) {
    std::istringstream lines(ProcessFile(other, "status"));
    for (std::string line; other != pid && std::getline(lines, line);) {
      if (!line.starts_with("NSpid:") || !line.ends_with(last)) continue;
      if (!ListenerFinder().HeldBy(other).empty()) return other;
    }
  }
  return 0;
}

std::string NameOfProcess(pid_t pid) {
  const std::string program = ProcessFile(pid, "comm");
  return Format("process {} ({})", pid, program.substr(0, program.find('\n')));
}

}  // namespace

std::string ProcessFile(pid_t pid, const std::string& name) {
  return ContentOfFile(Format("/proc/{}/{}", pid, name));
}

bool SocketsOfContainerAreHidden() {
  ListenerFinder finder;
  for (const pid_t pid : AllProcesses()) finder.HeldBy(pid);
  return finder.blind();
}

Status CheckIsTheStore(const Json& running, const std::vector<pid_t>& pids) {
  const pid_t named = pids.at(0);
  const bool container = running.contains("pid_1");
  std::vector<ListedSocket> around = ListenersAround(getpid());
  std::vector<ListedSocket> held;
  ListenerFinder finder;
  // A container that borrows the store's network sees the store's port, too.
  for (const pid_t pid : container ? AllProcesses() : pids) {
    std::ranges::copy(finder.HeldBy(pid), std::back_inserter(held));
  }
  if (container && finder.blind()) held = around;
  around.append_range(held);

  Json wanted = running.value("serves", Json::array());
  if (running.contains("port")) wanted = Json::array({Json{{"port", running.at("port")}}});
  const auto served = std::find_if(wanted.begin(), wanted.end(),
                                   [&](const Json& each) { return AnyServes(around, each); });
  const Json port = served != wanted.end() ? *served : wanted.empty() ? Json() : wanted.front();
  const bool serves = port.is_null() ? !held.empty() : AnyServes(held, port);
  // A descendant's socket proves less: the number may be that of the container's runtime.
  if (running.contains("pid_file") && (port.is_null() || !AnyServes(finder.HeldBy(named), port))) {
    if (const pid_t namesake = NamesakeOf(named); namesake != 0) {
      return std::unexpected(
          Format("{} names {}, which is not known to be the store: {} has that number in a "
                 "container. Name the container in the cluster file",
                 running.value("pid_file", ""), NameOfProcess(named), NameOfProcess(namesake)));
    }
  }
  if (serves) return {};
  const std::string subject = container
                                  ? "the container"
                                  : Format("{} of {}", NameOfProcess(named),
                                           running.value("pid_file", running.value("unit", "")));
  if (finder.blind() && !container)
    return std::unexpected(Format("the sockets of {} cannot be seen: allow sudo", subject));
  if (port.is_null())
    return std::unexpected(Format("{} listens on no port, so it is not the store", subject));
  return std::unexpected(
      Format("{} does not serve the store's port {}. If it is the store, as behind a pooler, give "
             "its own \"port\" in \"running\"",
             subject, DumpJson(port.at("port"))));
}

}  // namespace cleave
