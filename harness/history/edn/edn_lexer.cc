// See edn_lexer.h. Functions return the position after what they have read, or null.
#include "harness/history/edn/edn_lexer.h"

#include "harness/history/edn/edn_scanner.h"
#include "harness/history/edn/edn_value_lexer.h"
#include "harness/history/reading/event_fields.h"

namespace cleave::edn {
namespace {

constexpr unsigned Bit(EventField field) { return static_cast<unsigned>(field); }

class EventLexer {
 public:
  EventLexer(std::string_view text, bool independent, LexedEdn* out)
      : text_(text), independent_(independent), out_(*out), values_(text, out) {}

  void Run() {
    for (const char *p = text_.data(), *end = p + text_.size(); p < end;) {
      const char* const next = *p == '{' || *p == '#' ? Event(p) : nullptr;
      p = next == nullptr ? p + 1 : next;
    }
  }

 private:
  static constexpr size_t kMostFunctions = 64;
  struct KnownName {
    uint64_t mask = 0, bytes = 1;  // these match nothing
    size_t size = 0;
    uint8_t function = 0;
    bool transaction = false;
  };

  const char* Event(const char* const begin) {
    out_.events.push_back({});
    LexedEdnEvent& event = out_.events.end()[-1];
    const char* p = Map(begin, event);
    if (p == nullptr) {
      out_.events.truncate(out_.events.size() - 1);
      return nullptr;
    }
    for (; kBetweenEvents[static_cast<unsigned char>(*p)]; ++p) event.newlines += *p == '\n';
    event.begin = static_cast<uint32_t>(begin - text_.data());
    event.end = static_cast<uint32_t>(p - text_.data());
    event.values = static_cast<uint32_t>(out_.values.size());
    event.loose = static_cast<uint32_t>(out_.loose_bounds.size() - 1);
    return p;
  }

  const char* Map(const char* p, LexedEdnEvent& event) {
    if (!Eat(p, "{") && !Eat(p, "#jepsen.history.Op{")) return nullptr;
    unsigned seen = 0;
    split_ = false;
    for (;;) {
      EventField field = EventField::kUnknown;
      if ((p = Field(p, event, field)) == nullptr || (seen & Bit(field)) != 0) return nullptr;
      seen |= Bit(field);
      if (Eat(p, ", ")) continue;
      if (*p == '}') break;
      if (!Eat(p, " ")) return nullptr;
    }
    constexpr unsigned kNeeded =
        Bit(EventField::kType) | Bit(EventField::kProcess) | Bit(EventField::kF);
    if ((seen & kNeeded) != kNeeded) return nullptr;
    if (split_ ? (seen & Bit(EventField::kKey)) != 0 : independent_) return nullptr;
    // A value that came before its function was taken for what the previous event had.
    if (!transaction_ && event.value < 0) return nullptr;
    return p + 1;
  }

  [[gnu::always_inline]] const char* Field(const char* p, LexedEdnEvent& event, EventField& field) {
    if (Eat(p, ":index ")) return field = EventField::kIndex, Natural(p, &event.index);
    if (Eat(p, ":time ")) return field = EventField::kTime, Natural(p, &event.time);
    if (Eat(p, ":type :")) return field = EventField::kType, Type(p, event.type);
    if (Eat(p, ":process ")) return field = EventField::kProcess, Process(p, event);
    if (Eat(p, ":f :")) return field = EventField::kF, Function(p, event);
    if (Eat(p, ":value ")) return field = EventField::kValue, Value(p, event);
    std::string_view name;
    if (*p != ':' || (p = Name(p + 1, &name)) == nullptr || !Eat(p, " ")) return nullptr;
    field = EventFieldByName(name);
    if (field == EventField::kUnknown && !IsIrrelevantEventField(name)) return nullptr;
    return OtherField(p, field, event);
  }

  [[gnu::noinline]] const char* OtherField(const char* p, EventField field, LexedEdnEvent& event) {
    if (field == EventField::kUnknown) return Skip(p);
    const Lexed value = values_.Value(p, 0);
    switch (field) {
      case EventField::kKey: event.key = value.ref; break;
      case EventField::kNode: event.node = value.ref == kEdnNil ? kEdnAbsent : value.ref; break;
      case EventField::kError: event.error = value.ref == kEdnNil ? kEdnAbsent : value.ref; break;
      default: return nullptr;
    }
    return value.end;
  }

  /// The careful scanner skips without a table of values, so any thread can use it.
  const char* Skip(const char* p) {
    if (p < skipped_to_) return nullptr;  // else nested maps would take quadratic time
    const char* const end = text_.data() + text_.size();
    skipper_.Begin(end, 0);
    p = skipper_.Skip(p);
    skipped_to_ = p == nullptr ? end : p;
    return skipper_.line() == 0 ? p : nullptr;
  }

  static const char* Type(const char* p, EventType& type) {
    if (Eat(p, "invoke")) return type = EventType::kInvoke, p;
    if (Eat(p, "ok")) return type = EventType::kOk, p;
    if (Eat(p, "fail")) return type = EventType::kFail, p;
    if (Eat(p, "info")) return type = EventType::kInfo, p;
    return nullptr;
  }

  [[gnu::always_inline]] static const char* Process(const char* p, LexedEdnEvent& event) {
    int64_t number = 0;
    p = Natural(p, &number);
    event.process = static_cast<int32_t>(number);
    return number <= INT32_MAX ? p : nullptr;
  }

  /// Compares eight bytes at once with a short name that is known.
  const char* Function(const char* p, LexedEdnEvent& event) {
    const uint64_t word = Load(p);
    KnownName& known = known_[(word & 0xFFFFFF) * kSpread >> 58];
    if ((word & known.mask) != known.bytes || kInName[static_cast<unsigned char>(p[known.size])]) {
      if (!Learn(p, &known)) return nullptr;
    }
    event.function = known.function;
    transaction_ = known.transaction;
    return p + known.size;
  }

  [[gnu::noinline]] bool Learn(const char* p, KnownName* known) {
    std::string_view name;
    if (Name(p, &name) == nullptr) return false;
    const size_t i = std::ranges::find(out_.functions, name) - out_.functions.begin();
    if (i == kMostFunctions) return false;
    if (i == out_.functions.size()) out_.functions.push_back(name);
    const uint64_t mask = name.size() <= 8 ? UINT64_MAX >> (64 - 8 * name.size()) : 0;
    *known = {mask, mask == 0 ? 1 : Load(p) & mask, name.size(), static_cast<uint8_t>(i),
              name == "txn"};
    return true;
  }

  const char* Value(const char* p, LexedEdnEvent& event) {
    split_ = Eat(p, "#jepsen.independent/tuple ") || independent_;
    if (split_) {
      const Lexed key = *p == '[' ? values_.Value(p + 1, 0) : Lexed();
      if (key.end == nullptr || *key.end != ' ') return nullptr;
      event.key = key.ref;
      p = key.end + 1;
    }
    const bool recurs = *p == '[' && !transaction_;
    const Lexed value = recurs ? values_.Remembered(p, 0) : values_.Value(p, transaction_ ? 2 : 0);
    event.value = value.ref;
    p = value.end;
    return p == nullptr || (split_ && !Eat(p, "]")) ? nullptr : p;
  }

  const std::string_view text_;
  const bool independent_;
  LexedEdn& out_;
  ValueLexer values_;
  EdnScanner skipper_{nullptr};
  const char* skipped_to_ = text_.data();
  KnownName known_[64];       // by their first bytes
  bool transaction_ = false;  // whether the latest function is txn
  bool split_ = false;        // whether the event's value was [key value]
};

}  // namespace
}  // namespace cleave::edn

void cleave::LexEdn(std::string_view text, bool independent, LexedEdn* out) {
  out->events.truncate(0);
  out->functions.truncate(0);
  out->values.resize(kEdnNil + 1, {0, 0, EdnValue::Kind::kList});  // equal to no scalar
  out->elements.truncate(0);
  out->loose_bounds.resize(1);
  out->loose_elements.truncate(0);
  edn::EventLexer(text, independent, out).Run();
}
