// See record_reading.h.
#include "harness/history/records/record_reading.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {

RecordReading::RecordReading(const RecordFile& of, uint32_t other_readings, EventCollector* into)
    : file(of),
      given(of.names),
      collector(into),
      values(into->values()),
      structs(of.structs),
      other_readings_(other_readings) {}

void RecordReading::NoteOnce(const Origin& origin, const std::string& text) {
  if (noted_.insert(text).second) collector->Warn(origin.line, text);
}

void RecordReading::NoteUnused(const Record& r, Role role, FunctionId f) {
  if (!unused_.emplace(role, f).second) return;
  collector->Warn(r.origin.line, Format("left out \"{}\" of each {}", Column(role), Name(f)));
}

std::string RecordReading::Column(Role role) const {
  return Excerpt(file.columns[static_cast<size_t>(role)]);
}

void RecordReading::Use(FunctionId f, const std::string& name) {
  constexpr std::string_view kObservers[] = {"read", "get", "dequeue", "drain", "pop", "generate"};
  used.insert(f);
  registers = registers && OnRegister(f);
  observes_.resize(std::max<size_t>(observes_.size(), f + 1));
  names_.resize(observes_.size());
  observes_[f] = std::ranges::contains(kObservers, name);
  names_[f] = Excerpt(name);
}

void RecordReading::AddGuess(RecordGuess kind, const Origin& origin, const std::string& words) {
  using enum RecordGuess;
  // A reading that only adds answers cannot make an invalid history valid, and one that only
  // forgets answers cannot make a valid history invalid.
  const bool adds = kind == kErrorAnswers || kind == kUpdateAnswers || kind == kLostAnswer;
  const bool both = kind == kRefusal || kind == kLostMeaning;
  const std::string place =
      origin.record != 0 ? Format("record {}", origin.record) : Format("line {}", origin.line);
  collector->guesses().all.push_back({Format("in {}, {}", place, words), adds || both, !adds,
                                      kind < kLostAnswer ? 1U << static_cast<unsigned>(kind) : 0});
  NoteOnce(origin, words.substr(0, words.rfind(": give ")));
}

}  // namespace cleave
