// Tests of job_story.h. A simulated queue loses jobs in a known way, which the story must name.
#include "harness/verdict/job_story.h"

#include <gmock/gmock.h>

#include <deque>

#include "checkers/queue/jobs.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/random.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using testing::HasSubstr;

/// The store is n1, and the workers n2 and n3 each have one job at a time.
class SimulatedJobs {
 public:
  explicit SimulatedJobs(uint64_t seed) : random_(seed) {}

  void Work() {
    for (int64_t steps = random_.Between(3, 12); steps > 0; --steps) {
      Submit();
      Finish(static_cast<int>(random_.Below(2)));
    }
  }
  void Submit() {
    Add(Format("p0@n1: enqueue({}) ok", next_));
    queue_.push_back(next_++);
    HandOut();
  }
  /// Its job is lost, or else it goes back to the queue.
  void KillWorker(int worker, bool loses) {
    Fault("kill", Format("n{}", worker + 2));
    if (!loses && held_[worker]) queue_.push_front(*held_[worker]);
    held_[worker].reset();
    HandOut();
  }
  void KillStore() {
    Fault("kill", "n1");
    queue_.clear();
  }
  void LoseLastJob() { queue_.pop_back(); }
  void Drop(int worker) {
    held_[worker].reset();
    HandOut();
  }
  void Settle() {
    while (held_[0] || held_[1]) Finish(0), Finish(1);
  }
  void Fault(const std::string& fault, const std::string& node) {
    const std::string value =
        Format(R"({{"nodes":["{}"],"evidence":{{"gone":{}}}}})", node, fault == "kill");
    for (const char* step : {"invoke start", "info start", "invoke stop", "info stop"})
      Add(Format("nemesis: {}-{} {}", step, fault, value));
  }
  void Add(const std::string& step) { notation_ += Format("+5ms | {}\n", step); }

  Json Story(const char* promise = "at-least-once") {
    Settle();
    Add("p3@n1: drain()=[]");
    const History history = ParseNotation(notation_);
    CheckOptions options;
    options.consistency_models = {promise};
    std::vector<CheckResult> results = {CheckJobs(history, options)};
    AddStoriesOfJobs(history, &results);
    return results[0].anomalies.at(0).detail["story"];
  }

 private:
  void HandOut() {
    for (std::optional<int>& held : held_) {
      if (held || queue_.empty()) continue;
      held = queue_.front();
      queue_.pop_front();
    }
  }
  void Finish(int worker) {
    if (!held_[worker]) return;
    Add(Format("p{}@n{}: dequeue()={}", worker + 1, worker + 2, *held_[worker]));
    Drop(worker);
  }

  Random random_;
  std::string notation_;
  std::deque<int> queue_;
  std::optional<int> held_[2];
  int next_ = 0;
};

/// Harmless kills of both workers come before and after `lose`, which finds both of them busy.
Json StoryOfLostJob(uint64_t seed, const std::function<void(SimulatedJobs&)>& lose) {
  SimulatedJobs jobs(seed);
  const auto harmless = [&jobs] {
    for (const int worker : {0, 1}) {
      jobs.Submit(), jobs.Submit(), jobs.Work();
      jobs.KillWorker(worker, /*loses=*/false);
      jobs.Settle();
    }
  };
  harmless();
  jobs.Work();
  for (int job = 0; job < 5; ++job) jobs.Submit();
  lose(jobs);
  jobs.Submit(), jobs.Submit(), jobs.Settle();
  harmless();
  return jobs.Story();
}

TEST(JobStories, NameTheWorkerWhoseKillLostTheJobAmongHarmlessKills) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    const int worker = static_cast<int>(seed % 2);
    const Json story = StoryOfLostJob(seed, [=](auto& jobs) { jobs.KillWorker(worker, true); });
    ASSERT_THAT(TextAt(story, "headline"), HasSubstr(Format("n{} probably had it", worker + 2)))
        << seed << DumpJson(story);
    const Json& steps = story["steps"];
    const auto decides = [](const Json& step) { return step.contains("decides"); };
    ASSERT_EQ(std::count_if(steps.begin(), steps.end(), decides), 3) << DumpJson(story);
  }
}

TEST(JobStories, NameAWorkerThatHadTakenSeveralJobs) {
  const Json story = StoryOfLostJob(1, [](auto& jobs) {
    jobs.LoseLastJob();
    jobs.KillWorker(1, /*loses=*/false);
  });
  EXPECT_THAT(TextAt(story, "headline"), HasSubstr("n3 probably had it"));
}

TEST(JobStories, NameTheCrashOfAStoreThatLostItsQueue) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    const Json story = StoryOfLostJob(seed, &SimulatedJobs::KillStore);
    ASSERT_THAT(TextAt(story, "headline"), HasSubstr("The kill of n1 probably lost it")) << seed;
  }
}

TEST(JobStories, BlameNoFaultForAJobThatWasDroppedBetweenThem) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    const Json story = StoryOfLostJob(seed, [](auto& jobs) { jobs.Drop(0); });
    ASSERT_THAT(TextAt(story, "headline"), HasSubstr("No fault came between")) << seed;
  }
}

TEST(JobStories, NameAFaultThatEndsNoServer) {
  const Json story = StoryOfLostJob(1, [](auto& jobs) {
    jobs.Fault("pause", "n2");
    jobs.Drop(0);
  });
  EXPECT_THAT(TextAt(story, "headline"), HasSubstr("during the pause of n2"));
}

TEST(JobStories, NameTheFaultBetweenTwoRunsOfAJob) {
  SimulatedJobs jobs(1);
  jobs.Submit(), jobs.Submit(), jobs.Settle();
  jobs.Fault("kill", "n3");
  jobs.Fault("kill", "n2");
  jobs.Add("p2@n3: dequeue()=0");
  EXPECT_THAT(TextAt(jobs.Story("exactly-once"), "headline"), HasSubstr("The kill of n2"));
}

}  // namespace
}  // namespace cleave
