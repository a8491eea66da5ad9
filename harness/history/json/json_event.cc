// The careful reader of one event. It uses simdjson's DOM, which validates the whole text (UTF-8,
// numbers, and also fields that are skipped). simdjson's on-demand interface does not.
#include "harness/history/json/json_event.h"

#include <simdjson.h>

#include "harness/history/numbers/decimal.h"
#include "harness/history/numbers/json_numbers.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/text_source.h"
#include "harness/history/records/record_words.h"

namespace cleave {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

template <class Error>  // because only newer versions of simdjson have BIGINT_ERROR
const char* Reason(Error code) {
  if constexpr (requires { Error::BIGINT_ERROR; }) {
    if (code == Error::BIGINT_ERROR) code = Error::NUMBER_ERROR;
  }
  switch (code) {
    case simdjson::DEPTH_ERROR: return "nested deeper than 1,024 levels";
    case simdjson::UTF8_ERROR: return "not UTF-8";
    case simdjson::UNESCAPED_CHARS: return "a control character inside a string";
    case simdjson::UNCLOSED_STRING: return "a string that is not closed";
    case simdjson::STRING_ERROR: return "a string with a malformed escape";
    case simdjson::NUMBER_ERROR: return "a malformed number";
    case simdjson::CAPACITY: return "longer than 4 GiB";
    default: return "malformed JSON";
  }
}

// Says where the JSON is wrong. simdjson does not know, so a second parser finds the place. Only
// for lines that are short enough to be looked at by a person.
std::string Place(std::string_view text) {
  constexpr size_t kReadable = 64 << 10;
  if (text.size() > kReadable) return "";
  try {
    if (ParseJson(text).is_discarded()) return "";
  } catch (const Json::parse_error& e) {
    const size_t at = std::min(e.byte == 0 ? 0 : e.byte - 1, text.size());
    if (at == text.size()) {
      const size_t tail = text.size() - std::min<size_t>(24, text.size());
      return ": it ends too early, after \"" + Excerpt(text.substr(tail)) + "\"";
    }
    const std::string_view before = text.substr(0, at);
    const auto lines = std::count(before.begin(), before.end(), '\n');
    return (lines == 0 ? "" : " in line " + std::to_string(lines + 1) + " of the event") +
           " at column " + std::to_string(at + 1 - (before.rfind('\n') + 1)) + ", near \"" +
           Excerpt(text.substr(at)) + "\"";
  } catch (const Json::exception&) {
    return "";
  }
  return "";
}

}  // namespace

class JsonEventParser::Impl {
 public:
  explicit Impl(EventCollector* collector) : collector_(collector) {}

  /// simdjson rounds fractions and refuses long integers. An event that has one is read again, with
  /// these numbers taken out.
  std::optional<std::string> Parse(std::string_view text, RawEvent* event,
                                   std::optional<int64_t>* index) {
    literals_.clear();
    rounded_ = spelled_otherwise_ = false;
    auto problem = Read(text, text, event, index);
    if (well_formed_ && !rounded_) return problem;
    WithoutLongNumbers rest = TakeOutLongNumbers(text);
    if (rest.literals.empty()) return problem;
    literals_ = std::move(rest.literals);
    const size_t size = rest.text.size();
    rest.text.append(simdjson::SIMDJSON_PADDING, ' ');
    return Read({rest.text.data(), size}, text, event, index);
  }

  bool well_formed() const { return well_formed_; }
  bool spelled_otherwise() const { return spelled_otherwise_; }

 private:
  std::optional<std::string> OfSpelling(std::optional<std::string> problem) {
    spelled_otherwise_ = problem.has_value();
    return problem;
  }

  /// Errors point into `original`.
  std::optional<std::string> Read(std::string_view text, std::string_view original, RawEvent* event,
                                  std::optional<int64_t>* index) {
    element root;
    well_formed_ = false;
    // simdjson need not copy the text, because the source guarantees the padding that it wants.
    static_assert(TextSource::kPadding >= simdjson::SIMDJSON_PADDING);
    if (const auto code = parser_.parse(text.data(), text.size(), false).get(root)) {
      // The parser has lost its buffers, and would crash on the next line.
      if (code == simdjson::MEMALLOC) throw std::bad_alloc();
      return Reason(code) + Place(original);
    }
    well_formed_ = true;
    simdjson::dom::object fields;
    if (root.get(fields)) return "an event must be a JSON object";
    *event = RawEvent();
    event->has_function = false;
    collector_->left_out().BeginEvent();
    seen_ = 0;
    compound_f_ = kNull;
    has_process_ = false;
    for (const auto field : fields) {
      if (auto problem = Field(field.key, field.value, event, index)) return problem;
    }
    return Complete(event);
  }

  /// The digits of a number that was taken out.
  std::string_view Literal(element value) const {
    return literals_.at(static_cast<size_t>(double(value)));
  }

  std::optional<std::string> Field(std::string_view name, element value, RawEvent* event,
                                   std::optional<int64_t>* index) {
    const EventField field = EventFieldByName(name, collector_->spelling(), seen_);
    if (field == EventField::kUnknown) {
      if (!IsIrrelevantEventField(name)) collector_->left_out().Take(name, Intern(value));
      return std::nullopt;
    }
    const unsigned bit = static_cast<unsigned>(field);
    if (seen_ & bit) return "the field \"" + std::string(name) + "\" appears twice";
    seen_ |= bit;
    const bool null = value.is_null();
    switch (field) {
      case EventField::kIndex:
        if (int64_t number; !value.get(number)) *index = number;
        return std::nullopt;
      case EventField::kTime: return null ? std::nullopt : OfSpelling(Time(value, event));
      case EventField::kProcess: return null ? std::nullopt : Process(value, event);
      case EventField::kType: return OfSpelling(Type(value, event));
      case EventField::kF: return null ? std::nullopt : Function(value, event);
      case EventField::kKey: event->key = Intern(value); break;
      case EventField::kOtherValue:
      case EventField::kValue: event->value = Intern(value); break;
      case EventField::kNode: event->node = null ? kNoValue : Intern(value); break;
      case EventField::kError: event->error = null ? kNoValue : Intern(value); break;
      case EventField::kFinal: event->final = value.is_bool() && bool(value); break;
      default: event->observed = Intern(value); break;
    }
    return std::nullopt;
  }

  std::optional<std::string> Time(element value, RawEvent* event) const {
    if (!value.get(event->time)) return std::nullopt;
    double time;
    if (value.get(time)) return "time must be a number of nanoseconds";
    if (!literals_.empty()) time = std::strtod(std::string(Literal(value)).c_str(), nullptr);
    return SetTime(time, event);
  }

  std::optional<std::string> Process(element value, RawEvent* event) {
    std::string_view name;
    int64_t number;
    has_process_ = true;
    if (!value.get(number)) {
      SetProcess(number, collector_, event);
    } else if (value.is_uint64()) {
      event->process = collector_->ProcessByName(std::to_string(uint64_t(value)));
    } else if (value.is_double() && !literals_.empty() &&
               Literal(value).find_first_of(".eE") == std::string_view::npos) {
      event->process = collector_->ProcessByName(Literal(value));
    } else if (!value.get(name)) {
      event->process = collector_->ProcessByName(name);
    } else if (value.is_double()) {
      return SetFloatProcess(double(value), collector_, event);
    } else {
      return "process must be a number or a name";
    }
    return std::nullopt;
  }

  static std::optional<std::string> Type(element value, RawEvent* event) {
    std::string_view name;
    if (value.get(name)) return "type must be invoke, ok, fail or info";
    std::optional<std::string> problem = SetType(name, event);
    // Only the first events choose the reader (records/other_events.h).
    if (problem && StatusOfWord(name)) *problem += ", unless you give --format records";
    return problem;
  }

  std::optional<std::string> Function(element value, RawEvent* event) {
    std::string_view name;
    if (!value.get(name)) return SetFunction(name, collector_, event);
    compound_f_ = Intern(value);
    return std::nullopt;
  }

  // Checks and completes the event when all its fields are known.
  std::optional<std::string> Complete(RawEvent* event) {
    if (!(seen_ & static_cast<unsigned>(EventField::kType)))
      return OfSpelling("the event has no type");
    if (!has_process_) return OfSpelling("the event has no process");
    if (auto problem = SetCompoundFunction(compound_f_, collector_, event)) return problem;
    if (collector_->independent()) {
      if (auto problem = SplitTuple(collector_->values(), event)) return problem;
    }
    return OfSpelling(InferFunction(collector_->values(), event));
  }

  ValueId Intern(element value) {
    ValueTable& values = collector_->values();
    switch (value.type()) {
      case element_type::INT64: return values.Int(int64_t(value));
      case element_type::STRING: return values.String(std::string_view(value));
      case element_type::BOOL: return values.Bool(bool(value));
      case element_type::NULL_VALUE: return kNull;
      case element_type::UINT64: return values.Number(std::to_string(uint64_t(value)));
      case element_type::DOUBLE:
        if (!literals_.empty()) return InternNumber(Literal(value), &values);
        rounded_ = true;
        return kNull;
      case element_type::ARRAY: {
        const size_t base = stack_.size();
        for (const element part : simdjson::dom::array(value)) stack_.push_back(Intern(part));
        return Pop(base, &ValueTable::List);
      }
      default: {
        const size_t base = stack_.size();
        for (const auto field : simdjson::dom::object(value)) {
          stack_.push_back(values.String(field.key));
          stack_.push_back(Intern(field.value));
        }
        return Pop(base, &ValueTable::Map);
      }
    }
  }

  ValueId Pop(size_t base, ValueId (ValueTable::*make)(std::span<const ValueId>)) {
    const ValueId id = (collector_->values().*make)(std::span(stack_).subspan(base));
    stack_.resize(base);
    return id;
  }

  EventCollector* collector_;
  simdjson::dom::parser parser_;
  std::vector<ValueId> stack_;  // elements of the open lists; reused
  std::vector<std::string_view> literals_;  // the numbers that were taken out of the event
  bool rounded_ = false;                    // the event has such a number, and is to be read again
  unsigned seen_ = 0;
  ValueId compound_f_ = kNull;
  bool has_process_ = false;
  bool well_formed_ = false, spelled_otherwise_ = false;
};

JsonEventParser::JsonEventParser(EventCollector* collector)
    : impl_(std::make_unique<Impl>(collector)) {}
JsonEventParser::~JsonEventParser() = default;

std::optional<std::string> JsonEventParser::Parse(std::string_view text, RawEvent* event,
                                                  std::optional<int64_t>* index) {
  return impl_->Parse(text, event, index);
}

bool JsonEventParser::well_formed() const { return impl_->well_formed(); }
bool JsonEventParser::spelled_otherwise() const { return impl_->spelled_otherwise(); }

}  // namespace cleave
