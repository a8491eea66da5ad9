// See snapshot_wait.h.
#include "nemesis/snapshot_wait.h"

#include <algorithm>

#include "harness/run/sleep.h"
#include "harness/run/spawn.h"

namespace cleave {

bool SnapshotWait::Over(const std::string& node) {
  if (!answer_) answer_ = std::make_shared<Answer>();
  if (!std::exchange(answer_->asking, true)) {
    Spawn(executor_, "the wait for a snapshot", Ask(*target_, answer_));
  }
  return node.empty() ? !answer_->behind.empty() : std::ranges::count(answer_->behind, node) > 0;
}

asio::awaitable<void> SnapshotWait::Ask(Target& target, std::shared_ptr<Answer> answer) {
  constexpr std::chrono::milliseconds kBetweenQuestions{20};
  // The runner may be recording an event now.
  co_await asio::post(co_await asio::this_coro::executor, asio::use_awaitable);
  try {
    answer->behind = co_await target.NeedSnapshot();
  } catch (const std::exception&) {  // Nobody answers.
  }
  co_await Sleep(kBetweenQuestions);
  answer->asking = false;
}

}  // namespace cleave
