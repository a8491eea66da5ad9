// Makes the unary calls of gRPC over HTTP/2. nghttp2 only turns bytes into frames and back, and
// StoreSocket moves them. Unlike gRPC's own clients, it never repeats a call.
#include <nghttp2/nghttp2.h>
#include <re2/re2.h>

#include <optional>

#include "harness/base/format.h"
#include "targets/common/http_client.h"
#include "targets/common/store_socket.h"
#include "targets/described/requests/channel.h"
#include "targets/described/requests/grpc/grpc_method.h"

namespace cleave {
namespace {

/// One connection of HTTP/2, with at most one call at a time.
class Http2Session {
 public:
  struct Call {
    std::string unsent, data;
    std::map<std::string, std::string> headers;  // with the trailers
    std::optional<uint32_t> ending;              // the stream's error code, once it is closed
  };

  Http2Session() {
    nghttp2_session_callbacks* callbacks = nullptr;
    if (nghttp2_session_callbacks_new(&callbacks) != 0) throw std::bad_alloc();
    nghttp2_session_callbacks_set_on_header_callback(callbacks, OnHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, OnData);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, OnClose);
    const int error = nghttp2_session_client_new(&session_, callbacks, &call_);
    nghttp2_session_callbacks_del(callbacks);
    if (error != 0) throw std::bad_alloc();
    const nghttp2_settings_entry no_push = {NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &no_push, 1);
  }
  ~Http2Session() { nghttp2_session_del(session_); }
  Http2Session(const Http2Session&) = delete;
  Http2Session& operator=(const Http2Session&) = delete;

  Call& call() { return call_; }
  /// False after GOAWAY.
  bool TakesCalls() const { return nghttp2_session_check_request_allowed(session_) != 0; }
  bool IsOver() const { return nghttp2_session_want_read(session_) == 0; }

  void Begin(std::vector<std::pair<std::string, std::string>> headers, std::string data) {
    call_ = {std::move(data), "", {}, std::nullopt};
    std::vector<nghttp2_nv> pairs;
    pairs.reserve(headers.size());
    for (auto& [name, value] : headers) {
      pairs.push_back({reinterpret_cast<uint8_t*>(name.data()),
                       reinterpret_cast<uint8_t*>(value.data()), name.size(), value.size(),
                       NGHTTP2_NV_FLAG_NONE});
    }
    const nghttp2_data_provider body = {{}, OnRoom};
    Require(nghttp2_submit_request(session_, nullptr, pairs.data(), pairs.size(), &body, nullptr));
  }

  std::string Outgoing() {
    std::string bytes;
    const uint8_t* part = nullptr;
    while (const size_t size = Require(nghttp2_session_mem_send(session_, &part))) {
      bytes.append(reinterpret_cast<const char*>(part), size);
    }
    return bytes;
  }

  void Incoming(std::string_view bytes) {
    Require(nghttp2_session_mem_recv(session_, reinterpret_cast<const uint8_t*>(bytes.data()),
                                     bytes.size()));
    if (call_.data.size() > kMostBytesOfText)
      throw StoreError("too-large", "the response has no end");
  }

 private:
  static size_t Require(ssize_t result) {
    if (result >= 0) return static_cast<size_t>(result);
    throw StoreError("nonsense", Format("HTTP/2: {}", nghttp2_strerror(static_cast<int>(result))));
  }

  static int OnHeader(nghttp2_session*, const nghttp2_frame*, const uint8_t* name, size_t name_size,
                      const uint8_t* value, size_t value_size, uint8_t, void* call) {
    constexpr size_t kMostHeaders = 200;
    auto& headers = static_cast<Call*>(call)->headers;
    headers[std::string(name, name + name_size)].assign(value, value + value_size);
    return headers.size() > kMostHeaders ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }

  static int OnData(nghttp2_session*, uint8_t, int32_t, const uint8_t* data, size_t size,
                    void* call) {
    static_cast<Call*>(call)->data.append(reinterpret_cast<const char*>(data), size);
    return 0;
  }

  static int OnClose(nghttp2_session*, int32_t, uint32_t error, void* call) {
    static_cast<Call*>(call)->ending = error;
    return 0;
  }

  static ssize_t OnRoom(nghttp2_session*, int32_t, uint8_t* into, size_t room, uint32_t* flags,
                        nghttp2_data_source*, void* call) {
    std::string& unsent = static_cast<Call*>(call)->unsent;
    const size_t size = unsent.copy(reinterpret_cast<char*>(into), room);
    if (unsent.erase(0, size).empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  nghttp2_session* session_ = nullptr;
  Call call_;
};

Response ResponseOfCall(const RequestForm& form, Http2Session::Call call) {
  static const std::map<std::string, Response::Sense> kSenses = {
      {"OK", Response::kSuccess},
      {"NOT_FOUND", Response::kNotFound},
      {"UNAUTHENTICATED", Response::kBadLogin},
      {"PERMISSION_DENIED", Response::kForbidden},
      {"INVALID_ARGUMENT", Response::kBadRequest},
      {"ALREADY_EXISTS", Response::kBadRequest},
      {"UNAVAILABLE", Response::kUnavailable},
      {"UNIMPLEMENTED", Response::kNotOffered}};
  static const RE2 kStatus("([0-9]|1[0-6])");
  if (const uint32_t error = call.ending.value_or(NGHTTP2_NO_ERROR); error != NGHTTP2_NO_ERROR) {
    throw StoreError("connection-closed",
                     Format("the call ended with {}", nghttp2_http2_strerror(error)));
  }
  Response response;
  if (!RE2::FullMatch(call.headers["grpc-status"], kStatus, &response.status)) {
    throw StoreError("nonsense",
                     Format("the response has no status of gRPC, and the HTTP status {}",
                            call.headers[":status"]));
  }
  const std::string& name = GrpcStatusNames().at(response.status);
  response.sense = kSenses.contains(name) ? kSenses.at(name) : Response::kOtherError;
  response.status_in_file = name;
  response.status_words = Format("status {}", name);
  response.body = response.status == 0 ? form.grpc->Decode(call.data, form.lists_messages)
                                       : PercentDecoded(call.headers["grpc-message"]);
  response.headers = std::move(call.headers);
  return response;
}

class GrpcChannel : public RequestChannel {
 public:
  explicit GrpcChannel(TlsContext tls) : tls_(std::move(tls)) {}

  asio::awaitable<Response> Exchange(const RequestForm& form, const Route& route,
                                     const RequestFiller& filler) override {
    auto headers = HeadersOf(form, route, filler);
    std::string data = form.grpc->Encode(form, filler);
    co_await Connect(route);
    Http2Session& session = *session_;
    session.Begin(std::move(headers), std::move(data));
    co_await socket_->Write(session.Outgoing());
    try {
      while (!session.call().ending) co_await Advance();
    } catch (StoreError& error) {
      error.definite = false;  // A later write may fail before its own first byte.
      if (!session.call().ending) throw;
    }
    co_return ResponseOfCall(form, std::move(session.call()));
  }

 private:
  static std::vector<std::pair<std::string, std::string>> HeadersOf(const RequestForm& form,
                                                                    const Route& route,
                                                                    const RequestFiller& filler) {
    constexpr int64_t kLongestTimeout = 99'999'999;  // It has at most eight digits.
    std::vector<std::pair<std::string, std::string>> headers = {
        {":method", "POST"},
        {":scheme", route.encrypted ? "https" : "http"},
        {":path", route.base + form.path},
        {":authority",
         HostAndPort(form.server_name.empty() ? route.host : form.server_name, route.port)}};
    std::map<std::string, std::string> metadata = HeadersWithLogin(form, route, filler);
    metadata.insert({{"te", "trailers"},
                     {"grpc-accept-encoding", "identity,gzip,deflate"},
                     {"content-type", "application/grpc"}});
    const int64_t timeout = std::min<int64_t>(route.timeout.count(), kLongestTimeout);
    if (timeout > 0) metadata.emplace("grpc-timeout", Format("{}m", timeout));
    headers.append_range(metadata);
    return headers;
  }

  /// A server may have sent a PING or a GOAWAY since the last call.
  asio::awaitable<void> Connect(const Route& route) {
    try {
      while (session_ && !socket_->Idle()) co_await Advance();
      if (session_ && session_->TakesCalls()) co_return;
    } catch (const StoreError&) {
      session_.reset();
    }
    const auto executor = co_await asio::this_coro::executor;
    socket_ = std::make_unique<StoreSocket>(executor);
    co_await socket_->Connect(route.host, route.port, tls_, kConnectTimeout);
    session_ = std::make_unique<Http2Session>();
  }

  asio::awaitable<void> Advance() {
    if (session_->IsOver()) throw StoreError("nonsense", "the server does not keep to HTTP/2");
    const size_t size = co_await socket_->Read(chunk_);
    if (size == 0) throw StoreError("connection-closed", "waiting for the reply: End of file");
    session_->Incoming(std::string_view(chunk_).substr(0, size));
    std::string reply = session_->Outgoing();
    if (!reply.empty()) co_await socket_->Write(std::move(reply));
  }

  const TlsContext tls_;
  std::unique_ptr<StoreSocket> socket_;
  std::unique_ptr<Http2Session> session_;
  std::string chunk_ = std::string(size_t{16} << 10, '\0');
};

}  // namespace

std::unique_ptr<RequestChannel> MakeGrpcChannel(TlsContext tls) {
  return std::make_unique<GrpcChannel>(std::move(tls));
}

}  // namespace cleave
