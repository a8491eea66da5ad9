// See edn_fast_path.h. Blocks are interned in the order of the text, whichever thread lexed them,
// so that the evidence does not depend on the number of cores.
#include "harness/history/edn/edn_fast_path.h"

#include <algorithm>

#include "harness/history/edn/edn_event.h"

namespace cleave {

/// Moves on to the next block if this one is used up.
bool EdnFastPath::HasText() {
  if (block_ != nullptr && at_ < block_->text.size()) return true;
  if ((block_ = blocks_.Next()) == nullptr) return false;
  const LexedEdn& lexed = block_->lexed;
  at_ = loose_ = 0;
  interned_ = kEdnNil + 1;
  // The lexer knows only the usual names of fields.
  next_ = collector_.spelling().field.empty() ? lexed.events.begin() : lexed.events.end();
  room_for_ids_.resize(lexed.loose_bounds.size() + lexed.values.size());
  ids_ = room_for_ids_.data() + lexed.loose_bounds.size();
  ids_[kEdnAbsent] = kNoValue;
  ids_[kEdnNil] = kNull;
  functions_.assign(lexed.functions.size(), std::nullopt);
  const size_t blocks = std::exchange(size_hint_, 0) / EdnBlock::kBytes;
  collector_.builder().Reserve(blocks * lexed.events.size());
  return !block_->text.empty();
}

size_t EdnFastPath::TakeText(char* to, size_t room) {
  if (!HasText()) return 0;
  const LexedEdnEvent* const end = block_->lexed.events.end();
  if (next_ != end && next_->begin == at_) ++next_;
  const size_t until = next_ == end ? block_->text.size() : next_->begin;
  const size_t size = block_->text.copy(to, std::min(room, until - at_), at_);
  at_ += size;
  return size;
}

void EdnFastPath::TakeEvents(size_t* line) {
  while (HasText()) {
    const LexedEdnEvent* const end = block_->lexed.events.end();
    if (next_ == end || next_->begin != at_) return;
    // Short runs stay in the first-level cache from interning to pairing.
    const LexedEdnEvent* last = next_;
    while (last + 1 != end && last - next_ < 128 && last[1].begin == last->end) ++last;
    InternUpTo(*last);
    for (; next_ <= last; ++next_) {
      if (!Add(*next_, *line)) return;
      *line += next_->newlines;
      at_ = next_->end;
    }
  }
}

[[gnu::flatten]] void EdnFastPath::InternUpTo(const LexedEdnEvent& event) {
  const LexedEdn& lexed = block_->lexed;
  // Collections come second, so that their slots in the table have time to reach the cache.
  for (postponed_.truncate(0); interned_ < event.values; ++interned_) {
    const EdnValue& value = lexed.values[interned_];
    if (value.kind < EdnValue::Kind::kList) {
      ids_[interned_] = InternScalar(value);
    } else {
      if (value.size <= 16) values_.PrefetchList(ElementsOf(value));
      postponed_.push_back(interned_);
    }
  }
  for (const uint32_t i : postponed_) ids_[i] = InternCollection(lexed.values[i]);
  if (loose_ >= event.loose) return;
  const auto bounds = std::span(lexed.loose_bounds).subspan(loose_, event.loose - loose_ + 1);
  for (auto id = static_cast<ValueId>(values_.size()); loose_ < event.loose; ++loose_) {
    ids_[~static_cast<EdnRef>(loose_)] = id++;
  }
  const EdnRef* ref = lexed.loose_elements.data() + bounds[0];
  for (ValueId& element : values_.NewLists(bounds)) element = ids_[*ref++];
}

inline ValueId EdnFastPath::InternScalar(const EdnValue& value) {
  using Kind = EdnValue::Kind;
  if (value.kind == Kind::kInt) return values_.Int(value.payload);
  if (value.kind == Kind::kShortText) return values_.ShortString(value.payload);
  if (value.kind == Kind::kBool) return values_.Bool(value.payload != 0);
  return values_.String(block_->text.substr(value.payload, value.size));
}

inline std::span<ValueId> EdnFastPath::ElementsOf(const EdnValue& value) {
  elements_.truncate(0);
  const EdnRef* ref = block_->lexed.elements.data() + value.payload;
  for (ValueId& element : elements_.extend(value.size)) element = ids_[*ref++];
  return elements_;
}

ValueId EdnFastPath::InternCollection(const EdnValue& value) {
  const std::span<ValueId> elements = ElementsOf(value);
  if (value.kind == EdnValue::Kind::kSet) std::sort(elements.begin(), elements.end());
  return value.kind == EdnValue::Kind::kMap ? EdnMap(elements, &values_) : values_.List(elements);
}

/// Leaves a function that is new to the history to the careful reader, which limits their number.
inline bool EdnFastPath::Add(const LexedEdnEvent& lexed, size_t line) {
  std::optional<FunctionId>& f = functions_[lexed.function];
  if (!f) f = collector_.FindFunction(block_->lexed.functions[lexed.function]);
  if (!f) return false;
  RawEvent event{.type = lexed.type,
                 .process = lexed.process,
                 .function = *f,
                 .key = ids_[lexed.key],
                 .value = ids_[lexed.value],
                 .error = ids_[lexed.error],
                 .node = ids_[lexed.node],
                 .time = lexed.time};
  if (!collector_.spelling().nil_is_value) ForgetNilRead(&event);
  if (lexed.index != LexedEdnEvent::kNoIndex) collector_.NoteIndex(lexed.index, line);
  collector_.Add(event, line);
  return true;
}

}  // namespace cleave
