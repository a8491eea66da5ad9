// Lines of JSON over two descriptors, for both ends of a link. An empty line is a heartbeat.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "harness/base/json.h"
#include "harness/base/line_buffer.h"
#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"

namespace cleave {

inline constexpr int kAgentProtocol = 4;
/// Seconds of silence. The controller gives up first, so that no client sees what an agent's
/// clean-up does to the store.
inline constexpr int kControllerPatience = 15, kAgentPatience = 20;
/// The mechanism that a session names if the agent is to start servers.
inline constexpr const char* kStartsServers = "node namespaces";

class Channel : public std::enable_shared_from_this<Channel> {
 public:
  Channel(asio::io_context& io, ScopedFd in, ScopedFd out);

  /// Skips lines that are no JSON objects, because login scripts print what they like. `ended` is
  /// called once, with the reason.
  void Listen(std::function<void(Json)> take, std::function<void(const std::string&)> ended);
  /// Sends a heartbeat each second from now on.
  void Beat() { beats_ = true; }
  /// The channel ends after so many seconds without input; 0: never.
  void SetPatience(int seconds);
  void Send(const Json& message) { SendBytes(DumpJson(message) + "\n"); }
  void SendBytes(std::string bytes);
  size_t backlog() const { return backlog_; }
  /// The end of what Listen has skipped. Docker prints some of its errors there.
  std::string skipped() const { return skipped_ + std::string(unread_.rest()); }
  /// No handler is called afterwards.
  void Close();

 private:
  void Read();
  void TakeInput(std::string_view input);
  void Write();
  void Tick();
  void End(const std::string& why);

  asio::posix::stream_descriptor in_, out_;
  asio::steady_timer tick_;
  std::function<void(Json)> take_;
  std::function<void(const std::string&)> ended_;
  std::array<char, 65536> buffer_ = {};
  LineBuffer unread_;
  std::string skipped_;
  std::deque<std::string> unsent_;
  size_t sent_ = 0, backlog_ = 0;  // bytes: of the first of unsent_, and left in all
  int patience_ = 0, silent_ = 0;
  bool beats_ = false;
};

}  // namespace cleave
