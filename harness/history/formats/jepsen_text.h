// Reads events as Jepsen prints them for people: PROCESS :TYPE :F VALUE, and sometimes an error,
// with tabs or spaces between them. history.txt has them bare. jepsen.log and the console have them
// after the name of the logger. An event means what it means in history.edn.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/history/edn/edn_event.h"

namespace cleave {

/// Whether the text begins like an event, well-formed or not.
bool IsJepsenEvent(std::string_view text);
/// The message in a line of a log, if its logger is the one for events; otherwise "".
std::string_view JepsenLogMessage(std::string_view line);
/// A line of a log that was written with --logging-json, as "LOGGER - MESSAGE". Returns nothing if
/// the line is not JSON.
std::optional<std::string> PlainLogLine(std::string_view json);
/// Whether this line of a log announces a test.
bool BeginsJepsenTest(std::string_view line);

class JepsenTextParser {
 public:
  explicit JepsenTextParser(EventCollector* collector)
      : values_(collector->values()), scanner_(&values_), parser_(collector, &scanner_) {}

  /// Returns why the text is not an event, or nothing and sets `event`.
  std::optional<std::string> Parse(std::string_view text, RawEvent* event);

 private:
  const char* Scan(std::string_view text);
  std::string_view CutForm(std::string_view* rest);
  ValueId FormOrText(std::string_view text);

  ValueTable& values_;
  EdnScanner scanner_;
  EdnEventParser parser_;
  std::string padded_, map_;  // reused
};

}  // namespace cleave
