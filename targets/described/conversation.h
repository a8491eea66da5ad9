// The lines between one client and the user's program. The client has a process of its own, or
// shares one: see shared_program.h.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/base/child_process.h"
#include "harness/base/line_buffer.h"
#include "targets/described/client.h"

namespace cleave {

/// A process that has said nothing for this long is no longer considered to be starting.
inline constexpr std::chrono::seconds kClientStartTime{30};

class Conversation {
 public:
  using Error = boost::system::error_code;
  using Time = std::chrono::steady_clock::time_point;

  virtual ~Conversation() = default;
  /// Writes a line. Returns the error, if any, and the number of bytes that may have been written.
  virtual asio::awaitable<std::pair<Error, size_t>> Write(const std::string& text) = 0;
  /// Waits until the process has read all requests, or has ended. Returns false if cancelled.
  virtual asio::awaitable<bool> Drained() = 0;
  /// Whether the process has begun to read its requests.
  virtual bool Reads() = 0;
  /// Reads the next line, without its newline. The error is not_found when the line is too long,
  /// and eof when the process has closed its output.
  virtual asio::awaitable<std::pair<Error, std::string>> ReadLine() = 0;
  /// Returns the next line that was already written, or nullopt when there is no complete line.
  /// `ended` says whether the process has closed its output.
  virtual std::optional<std::string> WrittenLine(bool* ended) = 0;
  /// Kills the process and returns how it ended, such as "exited with 1".
  virtual std::string End() = 0;

  /// Whether the process has had enough time for its first answer. Call it at every timeout. A
  /// process that has not read its first request yet is still starting.
  bool HadTime();

  int64_t id = 0;         // of the last operation
  bool answered = false;  // it has answered, so it is no longer starting
  const Time began = std::chrono::steady_clock::now();

 private:
  std::optional<Time> reads_since_;
};

/// A process of the user's program, and the pipes to and from it.
class ClientProcess : public Conversation {
 public:
  ClientProcess(const asio::any_io_executor& executor, const UserClientOptions& options);

  asio::awaitable<std::pair<Error, size_t>> Write(const std::string& text) override;
  asio::awaitable<bool> Drained() override;
  bool Reads() override { return BytesInPipe() < written_; }
  asio::awaitable<std::pair<Error, std::string>> ReadLine() override;
  std::optional<std::string> WrittenLine(bool* ended) override;
  std::string End() override { return process_->End(); }

 private:
  friend class SharedProgram;

  size_t BytesInPipe();

  std::optional<PipedProcess> process_;
  asio::posix::stream_descriptor to_, from_;
  LineBuffer unread_;
  size_t written_ = 0;
};

}  // namespace cleave
