// Parses one event in EDN. A wrong field does not end the scan, because the next event begins after
// the closing bracket of this one.
#include "harness/history/edn/edn_event.h"

#include <cstdlib>

namespace cleave {
namespace {

constexpr std::string_view kTuple = "jepsen.independent/tuple";

}  // namespace

const char* EdnEventParser::Parse(const char* p, RawEvent* event, std::optional<int64_t>* index) {
  *event = RawEvent();
  event->has_function = false;
  index->reset();
  problem_.reset();
  collector_->left_out().BeginEvent();
  seen_ = 0;
  compound_f_ = kNull;
  has_process_ = has_parts_ = false;
  tuple_ = collector_->independent();
  std::string_view record;  // #jepsen.history.Op{…}
  while (EdnScanner::AtTag(p)) {
    if ((p = scanner_.Tag(p, &record)) == nullptr) return nullptr;
  }
  if (*p != '{') {
    Note("an event must be an EDN map, but this one is not");
    return scanner_.Skip(p);
  }
  for (++p;;) {
    if ((p = scanner_.Blank(p)) == nullptr) return nullptr;
    if (*p == '}') break;
    if ((p = Entry(p, event, index)) == nullptr) return nullptr;
  }
  Note(Complete(event));
  return p + 1;
}

const char* EdnEventParser::Entry(const char* p, RawEvent* event, std::optional<int64_t>* index) {
  const char* const begin = p;
  EventField field = EventField::kUnknown;
  std::string_view name;
  if (*p == ':') {
    if ((p = scanner_.Token(p, &name)) == nullptr) return nullptr;
    field = EventFieldByName(name.substr(1), collector_->spelling(), seen_);
    if (field != EventField::kUnknown && (seen_ & static_cast<unsigned>(field)) != 0) {
      Note("the field \"" + std::string(name) + "\" appears twice");
    }
    seen_ |= static_cast<unsigned>(field);
  } else if ((p = scanner_.Skip(p)) == nullptr) {
    return nullptr;
  }
  if ((p = scanner_.Blank(p)) == nullptr) return nullptr;
  if (*p == '}') return scanner_.Fail(begin, "a map in which a key has no value");
  if (field != EventField::kUnknown) return Field(field, p, event, index);
  return name.empty() ? scanner_.Skip(p) : Unknown(name.substr(1), p);
}

// A form that can be skipped is never an error here, so a second scanner interns it.
const char* EdnEventParser::Unknown(std::string_view name, const char* p) {
  const char* const behind = scanner_.Skip(p);
  if (behind == nullptr || scanner_.AtEnd(behind) || IsIrrelevantEventField(name)) return behind;
  EdnScanner second(&values_);
  second.Begin(behind + 1, 0);
  ValueId value = kNull;
  if (second.Value(p, &value) == nullptr) value = values_.String(Excerpt({p, behind}));
  collector_->left_out().Take(name, value);
  return behind;
}

const char* EdnEventParser::Field(EventField field, const char* p, RawEvent* event,
                                  std::optional<int64_t>* index) {
  switch (field) {
    case EventField::kIndex:
    case EventField::kTime:
    case EventField::kProcess:
      if (const char* behind = Number(field, p, event, index)) return behind;
      break;
    case EventField::kType:
    case EventField::kF:
      if (*p == ':') return Name(field, p, event);
      break;
    case EventField::kOtherValue: has_parts_ = false; [[fallthrough]];
    case EventField::kValue: return Value(p, event);
    default: break;
  }
  if (field == EventField::kIndex) return scanner_.Skip(p);
  ValueId value;
  if ((p = scanner_.Value(p, &value)) != nullptr) Set(field, value, event);
  return p;
}

// Reads the keyword of a type or function without interning it.
const char* EdnEventParser::Name(EventField field, const char* p, RawEvent* event) {
  std::string_view name;
  const char* const first = p;
  if ((p = scanner_.Token(p, &name)) == nullptr) return nullptr;
  if (name == ":") return scanner_.Fail(first, "malformed EDN: a keyword without a name");
  Note(field == EventField::kType ? SetType(name, event) : SetFunction(name, collector_, event));
  return p;
}

// Reads a number without interning it, because these numbers differ in every event. Returns null if
// there is no integer at p.
const char* EdnEventParser::Number(EventField field, const char* p, RawEvent* event,
                                   std::optional<int64_t>* index) {
  int64_t number = 0;
  const char* const behind = scanner_.Integer(p, &number);
  if (behind == nullptr || scanner_.AtEnd(behind)) return nullptr;
  switch (field) {
    case EventField::kIndex: *index = number; break;
    case EventField::kTime: event->time = number; break;
    default: has_process_ = true; cleave::SetProcess(number, collector_, event);
  }
  return behind;
}

const char* EdnEventParser::Value(const char* p, RawEvent* event) {
  std::string_view tag;
  while (EdnScanner::AtTag(p)) {
    if ((p = scanner_.Tag(p, &tag)) == nullptr) return nullptr;
    tuple_ = tuple_ || tag == kTuple;
  }
  if (tuple_ && *p == '[') return Tuple(p);
  // If the function comes after the value, the lists are not loose. That is only slower.
  const bool transaction = event->has_function && event->function == kTxn;
  return transaction ? scanner_.Transaction(p, &event->value) : scanner_.Value(p, &event->value);
}

const char* EdnEventParser::Tuple(const char* p) {
  parts_.clear();
  has_parts_ = true;
  for (++p;;) {
    ValueId part;
    if ((p = scanner_.Blank(p)) == nullptr) return nullptr;
    if (*p == ']') return p + 1;
    if ((p = scanner_.Value(p, &part)) == nullptr) return nullptr;
    parts_.push_back(part);
  }
}

void EdnEventParser::Set(EventField field, ValueId value, RawEvent* event) {
  const bool text = values_.kind(value) == ValueKind::kString;
  const bool number = values_.IsInt(value) || values_.kind(value) == ValueKind::kNumber;
  switch (field) {
    case EventField::kType:
      Note(text ? SetType(values_.AsText(value), event)
                : "type must be :invoke, :ok, :fail or :info");
      break;
    case EventField::kF:
      if (text) Note(SetFunction(values_.AsText(value), collector_, event));
      if (!text) compound_f_ = value;
      break;
    case EventField::kProcess: SetProcess(value, event); break;
    case EventField::kTime:
      if (values_.IsInt(value)) {  // a double would round nanoseconds since 1970
        event->time = values_.AsInt(value);
        break;
      }
      if (number) Note(SetTime(std::strtod(values_.ToText(value).c_str(), nullptr), event));
      if (!number && value != kNull) Note("time must be a number of nanoseconds");
      break;
    case EventField::kKey: event->key = value; break;
    case EventField::kNode: event->node = value == kNull ? kNoValue : value; break;
    case EventField::kError: event->error = value == kNull ? kNoValue : value; break;
    case EventField::kFinal: event->final = values_.kind(value) == ValueKind::kTrue; break;
    default: event->observed = value; break;
  }
}

void EdnEventParser::SetProcess(ValueId value, RawEvent* event) {
  if (value == kNull) return;
  has_process_ = true;
  const bool huge = values_.kind(value) == ValueKind::kNumber &&
                    values_.AsText(value).find_first_of(".e") == std::string_view::npos;
  if (values_.kind(value) == ValueKind::kString || huge) {
    event->process = collector_->ProcessByName(values_.AsText(value));
  } else if (values_.IsInt(value)) {
    cleave::SetProcess(values_.AsInt(value), collector_, event);
  } else if (values_.kind(value) == ValueKind::kNumber) {
    Note(SetFloatProcess(std::strtod(values_.ToText(value).c_str(), nullptr), collector_, event));
  } else {
    Note("process must be a number or a name");
  }
}

std::optional<std::string> EdnEventParser::Split(RawEvent* event) {
  if (!tuple_) return std::nullopt;
  if (has_parts_) {
    if (parts_.size() == 2 && event->process != kNemesis && event->key == kNoValue) {
      event->key = parts_[0];
      event->value = parts_[1];
      return std::nullopt;
    }
    event->value = values_.List(parts_);
  }
  return SplitTuple(values_, event);
}

// Checks and completes the event when all its fields are known.
std::optional<std::string> EdnEventParser::Complete(RawEvent* event) {
  if (!(seen_ & static_cast<unsigned>(EventField::kType))) return "the event has no :type";
  // Events without a process belong to one common process. Knossos and elle-cli do the same: their
  // examples have such events.
  if (!has_process_) event->process = collector_->ProcessByName("nil");
  if (auto problem = SetCompoundFunction(compound_f_, collector_, event)) return problem;
  if (auto problem = Split(event)) return problem;
  if (!collector_->spelling().nil_is_value) ForgetNilRead(event);
  return InferFunction(values_, event);
}

}  // namespace cleave
