// How a request travels. A channel knows nothing of what a response means: see meaning.h.
// Invariant: it sends a request at most once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/base/child_process.h"
#include "harness/run/client.h"
#include "targets/described/requests/route.h"

namespace cleave {

/// An endless response is cut off here. HTTP has a limit of its own.
inline constexpr size_t kMostBytesOfText = 64 << 20;

struct Response {
  /// What the status says in the transport's own convention.
  enum Sense : uint8_t {
    kSuccess,
    kUntold,  // only the body can tell
    kNotFound,
    kBadLogin,
    kForbidden,
    kBadRequest,  // it is of no use to send the same again
    kUnavailable,
    kNotOffered,
    kOtherError,
  };

  Sense sense = kUntold;
  int status = 0;                 // for AnswerRule::statuses
  Json status_in_file = nullptr;  // as an entry of "answers" writes it; null: there is none
  std::string status_words = {};  // "status 404", "exit code 1"
  std::string body = {};
  std::string errors = {};                          // a command's standard error
  std::map<std::string, std::string> headers = {};  // with names in lower case
  std::string rest = {};                            // what came with a line after its end
  bool closed = false;  // only the end of the connection has ended the line
};

/// Takes one request at a time. After an exception, it must be destroyed.
class RequestChannel {
 public:
  virtual ~RequestChannel() = default;
  /// The arguments must live until the end. Without a whole response it throws a StoreError, which
  /// is definite only if nothing was sent. When cancelled, it throws operation_aborted.
  virtual asio::awaitable<Response> Exchange(const RequestForm& form, const Route& route,
                                             const RequestFiller& filler) = 0;
};

/// Finds the program of a command, whose words are filled in, and gives it its environment.
using CommandSetting = std::function<ChildOptions(
    const std::string& field, const std::vector<std::string>& words, const Placeholders& node)>;

std::unique_ptr<RequestChannel> MakeHttpChannel(const Route& route, TlsContext tls);
std::unique_ptr<RequestChannel> MakeGrpcChannel(TlsContext tls);
std::unique_ptr<RequestChannel> MakeLineChannel(TlsContext tls);
std::unique_ptr<RequestChannel> MakeCommandChannel(CommandSetting setting);

}  // namespace cleave
