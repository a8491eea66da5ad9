// The requests of the workload api, as a history has them and as a list that can be sent again.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// The history of the requests that ran beside another workload, in the run's directory.
inline constexpr char kBesideHistory[] = "beside.jsonl";
/// The kind of the requests that create a scope.
inline constexpr char kBeginKind[] = "begin";

struct ApiRequest {
  std::string scope, kind, text;
  int64_t at = 0;  // nanoseconds after the first request of the run, at the earliest
  int client = 0;  // one client sends its requests of a scope in their order
  int step = 0;    // step n comes before the n-th operation of the nemesis; 0: at any time
  std::vector<std::string> optional = {};  // its kind and features, for --skip-requests
  size_t number = 0;                       // in the list that is sent, from 1
};
using ApiRequests = std::vector<ApiRequest>;

/// Those that may have reached the store. Their `client` is one of the node that got them.
ApiRequests RequestsOfHistory(const History& history);
/// The scopes whose last request got no answer.
std::set<std::string> UnansweredScopes(const History& history);
/// The same request in the scope with this number, from 0 to 499.
ApiRequest MovedToScope(ApiRequest request, size_t scope);

/// The file of --requests. Reading throws UsageError.
std::string RequestFileText(const ApiRequests& requests);
ApiRequests ReadRequestFile(const std::filesystem::path& file);

/// Says which share of the kinds has succeeded. It is vacuous if none has, or if some
/// requests of a list were not sent. Otherwise it is valid.
CheckResult JudgeRequests(const History& history);

}  // namespace cleave
