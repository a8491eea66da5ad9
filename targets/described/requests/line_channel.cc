// Sends the requests of a target file as lines over TCP. Nothing ties a response to its request but
// their order. So a connection carries a request only if nothing is left of an earlier response.
#include <re2/re2.h>

#include <optional>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "targets/common/http_client.h"
#include "targets/common/store_socket.h"
#include "targets/described/requests/channel.h"

namespace cleave {
namespace {

class LineChannel : public RequestChannel {
 public:
  explicit LineChannel(TlsContext tls) : tls_(std::move(tls)) {}

  asio::awaitable<Response> Exchange(const RequestForm& form, const Route& route,
                                     const RequestFiller& filler) override {
    std::string request = filler.Lines(form);
    if (request.empty() || !socket_ || !socket_->Idle()) co_await Connect(form, route);
    Response response;
    if (request.empty()) {
      socket_.reset();
      response.sense = Response::kSuccess;
      response.status_words = "a connection";
      co_return response;
    }
    co_await socket_->Write(std::move(request));
    response.body =
        co_await ReadUpTo(form.framing.end, form.framing.more.get(), form.framing.may_close);
    response.closed = std::exchange(closed_, false);
    response.rest = std::exchange(rest_, "");
    response.status_words = "a response";
    if (form.framing.closes || response.closed || says_more_) socket_.reset();
    co_return response;
  }

 private:
  asio::awaitable<void> Connect(const RequestForm& form, const Route& route) {
    const auto executor = co_await asio::this_coro::executor;
    socket_.emplace(executor);
    co_await socket_->Connect(route.host, route.port, tls_, kConnectTimeout);
    if (form.framing.greeting.empty() || form.lines.empty()) co_return;
    try {
      co_await ReadUpTo(form.framing.greeting);
    } catch (const StoreError& error) {
      throw StoreError(error.symbol, Format("the greeting: {}", error.what()), true);
    }
  }

  /// Returns the text without its end. An empty `end` is that of the connection.
  asio::awaitable<std::string> ReadUpTo(const std::string& end, const RE2* more = nullptr,
                                        bool may_close = false) {
    std::string text;
    for (;;) {
      const size_t size = co_await socket_->Read(chunk_);
      closed_ = size == 0;
      if (closed_ && (end.empty() || may_close) && !text.empty()) co_return text;
      if (closed_) {
        throw StoreError(
            "connection-closed",
            Format("the server closed the connection after {} bytes, before the \"end\" {}",
                   text.size(), DumpJson(end)));
      }
      const size_t searched = text.size() - std::min(text.size(), end.size());
      text.append(chunk_, 0, size);
      for (size_t at = text.find(end, searched); !end.empty() && at != std::string::npos;
           at = text.find(end, at + end.size())) {
        if (more != nullptr && RE2::PartialMatch(WithoutLastBlanks(text.substr(0, at)), *more))
          continue;
        rest_ = text.substr(at + end.size());
        says_more_ = says_more_ || !WithoutBlanksAround(rest_).empty();
        text.resize(at);
        co_return text;
      }
      if (text.size() > kMostBytesOfText) throw StoreError("too-large", "the response has no end");
    }
  }

  const TlsContext tls_;
  std::optional<StoreSocket> socket_;
  std::string chunk_ = std::string(size_t{16} << 10, '\0');
  std::string rest_;
  bool closed_ = false;
  bool says_more_ = false;  // after an end, so the rest of a response may come at any time
};

}  // namespace

std::unique_ptr<RequestChannel> MakeLineChannel(TlsContext tls) {
  return std::make_unique<LineChannel>(std::move(tls));
}

}  // namespace cleave
