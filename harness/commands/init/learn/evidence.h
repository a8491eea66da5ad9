// Sorts the responses of an experiment by what is known of their keys, and never by their words.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "targets/described/requests/meaning.h"

namespace cleave {

struct ObservedCall {
  std::string node, key;
  std::string written;  // the value of a write; "": it is a read
  RequestAnswer answer;
  bool calm = true;  // the store had settled, and no fault was active
  enum Side : uint8_t { kNoPartition, kCutOff, kWithTheRest };
  Side side = kNoPartition;  // of its node
};

/// Whether the response has the status of a success, and this number anywhere in it.
bool ShowsNumber(const Response& response, const std::string& number);

/// The name of a command's standard error among the paths of a response.
inline constexpr char kErrorsField[] = "stderr";

struct SeenResponse {
  const ObservedCall* call;
  std::string value;                   // that it has written or shown; "": none
  std::map<std::string, Json> fields;  // by path; a text is the field "$"

  const Response& response() const { return call->answer.response; }
  /// Null if it lacks the field.
  const Json& Field(const std::string& path) const;
  /// The field as a text, with a mark for the key and the value: see text_pattern.h.
  std::string Marked(const std::string& path) const;
};
using SeenResponses = std::vector<SeenResponse>;

/// The call must outlive the result.
SeenResponse SeenIn(const ObservedCall& call, std::string value);

struct ResponseEvidence {
  SeenResponses values;      // reads that showed a value of their key, also an old one
  SeenResponses absences;    // calm reads of a new key, on a node that then showed its first value
  SeenResponses misses;      // reads of a written key without a value: refused, or stale
  SeenResponses refusals;    // those misses that a partition has caused, and a lag cannot explain
  SeenResponses stored;      // calm writes that showed
  SeenResponses arrived;     // other writes that showed, which they may also do after an error
  SeenResponses never_seen;  // writes that were refused, or lost
};

/// The calls are in the order of their responses, and must outlive the result.
ResponseEvidence EvidenceOfCalls(const std::vector<ObservedCall>& calls);

}  // namespace cleave
