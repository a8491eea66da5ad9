// The server process of one node: a protocol with its disk, its peers and its clients.
//
// The thread of the io_context runs the protocol, and one helper thread writes and syncs. While a
// write is being synced the next one collects (group commit), and heartbeats continue.
#pragma once

#include "targets/embedded/server/http.h"
#include "targets/embedded/server/peers.h"
#include "targets/embedded/server/storage.h"

namespace cleave::embedded {

class Server {
 public:
  /// Loads the data directory and starts to listen. Throws StorageError, or std::runtime_error with
  /// a message for the user, when it cannot.
  Server(asio::io_context& io, const ServerOptions& options);
  ~Server();

 private:
  void Handle(const std::string& method, const std::string& target, const std::string& body,
              HttpServer::Done done);
  void Deliver(Message message);
  void PumpSoon();
  void Pump();
  void WriteNext();
  void Send(const std::vector<Message>& messages);
  void Arm();
  void Say(const std::string& text) const;

  asio::io_context& io_;
  ServerOptions options_;
  Storage storage_;
  std::unique_ptr<Protocol> protocol_;
  asio::steady_timer timer_;
  int64_t armed_ = 0;  // when the timer will fire, in milliseconds; 0: not set
  int64_t state_due_ = 0;  // when the log gets the state again, if it has changed
  std::string said_state_;
  bool pump_posted_ = false;
  bool writing_ = false;
  uint64_t next_request_ = 1;
  std::unordered_map<uint64_t, HttpServer::Done> clients_;
  Peers peers_;
  HttpServer http_;
  asio::thread_pool disk_{1};
};

}  // namespace cleave::embedded
