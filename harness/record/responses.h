// How a run has understood the responses to the requests of its target file.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// {"version": 1, "kinds": [a ResponseKind, …]}
inline constexpr char kResponsesFile[] = "responses.json";
/// A line "TIME PROCESS KIND" for each response to an operation: the time of the invocation, and a
/// place in "kinds".
inline constexpr char kResponsesOfOperations[] = "responses.txt";

/// What Cleave has made of a response.
struct Understanding {
  enum Grade : uint8_t {
    kOk,
    kAbsent,
    kExplained,    // an error or a refusal that the file foresees
    kUnexplained,  // any other one
    kMisfit,       // it may tell something that a check needs, but the file does not fit it
    kNoResponse,
  };

  Grade grade = kOk;
  std::string words;      // "acknowledged"
  std::string mend = {};  // what to change in the file; may be empty
  /// A read's value is judged, but may belong to a refusal. A write may have been acknowledged.
  bool doubtful = false;
};

/// Responses to one request that differ only in numbers and ids, and were understood alike.
struct ResponseKind {
  std::string field, request;  // "client.register.read", and its URL or command
  bool of_client = false, of_read = false, by_command = false;
  std::string status, example;  // without secrets
  Understanding understood;
  uint64_t count = 0;
  std::set<std::string> nodes;

  /// "status 200: {"found": false}"
  std::string Quote() const;
};

/// Whether any response to the request at `field` was understood in this way.
bool FieldHasGrade(const std::vector<ResponseKind>& kinds, const std::string& field,
                   Understanding::Grade grade);
/// The clients' requests come first, and each request begins with its successes.
void SortForDisplay(std::vector<ResponseKind>* kinds);

Json ToJson(const std::vector<ResponseKind>& kinds);
std::vector<ResponseKind> ResponseKindsOf(const Json& list);

/// The sentences in an anomaly's detail on the responses that its operations got.
std::vector<std::string> ResponsesIn(const Json& detail);

}  // namespace cleave
