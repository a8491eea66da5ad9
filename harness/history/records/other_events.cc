// See other_events.h. The choice is made early, because a pipe cannot be read twice.
#include "harness/history/records/other_events.h"

#include <algorithm>

#include "harness/history/json/json_array.h"
#include "harness/history/json/json_event.h"
#include "harness/history/records/record_words.h"

namespace cleave {
namespace {

/// Whether one of the usual functions has another name, such as "SET".
bool HasOtherName(const History& history, const HistoryBuilder& usual) {
  return std::ranges::any_of(history.operations(), [&](const Operation& op) {
    return op.function >= kWellKnownFunctions &&
           usual.FindFunction(UsualFunctionName(history.FunctionName(op.function)));
  });
}

}  // namespace

bool SpellsEventsOtherwise(std::string_view text, size_t lines, const ReadOptions& options,
                           EventCollector* collector) {
  constexpr size_t kTriedBytes = 32 << 10;
  TextSource beginning = TextSource::FromMemory(text.substr(0, kTriedBytes));
  EventCollector trial("", options.independent, options.spelling);
  JsonEventParser parser(&trial);
  bool stopped = false, refused = false;
  try {
    ReadJsonArray(&beginning, lines, &trial, [&](std::string_view object, size_t line) {
      if (stopped) return;
      RawEvent event;
      std::optional<int64_t> index;
      const auto problem = parser.Parse(object, &event, &index);
      stopped = problem.has_value();
      refused = parser.spelled_otherwise();
      if (refused) collector->NoteOtherRefusal(line, *problem);
      if (!problem) trial.builder().Add(event);
    });
  } catch (const HistoryError&) {
    // The beginning may end inside an event. The chosen reader reports any real damage.
  }
  // A user's workload may give its functions any names, and the history of a run begins like this.
  const bool own = options.records.for_own_model || text.starts_with(R"({"index":0,"time":)");
  return refused || (!own && HasOtherName(trial.builder().Finish(), HistoryBuilder()));
}

}  // namespace cleave
