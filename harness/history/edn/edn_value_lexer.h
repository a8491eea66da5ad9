// Lexes the values of one block for edn_lexer.cc, as Clojure prints them. Only one thread can
// intern, so the lexer hands it a value that recurs in the block only once.
#pragma once

#include <algorithm>

#include "harness/history/edn/edn_lexer.h"
#include "harness/history/edn/edn_tokens.h"

namespace cleave::edn {

/// The position after a value, or null if the careful reader must read it; and the value.
struct Lexed {
  const char* end = nullptr;
  EdnRef ref = kEdnAbsent;
};

class ValueLexer {
 public:
  ValueLexer(std::string_view text, LexedEdn* out) : text_(text), out_(*out) {}

  /// The outermost `loose` levels of vectors are loose. The caller checks what follows the value.
  [[gnu::always_inline]] Lexed Value(const char* p, int loose) {
    if (*p == '[') return loose == 1 ? Remembered(p, 1) : Vector(p, loose);
    return Atom(p);
  }

  /// A vector whose text has probably occurred before: a completion repeats the values of
  /// its invocation, and many reads return the same list. Comparing is faster than lexing.
  [[gnu::always_inline]] Lexed Remembered(const char* p, int loose) {
    const size_t at = p - text_.data(), rest = text_.size() - at;
    const auto* close = static_cast<const char*>(std::memchr(p, ']', std::min<size_t>(rest, 4096)));
    if (close == nullptr || close - p < 7) return Vector(p, loose);
    const char* const second = std::min(p + 8, close - 7);
    const uint64_t hash =
        (Load(p) * kSpread + std::rotl(Load(second) * kSpread, 32) + Load(close - 7)) * kSpread;
    Seen& seen = seen_[loose][hash >> (64 - kSeenBits)];
    const auto tag = static_cast<uint32_t>(hash >> 20) | 1;
    if (seen.tag == tag && seen.size <= rest &&
        std::memcmp(p, text_.data() + seen.at, seen.size) == 0) {
      return {p + seen.size, seen.ref};
    }
    const Lexed list = loose == 1 ? MicroOperation(p) : Vector(p, 0);
    if (list.end != nullptr) {
      seen = {tag, static_cast<uint32_t>(at), static_cast<uint32_t>(list.end - p), list.ref};
    }
    return list;
  }

 private:
  using Kind = EdnValue::Kind;
  static constexpr int kDeepest = 16, kRecentBits = 12;

  [[gnu::always_inline]] Lexed Atom(const char* p) {
    if (*p >= '0' && *p <= '9') {
      int64_t number = 0;
      p = Natural(p, &number);
      return p == nullptr ? Lexed() : Lexed{p, Scalar(Kind::kInt, number)};
    }
    if (Eat(p, "nil")) return {p, kEdnNil};
    if (*p != ':') return Rare(p);
    std::string_view name;
    p = Name(p + 1, &name);
    return p == nullptr ? Lexed() : Lexed{p, Text(name)};
  }

  [[gnu::noinline]] Lexed Rare(const char* p) {
    if (Eat(p, "true")) return {p, Scalar(Kind::kBool, 1)};
    if (Eat(p, "false")) return {p, Scalar(Kind::kBool, 0)};
    if (Eat(p, "#{")) return Collection(p, '}', Kind::kSet, 0);
    if (Eat(p, "{")) return Collection(p, '}', Kind::kMap, 0);
    if (Eat(p, "(")) return Collection(p, ')', Kind::kList, 0);
    if (Eat(p, "-")) {
      int64_t number = 0;
      p = Natural(p, &number);
      return p == nullptr ? Lexed() : Lexed{p, Scalar(Kind::kInt, -number)};
    }
    if (!Eat(p, "\"")) return {};
    const char* const first = p;
    for (; *p != '"'; ++p) {
      if (static_cast<signed char>(*p) < ' ' || *p == '\\') return {};
    }
    return {p + 1, Text({first, p})};
  }

  Lexed Vector(const char* p, int loose) { return Collection(p + 1, ']', Kind::kList, loose); }

  /// Any loose vector, but [f key value] without a loop.
  [[gnu::noinline]] Lexed MicroOperation(const char* p) {
    const Lexed f = Atom(p + 1);
    if (f.end != nullptr && *f.end == ']') return {f.end + 1, Loose({&f.ref, 1})};
    if (f.end == nullptr || *f.end != ' ') return Vector(p, 1);
    const Lexed key = Atom(f.end + 1);
    if (key.end != nullptr && *key.end == ']') {  // A poll's answer is too long to lex twice.
      const EdnRef pair[] = {f.ref, key.ref};
      return {key.end + 1, Loose(pair)};
    }
    if (key.end == nullptr || *key.end != ' ') return Vector(p, 1);
    const Lexed value = key.end[1] == '[' ? Remembered(key.end + 1, 0) : Atom(key.end + 1);
    if (value.end == nullptr || *value.end != ']') return Vector(p, 1);
    const EdnRef parts[] = {f.ref, key.ref, value.ref};
    return {value.end + 1, Loose(parts)};
  }

  /// p is the position after the opening bracket.
  [[gnu::noinline]] Lexed Collection(const char* p, char close, Kind kind, int loose) {
    if (depth_ == kDeepest) return {};
    const size_t base = stack_.size();
    ++depth_;
    while (p != nullptr && *p != close) {
      const Lexed element = Value(p, loose - 1);
      if ((p = element.end) == nullptr) break;
      stack_.push_back(element.ref);
      if (!Eat(p, " ") && *p != close && !Eat(p, ", ")) p = nullptr;
    }
    --depth_;
    const std::span<const EdnRef> elements(stack_.begin() + base, stack_.end());
    Lexed result;
    if (p != nullptr && (kind != Kind::kMap || elements.size() % 2 == 0)) {
      result = {p + 1, loose > 0 ? Loose(elements) : Interned(kind, elements)};
    }
    stack_.truncate(base);
    return result;
  }

  [[gnu::always_inline]] EdnRef Loose(std::span<const EdnRef> elements) {
    out_.loose_elements.append(elements);
    out_.loose_bounds.push_back(static_cast<uint32_t>(out_.loose_elements.size()));
    return ~static_cast<EdnRef>(out_.loose_bounds.size() - 2);
  }

  EdnRef Interned(Kind kind, std::span<const EdnRef> elements) {
    const auto offset = static_cast<int64_t>(out_.elements.size());
    for (const EdnRef element : elements) out_.elements.push_back(element);  // mostly two
    return Add({offset, static_cast<uint32_t>(elements.size()), kind});
  }

  [[gnu::always_inline]] EdnRef Text(std::string_view text) {
    if (text.size() > kMaxShortText) {
      return Add({text.data() - text_.data(), static_cast<uint32_t>(text.size()), Kind::kText});
    }
    return Scalar(Kind::kShortText, static_cast<int64_t>(PackText(text)));
  }

  [[gnu::always_inline]] EdnRef Scalar(Kind kind, int64_t payload) {
    EdnRef& recent = recent_[static_cast<uint64_t>(payload) * kSpread >> (64 - kRecentBits)];
    const EdnValue& known = out_.values[recent];
    if (known.payload != payload || known.kind != kind) recent = Add({payload, 0, kind});
    return recent;
  }

  [[gnu::always_inline]] EdnRef Add(EdnValue value) {
    out_.values.push_back(value);
    return static_cast<EdnRef>(out_.values.size() - 1);
  }

  static constexpr int kSeenBits = 10;
  struct Seen {
    uint32_t tag;  // of the hash; 0: none
    uint32_t at, size;
    EdnRef ref;
  };

  const std::string_view text_;
  LexedEdn& out_;
  int depth_ = 0;
  Column<EdnRef> stack_;  // elements of the open collections
  EdnRef recent_[1 << kRecentBits] = {};
  Seen seen_[2][1 << kSeenBits] = {};  // interned vectors, and loose ones
};

}  // namespace cleave::edn
