// Shares a text between the two readers of EDN. What the lexer took for an event may lie in a
// string, a comment or another event. So a lexed event counts only if the careful reader arrives at
// its first byte between two events. The careful reader gets all other text.
#pragma once

#include <vector>

#include "harness/history/edn/edn_blocks.h"
#include "harness/history/reading/event_collector.h"

namespace cleave {

class EdnFastPath {
 public:
  EdnFastPath(TextSource* source, EventCollector* collector)
      : blocks_(source, collector->independent()),
        collector_(*collector),
        values_(collector->values()),
        size_hint_(source->size_hint()) {}

  /// Copies text, at most up to the next lexed event. Returns 0 at the end.
  size_t TakeText(char* to, size_t room);
  /// Hands the lexed events that come next to the collector, and counts their lines. Call it only
  /// if all text taken so far was read, and ends between two events.
  void TakeEvents(size_t* line);

 private:
  bool HasText();
  void InternUpTo(const LexedEdnEvent& event);
  ValueId InternScalar(const EdnValue& value);
  ValueId InternCollection(const EdnValue& value);
  std::span<ValueId> ElementsOf(const EdnValue& value);
  bool Add(const LexedEdnEvent& lexed, size_t line);

  EdnBlocks blocks_;
  EventCollector& collector_;
  ValueTable& values_;
  size_t size_hint_;  // 0 once room for the history is reserved
  const EdnBlock* block_ = nullptr;
  size_t at_ = 0;                        // in the block's text
  const LexedEdnEvent* next_ = nullptr;  // the first that begins there or later
  uint32_t interned_ = 0, loose_ = 0;    // how many of the block's values and loose lists have ids
  Column<ValueId> room_for_ids_, elements_;
  Column<uint32_t> postponed_;
  ValueId* ids_ = nullptr;  // by EdnRef, which may be negative
  std::vector<std::optional<FunctionId>> functions_;
};

}  // namespace cleave
