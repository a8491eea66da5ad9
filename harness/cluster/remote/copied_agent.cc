// See copied_agent.h. The engine reads an archive from its input, because a path would mean nothing
// to a command such as `ssh host docker`.
#include "harness/cluster/remote/copied_agent.h"

#include <sys/mman.h>

#include <cstdio>
#include <numeric>

#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/container_engine.h"
#include "harness/run/nodes/command.h"

namespace cleave {
namespace {

/// A ustar archive of one file, which only root may read and run.
std::string ArchiveOfProgram(const std::string& name, const std::string& content) {
  constexpr size_t kBlock = 512;
  std::string header(kBlock, '\0');
  const auto put_number = [&header](size_t at, int digits, size_t number) {
    for (int i = digits - 1; i >= 0; --i, number /= 8) header[at + i] = "01234567"[number % 8];
  };
  name.copy(header.data(), 99);
  put_number(100, 7, 0700);
  for (const size_t owner : {108, 116}) put_number(owner, 7, 0);
  put_number(124, 11, content.size());
  put_number(136, 11, 0);
  header.replace(148, 9, "        0");  // the checksum counts itself as spaces; a regular file
  header.replace(257, 5, "ustar").replace(263, 2, "00");
  put_number(148, 6, std::accumulate(header.begin(), header.end(), size_t{0}));
  header[154] = '\0';
  return header + content +
         std::string((kBlock - content.size() % kBlock) % kBlock + 2 * kBlock, 0);
}

/// An engine copies neither into a read-only root nor into a tmpfs.
std::vector<std::string> FoldersForCopy(Json container) {
  if (container["HostConfig"]["ReadonlyRootfs"] != true) return {""};
  std::vector<std::string> folders;
  for (const char* type : {"volume", "bind"}) {
    for (Json& mount : container["Mounts"]) {
      if (mount["Type"] == type && mount["RW"] == true) folders.push_back(mount["Destination"]);
    }
  }
  return folders;
}

}  // namespace

asio::awaitable<std::string> CopyAgent(const Machine& machine) {
  const Json container = co_await InspectContainer(machine);
  if (container.at("State").value("Status", "") != "running") co_return "";
  const std::string name = ".cleave-agent-" + machine.name;  // Nodes may share a volume.
  const ScopedFd archive(Checked(memfd_create("agent", MFD_CLOEXEC), "memfd_create"));
  const std::string file = Format("/proc/{}/fd/{}", getpid(), archive.get());
  WriteFile(file, ArchiveOfProgram(name, AgentProgram()));
  std::string why = "it is read-only, and has no volume that can be written";
  for (const std::string& folder : FoldersForCopy(container)) {
    std::vector<std::string> words = {"sh", "-c", R"(exec "$@" <"$0")", file};
    words.append_range(machine.engine);
    words.insert(words.end(), {"cp", "-", Format("{}:{}/", machine.container, folder)});
    const ChildOptions command = UserCommand(words);
    const CommandResult result = co_await RunCommand(command, std::chrono::seconds(60));
    if (result.succeeded) co_return Format("{}/{}", folder, name);
    why = Format("`cp` {}: {}", result.ending, result.output);
  }
  throw std::runtime_error(
      Format("the engine cannot copy the agent into it either: {}\n"
             "  mount libexec/cleave/cleave-agent into the container, and name its path as "
             "\"agent\" in the cluster file",
             why));
}

}  // namespace cleave
