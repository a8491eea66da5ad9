// The fast reader of JSON Lines. It accepts canonical lines: those that the Journal and the usual
// JSON libraries write, with the fields in any order, integers and plain strings, and at most a
// blank after a colon or comma. It works in two steps, which can run on two threads: CanonicalLexer
// scans the bytes of a line once, and CanonicalEvents interns the values that it found. Invariant:
// JsonEventParser accepts every line that this reader accepts, with the same result (tested). All
// other lines are left to JsonEventParser.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/history/edn/recent_triples.h"
#include "harness/history/reading/event_collector.h"

namespace cleave {

/// The kinds of words on a tape. A value is a sequence of words, in which a list or map follows its
/// elements. The lowest three bits of a word are its kind. The other bits, signed, are its payload,
/// which depends on the kind:
enum class CanonicalKind : uint8_t {
  kConstant,   // 0 null, 1 false, 2 true, 3 the end of a whole value
  kInt,        // the number
  kText,       // a short string, packed by PackText
  kString,     // a longer string: its offset in the line (times 2^30) plus its length
  kList,       // the number of elements
  kLooseList,  // a loose list (see ValueTable::LooseList): the number of elements
               // (times 2^11) plus the place where it may be found again
  kFound,      // the place of an earlier, equal loose list
  kMap,        // the number of keys and values
};
struct CanonicalTape {
  std::vector<int64_t> words;  // the capacity is reused
  size_t size = 0;             // how many of the words are in use
};

/// The fields of one line. Those that can hold any value are on the tape.
struct CanonicalLine {
  const char* text;  // where the line begins
  size_t values;     // where its values begin on the tape
  std::string_view function;
  uint64_t short_function;  // the same, packed by PackText; 0 if it is too long
  int64_t index, time;      // time is kNoTime if the line has none
  int32_t process;
  EventType type;
  bool has_index;
  /// Which fields are on the tape: three bits for each, the first one lowest; 0 ends them.
  uint16_t fields;
};

/// Lexes the lines of one history, in their order.
class CanonicalLexer {
 public:
  /// Lexes the line at `text` and appends its values to the tape. The line must end with a newline,
  /// followed by at least TextSource::kPadding readable bytes. Returns the position after the
  /// newline. If the line is not canonical, returns null and leaves the tape unchanged. O(bytes).
  const char* Lex(const char* text, CanonicalLine* line, CanonicalTape* tape);

 private:
  RecentTriples recent_;  // micro-operations
};

/// Turns lexed lines into events of one history. It needs the transactions of all lines that the
/// lexer accepted, in order, because later lines refer to lists of earlier ones.
class CanonicalEvents {
 public:
  explicit CanonicalEvents(EventCollector* collector)
      : values_(&collector->values()), collector_(collector) {}

  /// Makes the event of a line. Returns false and interns nothing if the function is new to the
  /// history: JsonEventParser must then read the line, because it limits the number of functions.
  bool Take(const CanonicalLine& line, const CanonicalTape& tape, RawEvent* event);

 private:
  /// Interns the value that begins at `word`. Returns the word after the value.
  const int64_t* Value(const char* line, const int64_t* word, ValueId* value);

  /// Finds the function of the line. Reads its text only if no recent line had this function,
  /// because the text lies in the cache of the thread that lexed it.
  bool FindFunction(const CanonicalLine& line, FunctionId* function);

  ValueTable* values_;
  const EventCollector* collector_;
  struct RecentFunction {
    uint64_t packed = 0;
    FunctionId id = 0;
  };
  static constexpr size_t kRecentFunctions = 61;  // a prime, so that all letters count
  std::array<RecentFunction, kRecentFunctions> recent_functions_;
  std::vector<ValueId> found_ = std::vector<ValueId>(RecentTriples::kPlaces + 1);  // by place
  std::vector<ValueId> stack_;  // elements of open lists; reused
};

}  // namespace cleave
