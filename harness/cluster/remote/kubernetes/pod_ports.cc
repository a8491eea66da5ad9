// See pod_ports.h, and agent/pod/serve_pod.cc for the other end.
#include "harness/cluster/remote/kubernetes/pod_ports.h"

#include <fcntl.h>

#include "harness/base/format.h"

namespace cleave {

PodPorts::PodPorts(asio::io_context& io, AgentLink& link, const std::vector<uint16_t>& ports)
    : io_(io),
      link_(link),
      tunnel_([&link](Json piece) { link.Send("tunnel", std::move(piece)); }) {
  // Other runs on this machine have other pids. The last number is that of the node.
  address_ = Format("127.{}.{}.{}", 1 + getpid() / 256 % 254, getpid() % 256,
                    link.machine().name.substr(1));
  for (const uint16_t port : ports) {
    try {
      Open(port);
    } catch (const boost::system::system_error& error) {
      throw std::runtime_error(
          Format("cannot offer the port {} of {} at {}: {}\n"
                 "  free that port on this machine, or name the hosts in --connect",
                 port, link.machine().Title(), address_, error.code().message()));
    }
  }
  link.OnEvent("tunnel", [this](const Json& piece) { tunnel_.Take(piece); });
  link.OnEvent("port", [this](const Json& news) {
    const auto port = news.at("port").get<uint16_t>();
    if (acceptors_.contains(port)) news.at("listens") == true ? Open(port) : Shut(port);
  });
  link.OnEvent("down", [this](const Json&) {
    for (const auto& entry : acceptors_) Shut(entry.first);
    tunnel_.Clear();
  });
  link.OnEvent("reconnected", [this](const Json&) {
    tunnel_.Clear();
    for (const auto& entry : acceptors_) link_.Send("await-port", entry.first);
  });
}

PodPorts::~PodPorts() {  // NOLINT(bugprone-exception-escape)
  for (const auto& entry : acceptors_) Shut(entry.first);
}

void PodPorts::Open(uint16_t port) {
  Acceptor& acceptor = acceptors_[port];
  if (acceptor && acceptor->is_open()) return;
  const asio::ip::tcp::endpoint end(asio::ip::make_address(address_), port);
  acceptor = std::make_shared<asio::ip::tcp::acceptor>(io_, end);
  fcntl(acceptor->native_handle(), F_SETFD, FD_CLOEXEC);
  Accept(acceptor, port);
}

void PodPorts::Shut(uint16_t port) {
  boost::system::error_code ignored;
  if (const Acceptor& acceptor = acceptors_.at(port)) acceptor->close(ignored);
}

void PodPorts::Accept(const Acceptor& acceptor, uint16_t port) {
  acceptor->async_accept(
      [this, acceptor, port](boost::system::error_code error, asio::ip::tcp::socket client) {
        if (!acceptor->is_open()) return;
        if (!error) {
          link_.Send("tunnel", {{"stream", ++streams_}, {"port", port}});
          tunnel_.Carry(streams_, std::move(client));
        }
        Accept(acceptor, port);
      });
}

}  // namespace cleave
