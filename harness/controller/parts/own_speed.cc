// See own_speed.h. The part also records in test.json how this program was built.
#include "harness/controller/parts/own_speed.h"

#include <cmath>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/version.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/record_part.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr char kHowToOptimise[] =
    "This build is not optimised: set CLEAVE_OPTIMISE=1 for ./cleave.";

double BusySecondsOfThread() {
  double running = 0, waiting = 0;  // nanoseconds
  std::ifstream("/proc/thread-self/schedstat") >> running >> waiting;
  return (running + waiting) / kSecond;
}

class OwnSpeed : public RecordPart {
 public:
  explicit OwnSpeed(double rate) : rate_(rate) {}

  void Take(const Event& event, RunPhase phase) override {
    if (phase != RunPhase::kMain || event.process == kNemesis) return;
    if (event.type != EventType::kInvoke) return;
    if (calls_++ == 0) {
      began_ = event.time;
      busy_before_ = BusySecondsOfThread();
    }
    const double seconds = static_cast<double>(event.time - began_) / kSecond;
    if (seconds >= pace_.seconds + 1)
      pace_ = {seconds, BusySecondsOfThread() - busy_before_, calls_};
  }
  std::string ClosingNote() const override { return NoteOnRate(pace_, rate_, CleaveIsOptimised()); }
  void AddTo(Json* test) override { (*test)["cleave_optimised"] = CleaveOptimisation(); }

 private:
  const double rate_;
  uint64_t calls_ = 0;
  int64_t began_ = 0;
  double busy_before_ = 0;
  ClientsPace pace_;  // up to the last whole second
};

}  // namespace

std::string NoteOnRate(const ClientsPace& pace, double rate, bool optimised) {
  constexpr double kAlmostAll = 0.9;
  if (pace.seconds == 0 || pace.busy_seconds < kAlmostAll * pace.seconds) return "";
  const double reached = static_cast<double>(pace.operations) / pace.seconds;
  if (rate == 0 ? optimised : reached >= kAlmostAll * rate) return "";
  return Format(
      "Cleave itself was too slow for --rate {}: it was never idle, and sent {} operations a "
      "second. The latencies include its own delay.{}",
      std::llround(rate), Grouped(std::llround(reached)),
      optimised ? "" : Format(" {}", kHowToOptimise));
}

std::string NoteOnSlowCheck(Verdict verdict, std::chrono::nanoseconds took,
                            std::chrono::nanoseconds limit, bool optimised) {
  if (optimised || verdict != Verdict::kUnknown || limit.count() == 0 || took < limit) return "";
  return Format("The check has used up its time. {}", kHowToOptimise);
}

void SetUpOwnSpeed(const LiveRun& run) {
  run.setup.parts.push_back(std::make_shared<OwnSpeed>(run.setup.options.rate));
}

}  // namespace cleave
