// The fast reader of canonical lines. Every function of the lexer takes a position and returns the
// position after what it has read, or null. Every loop ends at a newline, and the only newline in a
// canonical line is its last byte.
#include "harness/history/json/canonical_line.h"

#include <bit>
#include <cstring>

#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

constexpr int kMaxCanonicalDepth = 32;
constexpr int kTransactionDepth = 2;  // the lists of a transaction: itself and its micro-operations

// Returns the position after `literal` if it stands at p, otherwise null. Reads no more than its
// length, which lies within the padding.
template <size_t N>
inline const char* Literal(const char* p, const char (&literal)[N]) {
  return std::memcmp(p, literal, N - 1) == 0 ? p + (N - 1) : nullptr;
}

inline const char* AfterBlank(const char* p) { return p + (*p == ' '); }

inline bool IsDigit(char c) { return static_cast<unsigned char>(c - '0') < 10; }

constexpr uint64_t kEachByte = 0x0101010101010101ULL, kHighBits = 0x80 * kEachByte;

/// Reads up to eight digits at once, and appends them to the number. Returns how many.
[[gnu::always_inline]] inline unsigned EightDigits(const char* p, uint64_t* number) {
  constexpr uint32_t kPowers[] = {1,       10,        100,        1000,       10'000,
                                  100'000, 1'000'000, 10'000'000, 100'000'000};
  uint64_t word;
  std::memcpy(&word, p, sizeof word);  // little-endian
  word ^= '0' * kEachByte;
  const uint64_t others = ((word + (0x80 - 10) * kEachByte) | word) & kHighBits;
  const unsigned count = static_cast<unsigned>(std::countr_zero(others)) / 8;
  if (count == 0) return 0;
  word <<= 64 - 8 * count;
  // Each step joins neighbouring groups of digits.
  word = (word * (10 << 8 | 1) >> 8) & 0x00ff00ff00ff00ff;
  word = (word * (100 << 16 | 1) >> 16) & 0x0000ffff0000ffff;
  *number = *number * kPowers[count] + (word * (10'000ULL << 32 | 1) >> 32);
  return count;
}

// Reads an integer of at most 18 digits without a leading zero. Returns null if it is longer. The
// callers refuse what else may follow, such as the rest of a float.
[[gnu::always_inline]] inline const char* Integer(const char* p, int64_t* value) {
  const bool negative = *p == '-';
  if (negative) ++p;
  uint64_t number = 0;
  unsigned count = EightDigits(p, &number);
  if (count == 8) count += EightDigits(p + 8, &number);
  if (count == 16) count += EightDigits(p + 16, &number);
  if (count == 0 || count > 18 || (*p == '0' && count > 1)) return nullptr;
  *value = negative ? -static_cast<int64_t>(number) : static_cast<int64_t>(number);
  return p + count;
}

// Reads a string of printable ASCII without escapes. p is the position after its opening quote.
inline const char* PlainString(const char* p, std::string_view* text) {
  const char* first = p;
  for (;; ++p) {
    const auto c = static_cast<signed char>(*p);
    if (c == '"') break;
    if (c < 0x20 || c == '\\') return nullptr;  // also >= 0x80
  }
  *text = std::string_view(first, static_cast<size_t>(p - first));
  return p + 1;
}

/// Finds the first byte of `word` that is 0: the lowest bit that is set in the result is the high
/// bit of that byte. The result is 0 if there is no such byte.
constexpr uint64_t ZeroBytes(uint64_t word) { return (word - kEachByte) & ~word & kHighBits; }

/// Packs a plain string of at most kMaxShortText bytes, as PackText does. Takes eight bytes at
/// once, because most names end before a loop over their bytes has paid off. Returns 0 if there is
/// no such string. p is the position after its opening quote.
[[gnu::always_inline]] inline uint64_t ShortString(const char* p) {
  uint64_t word;
  std::memcpy(&word, p, sizeof word);  // little-endian, as PackText packs
  const uint64_t quote = ZeroBytes(word ^ '"' * kEachByte);
  if (quote == 0) return 0;
  const auto size = static_cast<unsigned>(__builtin_ctzll(quote)) / 8;
  const uint64_t inside = (uint64_t{1} << 8 * size) - 1;
  const uint64_t text = (word & inside) | (' ' * kEachByte & ~inside);
  const uint64_t control = (text - ' ' * kEachByte) & ~text;
  if (((control | text) & kHighBits) != 0 || ZeroBytes(text ^ '\\' * kEachByte) != 0) return 0;
  return (word & inside) << 4 | (size + 1);
}

[[gnu::always_inline]] inline const char* Type(const char* p, EventType* type) {
  if (const char* q = Literal(p, "invoke\"")) return *type = EventType::kInvoke, q;
  if (const char* q = Literal(p, "ok\"")) return *type = EventType::kOk, q;
  if (const char* q = Literal(p, "fail\"")) return *type = EventType::kFail, q;
  if (const char* q = Literal(p, "info\"")) return *type = EventType::kInfo, q;
  return nullptr;
}

[[gnu::always_inline]] inline const char* Process(const char* p, int32_t* process) {
  if (*p == '"') return *process = kNemesis, Literal(p, "\"nemesis\"");
  int64_t number = 0;
  p = Integer(p, &number);
  if (p == nullptr || number < 0 || number > INT32_MAX) return nullptr;
  *process = static_cast<int32_t>(number);
  return p;
}

constexpr unsigned kKindBits = 3, kLengthBits = 30, kPlaceBits = RecentTriples::kPlaceBits + 1;
constexpr int64_t kEnd = 3;  // a kConstant

constexpr int64_t Word(CanonicalKind kind, int64_t payload) {
  return payload * (1 << kKindBits) + static_cast<int64_t>(kind);
}

constexpr CanonicalKind KindOf(int64_t word) {
  return static_cast<CanonicalKind>(word & ((1 << kKindBits) - 1));
}

/// Lexes the values of one line.
class ValueLexer {
 public:
  ValueLexer(const char* line, CanonicalTape* tape, RecentTriples* recent)
      : line_(line), tape_(tape), recent_(recent), next_(tape->words.data() + tape->size) {
    limit_ = tape->words.data() + tape->words.size();
  }

  /// Lexes a whole value. Lists that are nested less than `loose_depth` deep are loose.
  [[gnu::always_inline]] const char* Whole(const char* p, int loose_depth) {
    loose_depth_ = loose_depth;
    p = *p == '"' ? String(p + 1) : Value(p, 0);
    Push(CanonicalKind::kConstant, kEnd);
    return p;
  }

  /// Passes over a value, and leaves nothing of it on the tape.
  const char* Skip(const char* p) {
    const size_t size = Size();
    p = Whole(p, 0);
    next_ = tape_->words.data() + size;
    return p;
  }

  /// Keeps the words of this line on the tape. Call it once the line has proved canonical.
  void Keep() { tape_->size = Size(); }

 private:
  size_t Size() const { return static_cast<size_t>(next_ - tape_->words.data()); }

  void Push(CanonicalKind kind, int64_t payload) {
    if (next_ == limit_) Grow();
    *next_++ = Word(kind, payload);
  }

  [[gnu::noinline]] void Grow() {
    const size_t size = Size(), more = size + size / 4 + 1024;
    tape_->words.reserve(more);  // a vector that grows by itself doubles: too much for long lines
    tape_->words.resize(more);
    next_ = tape_->words.data() + size;
    limit_ = tape_->words.data() + tape_->words.size();
  }

  [[gnu::always_inline]] const char* String(const char* p) {
    if (const uint64_t packed = ShortString(p)) {
      Push(CanonicalKind::kText, static_cast<int64_t>(packed));
      return p + (packed & 15);  // including the quote
    }
    return LongString(p);
  }

  const char* LongString(const char* p) {
    std::string_view text;
    p = PlainString(p, &text);
    if (p == nullptr || text.size() >> kLengthBits != 0 || text.data() - line_ > INT32_MAX)
      return nullptr;
    ++long_strings_;
    Push(CanonicalKind::kString,
         (text.data() - line_) << kLengthBits | static_cast<int64_t>(text.size()));
    return p;
  }

  [[gnu::always_inline]] const char* Number(const char* p) {
    int64_t number = 0;
    p = Integer(p, &number);
    Push(CanonicalKind::kInt, number);
    return p;
  }

  const char* List(const char* p, int depth) {
    const size_t begin = Size(), long_strings = long_strings_;
    int64_t size = 0;
    if (*p == ']') {
      ++p;
    } else {
      for (;;) {
        p = IsDigit(*p) ? Number(p) : Value(p, depth + 1);
        if (p == nullptr) return nullptr;
        ++size;
        const char c = *p++;
        if (c == ']') break;
        if (c != ',') return nullptr;
        if (*p == ' ') ++p;
      }
    }
    if (depth >= loose_depth_) {
      Push(CanonicalKind::kList, size);
    } else if (depth + 1 == loose_depth_ && Size() - begin == 3 && long_strings == long_strings_) {
      Triple(begin, size);
    } else {  // the words of places and of long strings mean something else in other lines
      Push(CanonicalKind::kLooseList, size << kPlaceBits | RecentTriples::kPlaces);
    }
    return p;
  }

  /// Ends a list of three words, which begin at `begin`. If the list is known, one word replaces
  /// them.
  void Triple(size_t begin, int64_t size) {
    const auto place = recent_->Put(tape_->words.data() + begin);
    if (place.known) {
      next_ = tape_->words.data() + begin;
      Push(CanonicalKind::kFound, place.number);
    } else {
      Push(CanonicalKind::kLooseList, size << kPlaceBits | place.number);
    }
  }

  const char* Map(const char* p, int depth) {
    int64_t size = 0;
    if (*p == '}') {
      ++p;
    } else {
      for (;;) {
        if (*p != '"' || (p = String(p + 1)) == nullptr || *p != ':') return nullptr;
        if ((p = Value(AfterBlank(p + 1), depth + 1)) == nullptr) return nullptr;
        size += 2;
        const char c = *p++;
        if (c == '}') break;
        if (c != ',') return nullptr;
        p = AfterBlank(p);
      }
    }
    Push(CanonicalKind::kMap, size);
    return p;
  }

  const char* Value(const char* p, int depth) {
    switch (*p) {
      case 'n': return Push(CanonicalKind::kConstant, 0), Literal(p, "null");
      case 'f': return Push(CanonicalKind::kConstant, 1), Literal(p, "false");
      case 't': return Push(CanonicalKind::kConstant, 2), Literal(p, "true");
      case '[': return depth < kMaxCanonicalDepth ? List(p + 1, depth) : nullptr;
      case '{': return depth < kMaxCanonicalDepth ? Map(p + 1, depth) : nullptr;
      case '"': return String(p + 1);
      default: return Number(p);
    }
  }

  const char* const line_;
  CanonicalTape* const tape_;
  RecentTriples* const recent_;
  int64_t *next_, *limit_;
  int loose_depth_ = 0;
  size_t long_strings_ = 0;
};

/// The fields whose values are on the tape. CanonicalLine::fields holds an index plus one.
constexpr ValueId RawEvent::*kTapeFields[] = {&RawEvent::key, &RawEvent::value, &RawEvent::node,
                                              &RawEvent::error, &RawEvent::observed};
constexpr unsigned kFieldBits = 3;

class LineLexer {
 public:
  LineLexer(const char* text, CanonicalLine* line, CanonicalTape* tape, RecentTriples* recent)
      : line_(*line), values_(text, tape, recent) {
    line_.text = text;
    line_.values = tape->size;
    line_.short_function = 0;
    line_.time = kNoTime;
    line_.fields = 0;
  }

  const char* Run() {
    const char* p = line_.text;
    if (*p != '{' || (p = FieldsOfTheJournal(p)) == nullptr) return nullptr;
    while (*p == ',' || p == line_.text) {
      if (*++p == ' ') ++p;
      if (*p != '"' || (p = Field(p + 1)) == nullptr) return nullptr;
    }
    constexpr unsigned kNeeded = 1U << kProcess | 1U << kType | 1U << kF;
    if (*p++ != '}' || repeated_ != 0 || (seen_ & kNeeded) != kNeeded) return nullptr;
    if (*p == '\r') ++p;
    if (*p != '\n') return nullptr;
    line_.has_index = (seen_ & 1U << kIndex) != 0;
    values_.Keep();
    return p + 1;
  }

 private:
  /// The first ones are in the order of kTapeFields.
  enum Name : unsigned {
    kKey,
    kValue,
    kNode,
    kError,
    kObserved,
    kIndex,
    kTime,
    kProcess,
    kType,
    kF
  };

  /// If the field at *p has this name, moves *p to its value.
  template <size_t N>
  bool Is(const char** p, const char (&text)[N], Name name) {
    const char* const value = Literal(*p, text);
    if (value == nullptr) return false;
    *p = value;
    if (**p == ' ') ++*p;
    repeated_ |= seen_ & 1U << name;
    seen_ |= 1U << name;
    return true;
  }

  /// Reads the fields as long as they come in the order of the Journal, which saves looking for
  /// their names. Returns p if the first one differs.
  const char* FieldsOfTheJournal(const char* p) {
    if (!Is(&p, "{\"index\":", kIndex)) return p;
    p = Integer(p, &line_.index);
    if (p == nullptr || !Is(&p, ",\"time\":", kTime)) return p;
    p = Integer(p, &line_.time);
    if (p == nullptr || !Is(&p, ",\"process\":", kProcess)) return p;
    p = Process(p, &line_.process);
    if (p == nullptr || !Is(&p, ",\"type\":", kType)) return p;
    p = *p == '"' ? Type(p + 1, &line_.type) : nullptr;
    if (p == nullptr || !Is(&p, ",\"f\":", kF)) return p;
    p = *p == '"' ? Function(p + 1) : nullptr;
    if (p != nullptr && Is(&p, ",\"key\":", kKey)) p = OnTape(p, kKey, 0);
    if (p != nullptr && Is(&p, ",\"value\":", kValue)) p = OnTape(p, kValue, LooseDepth());
    if (p != nullptr && Is(&p, ",\"node\":", kNode)) p = Optional(p, kNode);
    return p;
  }

  int LooseDepth() const { return line_.short_function == PackText("txn") ? kTransactionDepth : 0; }
  [[gnu::always_inline]] const char* Optional(const char* p, Name name) {
    return *p == 'n' ? Literal(p, "null") : OnTape(p, name, 0);
  }

  /// p is the position after the opening quote of the name.
  const char* Field(const char* p) {
    if (Is(&p, "process\":", kProcess)) return Process(p, &line_.process);
    if (Is(&p, "type\":", kType)) return *p == '"' ? Type(p + 1, &line_.type) : nullptr;
    if (Is(&p, "f\":", kF)) return *p == '"' ? Function(p + 1) : nullptr;
    if (Is(&p, "value\":", kValue)) return OnTape(p, kValue, LooseDepth());
    if (Is(&p, "index\":", kIndex)) return Integer(p, &line_.index);
    if (Is(&p, "time\":", kTime)) return Integer(p, &line_.time);
    if (Is(&p, "key\":", kKey)) return OnTape(p, kKey, 0);
    if (Is(&p, "node\":", kNode)) return Optional(p, kNode);
    if (Is(&p, "error\":", kError)) return Optional(p, kError);
    return Is(&p, "observed\":", kObserved) ? OnTape(p, kObserved, 0) : Unknown(p);
  }

  [[gnu::noinline]] const char* Unknown(const char* p) {
    std::string_view name;
    if ((p = PlainString(p, &name)) == nullptr || *p != ':') return nullptr;
    if (EventFieldByName(name) != EventField::kUnknown) return nullptr;
    if (!IsIrrelevantEventField(name)) return nullptr;
    return values_.Skip(AfterBlank(p + 1));
  }

  [[gnu::always_inline]] const char* Function(const char* p) {
    line_.short_function = ShortString(p);
    if (line_.short_function == 0) return PlainString(p, &line_.function);
    line_.function = {p, (line_.short_function & 15) - 1};
    return p + line_.function.size() + 1;
  }

  [[gnu::always_inline]] const char* OnTape(const char* p, Name name, int loose_depth) {
    if (repeated_ != 0) return nullptr;  // there is room for each field once
    line_.fields = static_cast<uint16_t>(line_.fields | (name + 1) << kFieldBits * on_tape_++);
    return values_.Whole(p, loose_depth);
  }

  CanonicalLine& line_;
  ValueLexer values_;
  unsigned seen_ = 0, repeated_ = 0, on_tape_ = 0;
};

}  // namespace

const char* CanonicalLexer::Lex(const char* text, CanonicalLine* line, CanonicalTape* tape) {
  const uint64_t before = recent_.puts();
  const char* const end = LineLexer(text, line, tape, &recent_).Run();
  // The lists of this line will never be interned, so later lines must not refer to them.
  if (end == nullptr && recent_.puts() != before) recent_.Forget();
  return end;
}

const int64_t* CanonicalEvents::Value(const char* line, const int64_t* word, ValueId* value) {
  ValueId* top = stack_.data();  // after the last element
  const auto pop = [&](int64_t size, auto make) {
    top -= size;
    *top = (values_->*make)({top, static_cast<size_t>(size)});
    return *top++;
  };
  for (;; ++word) {
    const int64_t payload = *word >> kKindBits;
    switch (KindOf(*word)) {
      case CanonicalKind::kConstant:
        if (payload == kEnd) return *value = stack_[0], word + 1;
        *top++ = payload == 0 ? kNull : values_->Bool(payload == 2);
        break;
      case CanonicalKind::kInt: *top++ = values_->Int(payload); break;
      case CanonicalKind::kText:
        *top++ = values_->ShortString(static_cast<uint64_t>(payload));
        break;
      case CanonicalKind::kString: {
        const auto length = static_cast<size_t>(payload) & ((size_t{1} << kLengthBits) - 1);
        *top++ = values_->String({line + (payload >> kLengthBits), length});
        break;
      }
      case CanonicalKind::kList: pop(payload, &ValueTable::List); break;
      case CanonicalKind::kLooseList: {
        const auto place = static_cast<size_t>(payload) % (size_t{1} << kPlaceBits);
        const bool fresh = place != RecentTriples::kPlaces;  // the lexer did not know it
        found_[place] =
            pop(payload >> kPlaceBits, fresh ? &ValueTable::NewList : &ValueTable::LooseList);
        break;
      }
      case CanonicalKind::kFound: *top++ = found_[static_cast<size_t>(payload)]; break;
      case CanonicalKind::kMap: pop(payload, &ValueTable::Map); break;
    }
  }
}

bool CanonicalEvents::FindFunction(const CanonicalLine& line, FunctionId* function) {
  RecentFunction& recent = recent_functions_[line.short_function % kRecentFunctions];
  if (line.short_function == 0 || line.short_function != recent.packed) {
    const auto found = collector_->FindFunction(line.function);
    if (!found) return false;
    recent = {line.short_function, *found};
  }
  *function = recent.id;
  return true;
}

bool CanonicalEvents::Take(const CanonicalLine& line, const CanonicalTape& tape, RawEvent* event) {
  *event = RawEvent();
  if (!FindFunction(line, &event->function)) return false;
  event->type = line.type;
  event->process = line.process;
  event->time = line.time;
  const int64_t* word = tape.words.data() + line.values;
  if (stack_.size() < tape.size) stack_.resize(tape.size);  // no value needs more
  for (unsigned fields = line.fields; fields != 0; fields >>= kFieldBits) {
    ValueId* const value = &(event->*kTapeFields[fields % (1U << kFieldBits) - 1]);
    // Most values are names, which need no stack.
    if (KindOf(word[0]) == CanonicalKind::kText &&
        word[1] == Word(CanonicalKind::kConstant, kEnd)) {
      *value = values_->ShortString(static_cast<uint64_t>(word[0] >> kKindBits));
      word += 2;
    } else {
      word = Value(line.text, word, value);
    }
  }
  return true;
}

}  // namespace cleave
