// See container_engine.h.
#include "harness/cluster/remote/container_engine.h"

#include <sys/mman.h>

#include <fstream>
#include <iostream>
#include <thread>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/cluster/network/ip_address.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/run/nodes/command.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kEngineTime{60}, kLastWaitForGuard{2};
constexpr std::chrono::milliseconds kGuardPoll{5};

/// A frozen agent needs 20 s after its thaw to notice silence, which leaves 8 s for the guard.
/// `stop` after `kill` waits for the end, and holds back a restart policy. Docker hands out the
/// lowest free address, so containers that start in turn mostly get their old ones back.
constexpr const char* kGuardScript = R"sh(
note=$1 id=$2 deed=$3 grace=$4 rank=$5; shift 5; prefix=("$@")
engine() { "${prefix[@]}" container "$@" "$id" </dev/null; }
trap : HUP INT TERM
echo "1 $$" >"$note"
undo=start
case $deed in
  pause) undo=unpause; engine pause ;;
  kill) engine kill && engine stop -t 0 ;;
  stop) engine stop -t "$grace" ;;
esac >/dev/null && echo guard: injected &&
  while read -r -t 8 word; do [ "$word" != heal ] || rank=; done
turn=${note%/*}/turn.$rank.$$
if [ $undo = start ] && [ -n "$rank" ] && : >"$turn"; then
  for _ in {1..50}; do
    sleep 0.2
    for first in "${note%/*}"/turn.*; do kill -0 "${first##*.}" 2>/dev/null && break; done
    [ "$first" != "$turn" ] || break
  done
fi
for _ in {1..20}; do
  if engine $undo >/dev/null || [ "$(engine inspect -f '{{.State.Status}}')" = running ]; then
    rm -f "$note" "$turn"; echo guard: healed; exit
  fi
  rm -f "$turn"
  sleep 1
done
)sh";

/// Exists during a fault. It has a version and the guard's pid.
std::filesystem::path NoteOfGuard(const std::string& id) {
  const char *state = std::getenv("XDG_STATE_HOME"), *home = std::getenv("HOME");
  std::filesystem::path folder =
      std::filesystem::path(home != nullptr ? home : ".") / ".local/state";
  if (state != nullptr && *state != '\0') folder = state;
  return folder / "cleave" / id;
}

/// Digits that sort like the address.
std::string RankOfAddress(const std::string& address) {
  std::string rank;
  for (const unsigned char byte : IpAddress::Parse(address).bytes) {
    rank += std::to_string(100 + byte);
  }
  return rank;
}

bool GuardLives(const std::filesystem::path& note) {
  std::string version, pid;
  std::ifstream(note) >> version >> pid;
  std::ifstream command(Format("/proc/{}/cmdline", pid));
  for (std::string word; std::getline(command, word, '\0');) {
    if (word == note.string()) return true;
  }
  return false;
}

}  // namespace

asio::awaitable<std::string> AskEngine(const Machine& machine, const char* verb) {
  std::vector<std::string> words = machine.engine;
  words.emplace_back("container");
  words.emplace_back(verb);
  words.push_back(machine.container);
  const ChildOptions command = UserCommand(words);
  const CommandResult result = co_await RunCommand(command, kEngineTime);
  if (result.succeeded) co_return result.output;
  throw std::runtime_error(Format("`{}` {}: {}", Join(words, " "), result.ending, result.output));
}

asio::awaitable<Json> InspectContainer(const Machine& machine) {
  std::string text = co_await AskEngine(machine, "inspect");
  text.erase(0, text.find("[\n"));  // Warnings are in the same output.
  const Json list = TryParseJson(text.substr(0, text.rfind("\n]") + 2));
  // Without these parts, a container would seem safe to kill.
  const bool one = list.is_array() && list.size() == 1;
  if (one && list[0].contains("State") && list[0].contains("HostConfig") &&
      list[0].contains("Mounts")) {
    co_return list[0];
  }
  throw std::runtime_error(
      Format("{}: its engine's `inspect` describes no container", machine.Title()));
}

bool BorrowsNetwork(const Json& container) {
  const Json mode = container.value(Json::json_pointer("/HostConfig/NetworkMode"), Json());
  return mode.is_string() && mode.get<std::string>().starts_with("container:");
}

EngineFault::EngineFault(const Machine& machine, const std::string& id, const std::string& deed,
                         std::chrono::seconds grace)
    : title_(machine.Title()),
      output_(Checked(memfd_create("guard", MFD_CLOEXEC), "memfd_create")) {
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), "socketpair");
  const ScopedFd input(ends[0]);
  beats_ = ScopedFd(ends[1]);
  const std::filesystem::path note = NoteOfGuard(id);
  std::error_code ignored;  // The guard heals without a note too.
  create_directories(note.parent_path(), ignored);
  ChildOptions command =
      UserCommand({"bash", "--norc", "-c", kGuardScript, "guard", note, id, deed,
                   std::to_string(grace.count()), RankOfAddress(machine.address)});
  command.argv.append_range(machine.engine);
  command.in = input.get();
  command.out = command.error = output_.get();
  guard_ = std::make_unique<ChildProcess>(command);
}

EngineFault::~EngineFault() {  // NOLINT(bugprone-exception-escape): only if no thread can be made
  beats_.Close();
  for (auto looks = kLastWaitForGuard / kGuardPoll; looks > 0 && guard_->Running(); --looks) {
    std::this_thread::sleep_for(kGuardPoll);
  }
  if (!guard_->Running()) return;
  std::cerr << "cleave: " << title_ << ": its engine is slow, so a guard process goes on healing "
            << "it. If it stays down, run `cleave heal --cluster FILE`\n";
  std::thread([guard = std::move(guard_)] {
    while (guard->Running()) std::this_thread::sleep_for(kLastWaitForGuard);
  }).detach();
}

bool EngineFault::Beat() {
  (void)!send(beats_.get(), "\n", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  return guard_->Running();
}

asio::awaitable<void> EngineFault::Heal() {
  (void)!send(beats_.get(), "heal\n", 5, MSG_DONTWAIT | MSG_NOSIGNAL);
  beats_.Close();
  return Said("healed");
}

asio::awaitable<void> EngineFault::Said(const char* word) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (auto looks = kEngineTime / kGuardPoll;; --looks) {
    const bool ended = !guard_->Running();
    std::string text(1 << 15, '\0');
    text.resize(std::max<ssize_t>(0, pread(output_.get(), text.data(), text.size(), 0)));
    if (text.contains(Format("guard: {}", word))) co_return;
    if (ended || looks == 0) {
      throw std::runtime_error(
          Format("{}: its engine has not {} the fault: {}", title_, word, text.substr(0, 500)));
    }
    timer.expires_after(kGuardPoll);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

bool IsInFault(const std::string& id) { return exists(NoteOfGuard(id)); }

asio::awaitable<std::string> HealContainer(const Machine& machine) {
  const Json container = co_await InspectContainer(machine);
  const std::filesystem::path note = NoteOfGuard(container.at("Id").get<std::string>());
  std::string done;
  if (!exists(note)) co_return done;
  if (GuardLives(note))
    throw std::runtime_error(Format("{}: another run is using it", machine.Title()));
  const std::string status = container.at("State").value("Status", "");
  if (status == "paused") {
    co_await AskEngine(machine, "unpause");
    done = "continued the paused container";
  } else if (status != "running") {
    co_await AskEngine(machine, "start");
    done = "started the container again";
  }
  remove(note);
  co_return done;
}

}  // namespace cleave
