// Leads the connections of any client through a ClientRelay. The client still dials its server's
// real address. So certificates, password files and servers that it discovers work as ever, and
// targets need not know of it. Probes and operators are no clients, and connect directly.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/run/client.h"
#include "harness/run/clients/client_link.h"

namespace cleave {

class ClientRelay;

class DivertedClients {
 public:
  explicit DivertedClients(asio::io_context& io);

  ClientRelay* relay() const { return relay_.get(); }
  std::shared_ptr<ClientLink> LinkOf(const std::string& node);
  /// The client that `open` makes, on the link of this node.
  std::unique_ptr<Client> Open(const std::string& node,
                               const std::function<std::unique_ptr<Client>()>& open);

 private:
  asio::io_context& io_;
  std::shared_ptr<ClientRelay> relay_;
  std::map<std::string, std::shared_ptr<ClientLink>> links_;
};

}  // namespace cleave
