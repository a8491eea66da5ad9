// The law of the wait, on simulated workers: it blames those that have stopped, and no others.
#include "nemesis/sequences/work_wait.h"

#include <gtest/gtest.h>

#include <deque>

#include "harness/base/json_at.h"
#include "harness/base/random.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

/// In each tick a client submits a job, and the first worker that can does all the work. So the
/// others are standbys until it is away.
class SimulatedApplication {
 public:
  SimulatedApplication(WorkBook::Work work, int nodes) : work_(work) {
    for (int i = 1; i <= nodes; ++i) names_.push_back("n" + std::to_string(i));
    const bool serves = work == WorkBook::kWrites;
    book_ = std::make_shared<WorkBook>(20 * kSecond, serves ? names_ : std::vector<std::string>(),
                                       !serves);
  }

  /// Each node works once, and then a fault stops these for good. The first request after it comes
  /// only after the silence. Locks need no request.
  void Strike(const std::set<std::string>& stopped, int64_t restart_time, int64_t silence) {
    for (const std::string& node : names_) {
      for (int i = 0; i < 5; ++i) Tick(node);
    }
    Fault("start-pause", {});
    Fault("stop-pause", {});
    stopped_ = stopped;
    if (work_ != WorkBook::kLocks) now_ += silence;
    ready_at_ = now_ + restart_time;
  }

  /// The value of the mark, or null.
  Json Wait() {
    Json blame;
    WorkWait wait({.book = book_,
                   .clock = std::make_shared<WaitClock>(*book_, 0, true),
                   .may_kill = true,
                   .locks_expire = true,
                   .running = [](const std::string&) { return true; },
                   .stopped = [&blame](Json value) { blame = std::move(value); },
                   .unproven = [](const auto&) { ADD_FAILURE() << "it gave up a worker"; }},
                  WorkWait::kWorkers);
    for (auto advice = WorkWait::kWait; advice != WorkWait::kGoOn && blame.is_null();) {
      const auto works = [this](const std::string& node) {
        return now_ >= ready_at_ && !stopped_.contains(node) && !std::ranges::contains(away_, node);
      };
      const auto first = std::ranges::find_if(names_, works);
      Tick(first == names_.end() ? "" : *first);
      advice = wait.Look(now_);
      if (advice == WorkWait::kTakeAway) Fault("start-kill", away_ = wait.away());
      if (advice == WorkWait::kBringBack) Fault("stop-kill", std::exchange(away_, {}));
    }
    return blame;
  }

 private:
  void Record(int64_t process, const std::string& f, const std::string& node, Json value,
              EventType end = EventType::kOk) {
    Event event;
    event.time = now_;
    event.process = process;
    event.f = f;
    event.node = node;
    event.value = std::move(value);
    book_->Take(event, false);
    event.type = end;
    book_->Take(event, f.starts_with("stop-"));
  }
  void Fault(const std::string& f, const std::vector<std::string>& nodes) {
    Record(kNemesis, f, "", {{"nodes", nodes}}, EventType::kInfo);
  }

  void Tick(const std::string& worker) {
    now_ += kSecond / 20;
    if (work_ == WorkBook::kWrites) {
      for (const std::string& node : names_)
        Record(0, "add", node, 1, node == worker ? EventType::kOk : EventType::kFail);
    } else if (work_ == WorkBook::kJobs) {
      Record(0, "enqueue", "n9", queue_.emplace_back(next_job_++));
      for (; !worker.empty() && !queue_.empty(); queue_.pop_front())
        Record(1, "dequeue", worker, queue_.front());
    } else if (!worker.empty()) {
      Record(1, "acquire", worker, nullptr);
      Record(1, "release", worker, nullptr);
    }
  }

  const WorkBook::Work work_;
  std::vector<std::string> names_, away_;
  std::set<std::string> stopped_;
  std::shared_ptr<WorkBook> book_;
  std::deque<int64_t> queue_;
  int64_t now_ = 0, ready_at_ = 0, next_job_ = 0;
};

TEST(WorkWait, BlamesThoseThatHaveStoppedAndNoStandby) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    Random random = Random::For(seed, "workers");
    const auto work = static_cast<WorkBook::Work>(seed % 3);
    const int nodes = static_cast<int>(random.Between(1, 4));
    std::set<std::string> stopped;
    for (int i = 1; i <= nodes; ++i) {
      if (random.Chance(0.3)) stopped.insert("n" + std::to_string(i));
    }
    SimulatedApplication application(work, nodes);
    application.Strike(stopped, random.Between(0, 15 * kSecond), random.Between(0, 60 * kSecond));
    const Json blame = application.Wait();
    if (work == WorkBook::kLocks && std::ssize(stopped) == nodes) {
      EXPECT_EQ(At(blame, "locks"), Json::array({""})) << "seed " << seed;
    } else {
      EXPECT_EQ(ListAt(blame, "workers").get<std::set<std::string>>(), stopped) << "seed " << seed;
    }
    EXPECT_EQ(blame.is_null(), stopped.empty()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace cleave
