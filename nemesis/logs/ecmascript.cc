// See ecmascript.h. Every escape becomes the bytes that it stands for, because the two syntaxes
// give different meanings to many letters: \z is a "z" here, and the end of the text in RE2.
#include "nemesis/logs/ecmascript.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include "harness/base/json.h"

namespace cleave {
namespace {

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

}  // namespace

Re2Spelling SpellForRe2(std::string_view pattern) { return Re2Speller(pattern).Spell(); }

}  // namespace cleave
