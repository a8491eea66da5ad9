// Sends the requests of a target file over HTTP/1.1.
#include <re2/re2.h>

#include "harness/base/format.h"
#include "targets/common/http_client.h"
#include "targets/described/requests/channel.h"

namespace cleave {
namespace {

/// RFC 9110, section 15.
Response::Sense SenseOfHttpStatus(int status) {
  switch (status) {
    case 401:
    case 407: return Response::kBadLogin;
    case 403: return Response::kForbidden;
    case 404:
    case 410: return Response::kNotFound;
    case 408:
    case 421:
    case 425:
    case 429: return Response::kOtherError;
    case 501: return Response::kNotOffered;
    case 503: return Response::kUnavailable;
    default: break;
  }
  if (status / 100 == 2) return Response::kSuccess;
  return status / 100 == 4 ? Response::kBadRequest : Response::kOtherError;
}

std::string HttpBodyOf(const RequestForm& form, const RequestFiller& filler) {
  if (form.body.is_null()) return "";
  if (!form.body.is_string()) return DumpJson(filler.Typed(form.body));
  const auto header = form.headers.find("content-type");
  const std::string type = header == form.headers.end() ? "" : header->second;
  RequestFiller::Escape escape = RequestFiller::kAsItIs;
  if (type.contains("json")) escape = RequestFiller::kForJson;
  // curl calls every body a form, and a server may ignore that.
  const auto& text = form.body.get_ref<const std::string&>();
  static const RE2 kJson(R"(^\s*(\[|\{\s*"))");
  if (type.contains("urlencoded")) {
    if (text.contains('=')) escape = RequestFiller::kForUrl;
    if (RE2::PartialMatch(text, kJson)) escape = RequestFiller::kForJson;
  }
  return filler.Text(text, escape);
}

class HttpChannel : public RequestChannel {
 public:
  HttpChannel(const Route& route, TlsContext tls)
      : http_(route.host, route.port, std::nullopt, std::move(tls)) {
    http_.KeepHeadersOfReplies();
  }

  asio::awaitable<Response> Exchange(const RequestForm& form, const Route& route,
                                     const RequestFiller& filler) override {
    const auto escape = form.bare ? RequestFiller::kAsItIs : RequestFiller::kForUrl;
    const std::string path = route.base + filler.Text(form.path, escape);
    const std::string body = HttpBodyOf(form, filler);
    std::map<std::string, std::string> headers = HeadersWithLogin(form, route, filler);
    if (form.body.is_string()) headers.emplace("content-type", "text/plain");
    if (!form.server_name.empty())
      headers.emplace("host", HostAndPort(form.server_name, route.port));
    http_.SetHeaders(std::move(headers));

    HttpReply reply = co_await http_.Request(form.method, path, body);
    Response response;
    response.sense = SenseOfHttpStatus(reply.status);
    response.status_in_file = response.status = reply.status;
    response.status_words = Format("status {}", reply.status);
    response.body = std::move(reply.body);
    response.headers = std::move(reply.headers);
    co_return response;
  }

 private:
  HttpClient http_;
};

}  // namespace

std::unique_ptr<RequestChannel> MakeHttpChannel(const Route& route, TlsContext tls) {
  return std::make_unique<HttpChannel>(route, std::move(tls));
}

}  // namespace cleave
