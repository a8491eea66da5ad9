// See machine_inspection.h.
#include "harness/cluster/remote/look/machine_inspection.h"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/shell_word.h"
#include "harness/cluster/remote/agent/store_identity.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/container_engine.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

constexpr int kLookMilliseconds = 20'000;  // longer than ssh's own limit

/// From /proc/net/fib_trie and /proc/net/if_inet6, because small machines have no `ip`.
std::vector<std::string> AddressesOfTables(const std::string& text) {
  std::vector<std::string> addresses;
  std::istringstream words(text);
  std::string leaf, before;
  for (std::string word; words >> word; before = word) {
    std::string found = before == "host" && word == "LOCAL" ? leaf : "";
    if (before == "|--") leaf = word;
    for (size_t i = 0; word.size() == 32 && i < 32; i += 4) {
      found += (i == 0 ? "" : ":") + word.substr(i, 4);
    }
    boost::system::error_code error;
    const asio::ip::address address = asio::ip::make_address(found, error);
    if (!error && !address.is_loopback()) addresses.push_back(address.to_string());
  }
  return addresses;
}

std::string ShownCommand(std::string text) {
  constexpr size_t kLongest = 200;
  std::ranges::replace_if(
      text, [](char c) { return c == '\0' || c == '\n'; }, ' ');
  text = Redact(WithoutSecrets(text.erase(text.find_last_not_of(' ') + 1)));
  return text.size() <= kLongest ? text : text.substr(0, text.rfind(' ', kLongest)) + " …";
}

std::string TextOrNothing(const Json& json) {
  return json.is_string() ? json.get<std::string>() : "";
}

asio::awaitable<void> InspectInto(const Machine& machine, Json* container) {
  *container = co_await InspectContainer(machine);
}

}  // namespace

MachineInspection::MachineInspection(Machine machine) : machine_(std::move(machine)) {
  Machine plain = machine_;
  plain.agent.clear();
  if (!plain.container.empty()) {
    plain.exec = plain.engine;
    plain.exec.insert(plain.exec.end(), {"exec", "-i", plain.container});
  }
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), "socketpair");
  const ScopedFd its(ends[0]), nothing(open("/dev/null", O_WRONLY | O_CLOEXEC));
  line_ = ScopedFd(ends[1]);
  try {
    ChildOptions login = UserCommand(AgentCommand(plain));
    login.in = login.out = its.get();
    login.error = nothing.get();
    shell_ = std::make_unique<ChildProcess>(login);
  } catch (const std::runtime_error&) {
    line_.Close();
  }
}

/// The marks part the answer from what a login prints.
std::string MachineInspection::Ask(const std::string& script) {
  const std::string begin = "cleave-begin\n", end = "\ncleave-end\n";
  const std::string request = Format("echo cleave-begin; {}; echo; echo cleave-end\n", script);
  if (line_.get() < 0 || send(line_.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0) {
    return "";
  }
  std::string answer, piece(size_t{1} << 16, '\0');
  while (!answer.ends_with(end)) {
    pollfd watched = {line_.get(), POLLIN, 0};
    const bool comes = poll(&watched, 1, kLookMilliseconds) > 0 && answer.size() < size_t{1} << 26;
    const ssize_t size = comes ? read(line_.get(), piece.data(), piece.size()) : 0;
    if (size <= 0) {
      line_.Close();
      return "";
    }
    answer.append(piece, 0, size);
  }
  answer.resize(answer.size() - end.size());
  const size_t mark = answer.find(begin);
  return mark == std::string::npos ? "" : answer.substr(mark + begin.size());
}

void MachineInspection::AskEngine() {
  Json container;
  try {
    asio::io_context io;
    RunUntilDone(io, InspectInto(machine_, &container));
  } catch (const std::runtime_error& error) {
    no_inspection = error.what();
    return;
  }
  borrows_network = BorrowsNetwork(container);
  service = TextOrNothing(container["Config"]["Labels"]["com.docker.compose.service"]);
  image = TextOrNothing(container["Config"]["Image"]);
  image = image.substr(0, image.find_first_of(":@", image.rfind('/') + 1));
  if (image.ends_with("-" + service) || image.ends_with("_" + service)) image = "built by Compose";
  status = TextOrNothing(container["State"]["Status"]);
  std::ranges::copy(AddressesOfContainer(container), std::back_inserter(addresses));
  published = PortsOfContainer(container);
  std::erase_if(published, [](const PublishedPort& port) { return !port.tcp; });
  for (const auto& port : container["Config"]["ExposedPorts"].items()) {
    exposed.push_back(std::strtoul(port.key().c_str(), nullptr, 10));
  }
  // The engine may run on another machine, where the number means another process.
  const std::string number = DumpJson(container["State"]["Pid"]);
  const std::string id = TextOrNothing(container["Id"]);
  if (!id.empty() && ProcessFile(std::atoi(number.c_str()), "cgroup").contains(id)) {
    first_process_ = std::atoi(number.c_str());
  }
  if (!machine_.running.contains("pid_1")) return;
  std::string words = TextOrNothing(container["Path"]);
  for (const Json& word : container["Args"]) words += " " + TextOrNothing(word);
  command = ShownCommand(words);
}

void MachineInspection::Look() {
  addresses = AddressesOfTables(Ask("cat /proc/net/fib_trie /proc/net/if_inet6"));
  if (!machine_.container.empty()) AskEngine();
  const Json& running = machine_.running;
  std::string number;
  if (running.contains("pid_file")) {
    const std::string file = QuotedForSh(running.value("pid_file", ""));
    number = Ask(Format("[ -f {} ] && head -c 32 {}", file, file));
  } else if (running.contains("unit")) {
    number = Ask(
        Format("systemctl show --value -p MainPID -- {}", QuotedForSh(running.value("unit", ""))));
  }
  const auto named = std::strtoul(number.c_str(), nullptr, 10);
  if (named == 0) return;
  pid = std::to_string(named);
  command = ShownCommand(Ask(Format("cat /proc/{}/cmdline", pid)));
}

std::vector<ListedSocket> MachineInspection::Sockets() {
  std::string table = Ask("cat /proc/net/tcp /proc/net/tcp6");
  if (table.empty() && first_process_ != 0) {  // The image has no shell.
    table = ProcessFile(first_process_, "net/tcp") + ProcessFile(first_process_, "net/tcp6");
  }
  blind = table.empty();
  return ParseSocketTable(table);
}

bool MachineInspection::Holds(const ListedSocket& socket) {
  return Ask("ls -l /proc/[0-9]*/fd").contains(Format("socket:[{}]", socket.inode));
}

MachineInspections LookAt(const std::vector<Machine>& machines) {
  MachineInspections inspections;
  for (const Machine& machine : machines)
    inspections.push_back(std::make_unique<MachineInspection>(machine));
  for (const auto& inspection : inspections) inspection->Look();
  return inspections;
}

}  // namespace cleave
