// Where a value is in the body of a response: a path such as $.items[*].id, with a few conversions.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"

namespace re2 {
class RE2;
}

namespace cleave {

struct ResponseValue {
  std::string path = "$";
  std::vector<Json> steps;  // a text names a member, a number an element, and null each of them
  std::shared_ptr<const re2::RE2> match;  // its group is the value
  std::string header;                     // in lower case: the value is there, and not in the body
  bool of_errors = false;                 // it is in a command's standard error
  bool base64 = false;
  bool all = false;               // the value is the list of all matches, which may be empty
  std::optional<Json> otherwise;  // for a body of JSON that lacks the value

  /// Nothing if the body lacks the value. `body` is a result of ParseBody.
  std::optional<Json> In(const Json& body) const;
  /// Whether the value is a part of the response, which other responses may lack.
  bool Picks() const { return !steps.empty() || (match != nullptr && !all); }
  /// "$.item.value", "the header etag"
  std::string Words() const;
};

/// `json` is the value of `key`: a path, or an object with "path". Throws UsageError.
ResponseValue ReadResponseValue(const JsonReader& in, const std::string& key, const Json& json);

/// The JSON of a body, or else its text. An empty body gives a discarded value.
Json ParseBody(const std::string& body);

/// Turns "12" into 12, because many stores keep only text, or quote their long numbers.
Json NumberIfDigits(Json value);

/// A text as it is, a discarded value as "", and anything else as JSON.
std::string PlainText(const Json& value);

}  // namespace cleave
