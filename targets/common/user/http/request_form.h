// An HTTP request as a target file describes it: see docs/reference/http.md.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "targets/common/tls.h"
#include "targets/common/user/http/response_value.h"

namespace cleave {

struct UserDescription;

/// The first word of a command that stands for a request.
inline constexpr const char* kMarkOfRequest = "(a request)";

/// A field of the response, and what it must be: a value, or another field.
struct FieldCondition {
  ResponseValue field;
  Json wanted;
  std::optional<ResponseValue> other;
};

/// An entry of "answers". It applies if all of its conditions hold.
struct AnswerRule {
  std::vector<std::pair<int, int>> statuses;  // ranges; none: any status
  std::string text;                           // a part of the body
  std::vector<FieldCondition> where;
  std::string means;  // "ok", "absent", or a code of errors.h
};

/// In its texts, {name:text} has become {name__text}, which is a name to placeholders.h.
struct RequestForm {
  std::string title;  // "GET http://{ip}:{port}/status", without any value, so without secrets
  std::string method, host, port, path;
  bool https = false;
  TlsFiles tls;
  std::map<std::string, std::string> headers;
  Json body;  // null: none; a text is sent as it is, and anything else as JSON
  std::vector<FieldCondition> expect;
  std::vector<AnswerRule> answers;
  /// By their keys: "value", "term", …, and "values.NAME" for the members of "values".
  std::map<std::string, ResponseValue> taken;
  std::vector<std::string> placeholders;  // that it uses, without conversions
  bool hides_values = false;              // its response has secrets
  std::vector<std::string> of_operation;  // those that a client fills: "key", "value", …
};

/// What a field of the target file allows beyond the keys of every request.
struct RequestUse {
  std::vector<std::string> takes = {};         // keys that name a value of the response
  std::vector<std::string> of_operation = {};  // see RequestForm
};

/// Whether a field has a request in place of a command: an object, or a URL.
bool IsRequestForm(const Json& json);

/// Reads the value of `key` into out->requests[field]. Returns the command that stands for it: a
/// mark, and the placeholders that it needs. "environment" must have been read.
std::vector<std::string> ReadRequest(const JsonReader& in, const std::string& key, const Json& json,
                                     const std::string& field, const RequestUse& use,
                                     UserDescription* out);

/// The same for a key of the file itself, which may also be a command, or absent.
std::vector<std::string> ReadCommandOrRequest(const JsonReader& in, const std::string& key,
                                              const RequestUse& use, UserDescription* out);

/// Whether ReadRequest has made this command.
bool IsRequest(const std::vector<std::string>& command);

/// The name and the conversion of a placeholder of a RequestForm; the second may be "".
std::pair<std::string, std::string> SplitConversion(const std::string& placeholder);

}  // namespace cleave
