// Parses one event written as an EDN map, in Jepsen's terms:
//   {:process 0, :type :ok, :f :read, :value 3}
// As in Knossos, a read that completes with nil says nothing about what it read.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/history/edn/edn_scanner.h"
#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {

inline void ForgetNilRead(RawEvent* event) {
  if (event->type != EventType::kOk || event->value != kNull) return;
  if (!event->has_function || event->function == kRead || event->function == kGet) {
    event->value = kNoValue;
  }
}

class EdnEventParser {
 public:
  /// Both must outlive the parser.
  EdnEventParser(EventCollector* collector, EdnScanner* scanner)
      : collector_(collector), values_(collector->values()), scanner_(*scanner) {}

  /// Parses the form at p and sets `event`, and `index` if the event has one. Returns the position
  /// after the form, or null when the scanner returns null. If the form is well-formed EDN but not
  /// an event, problem() says why. The collector gets the unknown fields.
  const char* Parse(const char* p, RawEvent* event, std::optional<int64_t>* index);
  std::optional<std::string>& problem() { return problem_; }

 private:
  const char* Entry(const char* p, RawEvent* event, std::optional<int64_t>* index);
  const char* Field(EventField field, const char* p, RawEvent* event,
                    std::optional<int64_t>* index);
  const char* Unknown(std::string_view name, const char* p);
  const char* Number(EventField field, const char* p, RawEvent* event,
                     std::optional<int64_t>* index);
  const char* Name(EventField field, const char* p, RawEvent* event);
  const char* Value(const char* p, RawEvent* event);
  const char* Tuple(const char* p);
  void Set(EventField field, ValueId value, RawEvent* event);
  void SetProcess(ValueId value, RawEvent* event);
  std::optional<std::string> Complete(RawEvent* event);
  std::optional<std::string> Split(RawEvent* event);
  void Note(std::optional<std::string> problem) {
    if (!problem_) problem_ = std::move(problem);
  }

  EventCollector* collector_;
  ValueTable& values_;
  EdnScanner& scanner_;
  std::optional<std::string> problem_;
  unsigned seen_ = 0;
  ValueId compound_f_ = kNull;
  bool has_process_ = false;
  bool tuple_ = false;  // the value is a tuple of jepsen.independent, by its tag or the options
  bool has_parts_ = false;
  std::vector<ValueId> parts_;  // of a tuple: most tuples are split and never interned
};

}  // namespace cleave
