// Reads histories from files. Bad lines are reported with file, line and reason, and never silently
// skipped.
#pragma once

#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/format.h"
#include "harness/history/history.h"

namespace cleave {

/// How a file in JSON or EDN writes values, if not in the usual way.
struct ValueSpelling {
  std::string field = {};     // a field that stands for "value" in the events that have it
  bool nil_is_value = false;  // EDN: a read of nil saw null, and does not just lack its result

  bool usual() const { return field.empty() && !nil_is_value; }
};

/// What the user said about a file. Most of it concerns one record for each operation.
struct RecordNames {
  /// A role, such as "call", and the name of the column or field that has it.
  std::vector<std::pair<std::string, std::string>> columns = {};
  /// The names of functions that the file writes otherwise, such as "0" for "get".
  std::map<std::string, std::string> functions = {};
  /// Whether the user gave the initial value, so that the reader need not guess it.
  bool has_initial = false;
  /// That value as JSON.
  std::string initial = {};
  /// What an error, a status or a result means: ok, fail, info, mismatch, absent, or value if it is
  /// no outcome.
  std::vector<std::pair<std::string, std::string>> outcomes = {};
  /// What a field means that a record lacks.
  enum class Omitted : uint8_t { kUnsaid, kZero, kOk, kUnknown } omitted = Omitted::kUnsaid;
  /// Whether it does not matter what updates return.
  bool trusts_invocations = false;
  /// Whether a user's model judges the history, which gets results as they were recorded.
  bool for_own_model = false;
  /// Whether that model takes a cas that failed as a refusal.
  bool model_takes_mismatch = false;
};

struct ReaderGuesses;

struct ReadOptions {
  HistoryFormat format = HistoryFormat::kDetect;
  /// Whether every value is a pair [key value], as jepsen.independent writes it. No reader can tell
  /// such a pair from a value that is a pair itself. Applies to JSON and EDN. Events that have a
  /// key already are not changed.
  bool independent = false;
  ValueSpelling spelling = {};
  RecordNames records = {};
  /// If set, it gets what the reader had to guess (see reading/guesses.h).
  ReaderGuesses* guesses = nullptr;
};

/// "file:line: reason". If several events are bad, there is a line for each of the first ten, and
/// then the number of the others.
class HistoryError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Whether a history in this format may be a folder of files.
bool MayBeFolder(HistoryFormat format);

/// Reads a whole history, plain or packed with gzip or zstd; "-" is standard input. Throws
/// HistoryError if the content is wrong, and std::system_error if the file cannot be read. A torn
/// last line (a crash) becomes a warning. O(bytes). Beside the history, it holds a few blocks of
/// the file, and its longest event.
History ReadHistory(const std::filesystem::path& file, const ReadOptions& options = {});
/// Reads a history from memory. `name` is the name of the file in messages. `text` need not be
/// padded.
History ReadHistoryText(std::string_view text, std::string_view name,
                        const ReadOptions& options = {});

}  // namespace cleave
