// See unread.h.
#include "checkers/shapes/unread.h"

#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/function_named.h"
#include "checkers/object/model.h"
#include "checkers/shapes/signatures.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

std::string UnreadValueWords(const History& history, const Operation& op, bool answer,
                             const ValueShape& shape) {
  return Format("this model cannot read the value {} of {}{}{}; it expects {}",
                history.values().ToShortText(answer ? op.output : op.input), ProcessOf(history, op),
                history.FunctionName(op.function), AtEvent(answer ? op.ret : op.call), shape.words);
}

bool AnyModelKnows(std::string_view function) {
  for (const CheckerInfo& checker : Checkers()) {
    for (const Signature& signature : SignaturesOf(checker.name)) {
      if (std::ranges::contains(signature.functions, function)) return true;
    }
  }
  return false;
}

std::string UnreadFunctionWords(const History& history, uint32_t operation,
                                std::span<const Signature> signatures) {
  std::vector<std::string> known;
  for (const Signature& signature : signatures) {
    known.insert(known.end(), signature.functions.begin(), signature.functions.end());
  }
  const std::string words = UnknownFunctionWords(history, operation, Listed(known, ", "));
  if (AnyModelKnows(history.FunctionName(history.operations()[operation].function))) return words;
  return Format("{}; if it is a fault, {}", words,
                history.has_origins() ? "remove it" : "give its events the process \"nemesis\"");
}

}  // namespace

UnreadEvents FindUnread(std::string_view checker, const History& history) {
  const auto signatures = SignaturesOf(checker);
  if (signatures.empty()) return {};
  std::vector<const Signature*> by_function(history.functions().size());
  for (const Signature& signature : signatures) {
    for (const std::string_view name : signature.functions) {
      const FunctionId f = FunctionNamed(history, name);
      if (f != kNoFunction) by_function[f] = &signature;
    }
  }
  // The models of objects take what a failed operation observed for the answer of a read.
  const Signature* const read = FindModel(checker) == nullptr   ? nullptr
                                : by_function[kRead] != nullptr ? by_function[kRead]
                                                                : by_function[kGet];
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  UnreadEvents unread;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    const Signature* signature = by_function[op.function];
    if (signature == nullptr) return {UnreadFunctionWords(history, i, signatures)};
    if (!signature->argument.fits(values, op, op.input)) {
      return {UnreadValueWords(history, op, false, signature->argument)};
    }
    if (op.outcome != Outcome::kOk) signature = op.has_observed ? read : nullptr;
    if (signature == nullptr || op.output == kNoValue) continue;
    if (signature->answer.fits(values, op, op.output)) continue;
    if (!signature->only_constrains)
      return {UnreadValueWords(history, op, true, signature->answer)};
    if (unread.answers.empty()) unread.why = UnreadValueWords(history, op, true, signature->answer);
    unread.answers.push_back(i);
  }
  return unread;
}

CheckResult CheckIfReadable(const CheckerInfo& checker, const History& history,
                            const CheckOptions& options) {
  UnreadEvents unread = FindUnread(checker.name, history);
  if (unread.why.empty()) return checker.check(history, options);
  if (!unread.answers.empty()) {
    History rest = history;
    HistoryEditor(&rest).ForgetAnswers(unread.answers);
    CheckOptions without_proof = options;
    without_proof.witnesses = nullptr;
    CheckResult result = checker.check(rest, without_proof);
    if (result.verdict == Verdict::kInvalid) {
      result.reason += "; besides, " + unread.why;
      return result;
    }
  }
  CheckResult unknown;
  unknown.verdict = Verdict::kUnknown;
  unknown.reason = std::move(unread.why);
  return unknown;
}

}  // namespace cleave
