// See shared_program.h. Nothing runs in the background: a client that waits reads for all, and then
// wakes the others. Numbers are never reused, so a late answer cannot reach another client.
#include "targets/described/shared_program.h"

#include <charconv>

#include "harness/base/format.h"

namespace cleave {

class SharedProgram::Channel : public Conversation {
 public:
  Channel(std::shared_ptr<SharedProgram> program, int64_t number)
      : program_(std::move(program)), process_(program_->process_), number_(number) {}
  ~Channel() override {
    program_->received_.erase(number_);
    program_->Send(number_, "{\"close\":true}\n");
  }

  /// The line goes out whole even after a cancellation, because those of other clients follow it.
  asio::awaitable<std::pair<Error, size_t>> Write(const std::string& text) override {
    program_->Send(number_, text);
    while (!program_->unsent_.empty() && program_->ending_.empty()) {
      const bool in_time = co_await Await(process_.to_, Pipe::wait_write);
      if (!in_time) co_return std::pair(Error(asio::error::operation_aborted), text.size());
      program_->Exchange();
    }
    co_return std::pair(Error(), text.size());
  }

  /// Once the process has started, its pipe may never be empty.
  asio::awaitable<bool> Drained() override {
    if (Reads()) co_return true;
    co_return co_await process_.Drained();
  }
  bool Reads() override { return process_.Reads(); }

  asio::awaitable<std::pair<Error, std::string>> ReadLine() override {
    for (bool ended = false;;) {
      if (auto line = WrittenLine(&ended)) co_return std::pair(Error(), std::move(*line));
      if (ended) co_return std::pair(Error(asio::error::eof), std::string());
      const bool in_time = co_await Await(process_.from_, Pipe::wait_read);
      if (!in_time) co_return std::pair(Error(asio::error::operation_aborted), std::string());
    }
  }

  std::optional<std::string> WrittenLine(bool* ended) override {
    program_->Exchange();
    std::deque<std::string>& lines = program_->received_.at(number_);
    *ended = lines.empty() && !program_->ending_.empty();
    if (lines.empty()) return std::nullopt;
    std::string line = std::move(lines.front());
    lines.pop_front();
    return line;
  }

  std::string End() override {
    program_->End();
    return program_->ending_;
  }

 private:
  using Pipe = asio::posix::stream_descriptor;

  /// Returns false at the operation's deadline. Another client may also end the wait.
  asio::awaitable<bool> Await(Pipe& pipe, Pipe::wait_type event) {
    const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
    co_await pipe.async_wait(event, kAwaitTuple);
    const bool in_time = state.cancelled() == asio::cancellation_type::none;
    auto& since = program_->silent_since_;
    if (!in_time && !since) since = std::chrono::steady_clock::now();
    co_return in_time;
  }

  const std::shared_ptr<SharedProgram> program_;
  ClientProcess& process_;
  const int64_t number_;
};

SharedProgram::SharedProgram(const asio::any_io_executor& executor,
                             const UserClientOptions& options)
    : link_(CurrentClientLink() == nullptr ? nullptr : CurrentClientLink()->shared_from_this()),
      process_(executor, options) {
  process_.to_.non_blocking(true);
}

std::unique_ptr<Conversation> SharedProgram::Open(const UserClientOptions& options) {
  Json line;
  line["open"] = options.shared.value_or(std::vector<std::string>());
  line["thread"] = std::string(kClientThreadPrefix) + options.node;
  received_[++opened_];
  Send(opened_, DumpJson(line) + "\n");
  return std::make_unique<Channel>(shared_from_this(), opened_);
}

bool SharedProgram::Usable() {
  Exchange();
  if (silent_since_ && std::chrono::steady_clock::now() - *silent_since_ > kClientStartTime) {
    End("was killed, because it no longer answered any of its clients");
  }
  return ending_.empty();
}

void SharedProgram::Send(int64_t client, const std::string& line) {
  unsent_ += Format("{} {}", client, line);
  Exchange();
}

void SharedProgram::Exchange() {
  constexpr size_t kMostLinesOfClient = 1000, kQuotedBytes = 200;
  Conversation::Error error;
  while (ending_.empty() && !unsent_.empty() && !error) {
    const size_t size = process_.to_.write_some(asio::buffer(unsent_), error);
    process_.written_ += size;
    unsent_.erase(0, size);
  }
  bool ended = false;
  for (size_t count = 0; ending_.empty(); ++count) {
    const std::optional<std::string> line = process_.WrittenLine(&ended);
    if (!line) break;
    int64_t client = 0;
    const char* const rest = std::from_chars(line->data(), line->data() + line->size(), client).ptr;
    if (client < 1 || client > opened_ || *rest != ' ') {
      return End(
          Format("wrote a line without the number of a client: {}", line->substr(0, kQuotedBytes)));
    }
    if (count > kMostLinesOfClient * (received_.size() + 1)) return End("answered without end");
    if (received_.contains(client))
      received_[client].push_back(line->substr(rest + 1 - line->data()));
    silent_since_.reset();
    process_.from_.cancel();
  }
  if (process_.unread_.rest().size() >= kMaxAnswerBytes) End("wrote a line that is too long");
  if (ended || (error && error != asio::error::would_block)) End();
}

void SharedProgram::End(const std::string& why) {
  if (!ending_.empty()) return;
  ending_ = process_.End();
  if (!why.empty()) ending_ = why;
  process_.from_.cancel();
  process_.to_.cancel();
}

}  // namespace cleave
