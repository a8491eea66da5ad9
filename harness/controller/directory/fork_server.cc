// See fork_server.h. The server's side is harness/cluster/preload/fork_server.cc.
#include "harness/controller/directory/fork_server.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sstream>
#include <stdexcept>

#include "harness/base/write_file.h"
#include "harness/cluster/clock/elf_image.h"
#include "harness/cluster/preload/fork_messages.h"

namespace cleave {
namespace {

const unsigned char kForkLibrary[] = {
#include "fork_server_image.inc"
};

bool IsLoadedByGlibc(const std::filesystem::path& program) {
  std::string head(4096, '\0');
  std::ifstream(program, std::ios::binary).read(head.data(), std::ssize(head));
  return ElfInterpreter(head).contains("/ld-linux");
}

/// Empty if only a shell can run the line.
std::vector<std::string> PlainWordsOf(const std::string& line) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) || strchr(" _-+./,:=@%", c); };
  std::istringstream in(line);
  std::vector<std::string> words(std::istream_iterator<std::string>(in), {});
  const bool direct = std::ranges::all_of(line, plain) && !words.empty() &&
                      words[0].contains('/') && !words[0].contains('=');
  if (!direct) words.clear();
  return words;
}

}  // namespace

std::unique_ptr<ForkServer> ForkServer::For(const std::string& line, ChildOptions shell,
                                            const std::filesystem::path& library) {
  constexpr int kLongestLoadMs = 5000;
  ChildOptions server = std::move(shell);
  server.argv = PlainWordsOf(line);
  if (server.argv.empty() || !server.environment["LD_PRELOAD"].empty()) return {};
  const std::filesystem::path program = server.directory / server.argv[0];
  if (access(program.c_str(), X_OK) < 0 || !IsLoadedByGlibc(program)) return {};
  WriteFile(library, {reinterpret_cast<const char*>(kForkLibrary), sizeof kForkLibrary});
  // AddressSanitizer would refuse a library before its own.
  server.environment["ASAN_OPTIONS"] += ":verify_asan_link_order=0";
  server.environment["LD_PRELOAD"] = library;
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), "socketpair");
  ScopedFd ours(ends[0]), theirs(ends[1]);
  static_assert(kForkSocket == STDIN_FILENO);
  server.in = theirs.get();
  server.session = false;
  auto made = std::make_unique<ForkServer>(server, std::move(ours));
  theirs.Close();
  pollfd greeting = {made->socket_.get(), POLLIN, 0};
  pid_t zero = 0;
  const bool serves = poll(&greeting, 1, kLongestLoadMs) == 1 &&
                      read(greeting.fd, &zero, sizeof zero) == sizeof zero;
  return serves ? std::move(made) : nullptr;
}

template <class Message>
Message ForkServer::Receive() {
  Message message = {};
  if (TEMP_FAILURE_RETRY(read(socket_.get(), &message, sizeof message)) != sizeof message) {
    throw std::runtime_error("the process that starts each --check has ended");
  }
  return message;
}

pid_t ForkServer::Fork() {
  send(socket_.get(), "", 1, MSG_NOSIGNAL);
  return Receive<pid_t>();
}

ProcessEnding ForkServer::End(pid_t copy) {
  kill(-copy, SIGKILL);
  kill(copy, SIGKILL);  // It may have left its group.
  const auto ending = Receive<siginfo_t>();
  if (ending.si_code == CLD_EXITED) return {.code = ending.si_status};
  return {.signal = ending.si_status};
}

}  // namespace cleave
