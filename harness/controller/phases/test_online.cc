// When a test has its history so far judged, and what it does at a violation. Each check reads the
// whole history again, so the pauses between the checks grow with their cost.
#include <algorithm>
#include <ctime>

#include "harness/base/format.h"
#include "harness/controller/phases/test_state.h"
#include "harness/history/anomalies.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"

namespace cleave {
namespace {

constexpr int64_t kChecksShare = 10;  // They get one part in so many of a core's time.
/// The end of a run waits for the last check.
constexpr int64_t kShortestCheck = 250 * kMillisecond, kLongestCheck = 10 * kSecond;
/// A check holds the history in memory, which the servers need too.
constexpr uint64_t kMostBytesChecked = uint64_t{1} << 30;

/// Of the whole process, because a checker may start threads.
int64_t UsedCpuTime() { return std::clock() * (kSecond / CLOCKS_PER_SEC); }

}  // namespace

void RunningTest::StartCheckIfDue() {
  if (!setup_.online || Phase() != kMain || held_ || !outcome_.violation.empty()) return;
  if (checking_ || runner_.Now() < next_check_) return;
  if (journal_.bytes() > kMostBytesChecked) {
    verdict_so_far_ = "too long for a verdict before the end";
    return;
  }
  checking_ = true;
  Spawn(redraw_.get_executor(), "the check during the run", CheckOnline());
}

asio::awaitable<void> RunningTest::CheckOnline() {
  const int64_t began = runner_.Now(), age = began - main_at_, used = UsedCpuTime();
  const int64_t timeout = std::clamp(age / kChecksShare, kShortestCheck, kLongestCheck);
  VerdictSoFar found;
  try {
    found =
        co_await setup_.online(journal_.bytes(), std::chrono::milliseconds(timeout / kMillisecond));
  } catch (const std::exception& error) {
    Log(Format("not judged during the run: {}", error.what()));  // The verdict will say why.
  }
  checking_ = false;
  // A young history is cheap, and many bugs show at once.
  next_check_ = began + std::max(std::min(age / 2, kSecond), kChecksShare * (UsedCpuTime() - used));
  verdict_so_far_ = found.valid ? "valid so far" : "no verdict yet";
  if (found.violation.empty()) co_return;
  verdict_so_far_ = "INVALID: " + found.early.name;
  outcome_.violation = found.violation;
  outcome_.early = found.early;
  Log(Format("violation: {}", outcome_.violation));
  Violated(Format("the first violation: {}", outcome_.violation));
  // Only the final reads show whether the data is lost or late, so they must not be skipped.
  StopFor(AnomalyNamed(found.early.name).Has(AnomalyInfo::kLoss) ? "" : found.early.name);
}

asio::awaitable<void> RunningTest::AwaitOnlineCheck() {
  while (checking_) co_await Sleep(std::chrono::milliseconds(5));
}

}  // namespace cleave
