// A request as a target file describes it: see docs/reference/requests.md.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "targets/common/tls.h"
#include "targets/described/requests/response_value.h"

namespace cleave {

/// How a request travels. Each has a RequestChannel.
enum class Transport : uint8_t { kHttp, kGrpc, kLines, kCommand };

class GrpcMethod;

/// A field of the response, and what it must be: a value, another field, or a text with a pattern.
struct FieldCondition {
  ResponseValue field;
  Json wanted;
  std::optional<ResponseValue> other;
  std::shared_ptr<const re2::RE2> match;
};

/// `cleave init` leaves this in "means" if it cannot tell. No run takes such a file.
inline constexpr char kMeaningToFillIn[] = "?";

/// Each client of a table has these placeholders, unless the file gives them another meaning.
inline constexpr const char *kClientNumber = "client_number", *kRequestNumber = "request_number";

/// An entry of "answers". It applies if all of its conditions hold.
struct AnswerRule {
  std::vector<std::pair<int, int>> statuses;  // ranges of Response::status; none: any
  std::string text;                           // a part of the response
  std::shared_ptr<const re2::RE2> match;
  std::vector<FieldCondition> where;
  std::string means;     // "ok", "absent", or a code of errors.h
  bool shared = false;   // by all requests of a transport
  bool guessed = false;  // by `cleave init`, and the user has not confirmed it
};

/// Where the messages of a text protocol end.
struct LineFraming {
  std::string newline = "\n";            // follows each line of a request
  std::string end = "\n";                // of a response; "": the server closes the connection
  std::shared_ptr<const re2::RE2> more;  // a response that matches goes on to the next `end`
  std::string greeting;    // the end of what the server says first; "": it says nothing
  bool closes = false;     // each request needs a connection of its own
  bool may_close = false;  // the end of the connection may stand for `end`
};

/// In its texts, {name:text} has become {name__text}, which is a name to placeholders.h.
struct RequestForm {
  std::string field;  // its place in the file: "client.register.cas[1]"
  std::string title;  // "GET http://{ip}:{port}/status", without any value, so without secrets
  Transport transport = Transport::kHttp;

  std::string host, port;   // the port is "" if the URL has none
  std::string server_name;  // for the header Host and the certificate; "": the host
  bool encrypted = false;
  TlsFiles tls;
  std::string login;  // "user:password"
  std::string method, path;
  std::map<std::string, std::string> headers;
  Json body;  // null: none; a text is sent as it is, and anything else as JSON
  std::vector<std::string> command;
  bool by_bash = false;     // its last word is a line: see bash_line.h
  std::vector<Json> lines;  // for the server, or for the command's input
  LineFraming framing;
  std::shared_ptr<const GrpcMethod> grpc;
  bool lists_messages = false;  // of a stream, which are otherwise merged

  std::vector<FieldCondition> expect;
  std::shared_ptr<const re2::RE2> expect_text;
  bool guessed = false;  // like AnswerRule::guessed, for "expect"
  std::vector<AnswerRule> answers;
  std::map<std::string, ResponseValue> taken;   // by their keys: "value", "term", …
  std::map<std::string, ResponseValue> values;  // the members of "values"

  // Placeholders, without conversions.
  std::set<std::string> sent;        // by the request itself, and not by a header that all share
  std::set<std::string> needed;      // all that it has
  std::set<std::string> given;       // by an operation or an earlier response, and not by the node
  std::set<std::string> from_setup;  // a header is left out as long as one of these is empty

  bool replaces = true;       // false: this write refuses a key that exists
  bool retries = false;       // its operation is repeated while the outcome is unknown
  bool bare = false;          // a probe that is only a URL: see BareUrlRequest
  bool hides_values = false;  // its response has secrets

  bool OnlyConnects() const { return transport == Transport::kLines && lines.empty(); }
};

/// The name and the conversion of a placeholder of a RequestForm; the second may be "".
std::pair<std::string, std::string> SplitConversion(const std::string& placeholder);

/// `in` has the request, and `file` the whole target file. `takes` are the keys that name a value
/// of the response, and `given` is RequestForm::given. `folder` is the file's. Throws UsageError.
RequestForm ReadRequestForm(const JsonReader& in, const JsonReader& file,
                            const std::vector<std::string>& takes, std::set<std::string> given,
                            const std::filesystem::path& folder = {});

/// For "http://{ip}:PORT/PATH". It has the shared headers, and any 2xx is ok, also a web page. Its
/// placeholders are not escaped, and its connection is not kept. Nothing for another URL.
std::optional<RequestForm> BareUrlRequest(const std::string& url, const JsonReader& file);

}  // namespace cleave
