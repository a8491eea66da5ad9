// Translates a grpcurl command into the call that it would make.
#include <re2/re2.h>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/commands/init/draft.h"

namespace cleave {
namespace {

/// A number may stand without quotes, as {value}. In a call, its field decides its type anyway.
Json BodyOfGrpcurl(std::string text) {
  if (TryParseJson(text).is_discarded()) RE2::GlobalReplace(&text, R"(:\s*(\{\w+\}))", R"(:"\1")");
  Json body = TryParseJson(text);
  if (!body.is_object())
    throw UsageError(Format("grpcurl's -d must be an object of JSON, not {}", text));
  return body;
}

/// grpcurl looks for a .proto file in its folders of imports.
std::string PathOfProto(const std::string& name, const Json& imports, const Draft& draft) {
  for (const Json& root : imports) {
    const std::filesystem::path path = std::filesystem::path(root.get<std::string>()) / name;
    if (exists(draft.folder / path)) return path.lexically_normal();
  }
  return name;
}

}  // namespace

Json RequestOfGrpcurl(const std::vector<std::string>& words, Draft* draft) {
  Json request = {{"url", ""}}, shared;
  std::string scheme = "grpcs", service, method;
  for (size_t i = 1; i < words.size(); ++i) {
    std::string name, value;
    if (!RE2::FullMatch(words[i], "(?s)--?([^=]+)=?(.*)", &name, &value)) continue;
    if (name == "plaintext") scheme = "grpc";
    if (name == "insecure") shared["self_signed"] = true;
    if (RE2::FullMatch(name, "plaintext|insecure|emit-defaults|vv?")) continue;
    if (!RE2::FullMatch(name,
                        "d|H|rpc-header|proto|protoset|import-path|cacert|cert|key|max-time")) {
      throw UsageError(Format("Cleave cannot translate grpcurl's option -{}", name));
    }
    if (value.empty() && i + 1 < words.size()) value = words[++i];
    if (name == "d") request["body"] = BodyOfGrpcurl(value);
    if (name == "proto") shared["proto"].push_back(value);
    if (name == "protoset") shared["descriptor_set"].push_back(value);
    if (name == "import-path") shared["imports"].push_back(value);
    if (name == "cacert" || name == "cert" || name == "key") shared[name] = value;
    if (name != "H" && name != "rpc-header") continue;
    const size_t colon = value.find(':');
    request["metadata"][value.substr(0, colon)] = WithoutBlanksAround(value.substr(colon + 1));
  }
  if (!shared.contains("proto") && !shared.contains("descriptor_set")) {
    throw UsageError("Cleave needs the store's .proto file: give grpcurl the option -proto FILE");
  }
  if (!RE2::FullMatch(words.back(), R"(([\w.]+)[./](\w+))", &service, &method)) {
    throw UsageError("grpcurl's last word must be a method, such as kv.Store/Put");
  }
  if (shared.contains("proto") && shared.contains("imports")) {
    for (Json& file : shared["proto"]) file = PathOfProto(file, shared["imports"], *draft);
  }
  draft->json["grpc"] = shared;
  // The server and its certificate may know only the README's name.
  std::string host = "{ip}";
  RE2::PartialMatch(words[words.size() - 2], R"(^(localhost|127\.0\.0\.1):)", &host);
  request["url"] = scheme + "://" + host + ":{port}/" + service + "/" + method;
  return request;
}

}  // namespace cleave
