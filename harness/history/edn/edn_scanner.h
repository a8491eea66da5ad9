// Reads EDN (github.com/edn-format/edn, and what Clojure prints beyond it) into interned values, in
// one pass over its bytes. Every value takes the form that it has in JSON, so that a history is the
// same in both formats. Keywords, symbols and characters become strings. Lists, vectors and sets
// become lists; the elements of a set are sorted by id, so that equal sets are equal lists. The
// keys of maps become strings. Tags are dropped. Invariant: no byte is looked at twice unless the
// text ended too early, and nothing is allocated per value once warm.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/value.h"

namespace cleave {

/// Interns a map, and turns its keys into strings first, as JSON has them.
ValueId EdnMap(std::span<ValueId> keys_and_values, ValueTable* values);

/// Most functions take a position and return the position after what they have read. They return
/// null if the text ended too early (ended(): more text may help) or is malformed (problem()).
/// TextSource::kPadding zero bytes must follow the text. Recursion is bounded by kMaxDepth.
class EdnScanner {
 public:
  static constexpr int kMaxDepth = 1024;

  /// Without `values` it can only skip.
  explicit EdnScanner(ValueTable* values) : values_(values) {}

  /// Starts with a new text, which ends at `end` and begins on line `line`.
  void Begin(const char* end, size_t line);

  /// Skips blanks, commas, comments and discarded forms.
  const char* Blank(const char* p) {
    p += *p == ',';  // usually there is one space, or a comma and a space
    p += *p == ' ';
    if (static_cast<unsigned char>(*p) > ' ' && *p != ',' && *p != ';' && *p != '#') return p;
    return SlowBlank(p);
  }
  /// Reads the value that begins at p.
  const char* Value(const char* p, ValueId* value);
  /// The same for a transaction: the transaction and its micro-operations become loose lists.
  const char* Transaction(const char* p, ValueId* value);
  /// Skips the value that begins at p, and interns nothing.
  const char* Skip(const char* p);
  /// Reads an integer of at most 18 digits. Returns null, without a problem(), if there is none.
  const char* Integer(const char* p, int64_t* value) const;
  /// Reads the text of a keyword or symbol, including its colons.
  const char* Token(const char* p, std::string_view* text);
  /// Whether a tagged form begins at p: #name form.
  static bool AtTag(const char* p);
  /// Reads the tag at p. Returns the position where the tagged form begins.
  const char* Tag(const char* p, std::string_view* name);

  bool AtEnd(const char* p) const { return p >= end_; }
  /// The line of the last position returned, or of the problem.
  size_t line() const { return line_; }
  bool ended() const { return ended_; }
  const char* problem() const { return problem_; }
  const char* problem_at() const { return problem_at_; }
  /// Records what is wrong at p, or that the text ended there. Returns null.
  const char* Fail(const char* p, const char* problem);

 private:
  const char* SlowBlank(const char* p);
  const char* Comment(const char* p);
  const char* Discard(const char* p);
  const char* Elements(const char* p, char close);
  const char* Sequence(const char* p, char close, ValueId* value);
  const char* Set(const char* p, ValueId* value);
  const char* Map(const char* p, ValueId* value);
  const char* Hash(const char* p, ValueId* value);
  const char* String(const char* p, ValueId* value);
  const char* EscapedString(const char* first, const char* p, ValueId* value);
  const char* Character(const char* p, ValueId* value);
  const char* Number(const char* p, ValueId* value);
  const char* Symbol(const char* p, ValueId* value);
  const char* Text(const char* at, std::string_view text, ValueId* value);
  const char* Enter(const char* p);
  const char* Ended() {
    ended_ = true;
    return nullptr;
  }

  ValueTable* values_;
  const char* end_ = nullptr;
  size_t line_ = 0;
  int depth_ = 0;
  int loose_depth_ = 0;  // lists nested less deeply than this are loose
  int skipping_ = 0;     // how many of the forms around the current position are skipped
  bool ended_ = false;
  const char* problem_ = nullptr;
  const char* problem_at_ = nullptr;
  std::vector<ValueId> stack_;  // elements of the open lists; reused
  std::string unescaped_;       // reused
};

}  // namespace cleave
