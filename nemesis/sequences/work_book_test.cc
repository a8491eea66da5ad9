// The law of the aim at a worker, on simulated queues: it is hit, and only while it has a job.
#include "nemesis/sequences/work_book.h"

#include <gtest/gtest.h>

#include <format>

#include "harness/base/random.h"
#include "harness/run/generator.h"
#include "nemesis/sequences/work_steps.h"

namespace cleave {
namespace {

void RecordJob(WorkBook* book, const std::string& f, const std::string& node, int64_t job,
               int64_t time) {
  Event event;
  event.time = time;
  event.f = f;
  event.node = node;
  event.value = job;
  book->Take(event, true);
  event.type = EventType::kOk;
  book->Take(event, true);
}

TEST(WorkBook, AWorkerOfASlowClientIsAmidAJobOnlyWhileItHasOne) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random = Random::For(seed, "jobs");
    const int64_t workers = random.Between(1, 4), gap = random.Between(200, 2000) * kMillisecond;
    const int64_t length = random.Between(10, 190) * kMillisecond;
    // A broker either serves the worker that has waited longest, or the one that came last.
    const bool take_turns = random.Chance(0.5);
    WorkBook book(20 * kSecond, {}, true);
    for (int64_t job = 0; job < 4 * workers; ++job) {
      const int64_t accepted = job * gap;
      const auto holder = std::format("n{}", take_turns || job < workers ? job % workers : 0);
      const auto expect_busy = [&](const std::string& busy, int64_t now) {
        if (job <= 2 * workers) return;  // The book must first see the order.
        for (const std::string& node : book.Workers())
          EXPECT_EQ(book.IsAmidJob(node, 0.5, now), node == busy) << "seed " << seed;
      };
      expect_busy("", accepted - 1);
      RecordJob(&book, "enqueue", "store", job, accepted);
      expect_busy("", accepted + length / 4);
      expect_busy(holder, accepted + length * 3 / 4);
      RecordJob(&book, "dequeue", holder, job, accepted + length);
    }
  }
}

TEST(WorkBook, BehindAFullQueueAWorkerIsAmidAJobOnlyWellAfterItsLastOne) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random = Random::For(seed, "full");
    const int64_t workers = random.Between(1, 4), cycle = random.Between(20, 2000) * kMillisecond;
    WorkBook book(20 * kSecond, {}, true);
    for (int64_t job = 0; job < 50; ++job) RecordJob(&book, "enqueue", "store", job, 0);
    for (int64_t job = 0; job < 4 * workers; ++job) {
      const auto node = std::format("n{}", job % workers);
      const int64_t ended = kSecond + job * cycle / workers;
      RecordJob(&book, "dequeue", node, job, ended);
      if (job < workers) continue;  // The book must first see a whole cycle.
      EXPECT_FALSE(book.IsAmidJob(node, 0.5, ended + cycle / 4)) << "seed " << seed;
      EXPECT_TRUE(book.IsAmidJob(node, 0.5, ended + cycle * 3 / 4)) << "seed " << seed;
    }
  }
}

TEST(WorkBook, AJobThatHasWaitedBehindAnotherBeginsAtTheEndOfThatOne) {
  WorkBook book(20 * kSecond, {}, true);
  RecordJob(&book, "enqueue", "store", 0, 0);
  for (int64_t job = 0; job < 4; ++job) {
    const int64_t ended = (job + 1) * kSecond;
    RecordJob(&book, "enqueue", "store", job + 1, ended - kSecond * 9 / 10);
    RecordJob(&book, "dequeue", "n1", job, ended);
    if (job == 0) continue;
    EXPECT_FALSE(book.IsAmidJob("n1", 0.5, ended + kSecond / 4));
    EXPECT_TRUE(book.IsAmidJob("n1", 0.5, ended + kSecond * 3 / 4));
  }
}

TEST(WorkSteps, StrikesAtANodeWithJobsAndWritesWaitForOnlyOneOfThemInTurn) {
  const auto book = std::make_shared<WorkBook>(20 * kSecond, std::vector<std::string>{"n1"}, true);
  RecordJob(book.get(), "enqueue", "n1", 0, 0);
  RecordJob(book.get(), "dequeue", "n1", 0, kSecond);
  WorkSteps work({.book = book}, true);
  const StackRole role = {.name = "app"};
  std::vector<bool> waits;  // for a job, and then for a write; the node is idle
  for (int strike = 0; strike < 2; ++strike) {
    FaultSteps steps = {StartStep("kill")};
    steps[0].names = "old";
    work.AddWaits({.role = &role}, &steps);
    for (; steps.front().after; steps.erase(steps.begin())) {
      waits.push_back(!work.Happened(Cue::kMoment, "n1", 2 * kSecond));
      work.Waited(*steps.front().after, true, &steps);
    }
  }
  EXPECT_EQ(waits, (std::vector{true, false, false, true}));
}

}  // namespace
}  // namespace cleave
