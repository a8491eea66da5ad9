// See command_guard.h.
#include "nemesis/command/command_guard.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>

namespace cleave {

CommandGuard::CommandGuard(const FaultCommands& commands) : limit_(commands.limit) {
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), "socketpair");
  socket_ = ScopedFd(ends[0]);
  const ScopedFd theirs(ends[1]);
  const pid_t owner = getpid();
  guard_ = Checked(fork(), "fork");
  if (guard_ == 0) RunGuard(theirs.get(), owner, commands);
}

CommandGuard::~CommandGuard() {
  shutdown(socket_.get(), SHUT_RDWR);
  while (waitpid(guard_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

asio::awaitable<Json> CommandGuard::Run(const char* step, Json environment) {
  Json request;
  request["id"] = ++asked_;
  request["step"] = step;
  request["environment"] = std::move(environment);
  AskGuard(socket_.get(), request);
  const auto executor = co_await asio::this_coro::executor;
  asio::posix::stream_descriptor answers(executor,
                                         Checked(fcntl(socket_.get(), F_DUPFD_CLOEXEC, 0), "dup"));
  std::string text(kMostGuardMessageBytes, '\0');
  for (;;) {
    const size_t size = co_await answers.async_read_some(asio::buffer(text), asio::use_awaitable);
    Json answer = ParseJson(text.substr(0, size));
    if (answer["id"] == request["id"]) co_return answer;  // others belong to cancelled calls
  }
}

}  // namespace cleave
