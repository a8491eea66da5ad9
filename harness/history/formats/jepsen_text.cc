// See jepsen_text.h. The columns of a line are put into an EDN map, which the reader of EDN reads.
#include "harness/history/formats/jepsen_text.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/history/reading/text_source.h"

namespace cleave {
namespace {

std::string_view CutColumn(std::string_view* rest) {
  *rest = WithoutBlanksAround(*rest);
  const std::string_view word = rest->substr(0, rest->find_first_of(" \t"));
  *rest = WithoutBlanksAround(rest->substr(word.size()));
  return word;
}

}  // namespace

bool IsJepsenEvent(std::string_view text) {
  const std::string_view process = CutColumn(&text), type = CutColumn(&text);
  if (type.empty()) return false;
  RawEvent ignored;
  const bool known = !SetType(type, &ignored), keyword = type.starts_with(':');
  if (process.find_first_not_of("0123456789") == process.npos) return known || keyword;
  // An error of several lines may quote an operation's map.
  return known && keyword && !process.ends_with(":type");
}

std::string_view JepsenLogMessage(std::string_view line) {
  for (const std::string_view logger : {"jepsen.util", "jepsen.print"}) {
    const size_t at = line.find(logger);
    if (at == line.npos) continue;
    const std::string_view rest = line.substr(at + logger.size());
    for (const std::string_view separator : {" - ", ": ", " ", "\t"}) {
      if (rest.starts_with(separator)) return rest.substr(separator.size());
    }
  }
  return {};
}

std::optional<std::string> PlainLogLine(std::string_view json) {
  const Json entry = TryParseJson(json);
  if (!entry.is_object()) return std::nullopt;
  const auto text = [&](const char* name) {
    return entry.contains(name) && entry[name].is_string() ? entry[name].get<std::string>() : "";
  };
  const std::string message = text("message");
  return Format("{} - {}", text("logger_name"), message.substr(0, message.find('\n')));
}

bool BeginsJepsenTest(std::string_view line) {
  return line.find(" Running test", line.find("jepsen.core")) != line.npos;
}

/// Points the scanner at a copy of the text that ends as the scanner needs it.
const char* JepsenTextParser::Scan(std::string_view text) {
  padded_.assign(text).append(1, '\n').append(TextSource::kPadding, '\0');
  scanner_.Begin(padded_.data() + text.size() + 1, 0);
  return padded_.data();
}

/// Cuts off one form of EDN. Returns "" if the text does not begin with one.
std::string_view JepsenTextParser::CutForm(std::string_view* rest) {
  const char* const begin = Scan(*rest);
  const char* const end = scanner_.Skip(begin);
  const std::string_view form = rest->substr(0, end == nullptr ? 0 : end - begin);
  *rest = WithoutBlanksAround(rest->substr(form.size()));
  return form;
}

/// Jepsen prints errors without quotes, and the values of the nemesis may be any Java objects.
ValueId JepsenTextParser::FormOrText(std::string_view text) {
  ValueId value = kNull;
  const char* const begin = Scan(text);
  return scanner_.Value(begin, &value) == begin + text.size() ? value : values_.String(text);
}

std::optional<std::string> JepsenTextParser::Parse(std::string_view text, RawEvent* event) {
  const std::string_view process = CutColumn(&text), type = CutColumn(&text), f = CutForm(&text);
  const bool nemesis = process == ":nemesis";
  std::string_view value = nemesis ? "nil" : CutForm(&text);
  if (f.empty() || value.empty()) {
    return Format("an event is PROCESS :TYPE :F VALUE, with the value in EDN; this one {}",
                  text.empty() ? "ends too early" : Format("has \"{}\"", Excerpt(text)));
  }
  // Old tests put the error in place of the value.
  if ((type == ":fail" || type == ":info") && value == ":timed-out") {
    text = std::exchange(value, "nil");
  }
  map_.assign("{:process ").append(process).append(" :type ").append(type);
  map_.append(" :f ").append(f).append(" :value ").append(value).append("}");
  std::optional<int64_t> index;
  if (parser_.Parse(Scan(map_), event, &index) == nullptr) {
    return scanner_.ended() ? "malformed EDN" : scanner_.problem();
  }
  if (!text.empty()) (nemesis ? event->value : event->error) = FormOrText(text);
  return parser_.problem();
}

}  // namespace cleave
