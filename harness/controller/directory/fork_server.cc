// See fork_server.h. The server's side is harness/cluster/preload/fork_server.cc.
#include "harness/controller/directory/fork_server.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <fstream>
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

}  // namespace

std::unique_ptr<ForkServer> ForkServer::For(const QuickCommand& command,
                                            const std::filesystem::path& library, int in, int out) {
  constexpr int kLongestLoadMs = 5000;
  if (!IsLoadedByGlibc(command.Program()) || !command.Variable("LD_PRELOAD").empty()) return {};
  WriteFile(library, {reinterpret_cast<const char*>(kForkLibrary), sizeof kForkLibrary});
  QuickCommand server = command;
  // AddressSanitizer would refuse a library before its own.
  server.SetLastVariable("ASAN_OPTIONS",
                         command.Variable("ASAN_OPTIONS") + ":verify_asan_link_order=0");
  server.SetLastVariable("LD_PRELOAD", library);
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), "socketpair");
  ScopedFd ours(ends[0]), theirs(ends[1]);
  static_assert(kForkSocket == 3);
  const pid_t process = server.Start({in, out, out, theirs.get()});
  theirs.Close();
  std::unique_ptr<ForkServer> made(new ForkServer(process, std::move(ours)));
  pollfd greeting = {made->socket_.get(), POLLIN, 0};
  pid_t zero = 0;
  const bool serves = poll(&greeting, 1, kLongestLoadMs) == 1 &&
                      read(greeting.fd, &zero, sizeof zero) == sizeof zero;
  return serves ? std::move(made) : nullptr;
}

ForkServer::~ForkServer() {
  kill(-server_, SIGKILL);
  kill(server_, SIGKILL);
  TEMP_FAILURE_RETRY(waitpid(server_, nullptr, 0));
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

siginfo_t ForkServer::Wait() { return Receive<siginfo_t>(); }

}  // namespace cleave
