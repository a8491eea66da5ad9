// See downtime.h. A silence without an error is no downtime: the clients may be slow, or wait for
// a lock.
#include "checkers/run/downtime.h"

#include <algorithm>
#include <map>

#include "checkers/run/service_times.h"
#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr int64_t kDowntimeTick = 100'000'000;  // nanoseconds; the three times below are ticks
constexpr int64_t kShortestDowntime = 10;
constexpr int64_t kHarmlessDowntime = 50;
/// A short run with a single crash is judged by its final reads, however slow the restart is.
constexpr int64_t kHarmlessDowntimeOfOneFault = 250;
constexpr double kMostDowntime = 0.9;

/// A migration stops its clients on purpose.
bool MovesClients(const History& history) { return !history.course().Marks({"clients"}).empty(); }

}  // namespace

std::string HardlyServed(const History& history, size_t faults) {
  const int64_t stopped = history.course().phases.clients_stopped;
  if (stopped == kNoTime || MovesClients(history)) return "";
  struct Tick {
    bool answer = false, error = false;
  };
  std::map<int64_t, Tick> ticks;
  const int64_t end = stopped / kDowntimeTick;
  const int64_t started = std::min(history.course().phases.clients_started, stopped);
  int64_t begin = end;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Times& t = history.times()[i];
    if (t.call < 0 || t.call > stopped || (t.ret >= 0 && t.ret < started)) continue;
    begin = std::min(begin, std::max(t.call, started) / kDowntimeTick);
    const int64_t at = t.ret < t.call ? end : std::min(end, t.ret / kDowntimeTick);
    Tick& tick = ticks.try_emplace(ticks.end(), at)->second;
    (WasServed(history, i) ? tick.answer : tick.error) = true;
  }
  ticks[end].answer = true;  // ends the last silence
  int64_t down = 0, answered = begin;
  bool error = false;
  for (const auto& [at, tick] : ticks) {
    error = error || tick.error;
    if (!tick.answer) continue;
    if (error && at - answered > kShortestDowntime) down += at - answered;
    answered = at;
    error = false;
  }
  if (down <= (faults == 1 ? kHarmlessDowntimeOfOneFault : kHarmlessDowntime)) return "";
  if (static_cast<double>(down) <= kMostDowntime * static_cast<double>(end - begin)) return "";
  return Format("the store served nothing for {} of {}", Duration(down * kDowntimeTick),
                Duration((end - begin) * kDowntimeTick));
}

}  // namespace cleave
