// The program cleave-agent. This process is the supervisor: it takes the machine, lets a worker
// serve the controller, and cleans up however the worker ends.
#include <poll.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/base/version.h"
#include "harness/cluster/probe/probe.h"
#include "harness/cluster/processes/node_init.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/agent/claim.h"
#include "harness/cluster/remote/agent/greeting.h"
#include "harness/cluster/remote/agent/pod/serve_pod.h"
#include "harness/cluster/remote/agent/pod/store_files.h"
#include "harness/cluster/remote/agent/worker.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

/// The line break before it ends whatever was written last.
void Announce(const char* event, const Json& body) {
  const std::string line = Format("\n{}\n", DumpJson({{"event", event}, {"body", body}}));
  pollfd out = {STDOUT_FILENO, POLLOUT, 0};
  if (poll(&out, 1, 2000) > 0) (void)!write(STDOUT_FILENO, line.data(), line.size());
}

/// Reads single bytes, because the rest of the input is the worker's.
Json FirstRequest() {
  pollfd in = {STDIN_FILENO, POLLIN, 0};
  std::string line;
  for (char c = 0; poll(&in, 1, kAgentPatience * 1000) > 0 && read(STDIN_FILENO, &c, 1) == 1;) {
    if (c == '\n' && !line.empty()) return ParseJson(line);
    if (c != '\n') line += c;
  }
  return Json::object();
}

Json LackingMechanisms(const Json& session) {
  Json lacks = Json::object();
  for (const Json& mechanism : session.at("mechanisms")) {
    if (mechanism != "FUSE" && mechanism != "clocks of nodes" && mechanism != kCallsMechanism) {
      continue;
    }
    const ProbeResult probe = Probe(mechanism.get<std::string>());
    if (!probe.works) lacks[probe.name] = Format("{}\n  to enable: {}", probe.detail, probe.remedy);
  }
  return lacks;
}

void Supervise(const Json& request) {
  const Json& session = request.at("arguments");
  const Json& self = session.at("nodes").at(session.at("node").get<size_t>());
  const ScopedFd lock = LockMachine(session.at("run"), self.at("name"));
  Json opened = {{"lacks", LackingMechanisms(session)}};
  const BlockedSignals blocked;
  // Named by the address, so that the next agent finds it, and nodes may share a file system.
  std::string name = "cleave-" + self.at("address").get<std::string>();
  std::replace(name.begin(), name.end(), ':', '-');
  name = session.value("folder", name);
  AgentFolder folder(std::filesystem::canonical(session.at("directory").get<std::string>()) / name);
  opened["healed"] = folder.Clean();
  opened["folder"] = folder.path();
  RunWorker(session, folder.path(), {{"id", request.at("id")}, {"result", opened}});
  folder.Remove();
}

int AgentMain(int argc, char** argv) {
  if (IsNodeInit(argc, argv)) return NodeInitMain(argc, argv);
  if (argc > 2 && std::string_view(argv[1]) == "files") {
    return ReportFilesOfStore(argv[2], {argv + 3, argv + argc});
  }
  const std::string_view word = argc == 2 ? argv[1] : "";
  if (word == "stay") return StayInPod();
  if (word == "expect") return ExpectAgentInPod();
  if (word != "serve" && word != "serve-and-vanish") {
    std::printf("cleave-agent %s: `cleave test --cluster FILE` starts this program\n",
                cleave::CleaveVersion());
    return word == "--version" || word == "--help" ? 0 : 254;
  }
  if (word == "serve-and-vanish") unlink(argv[0]);
  prctl(PR_SET_NAME, "cleave-agent");
  setsid();  // The clean-up must outlive the command that started it.
  signal(SIGPIPE, SIG_IGN);
  Announce("greeting", AgentGreeting());
  const Json request = FirstRequest();
  if (request.value("method", "") == "open") Supervise(request);
  Announce("cleaned", nullptr);
  return 0;
}

}  // namespace
}  // namespace cleave

int main(int argc, char** argv) {
  try {
    return cleave::AgentMain(argc, argv);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 255;
  }
}
