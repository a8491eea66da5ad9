// The careful JSON reader: it parses an event in any form, with fields in any order, unknown
// fields, escapes and floats. canonical_line.h is the fast reader. Both give the same result for
// every line that both accept.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/history/reading/event_collector.h"

namespace cleave {

class JsonEventParser {
 public:
  explicit JsonEventParser(EventCollector* collector);
  ~JsonEventParser();

  /// Parses `text`, which must be followed by TextSource::kPadding readable bytes. Sets `event`,
  /// and `index` if the event has one, and returns nothing; or returns why the text is not an
  /// event. Interns nothing unless the whole text is one JSON object.
  std::optional<std::string> Parse(std::string_view text, RawEvent* event,
                                   std::optional<int64_t>* index);
  /// Whether the text of the last Parse was valid JSON, even if it was not an event.
  bool well_formed() const;
  /// Whether it was refused for a field that is missing, or for a type or a time in another form.
  bool spelled_otherwise() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace cleave
