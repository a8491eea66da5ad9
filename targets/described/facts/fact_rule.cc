// Parses a comparison by recursive descent, into functions of a node's values.
#include "targets/described/facts/fact_rule.h"

#include <re2/re2.h>

#include <algorithm>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

/// It holds every number of 64 bits exactly, and "index - 1" does not wrap around.
using RuleNumber = long double;
using RuleSide = std::function<RuleNumber(const Json&)>;

/// A hyphen before a letter belongs to the name, as in "commit-index".
constexpr char kNameOfValue[] = R"([A-Za-z_](?:[\w.]|-[A-Za-z])*)";
constexpr size_t kLongestComparison = 300;  // This also bounds the recursion.

struct RuleOperator {
  const char *symbol, *words;
  bool if_less, if_equal, if_greater;
};

/// A symbol stands before those with which it begins.
constexpr RuleOperator kRuleOperators[] = {
    {"<=", "at most", true, true, false},  {"<", "below", true, false, false},
    {">=", "at least", false, true, true}, {">", "above", false, false, true},
    {"==", "equals", false, true, false},  {"!=", "is not", true, false, true}};

class ComparisonParser {
 public:
  explicit ComparisonParser(std::string_view text) : rest_(text) {}

  std::function<bool(const Json&)> Parse() {
    const RuleSide left = Sum();
    const RuleOperator relation = Operator();
    const RuleSide right = Sum();
    if (!rest_.empty()) Expected("the end of the rule");
    words.resize(words.size() - closed_);
    return [=](const Json& values) {
      const RuleNumber one = left(values), other = right(values);
      if (one == other) return relation.if_equal;
      return one < other ? relation.if_less : relation.if_greater;
    };
  }

  std::vector<std::string> names, words;

 private:
  [[noreturn]] void Expected(const std::string& what) const {
    const std::string place = rest_.empty() ? "at its end" : Format("before '{}'", rest_);
    throw std::invalid_argument(Format("expected {} {}", what, place));
  }

  bool Skip(std::string_view symbol, std::string_view word = "") {
    if (!rest_.starts_with(symbol)) return false;
    rest_ = WithoutBlanksAround(rest_.substr(symbol.size()));
    if (!word.empty()) words.emplace_back(word);
    closed_ = symbol == ")" ? closed_ + 1 : 0;
    return true;
  }

  RuleOperator Operator() {
    for (const RuleOperator& one : kRuleOperators) {
      if (Skip(one.symbol, one.words)) return one;
    }
    Expected("<=, <, >=, >, == or !=");
  }

  RuleSide Sum() {
    RuleSide sum = [](const Json&) { return RuleNumber{0}; };
    if (!rest_.starts_with('-')) sum = Operand();
    while (true) {
      const bool adds = Skip("+", "plus");
      if (!adds && !Skip("-", "minus")) return sum;
      sum = [sum, adds, next = Operand()](const Json& values) {
        return adds ? sum(values) + next(values) : sum(values) - next(values);
      };
    }
  }

  RuleSide Operand() {
    static const RE2 kOperand(std::string(R"(^(\d{1,20}\b|)") + kNameOfValue + ")");
    std::string token;
    if (!RE2::PartialMatch(std::string(rest_), kOperand, &token)) {
      Expected("a name or a whole number");
    }
    Skip(token, token);
    if (!IsNameOfValue(token)) return [number = std::stold(token)](const Json&) { return number; };
    if (Skip("(")) return Call(token);
    if (!std::ranges::contains(names, token)) names.push_back(token);
    return [token](const Json& values) { return At(values, token).get<RuleNumber>(); };
  }

  RuleSide Call(const std::string& function) {
    if (function != "max" && function != "min") {
      throw std::invalid_argument(
          Format("expected max or min instead of the function '{}'", function));
    }
    RuleSide best = Sum();
    if (!rest_.starts_with(',')) Expected("a comma");
    while (Skip(",")) {
      best = [best, greatest = function == "max", next = Sum()](const Json& values) {
        const RuleNumber one = best(values), other = next(values);
        return greatest ? std::max(one, other) : std::min(one, other);
      };
    }
    // The word tells "max(a, b) + 1" from "max(a, b + 1)".
    if (!Skip(")", "end")) Expected("')'");
    return best;
  }

  std::string_view rest_;  // without blanks around it
  size_t closed_ = 0;      // how many of the last symbols are closing parentheses
};

}  // namespace

FactRule::FactRule(const std::string& text) : text_(WithoutBlanksAround(text)) {
  if (text_.size() > kLongestComparison) {
    throw std::invalid_argument(Format("expected at most {} characters", kLongestComparison));
  }
  ComparisonParser parser(text_);
  holds_ = parser.Parse();
  names_ = parser.names;
  words_ = Join(parser.words, " ");
  if (names_.empty()) throw std::invalid_argument("expected the name of a value on either side");
}

std::optional<bool> FactRule::Holds(const Json& values) const {
  const auto is_told = [&values](const std::string& name) { return At(values, name).is_number(); };
  if (!std::ranges::all_of(names_, is_told)) return std::nullopt;
  return holds_(values);
}

bool IsNameOfValue(const std::string& text) {
  static const RE2 kName(kNameOfValue);
  return RE2::FullMatch(text, kName);
}

}  // namespace cleave
