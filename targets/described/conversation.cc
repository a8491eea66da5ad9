// See conversation.h.
#include "targets/described/conversation.h"

#include <fcntl.h>
#include <poll.h>

#include "harness/run/clients/client_link.h"

namespace cleave {
namespace {

using asio::posix::stream_descriptor;
using boost::system::error_code;
using std::chrono::steady_clock;

/// How long a process may take for its first answer, once it is known to have read a request.
constexpr std::chrono::seconds kFirstAnswerTime{10};
constexpr size_t kReadSize = 64 << 10;

}  // namespace

bool Conversation::HadTime() {
  const auto now = steady_clock::now();
  if (!reads_since_ && Reads()) reads_since_ = now;
  return now - began >= kClientStartTime ||
         (reads_since_ && now - *reads_since_ >= kFirstAnswerTime);
}

ClientProcess::ClientProcess(const asio::any_io_executor& executor,
                             const UserClientOptions& options)
    : to_(executor), from_(executor) {
  const ScopedFd log(Checked(
      open(options.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), options.log));
  const ChildOptions child{options.argv, options.environment, options.directory, -1, -1, log.get()};
  StartClientProgram([&] { process_.emplace(child); }, options.shared.has_value());
  to_.assign(process_->to.Release());
  from_.assign(process_->from.Release());
  from_.non_blocking(true);
}

asio::awaitable<std::pair<error_code, size_t>> ClientProcess::Write(const std::string& text) {
  auto [error, size] = co_await asio::async_write(to_, asio::buffer(text), kAwaitTuple);
  written_ += size;
  co_return std::pair(error, size);
}

asio::awaitable<bool> ClientProcess::Drained() {
  asio::steady_timer timer(to_.get_executor());
  pollfd closed = {to_.native_handle(), 0, 0};
  while (BytesInPipe() > 0 && poll(&closed, 1, 0) <= 0) {
    timer.expires_after(std::chrono::milliseconds(5));
    const auto [error] = co_await timer.async_wait(kAwaitTuple);
    if (error) co_return false;
  }
  co_return true;
}

asio::awaitable<std::pair<error_code, std::string>> ClientProcess::ReadLine() {
  std::pair<error_code, std::string> result;
  for (bool ended = false; !result.first;) {
    if (std::optional<std::string> line = WrittenLine(&ended)) {
      if (line->size() >= kMaxAnswerBytes) result.first = asio::error::not_found;
      result.second = std::move(*line);
      break;
    }
    if (ended || unread_.rest().size() >= kMaxAnswerBytes) {
      result.first = ended ? asio::error::eof : asio::error::not_found;
      break;
    }
    std::tie(result.first) = co_await from_.async_wait(stream_descriptor::wait_read, kAwaitTuple);
  }
  co_return result;
}

std::optional<std::string> ClientProcess::WrittenLine(bool* ended) {
  char buffer[kReadSize];
  error_code error;
  std::optional<std::string> line = unread_.Take();
  while (!line && !error && unread_.rest().size() < kMaxAnswerBytes) {
    unread_.Append({buffer, from_.read_some(asio::buffer(buffer), error)});
    line = unread_.Take();
  }
  *ended = error && error != asio::error::would_block;
  return line;
}

size_t ClientProcess::BytesInPipe() {
  stream_descriptor::bytes_readable bytes;
  to_.io_control(bytes);
  return bytes.get();
}

}  // namespace cleave
