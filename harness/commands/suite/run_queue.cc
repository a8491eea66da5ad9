// See run_queue.h.
#include "harness/commands/suite/run_queue.h"

#include <map>

#include "harness/commands/suite/classify.h"

namespace cleave {

RunQueue::RunQueue(const Suite& suite, const Night& night) : tests_(suite.tests.size()) {
  std::map<std::pair<std::string_view, uint64_t>, size_t> finished;
  for (size_t i = 0; i < night.runs.size(); ++i)
    finished[{night.runs[i].test, night.runs[i].seed}] = i;
  const auto seeds = SeedsOfShard(night);
  std::multimap<size_t, QueuedRun> rounds;
  for (size_t test = 0; test < seeds.size(); ++test) {
    if (suite.tests[test].explore > 0) continue;
    tests_[test].mean = suite.tests[test].estimate;
    planned_ += seeds[test].size();
    for (size_t round = 0; round < seeds[test].size(); ++round) {
      const auto done = finished.find({night.tests[test].name, seeds[test][round]});
      if (done != finished.end()) {
        Finished(test, night.runs[done->second], done->second);
        continue;
      }
      rounds.emplace(round, QueuedRun{test, seeds[test][round], std::nullopt});
      ++tests_[test].waiting;
    }
  }
  for (const auto& round : rounds) waiting_.push_back(round.second);
  EndHunts(night);
}

std::optional<QueuedRun> RunQueue::Next(double seconds_left, bool idle) {
  while (!waiting_.empty() && (idle || !waiting_.front().repeats)) {
    const QueuedRun run = waiting_.front();
    waiting_.pop_front();
    --tests_[run.test].waiting;
    if (Estimate(run.test) <= seconds_left) return run;
  }
  return std::nullopt;
}

void RunQueue::Finished(size_t test, const NightRun& run, size_t place) {
  Pace& pace = tests_[test];
  if (run.first.seconds > 0) pace.mean += (run.first.seconds - pace.mean) / ++pace.measured;
  if (!NeedsRepeatAlone(run)) return;
  waiting_.push_front({test, run.seed, place});
  ++pace.waiting;
}

void RunQueue::EndHunts(const Night& night) {
  for (size_t test = 0; test < tests_.size(); ++test) {
    if (tests_[test].waiting == 0 || !HuntIsOver(night, night.tests[test])) continue;
    const size_t dropped = std::erase_if(
        waiting_, [test](const QueuedRun& run) { return run.test == test && !run.repeats; });
    tests_[test].waiting -= static_cast<double>(dropped);
    planned_ -= dropped;
  }
}

double RunQueue::WorkLeft() const {
  double seconds = 0;
  for (const Pace& pace : tests_) seconds += pace.mean * pace.waiting;
  return seconds;
}

}  // namespace cleave
