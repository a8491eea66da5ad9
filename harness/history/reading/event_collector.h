// Collects what a reader finds in a file: events, from which it builds the history, and errors and
// warnings about the file.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/reader.h"
#include "harness/history/reading/guesses.h"
#include "harness/history/reading/left_out_fields.h"

namespace cleave {

/// Takes events in order from any reader. Keeps the first ten errors and counts the rest. After a
/// line that cannot be read, it no longer reports events that do not match, because they would only
/// be consequences of the missing event.
class EventCollector {
 public:
  /// `name` is the name of the file in messages.
  explicit EventCollector(std::string_view name, bool independent = false,
                          ValueSpelling spelling = {})
      : name_(name), independent_(independent), spelling_(std::move(spelling)) {}

  /// Whether every value is a pair [key value] of an operation on an independent key.
  bool independent() const { return independent_; }
  const ValueSpelling& spelling() const { return spelling_; }
  /// For a history of several files: the name in the next messages.
  void Rename(std::string name) { name_ = std::move(name); }
  ReaderGuesses& guesses() { return guesses_; }
  LeftOutFields& left_out() { return left_out_; }
  /// Gives the functions of the file the names that the user has chosen.
  void RenameFunctions(const std::map<std::string, std::string>& names) {
    function_names_ = {names.begin(), names.end()};
  }
  std::string_view NameOfFunction(std::string_view in_file) const {
    const auto given = function_names_.find(in_file);
    return given == function_names_.end() ? in_file : given->second;
  }
  /// Nothing if the history does not have that function yet.
  std::optional<FunctionId> FindFunction(std::string_view in_file) const {
    return builder_.FindFunction(NameOfFunction(in_file));
  }
  HistoryBuilder& builder() { return builder_; }
  ValueTable& values() { return builder_.values(); }

  /// A file of transactions may have no invocations at all, like the examples of Elle.
  void Add(const RawEvent& event, size_t line) {
    if (lost_event_) return;
    has_deletes_ |= event.function == kDelete;
    if (!has_invocations_) SupplyInvocation(event, line);
    if (left_out_.pending()) KeepLeftOut(event);
    ++events_;
    if (auto problem = builder_.Add(event)) TakeUnmatched(event, line, std::move(*problem));
  }
  /// The "index" that an event carries. A gap in the numbers becomes a warning.
  void NoteIndex(int64_t index, size_t line) {
    if (has_index_ && (last_index_ == INT64_MAX || index != last_index_ + 1)) NoteGap(index, line);
    has_index_ = true;
    last_index_ = index;
  }
  /// Reports an event that cannot be read.
  void Fail(size_t line, std::string reason);
  /// Ends reading: throws a HistoryError with this error and the earlier ones.
  [[noreturn]] void Abort(size_t line, std::string reason);
  /// Why another reader could not read the file. It is reported only if this reading fails too.
  void NoteOtherRefusal(size_t line, const std::string& reason) {
    other_refusal_ = name_ + ":" + std::to_string(line) + ": " + reason;
  }
  void Warn(size_t line, const std::string& text);
  /// Warns that the last line is torn, as after a crash. It can be left out, because its event was
  /// never acknowledged to anyone.
  void WarnTorn(size_t line);
  bool failed() const { return error_count_ != 0; }
  bool has_deletes() const { return has_deletes_; }

  /// Returns the number of the process with this name: 3 for "3", kNemesis for "nemesis". Any other
  /// name gets a number of its own below kNemesis. A leading colon is ignored.
  int32_t ProcessByName(std::string_view name);

  /// Returns the history. Throws a HistoryError with all errors if there were any.
  History Finish();

 private:
  void Note(size_t line, std::string reason);
  /// Jepsen records a generator's `info` for a client without any invocation, and ignores it.
  void TakeUnmatched(const RawEvent& event, size_t line, std::string problem);
  void LeaveOutUninvoked(History* history);
  void KeepLeftOut(const RawEvent& event);
  void NoteGap(int64_t index, size_t line);
  void SupplyInvocation(const RawEvent& event, size_t line);

  std::string name_;
  bool independent_;
  ValueSpelling spelling_;
  std::map<std::string, std::string, std::less<>> function_names_;
  HistoryBuilder builder_;
  ReaderGuesses guesses_;
  LeftOutFields left_out_;
  Position events_ = 0;
  /// The first line of each function without invocations, and its error if it has some after all.
  std::map<FunctionId, std::pair<size_t, std::string>> uninvoked_;
  std::vector<Position> uninvoked_events_;  // they keep their numbers as events of the nemesis
  std::vector<std::string> errors_;
  std::string last_error_, other_refusal_;
  std::unordered_map<std::string, int32_t> process_names_;
  size_t error_count_ = 0;
  bool lost_event_ = false;
  bool has_deletes_ = false;
  bool has_invocations_ = false;
  size_t first_alone_ = 0;   // the line of the first completion without an invocation; 0: none
  std::string alone_error_;  // what is wrong with it if the file has invocations after all
  bool has_index_ = false;
  int64_t last_index_ = 0;
  size_t index_gaps_ = 0;
  std::string first_gap_;
};

}  // namespace cleave
