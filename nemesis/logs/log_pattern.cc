// See log_pattern.h. std::regex is the backtracking search. It has no limits of its own, so it
// reads the line through an iterator that throws when the budget is spent.
#include "nemesis/logs/log_pattern.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <optional>
#include <regex>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json.h"

namespace cleave {
namespace {

struct Re2Spelling {
  enum Fit {
    kExact,
    kWider,  // it leaves lookaheads and backreferences out, and so matches more lines
    kNone,   // the pattern has a part that cannot be translated
  };
  std::string text = {};  // for RE2 in Latin-1, where a character is a byte
  Fit fit = kExact;
};

std::string Re2Byte(unsigned byte) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  return {'\\', 'x', kDigits[byte >> 4 & 15], kDigits[byte & 15]};
}

class Re2Speller {
 public:
  explicit Re2Speller(std::string_view pattern) : rest_(pattern) {}

  Re2Spelling Spell() {
    while (!rest_.empty()) out_.text += Part();
    return out_;
  }

 private:
  bool Skip(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }
  char Take() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }
  void Loosen(Re2Spelling::Fit fit) { out_.fit = std::max(out_.fit, fit); }

  std::string Part() {
    if (Skip(".")) return R"([^\n\r])";
    if (Skip("[^]")) return R"([\x00-\xff])";
    if (Skip("[]")) return R"([^\x00-\xff])";
    if (Skip("[")) return Class();
    if (Skip("(?=") || Skip("(?!")) {
      Loosen(Re2Spelling::kWider);
      closers_.push_back("){0}");
      return "(?:";
    }
    if (rest_.size() > 1 && Skip("\\")) return Escape();
    const char c = Take();
    if (c == '(') closers_.push_back(")");
    if (c != ')' || closers_.empty()) return {c};
    const char* closer = closers_.back();
    closers_.pop_back();
    return closer;
  }

  /// What follows a backslash outside of a class.
  std::string Escape() {
    if (rest_[0] == 'b' || rest_[0] == 'B') return {'\\', Take()};
    if (rest_[0] >= '1' && rest_[0] <= '9') {
      rest_.remove_prefix(std::min(rest_.find_first_not_of("0123456789"), rest_.size()));
      Loosen(Re2Spelling::kWider);
      return "(?s:.*)";
    }
    if (const std::string named = NamedClass(); !named.empty()) return "[" + named + "]";
    if (rest_[0] == 'u') return Unicode();
    return Re2Byte(Character());
  }

  /// \u00e9 is the letter in UTF-8, and also the byte of that value.
  std::string Unicode() {
    const std::string_view escape = rest_.substr(0, 5);
    const unsigned code = Character();
    if (code < 0x80) return Re2Byte(code);
    std::string quoted = "\"\\" + std::string(escape);
    if (code >> 10 == 0xd800 >> 10 && rest_.starts_with("\\u")) {  // the first of a surrogate pair
      quoted += rest_.substr(0, 6);
      Take();
      Character();
    }
    const Json letter = Json::parse(quoted + "\"", nullptr, false);
    if (!letter.is_string()) {
      Loosen(Re2Spelling::kNone);
      return "";
    }
    std::string bytes;
    for (const unsigned char byte : letter.get<std::string>()) bytes += Re2Byte(byte);
    return "(?:" + bytes + (code <= 0xff ? "|" + Re2Byte(code) : "") + ")";
  }

  /// Takes the letter of \d, \s, \w or their opposites; "" if another one follows.
  std::string NamedClass() {
    if (Skip("s")) return "[:space:]";  // RE2's \s lacks the vertical tab
    if (Skip("S")) return "[:^space:]";
    if (std::string_view("dDwW").find(rest_[0]) == std::string_view::npos) return "";
    return {'\\', Take()};
  }

  /// Takes what follows a backslash, and returns the character that it stands for.
  unsigned Character() {
    constexpr std::string_view kLetters = "0bfnrtv", kMeanings("\0\b\f\n\r\t\v", 7);
    const char c = Take();
    if (const size_t at = kLetters.find(c); at != std::string_view::npos) return kMeanings[at];
    if (c == 'c' && !rest_.empty()) return static_cast<unsigned char>(Take()) % 32;
    if (c != 'x' && c != 'u') return static_cast<unsigned char>(c);
    const size_t wanted = c == 'x' ? 2 : 4;
    const std::string_view digits = rest_.substr(0, wanted);
    unsigned code = 0;
    const char* end = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr;
    if (end != digits.data() + wanted) Loosen(Re2Spelling::kNone);
    rest_.remove_prefix(digits.size());
    return code;
  }

  /// What follows "[".
  std::string Class() {
    std::string text = Skip("^") ? "[^" : "[";
    while (!rest_.empty()) {
      if (Skip("]")) return text + "]";
      text += ClassMember();
    }
    return text;
  }

  std::string ClassMember() {
    if (Skip("[:d:]")) return "\\d";
    if (Skip("[:w:]")) return "\\w";
    if (Skip("[:s:]")) return "[:space:]";
    if (rest_.starts_with("[.") || rest_.starts_with("[=")) Loosen(Re2Spelling::kNone);
    if (Skip("[:")) {
      std::string name = "[:";
      while (!rest_.empty() && !name.ends_with(']')) name += Take();
      return name;
    }
    if (Skip("-")) return "-";
    if (rest_.size() == 1 || !Skip("\\")) return Re2Byte(static_cast<unsigned char>(Take()));
    if (std::string named = NamedClass(); !named.empty()) return named;
    const unsigned code = Character();
    if (code > 0xff) Loosen(Re2Spelling::kNone);
    return Re2Byte(code);
  }

  std::string_view rest_;
  Re2Spelling out_;
  std::vector<const char*> closers_;  // one for each open group
};

/// Translates a regular expression from ECMAScript's spelling into RE2's. Every escape becomes the
/// bytes that it stands for, because the two syntaxes give different meanings to many letters: \z
/// is a "z" here, and the end of the text in RE2. Mistakes, such as a missing bracket, stay in the
/// text for RE2 to name. O(length).
Re2Spelling SpellForRe2(std::string_view pattern) { return Re2Speller(pattern).Spell(); }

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
