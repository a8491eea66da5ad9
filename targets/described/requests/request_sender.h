// The one place that all requests of a target file pass. It routes a request, sends it once, and
// keeps a running store from getting a refused login again.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "targets/described/requests/response_account.h"

namespace cleave {

/// The request must not be sent, now or later.
class RequestRefused : public EnvironmentError {
 public:
  using EnvironmentError::EnvironmentError;
};

/// Keeps its connections. Several requests may be on their way, each on a connection of its own.
class RequestSender {
 public:
  /// Relative paths of certificates begin at `folder`.
  RequestSender(std::filesystem::path folder, CommandSetting commands);
  /// A sender with connections of its own, which shares everything else.
  RequestSender Another() const { return RequestSender(shared_); }

  /// The arguments must live until the end. Throws like its channel, and RequestRefused. It
  /// accounts for what it throws. The caller accounts for an answer, once it has understood it.
  asio::awaitable<RequestAnswer> Send(const ResponseAccount::Sent& sent,
                                      const RequestFiller& filler);
  /// A server may wait for its clients before it stops.
  void CloseConnections() { idle_.clear(); }
  ResponseAccount& account() const { return shared_->account; }

 private:
  /// Of a running store, which may lock an account after a few wrong passwords.
  struct Login {
    bool answered = false, accepted = false;
    std::weak_ptr<void> trial;  // lives while the first request is on its way
    std::string refusal;
  };
  struct Shared {
    std::filesystem::path folder;
    CommandSetting commands;
    std::map<std::string, TlsContext> tls;  // by their files
    std::map<std::string, Login> logins;    // by field; all clients have one
    ResponseAccount account;
  };

  explicit RequestSender(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}

  asio::awaitable<RequestAnswer> Exchange(const ResponseAccount::Sent& sent, const Route& route,
                                          const RequestFiller& filler);
  std::unique_ptr<RequestChannel> Open(const RequestForm& form, const Route& route) const;

  std::shared_ptr<Shared> shared_;
  std::multimap<std::string, std::unique_ptr<RequestChannel>> idle_;  // by origin
};

}  // namespace cleave
