// Fills in a described request, sends it once, and says what its response means.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "targets/common/http_client.h"
#include "targets/common/user/http/request_form.h"
#include "targets/common/user/placeholders.h"

namespace cleave {

/// Among a node's placeholders, the URL of --connect. No file can use this name.
inline constexpr const char* kUrlOfConnect = "--connect";

struct RequestAnswer {
  HttpReply reply;
  Json body;          // see ParseBody
  std::string means;  // see AnswerRule; "": the file does not say
  std::string why;    // if `means` is not "ok": "got status 503"

  /// The beginning of the body in one line, without secrets.
  std::string Quote() const;
};

/// Keeps its connections. Several requests may be on their way, each on a connection of its own.
class RequestSender {
 public:
  /// Relative paths of certificates begin at `folder`.
  explicit RequestSender(std::filesystem::path folder) : folder_(std::move(folder)) {}
  /// A sender with connections of its own, which need not load the certificates again.
  RequestSender Another() const;

  /// `operation` has the placeholders that keep their type, such as {value}. The arguments must
  /// live until the end. Throws as HttpClient::Request does, and never sends anything again.
  asio::awaitable<RequestAnswer> Send(const RequestForm& form, const Placeholders& values,
                                      const Json& operation);
  /// A server may wait for its clients before it stops.
  void CloseConnections() { idle_.clear(); }

 private:
  HttpClient Connection(const RequestForm& form, const Placeholders& values,
                        const std::string& host, uint16_t port);

  using TlsContexts = std::map<std::string, TlsContext>;  // by their files

  std::filesystem::path folder_;
  std::shared_ptr<TlsContexts> tls_ = std::make_shared<TlsContexts>();
  std::multimap<std::string, HttpClient> idle_;  // by scheme, host and port
};

}  // namespace cleave
