// A verdict rests on how the target file reads the store's responses. So a run is no pass if the
// file does not fit them, and every other verdict quotes the responses that it rests on.
#pragma once

#include <istream>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/responses.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

/// By process and time of invocation: the kinds of the responses to an operation.
using KindsOfOperations = std::map<std::pair<std::string, int64_t>, std::vector<size_t>>;

/// Fills in the operations that `wanted` has, from the lines of kResponsesOfOperations.
void ReadKindsOfOperations(std::istream& lines, KindsOfOperations* wanted);

/// `in_trouble`: another check has found that too little has succeeded.
CheckResult JudgeResponseKinds(const std::vector<ResponseKind>& kinds, bool in_trouble);

/// No result if the clients have sent no request of a target file, and all probes have fitted.
std::optional<CheckResult> JudgeResponses(const RunFacts& facts);

/// Gives each anomaly "responses" in its detail: a sentence for each kind that its operations got.
/// A failed recovery becomes unknown if the file does not fit the reads of those nodes.
void QuoteResponses(const RunFacts& facts, const CheckResult& own, Judgement* earlier);

}  // namespace cleave
