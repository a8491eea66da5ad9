// What a test of the target `directory` has tried, and what it has left out, in words.
#pragma once

#include "harness/history/verdict.h"
#include "harness/record/directory_record.h"

namespace cleave {

/// Whole sentences, with the time that the rest would take.
std::string CoverageOfDirectory(const DirectoryRecord& record, const TestOptions& options);
std::vector<std::string> UntriedOfDirectory(const DirectoryRecord& record,
                                            const TestOptions& options);
/// What a pass says nothing about.
std::vector<Unchecked> UncheckedOfDirectory(const DirectoryRecord& record);

}  // namespace cleave
