// The fast reader of EDN. It lexes one block of a file without knowing the others, so that every
// core can take a block. It only guesses where events begin: edn_fast_path.h confirms the guesses.
// Invariant: EdnEventParser accepts every event that this lexer accepts, with the same result
// (tested). All other text is left to EdnEventParser.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/history/history.h"

namespace cleave {

/// A value within its block: an index into LexedEdn::values, or ~n for the n-th loose list.
using EdnRef = int32_t;
inline constexpr EdnRef kEdnAbsent = 0, kEdnNil = 1;

/// A value that has yet to be interned.
struct EdnValue {
  enum class Kind : uint32_t { kInt, kShortText, kText, kBool, kList, kSet, kMap };
  int64_t payload;  // the number, the packed text, or an offset into the text or the elements
  uint32_t size;    // of a text, list, set or map
  Kind kind;
};

struct LexedEdnEvent {
  static constexpr int64_t kNoIndex = INT64_MIN;
  int64_t index = kNoIndex, time = kNoTime;
  uint32_t begin = 0, end = 0;     // its text, with the blanks that follow it
  uint32_t newlines = 0;           // in that text
  uint32_t values = 0, loose = 0;  // how many of these the block had at the end of the event
  int32_t process = 0;
  EdnRef key = kEdnAbsent, value = kEdnAbsent, node = kEdnAbsent, error = kEdnAbsent;
  uint8_t function = 0;  // an index into LexedEdn::functions
  EventType type = EventType::kInvoke;
};

struct LexedEdn {
  Column<LexedEdnEvent> events;
  Column<std::string_view> functions;
  Column<EdnValue> values;  // each after its elements; the first two are placeholders
  Column<EdnRef> elements;
  /// Transactions and their micro-operations (see ValueTable::LooseList). The elements of the n-th
  /// lie between loose_bounds[n] and loose_bounds[n + 1].
  Column<uint32_t> loose_bounds;
  Column<EdnRef> loose_elements;
};

/// Overwrites `out`. TextSource::kPadding zero bytes must follow the text, which is shorter than
/// 1 GiB. For `independent` see ReadOptions. O(bytes).
void LexEdn(std::string_view text, bool independent, LexedEdn* out);

}  // namespace cleave
