// One process that serves many clients: the key "shared_client". Each line in either direction
// begins with the number of its client. docs/reference/clients.md documents the protocol.
#pragma once

#include <deque>
#include <map>

#include "harness/run/clients/client_link.h"
#include "targets/described/conversation.h"

namespace cleave {

class SharedProgram : public std::enable_shared_from_this<SharedProgram> {
 public:
  SharedProgram(const asio::any_io_executor& executor, const UserClientOptions& options);

  /// Adds a client, which is closed when the result is destroyed. The result keeps the process.
  std::unique_ptr<Conversation> Open(const UserClientOptions& options);
  /// False once the process has ended, broken the protocol, or stopped answering anybody.
  bool Usable();

 private:
  class Channel;

  void Send(int64_t client, const std::string& line);
  /// Moves what it can in both directions, without waiting.
  void Exchange();
  void End(const std::string& why = "");

  const std::shared_ptr<ClientLink> link_;  // It answers the process's calls of connect.
  ClientProcess process_;
  std::string unsent_;
  std::map<int64_t, std::deque<std::string>> received_;  // for each open client
  int64_t opened_ = 0;
  std::optional<Conversation::Time> silent_since_;  // the first timeout after its last line
  std::string ending_;                              // "": it runs
};

}  // namespace cleave
