// Reads a stream of JSON records that a Go program wrote, in one pass and in little memory, also if
// one record is most of the file. Go programs differ in which empty fields they write, so values
// are interned without their empty fields. Every error ends the reading with a HistoryError.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

class GoJsonReader {
 public:
  /// `lines` is the number of lines before the pending text. The fields named in `kept` are left
  /// out only if they are null. Lists and maps are loose, except in the field `repeated`, whose
  /// maps come many times.
  GoJsonReader(TextSource* source, size_t lines, std::initializer_list<std::string_view> kept,
               std::string_view repeated, EventCollector* collector);

  /// Moves to the next record. The records may be the elements of one array.
  bool NextRecord();
  size_t line() const { return line_; }

  /// Reads an object. `field(name)` must read the value of each field.
  template <class Field>
  void Object(Field field) {
    Parts('{', '}', [&] {
      const ValueId name = String();
      Expect(':');
      field(name);
    });
  }
  /// Reads an array. `element()` must read each element.
  template <class Element>
  void Array(Element element) {
    Parts('[', ']', element);
  }
  ValueId Value(int depth = 0, bool loose = true);
  /// Reads the next value only if it is an integer of 64 bits. Times are not worth interning.
  std::optional<int64_t> Integer();
  /// The first byte of the next token; 0 at the end of the text.
  char Peek() { return static_cast<unsigned char>(*at_) > ' ' ? *at_ : SkipSpace(); }
  bool IsEmpty(ValueId value) const {
    return value == kNull || value == false_ || value == zero_ || value == no_text_ ||
           value == no_list_ || value == no_map_;
  }

 private:
  template <class Part>
  void Parts(char open, char close, Part part) {
    Expect(open);
    for (bool first = true; Peek() != close; first = false) {
      if (!first) Expect(',');
      part();
    }
    ++at_;
  }
  void Expect(char wanted) {
    if (Peek() != wanted) Malformed();
    ++at_;
  }
  [[noreturn]] void Malformed();
  /// Keeps the text from at_ on, and loads more behind it.
  bool Load();
  char SkipSpace();
  /// The number, `true`, `false` or `null` at at_.
  std::string_view Word();
  ValueId String();
  ValueId Interned(std::string_view text);
  /// Interns a token that needs the full parser, and moves past it.
  ValueId Parsed(size_t size);

  TextSource& source_;
  EventCollector& collector_;
  ValueTable& values_;
  const char *at_ = "", *end_ = at_;  // the loaded text; a zero byte follows it
  size_t line_;
  bool first_ = true, in_array_ = false;
  const ValueId true_, false_, zero_, no_text_, no_list_, no_map_, repeated_;
  std::vector<ValueId> kept_;
  std::vector<ValueId> parts_;  // of the lists and maps that are open
  struct Recent {
    std::array<uint64_t, 4> text = {};  // its size, and three words that cover it
    ValueId id = kNull;
  };
  std::vector<Recent> recent_ = std::vector<Recent>(256);
};

}  // namespace cleave
