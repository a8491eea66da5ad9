// See doubt_guess.h.
#include "harness/verdict/guess/doubt_guess.h"

#include <algorithm>
#include <set>

#include "checkers/function_named.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "checkers/shapes/unread.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/checks.h"

namespace cleave {
namespace {

/// Whether the checker judges single registers, at any level.
bool JudgesRegisters(std::string_view checker) {
  return CheckNamed(checker).Has(CheckInfo::kRegisters) ||
         std::ranges::any_of(ConsistencyLevels(), [&](const ConsistencyLevelInfo& level) {
           return checker == level.checker;
         });
}

/// A history that a guessed checker found invalid. Each doubt is a clause, or "" if there is none.
class GuessDoubts {
 public:
  GuessDoubts(const History& history, const CheckOptions& options, const CheckResult& result)
      : history_(history),
        values_(history.values()),
        ops_(history.operations()),
        options_(options),
        result_(result) {}

  std::string First() const {
    std::string doubt = FindUnread(result_.checker, history_).why;
    for (const auto find :
         {&GuessDoubts::OtherKindComesOut, &GuessDoubts::ReadTakesArgument,
          &GuessDoubts::NoTransfer, &GuessDoubts::Reenters, &GuessDoubts::MapsAreRegisters}) {
      if (doubt.empty()) doubt = (this->*find)();
    }
    return doubt;
  }

 private:
  bool Has(FunctionId f) const { return std::ranges::contains(ops_, f, &Operation::function); }
  bool Is(std::initializer_list<std::string_view> checkers) const {
    return std::ranges::contains(checkers, std::string_view(result_.checker));
  }
  bool OfOneRegister() const {
    const auto transaction = [&](const Operation& op) { return IsTransaction(values_, op); };
    return JudgesRegisters(result_.checker) && std::ranges::none_of(ops_, transaction);
  }
  static bool Answered(const Operation& op) {
    return op.outcome == Outcome::kOk && op.output != kNoValue && op.output != kNull;
  }
  static bool Reads(const Operation& op) { return op.function == kRead || op.function == kGet; }
  bool Compound(ValueId value) const { return values_.kind(value) >= ValueKind::kList; }
  std::string Returned(const Operation& op) const {
    return Format("{}{}{} returned {}", ProcessOf(history_, op), history_.FunctionName(op.function),
                  AtEvent(op.ret), values_.ToShortText(op.output));
  }

  bool ValidAs(std::string_view checker, CheckOptions options) const {
    options.witnesses = nullptr;
    options.max_anomalies = 1;
    return RunChecker(*FindChecker(checker), history_, options).verdict == Verdict::kValid;
  }

  ValueKind KindOf(ValueId value) const {
    const ValueKind kind = values_.kind(value);
    return kind == ValueKind::kNumber ? ValueKind::kInt
           : kind == ValueKind::kTrue ? ValueKind::kFalse
                                      : kind;
  }

  /// Numbers go in and lists come out, for example.
  std::string OtherKindComesOut() const {
    const bool one = OfOneRegister();
    if (!one && !Is({"set", "eventual-set", "list", "queue", "total-queue"})) return "";
    const FunctionId broadcast = FunctionNamed(history_, "broadcast");
    std::set<ValueKind> stored;
    for (const Operation& op : ops_) {
      const FunctionId f = op.function;
      if (f == kCas) stored.insert(KindOf(values_.Elements(op.input)[1]));
      if (f == kWrite || f == kPut || f == kAdd || f == kAppend || f == kEnqueue ||
          f == broadcast) {
        stored.insert(KindOf(op.input));
      }
    }
    stored.erase(ValueKind::kNull);
    const auto foreign = [&](ValueId value) {
      return value != kNull && (stored.empty() ? Compound(value) : !stored.contains(KindOf(value)));
    };
    for (const Operation& op : ops_) {
      if (!Answered(op) || !(Reads(op) || op.function == kDequeue || op.function == kDrain))
        continue;
      if (one || op.function == kDequeue
              ? foreign(op.output)
              : std::ranges::any_of(values_.Elements(op.output), foreign)) {
        return Returned(op) + (one || op.function == kDequeue
                                   ? ", and nobody stored a value of that kind"
                                   : ", with an element of a kind that nobody stored");
      }
    }
    return "";
  }

  /// Knossos repeats a read's result in its invocation, so a plain value there says nothing.
  std::string ReadTakesArgument() const {
    if (!OfOneRegister()) return "";
    for (const Operation& op : ops_) {
      if (Reads(op) && Answered(op) && op.input != kNull && op.input != op.output &&
          Compound(op.output)) {
        return Format("{} for {}, and a read of a register asks for nothing", Returned(op),
                      values_.ToShortText(op.input));
      }
    }
    return "";
  }

  std::string MapsAreRegisters() const {
    const auto writes_map = [&](const Operation& op) {
      return op.function == kWrite && values_.kind(op.input) == ValueKind::kMap;
    };
    if (!OfOneRegister() || std::ranges::none_of(ops_, writes_map)) return "";
    if (!FindUnread("multi-register", history_).why.empty()) return "";
    if (!ValidAs("multi-register", options_)) return "";
    return "the history is valid if each key of a map is a register, as with --model "
           "multi-register";
  }

  std::string NoTransfer() const {
    return Is({"bank"}) && !Has(kTransfer) ? "the history has no transfer" : "";
  }

  std::string Reenters() const {
    if (!Is({"mutex", "fenced-mutex"})) return "";
    std::set<std::pair<KeyId, int32_t>> holders;
    for (const Operation& op : ops_) {
      if (op.function == kRelease) holders.erase({op.key, op.process});
      if (op.function != kAcquire || op.outcome != Outcome::kOk) continue;
      if (holders.emplace(op.key, op.process).second) continue;
      if (!ValidAs("reentrant-mutex", options_)) break;
      return Format("{}acquire{} takes a lock that it holds, as --model reentrant-mutex allows",
                    ProcessOf(history_, op), AtEvent(op.ret));
    }
    return "";
  }

  const History& history_;
  const ValueTable& values_;
  const std::span<const Operation> ops_;
  const CheckOptions& options_;
  const CheckResult& result_;
};

}  // namespace

void DoubtIfWronglyGuessed(const History& history, const CheckOptions& options,
                           CheckResult* result) {
  if (result->verdict != Verdict::kInvalid) return;
  const std::string doubt = GuessDoubts(history, options, *result).First();
  if (doubt.empty()) return;
  CheckResult unknown;
  unknown.checker = result->checker;
  unknown.verdict = Verdict::kUnknown;
  unknown.reason =
      Format("the model was only guessed, and {}; give --model {} if it is the right one", doubt,
             result->checker);
  *result = std::move(unknown);
}

}  // namespace cleave
