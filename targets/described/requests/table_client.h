// The clients that send the requests of a table.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "targets/described/requests/client_table.h"
#include "targets/described/requests/request_sender.h"

namespace cleave {

/// The clients of a run. They may outlive this object.
class TableClients {
 public:
  /// `file` is for messages.
  TableClients(std::string file, const ClientTable& table, const std::string& type,
               const RequestSender& sender);

  /// The client throws EnvironmentError once a request has never shown the value that it names.
  /// It talks to the first of the `nodes`. A request with "retry" goes to the others in turn.
  std::unique_ptr<Client> Open(std::vector<Placeholders> nodes) const;
  bool Retries() const;

  /// The requests with "retry" whose outcome has stayed unknown.
  size_t Undecided() const;
  /// Sends the one that has waited longest again. Returns "" if it has ended, or else the answer.
  /// A service may refuse what it has done already. So a request has also ended if a read of the
  /// set or `shows` finds its value. If neither can tell, a definite refusal ends it.
  asio::awaitable<std::string> RepeatOne(std::function<bool(const Json& value)> shows) const;

  struct State;

 private:
  std::shared_ptr<State> state_;
};

}  // namespace cleave
