// Generates runs for the tests, benchmarks and screenshots of reports: a register workload on five
// nodes with partitions, kills and pauses, and any verdict. Equal options give an equal run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"
#include "harness/record/test_record.h"

namespace cleave {

struct SampleOptions {
  size_t operations = 20'000;
  int concurrency = 10;
  std::string verdict = "valid";
  /// Text to put into everything that comes from outside: values, keys, nodes, errors, options,
  /// evidence and logs.
  std::string hostile = "";
  int log_lines = 500;  // of each node, a millisecond apart
};

struct SampleRun {
  History history;
  TestRecord test;
  Json schedule, results;
};

SampleRun MakeSampleRun(const SampleOptions& options);
/// Writes logs of five nodes to directory/nodes.
void WriteSampleLogs(const SampleOptions& options, const std::filesystem::path& directory);

}  // namespace cleave
