// See append_window.h.
#include "checkers/transactions/lists/append_window.h"

#include <algorithm>
#include <span>

namespace cleave {
namespace {

/// Writes transactions without the appends below `first`.
class WindowValues {
 public:
  WindowValues(ValueTable& values, int64_t first)
      : values_(values),
        first_(first),
        read_(values.String("r")),
        append_(values.String("append")) {}

  ValueId Of(const WindowTransaction& transaction, bool answered) {
    steps_.clear();
    for (const WindowStep& step : transaction.steps) {
      if (SeemsToReadFromAnother(step)) continue;
      ValueId parts[] = {read_, values_.Int(step.list->key), kNull};
      if (step.append != 0) {
        parts[0] = append_;
        parts[2] = values_.Int(step.append - first_);
      } else if (answered) {
        parts[2] = ListOf(step);
      }
      steps_.push_back(values_.LooseList(parts));
    }
    return values_.LooseList(steps_);
  }

 private:
  /// A read depends on the writer of its last element. If that one is left out, an earlier writer
  /// would take its place, and weak levels would demand that the reader sees all of that one.
  bool SeemsToReadFromAnother(const WindowStep& read) const {
    const auto seen = std::span(read.list->elements).first(read.length);
    const auto kept = [this](const NumberedElement& element) { return element.number >= first_; };
    return !seen.empty() && !kept(seen.back()) && std::ranges::any_of(seen, kept);
  }

  ValueId ListOf(const WindowStep& read) {
    elements_.clear();
    for (size_t i = 0; i < read.length; ++i) {
      const int64_t number = read.list->elements[i].number;
      if (number >= first_) elements_.push_back(values_.Int(number - first_));
    }
    return values_.List(elements_);
  }

  ValueTable& values_;
  int64_t first_;
  ValueId read_, append_;
  std::vector<ValueId> steps_, elements_;
};

}  // namespace

History AppendWindow::ToHistory() const {
  HistoryBuilder builder;
  const auto first = std::ranges::find(events_, EventType::kInvoke, &Entry::type);
  if (first == events_.end()) return builder.Finish();
  WindowValues values(builder.values(), first->transaction->first_append);
  const FunctionId function = builder.Function("txn");
  for (const auto& [type, transaction] : events_) {
    if (transaction->call < first->transaction->call) continue;
    builder.Add({.type = type,
                 .process = transaction->process,
                 .function = function,
                 .value = values.Of(*transaction, type == EventType::kOk)});
  }
  return builder.Finish();
}

}  // namespace cleave
