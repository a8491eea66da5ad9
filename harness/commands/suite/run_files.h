// Reads the directory of a finished run, and makes it smaller.
#pragma once

#include <filesystem>
#include <string>

#include "harness/commands/suite/results/night.h"
#include "harness/record/results.h"

namespace cleave {

/// The error of a run that a signal has ended early.
inline constexpr char kInterruptedRun[] = "interrupted";

/// What results.json and test.json say. There is no verdict if they are missing or damaged. An
/// invalid run has at least one anomaly.
RunAttempt ReadAttempt(const std::filesystem::path& run);
/// The part of it that results.json has. `judgement` is what was read from `results`.
RunAttempt AttemptOfResults(const Judgement& judgement, const Json& results);

/// Removes captured packets, and cuts the nodes' long logs down to their ends.
void TrimNodeFiles(const std::filesystem::path& run);

/// Leaves options, faults and verdict. A search makes thousands of runs that show nothing.
void KeepOnlyRecords(const std::filesystem::path& run);

/// Replaces history.jsonl by history.jsonl.gz, also in the report's link. One of them is whole at
/// every moment. If the disk is full, the history stays as it is.
void CompressHistory(const std::filesystem::path& run);

/// The last bytes of a file; "" if it cannot be read.
std::string ReadFileEnd(const std::filesystem::path& file, uint64_t most = UINT64_MAX);

}  // namespace cleave
