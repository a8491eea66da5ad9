// Judges a history by the check function or the model of a user's workload.
#pragma once

#include "checkers/checker.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// In the `data` of a result whose reason is a mistake in the user's code. It is no verdict.
inline constexpr char kWorkloadMistake[] = "workload-mistake";

/// Unknown if the file may not be executed, and after a mistake in it.
CheckResult RunOwnCheck(const WorkloadFile& file, const History& history,
                        const CheckOptions& options);

/// The part of it for models. Throws WorkloadError.
CheckResult RunOwnModel(const WorkloadFile& file, const History& history,
                        const CheckOptions& options);

/// "timeout" of the error ["timeout", "no answer"]; "" if the operation has none.
std::string ErrorWordOf(const History& history, uint32_t operation);
/// What checks and models get of every operation, as JSON text without the closing brace.
std::string OperationFields(const History& history, uint32_t operation);

}  // namespace cleave
