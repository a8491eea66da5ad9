// Collects the errors and warnings of one file, and builds its history.
#include "harness/history/reading/event_collector.h"

#include <algorithm>
#include <charconv>

#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

constexpr size_t kErrorsListed = 10;

}  // namespace

void EventCollector::Note(size_t line, std::string reason) {
  std::string text = name_ + ":" + std::to_string(line) + ": " + std::move(reason);
  if (text == last_error_) return;  // of several values on one line
  ++error_count_;
  if (errors_.size() < kErrorsListed) errors_.push_back(text);
  last_error_ = std::move(text);
}

void EventCollector::SupplyInvocation(const RawEvent& event, size_t line) {
  if (event.process == kNemesis) return;
  if (event.type == EventType::kInvoke) {
    has_invocations_ = true;
    if (first_alone_ != 0) Note(first_alone_, alone_error_);
    return;
  }
  if (event.has_function && event.function != kTxn) return;
  if (!LooksLikeTransaction(values(), event.value)) return;
  if (first_alone_ == 0) {
    first_alone_ = line;
    alone_error_ = builder_.Add(event).value_or("");
    builder_.SetNoInvocations();
    Warn(line, "the file has no invocations, so each transaction counts as two events");
  }
  RawEvent invocation = event;
  invocation.type = EventType::kInvoke;
  invocation.function = kTxn;
  builder_.Add(invocation);
  ++events_;
}

void EventCollector::TakeUnmatched(const RawEvent& event, size_t line, std::string problem) {
  const bool auxiliary =
      event.type == EventType::kInfo
          ? event.has_function && event.function >= kWellKnownFunctions
          : event.type != EventType::kInvoke && uninvoked_.contains(event.function);
  if (!auxiliary) return Note(line, std::move(problem));
  uninvoked_.try_emplace(event.function, line, std::move(problem));
  uninvoked_events_.push_back(events_ - 1);
  RawEvent placeholder = event;
  placeholder.process = kNemesis;
  builder_.Add(placeholder);
}

void EventCollector::LeaveOutUninvoked(History* history) {
  HistoryEditor edit(history);
  edit.ForgetFaultEvents(uninvoked_events_);
  for (const auto& [function, first] : uninvoked_) {
    const auto is_invoked = [f = function](const Operation& op) { return op.function == f; };
    if (history->operations().empty() || std::ranges::any_of(history->operations(), is_invoked)) {
      Note(first.first, first.second);
    }
    const std::string& name = history->FunctionName(function);
    guesses_.uninvoked.push_back(name);
    edit.Warn(name_ + ":" + std::to_string(first.first) + ": no process invokes " + Excerpt(name) +
              ", so its events were left out");
  }
}

void EventCollector::KeepLeftOut(const RawEvent& event) {
  if (event.process != kNemesis) left_out_.Keep(events_);
  left_out_.BeginEvent();
}

void EventCollector::NoteGap(int64_t index, size_t line) {
  if (first_alone_ != 0 || ++index_gaps_ > 1) return;
  first_gap_ = name_ + ":" + std::to_string(line) + ": index " + std::to_string(index) +
               " follows " + std::to_string(last_index_) +
               ": events are missing from the file, or out of order";
}

void EventCollector::Fail(size_t line, std::string reason) {
  Note(line, std::move(reason));
  lost_event_ = true;
}

void EventCollector::Abort(size_t line, std::string reason) {
  // The reason that ended reading is always listed.
  if (errors_.size() == kErrorsListed) errors_.pop_back();
  last_error_.clear();
  Note(line, std::move(reason));
  Finish();
  throw HistoryError(name_ + ": reading ended");  // not reached: Finish throws what was noted
}

void EventCollector::Warn(size_t line, const std::string& text) {
  builder_.Warn(name_ + ":" + std::to_string(line) + ": " + text);
}

void EventCollector::WarnTorn(size_t line) {
  Warn(line, "the last line is torn, as after a crash; it was left out");
}

int32_t EventCollector::ProcessByName(std::string_view name) {
  if (name.starts_with(':')) name.remove_prefix(1);
  if (name == "nemesis") return kNemesis;
  int32_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  if (error == std::errc() && end == name.data() + name.size() && number >= 0) return number;
  const auto fresh = kNemesis - 1 - static_cast<int32_t>(process_names_.size());
  const auto [named, added] = process_names_.emplace(name, fresh);
  if (added && name != "nil") builder_.NameProcess(fresh, name);
  return named->second;
}

History EventCollector::Finish() {
  History history = builder_.Finish();
  if (!uninvoked_.empty()) LeaveOutUninvoked(&history);
  if (error_count_ != 0) {
    std::string text = other_refusal_;
    for (const std::string& error : errors_) text += (text.empty() ? "" : "\n") + error;
    if (error_count_ > errors_.size()) {
      text += "\nand " + std::to_string(error_count_ - errors_.size()) + " more";
    }
    throw HistoryError(text);
  }
  if (index_gaps_ != 0) {
    if (index_gaps_ > 1) {
      first_gap_ += " (and at " + std::to_string(index_gaps_ - 1) + " more places)";
    }
    HistoryEditor(&history).Warn(first_gap_);
  }
  if (history.event_count() == 0) {
    std::string text = name_ + ": the history has no events: nothing was recorded";
    for (const std::string& warning : history.warnings()) text += "\n" + warning;
    throw HistoryError(text);
  }
  return history;
}

}  // namespace cleave
