// The one decoder of operations: it says which keys an operation reads and changes.
#pragma once

#include <charconv>

#include "workloads/types/data_form.h"
#include "workloads/types/value_views.h"

namespace cleave {

enum class KeyUse : uint8_t {
  kRead,
  kReplace,  // A delete stores null.
  kAdd,      // an element
  kRemove,   // an element
  kCount,    // It changes a number by an amount.
};

template <class View>
struct KeyAccess {
  KeyUse use;
  int64_t key;  // a token
  View value;
  /// The token of the value that the operation has found and replaced, if it tells.
  std::optional<int64_t> over = std::nullopt;
  int64_t amount = 0;
};

/// An operation that has not failed. Only an ok one has an output, and reads anything.
template <class View>
struct OperationView {
  std::string_view f;
  View key, input;
  std::optional<View> output;
};

namespace accesses {

template <class View, class Visit>
void OfTransaction(const OperationView<View>& op, const Visit& visit) {
  const View steps = op.output && op.output->list() ? *op.output : op.input;
  for (size_t at = 0; at < steps.size(); ++at) {
    const View step = steps[at];
    const std::string_view name = step[0].text();
    if (step.size() != 3 || name == "send" || (name == "r" && !op.output)) continue;
    // Other tools have further names for the steps that append.
    const KeyUse use = name == "r" ? KeyUse::kRead : name == "w" ? KeyUse::kReplace : KeyUse::kAdd;
    KeyAccess<View> access = {use, TokenOf(step[1]), step[2]};
    for (size_t before = 0; use == KeyUse::kReplace && op.output && before < at; ++before) {
      const View read = steps[before];
      if (read[0].text() == "r" && TokenOf(read[1]) == access.key) access.over = TokenOf(read[2]);
    }
    visit(access);
  }
}

template <class View, class Visit>
bool OfBank(const OperationView<View>& op, const Visit& visit) {
  using Access = KeyAccess<View>;
  if (op.f == "transfer") {
    const int64_t amount = FieldOf(op.input, "amount").number().value_or(0);
    for (const auto& [side, change] : {std::pair{"from", -amount}, std::pair{"to", amount}}) {
      const std::optional<int64_t> account = FieldOf(op.input, side).number();
      if (!account) return false;
      visit(Access{KeyUse::kCount, *account, op.input, std::nullopt, change});
    }
  }
  const View sheet = op.f == "read" ? op.output.value_or(View()) : View();
  for (size_t at = 0; at < sheet.size(); ++at)
    visit(Access{KeyUse::kRead, static_cast<int64_t>(at), sheet[at]});
  sheet.EachField([&visit](std::string_view name, View balance) {
    int64_t account = 0;
    if (std::from_chars(name.begin(), name.end(), account).ec == std::errc())
      visit(Access{KeyUse::kRead, account, balance});
  });
  return op.f == "transfer" || op.f == "read";
}

/// Each offset of a log is a key. A poll reads the one at which it begins.
template <class View, class Visit>
void OfLog(const OperationView<View>& op, const Visit& visit) {
  const View output = op.output.value_or(View());
  const auto access = [&visit](KeyUse use, View log, View offset, View value) {
    if (offset.null()) return;
    visit(KeyAccess<View>{use, MixTokens(TokenOf(log), TokenOf(offset)), value});
  };
  if (op.f == "send") access(KeyUse::kReplace, op.key, output[0], op.input);
  if (op.f == "poll" && op.output) {
    const bool there = output[0][0].number() == op.input.number();
    access(KeyUse::kRead, op.key, op.input, there ? output[0][1] : View());
  }
  for (size_t at = 0; op.f == "txn" && at < output.size(); ++at) {
    const View step = output[at];
    if (step[0].text() == "send") access(KeyUse::kReplace, step[1], step[2][0], step[2][1]);
  }
}

/// What a read of the workload `sequential` shows: the write, once all its parts are there.
template <class View>
View WholeSequence(View answer) {
  for (size_t at = 0; at < answer[1].size(); ++at) {
    if (answer[1][at].null()) return {};
  }
  return answer[0];
}

}  // namespace accesses

/// Calls `visit` with each KeyAccess. Returns false if the form does not know the function, which
/// may then have changed anything.
template <class View, class Visit>
bool EachAccess(DataForm form, const OperationView<View>& op, const Visit& visit) {
  using enum DataForm;
  using enum KeyUse;
  const auto on = [&visit](KeyUse use, View key, View value) {
    visit(KeyAccess<View>{use, TokenOf(key), value});
    return true;
  };
  const View output = op.output.value_or(View());
  if (form == kNone || form == kOpaque || form == kQueue) return false;
  if (form == kBank) return accesses::OfBank(op, visit);
  if (form == kLog) accesses::OfLog(op, visit);
  if (form == kTable && op.f == "dump" && op.output)
    on(kRead, FieldOf(op.input, "table"), FieldOf(output, "rows"));
  if (form == kVersions && op.f == "put")
    on(kReplace, FieldOf(op.input, "key"), FieldOf(op.input, "value"));
  if (form == kVersions && op.f == "get" && op.output)
    on(kRead, FieldOf(op.input, "key"), FieldOf(FieldOf(output, "kvs")[0], "value"));
  if (form == kLog || form == kTable || form == kVersions) return true;

  if (op.f == "read") {
    return !op.output ||
           on(kRead, op.key, form == kSequence ? accesses::WholeSequence(output) : output);
  }
  if (op.f == "write") return on(form == kComments ? kAdd : kReplace, op.key, op.input);
  if (op.f == "delete") return op.input.null() && on(kReplace, op.key, View());
  if (op.f == "remove") return on(kRemove, op.key, op.input);
  if (op.f == "add" && form == kStampedRows) return !op.output || on(kAdd, op.key, output);
  if (op.f == "add" && form != kCounter) return on(kAdd, op.key, op.input);
  if (op.f == "add" && op.input.number()) {
    visit(KeyAccess<View>{kCount, TokenOf(op.key), op.input, {}, op.input.number().value_or(0)});
  } else if (op.f == "cas" && op.input.size() == 2) {
    visit(KeyAccess<View>{kReplace, TokenOf(op.key), op.input[1], TokenOf(op.input[0])});
  } else if (op.f == "txn") {
    accesses::OfTransaction(op, visit);
  } else {
    return false;
  }
  return true;
}

/// The same for an operation of a history. One that has failed has no accesses.
template <class Visit>
bool EachAccess(DataForm form, const History& history, const Operation& op, const Visit& visit) {
  if (op.outcome == Outcome::kFail) return true;
  const ValueTable& values = history.values();
  OperationView<HistoryView> view = {history.FunctionName(op.function),
                                     {values, op.key == kNoKey ? kNull : history.keys()[op.key]},
                                     {values, op.input},
                                     std::nullopt};
  const bool has_result = op.output != kNoValue || op.function != kRead;
  if (op.outcome == Outcome::kOk && has_result) view.output.emplace(values, op.output);
  return EachAccess(form, view, visit);
}

}  // namespace cleave
