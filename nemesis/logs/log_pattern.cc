// See log_pattern.h. std::regex is the backtracking search. It has no limits of its own, so it
// reads the line through an iterator that throws when the budget is spent.
#include "nemesis/logs/log_pattern.h"

#include <re2/re2.h>

#include <iterator>
#include <optional>
#include <regex>
#include <stdexcept>

#include "nemesis/logs/ecmascript.h"

namespace cleave {
namespace {

/// In bytes. std::regex also recurses while it compiles.
constexpr size_t kLongestBacktrackedPattern = 2000;

class BacktrackingBudget {
 public:
  struct Spent {};

  void Step() {
    constexpr int64_t kSteps = 2'000'000;  // some tens of milliseconds
    constexpr intptr_t kStack = 4 << 20;   // half of what Linux gives a thread
    if (++steps_ > kSteps || base_ - StackNow() > kStack) throw Spent();
  }

 private:
  static intptr_t StackNow() { return reinterpret_cast<intptr_t>(__builtin_frame_address(0)); }

  const intptr_t base_ = StackNow();
  int64_t steps_ = 0;
};

/// The search compares its place with the end of the line before it reads a byte.
struct BudgetedPlace {
  using iterator_category = std::bidirectional_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;

  const char& operator*() const { return *at; }
  BudgetedPlace& operator++() { return ++at, *this; }
  BudgetedPlace& operator--() { return --at, *this; }
  BudgetedPlace operator++(int) { return {at++, budget}; }
  BudgetedPlace operator--(int) { return {at--, budget}; }
  bool operator==(const BudgetedPlace& other) const {
    if (budget != nullptr) budget->Step();
    return at == other.at;
  }

  const char* at = nullptr;
  BacktrackingBudget* budget = nullptr;
};

/// RE2's messages end with the pattern in its own spelling, which the user has not written.
std::string Re2Complaint(const RE2& re2) { return re2.error().substr(0, re2.error().find(": ")); }

}  // namespace

/// A line must match each one that is there.
struct LogPattern::Engines {
  std::optional<RE2> linear;
  std::optional<std::regex> backtracking;
};

LogPattern::LogPattern(const std::string& pattern) {
  const auto engines = std::make_shared<Engines>();
  engines_ = engines;
  const Re2Spelling spelling = SpellForRe2(pattern);
  std::string complaint;
  if (spelling.fit != Re2Spelling::kNone) {
    RE2::Options options(RE2::Latin1);
    options.set_log_errors(false);
    options.set_never_capture(true);
    const RE2& linear = engines->linear.emplace(spelling.text, options);
    if (linear.ok() && spelling.fit == Re2Spelling::kExact) return;
    if (!linear.ok()) {  // It also refuses some valid patterns, such as x{2000}.
      complaint = Re2Complaint(linear);
      engines->linear.reset();
    }
  }
  if (pattern.size() > kLongestBacktrackedPattern) {
    if (complaint.empty()) complaint = "it is too long for a lookahead or a backreference";
    throw std::invalid_argument(complaint);
  }
  try {
    engines->backtracking.emplace(pattern);
  } catch (const std::regex_error& error) {
    if (pattern.find("(?<=") != std::string::npos || pattern.find("(?<!") != std::string::npos) {
      complaint = "a lookbehind is not supported: match the text before it too, as in \"term 5\"";
    }
    throw std::invalid_argument(complaint.empty() ? error.what() : complaint);
  }
}

bool LogPattern::FoundIn(std::string_view line) {
  if (engines_->linear && !RE2::PartialMatch({line.data(), line.size()}, *engines_->linear)) {
    return false;
  }
  if (!engines_->backtracking) return true;
  BacktrackingBudget budget;
  const BudgetedPlace begin{line.data(), &budget}, end{line.data() + line.size(), &budget};
  try {
    return std::regex_search(begin, end, *engines_->backtracking);
  } catch (const BacktrackingBudget::Spent&) {
    ++undecided_;
    return false;
  }
}

}  // namespace cleave
