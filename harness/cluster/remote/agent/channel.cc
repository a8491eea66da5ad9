// See channel.h. Silence is counted in ticks and not by the clock. So a process that was frozen
// reads what has arrived meanwhile, and does not blame its peer.
#include "harness/cluster/remote/agent/channel.h"

#include "harness/base/format.h"

namespace cleave {

static constexpr size_t kLongestMessage = 64 << 20, kMostSkipped = 1000;

Channel::Channel(asio::io_context& io, ScopedFd in, ScopedFd out)
    : in_(io, in.Release()), out_(io, out.Release()), tick_(io) {}

void Channel::Listen(std::function<void(Json)> take,
                     std::function<void(const std::string&)> ended) {
  take_ = std::move(take);
  ended_ = std::move(ended);
  Read();
  Tick();
}

void Channel::SetPatience(int seconds) {
  patience_ = seconds;
  silent_ = 0;
}

void Channel::Read() {
  in_.async_read_some(asio::buffer(buffer_), [this, self = shared_from_this()](
                                                 boost::system::error_code error, size_t size) {
    if (error) return End("the connection ended");
    silent_ = 0;
    try {
      TakeInput({buffer_.data(), size});
    } catch (const std::exception& failure) {
      End(failure.what());
    }
    if (in_.is_open()) Read();
  });
}

void Channel::TakeInput(std::string_view input) {
  unread_.Append(input);
  while (const std::optional<std::string> line = unread_.Take()) {
    Json message = line->starts_with('{') ? TryParseJson(*line) : Json();
    if (!message.is_object() && !line->empty()) skipped_ += *line + "\n";
    if (skipped_.size() > kMostSkipped) skipped_.erase(0, skipped_.size() - kMostSkipped);
    if (message.is_object() && in_.is_open()) take_(std::move(message));
  }
  if (unread_.rest().size() > kLongestMessage) End("it sends a line without an end");
}

void Channel::SendBytes(std::string bytes) {
  backlog_ += bytes.size();
  unsent_.push_back(std::move(bytes));
  if (unsent_.size() == 1) Write();
}

void Channel::Write() {
  out_.async_write_some(
      asio::buffer(unsent_.front()) + sent_,
      [this, self = shared_from_this()](boost::system::error_code error, size_t size) {
        if (error) return;         // The peer's last words may still be on their way.
        if (!beats_) silent_ = 0;  // An upload that proceeds is a sign of life.
        backlog_ -= size;
        sent_ += size;
        if (sent_ == unsent_.front().size()) {
          unsent_.pop_front();
          sent_ = 0;
        }
        if (!unsent_.empty()) Write();
      });
}

void Channel::Tick() {
  tick_.expires_after(std::chrono::seconds(1));
  tick_.async_wait([this, self = shared_from_this()](boost::system::error_code) {
    if (!in_.is_open()) return;
    if (patience_ > 0 && ++silent_ > patience_) {
      return End(Format("it was silent for {} s", patience_));
    }
    if (beats_ && unsent_.empty()) SendBytes("\n");
    Tick();
  });
}

void Channel::End(const std::string& why) {
  if (!in_.is_open()) return;
  Close();
  ended_(why);
}

void Channel::Close() {
  if (!in_.is_open()) return;
  // Asio's close leaves a descriptor in epoll if another process has a copy.
  const ScopedFd in(in_.release()), out(out_.release());
  tick_.cancel();
}

}  // namespace cleave
