// Reads and quotes what a server printed before it ended.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/colours.h"

namespace cleave {

/// Bytes. A crash may print the stacks of all threads below its cause.
inline constexpr uint64_t kLongestDump = 2 << 20;

/// Bytes of each line: of a quote for people, and of one in which a program looks for an error.
inline constexpr size_t kQuotedColumns = 300, kWholeLines = 64 << 10;

/// The last line that is no part of a stack; behind the lines if there is none.
size_t PlaceAboveStacks(const std::vector<std::string>& lines);

/// 0 if the file is missing.
uint64_t SizeOfLog(const std::filesystem::path& log);

/// The lines of the log's last `bytes`, but none before the offset `begin`.
std::vector<std::string> LastWords(const std::filesystem::path& log, uint64_t begin,
                                   uint64_t bytes = 64 << 10);

/// Thirty lines from this offset on, without secrets and colours.
std::string QuoteLogFrom(const std::filesystem::path& log, uint64_t from,
                         size_t columns = kQuotedColumns);

/// The same of the log's end. If the cause of a crash stands before a long stack or dump, the quote
/// begins with that cause.
std::string QuoteLastWords(const std::filesystem::path& log, uint64_t begin,
                           size_t columns = kQuotedColumns);

/// The lines from the cause of a crash on, or from the traceback with which the log ends. None if
/// the log has neither behind the offset `begin`.
std::vector<std::string> ReportOfCrash(const std::filesystem::path& log, uint64_t begin);

}  // namespace cleave
