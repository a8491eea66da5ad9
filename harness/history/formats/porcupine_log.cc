// Reads lines of Jepsen's log, as in Porcupine's etcd histories:
//   INFO  jepsen.util - PROCESS :invoke|:ok|:fail|:info :read|:write|:cas VALUE
// with tabs or spaces between the words. A failed cas did not find the expected value. Any other
// failure constrains nothing. A log may have other lines too, which are not events.
#include <charconv>

#include "harness/history/formats/formats.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

constexpr std::string_view kMark = "jepsen.util - ";

std::string_view WithoutOuterBlanks(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r") + 1 - first);
}

/// Cuts off the next word. Porcupine's older logs have a tab between words, its newer ones spaces.
std::string_view NextWord(std::string_view* rest) {
  *rest = WithoutOuterBlanks(*rest);
  const std::string_view word = rest->substr(0, rest->find_first_of(" \t"));
  rest->remove_prefix(word.size());
  return word;
}

std::optional<int64_t> IntegerOf(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// nil, an integer or [old new]; nothing for any other text.
std::optional<ValueId> ValueOf(std::string_view text, ValueTable* values) {
  if (text == "nil") return kNull;
  if (const auto number = IntegerOf(text)) return values->Int(*number);
  if (!text.starts_with('[') || !text.ends_with(']')) return std::nullopt;
  text = text.substr(1, text.size() - 2);
  const size_t space = text.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  const auto before = IntegerOf(text.substr(0, space)), after = IntegerOf(text.substr(space + 1));
  if (!before || !after) return std::nullopt;
  const ValueId pair[] = {values->Int(*before), values->Int(*after)};
  return values->List(pair);
}

}  // namespace

bool IsPorcupineEvent(std::string_view line) {
  const size_t mark = line.find(kMark);
  if (mark == std::string_view::npos) return false;
  line.remove_prefix(mark + kMark.size());
  const std::string_view process = NextWord(&line), type = NextWord(&line);
  return IntegerOf(process) || type.starts_with(':');
}

bool IsBeyondPorcupine(std::string_view line, EventCollector* collector) {
  line.remove_prefix(line.find(kMark) + kMark.size());
  const std::string_view process = NextWord(&line), type = NextWord(&line), f = NextWord(&line);
  if (process == ":nemesis") return f.starts_with('[');
  if (f != ":read" && f != ":write" && f != ":cas") return f.starts_with(':');
  if (collector->independent()) return true;
  return (type == ":invoke" || type == ":ok") &&
         !ValueOf(WithoutOuterBlanks(line), &collector->values());
}

std::optional<std::string> ParsePorcupineLine(std::string_view line, EventCollector* collector,
                                              RawEvent* event) {
  *event = RawEvent();
  std::string_view rest = line.substr(line.find(kMark) + kMark.size());
  const std::string_view process = NextWord(&rest), type = NextWord(&rest), f = NextWord(&rest);
  rest = WithoutOuterBlanks(rest);
  event->process = collector->ProcessByName(process);
  if (auto problem = SetType(type, event)) return problem;
  if (event->process == kNemesis) {
    if (!f.starts_with(':')) return "an event of the nemesis has no function";
  } else if (f != ":read" && f != ":write" && f != ":cas") {
    return "unknown function: such a log has :read, :write and :cas";
  }
  if (auto problem = SetFunction(f, collector, event)) return problem;
  const auto value = ValueOf(rest, &collector->values());
  const bool unsuccessful = event->type == EventType::kFail || event->type == EventType::kInfo;
  if (!value && !unsuccessful && event->process != kNemesis) {
    return "the value must be nil, an integer or [old new]";
  }
  if (value) {
    event->value = *value;
  } else {
    event->error = collector->values().String(rest.starts_with(':') ? rest.substr(1) : rest);
  }
  if (value && event->type == EventType::kFail && event->function == kCas) {
    event->error = collector->values().String("mismatch");
  }
  return std::nullopt;
}

}  // namespace cleave
