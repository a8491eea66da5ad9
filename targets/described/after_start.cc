// See after_start.h.
#include "targets/described/after_start.h"

#include "harness/run/spawn.h"

namespace cleave {

AfterStart::~AfterStart() {
  for (const auto& [name, course] : courses_) course->over = true;
}

void AfterStart::Begin(const asio::any_io_executor& executor, const Node& node,
                       std::vector<Step> steps) {
  End(node);
  const auto course = courses_[node.name()] = std::make_shared<Course>();
  // The handler keeps the signal alive.
  const auto ended = [course](const std::exception_ptr& error) {
    ReportSpawnError("a command after a start", error);
  };
  asio::co_spawn(executor, Follow(course, node, std::move(steps)),
                 asio::bind_cancellation_slot(course->cancel.slot(), ended));
}

void AfterStart::End(const Node& node) {
  const auto course = courses_.find(node.name());
  if (course == courses_.end()) return;
  course->second->done = false;
  if (std::exchange(course->second->over, true)) return;
  course->second->cancel.emit(asio::cancellation_type::terminal);
}

bool AfterStart::Done(const Node& node) const {
  return !courses_.contains(node.name()) || courses_.at(node.name())->done;
}

std::string AfterStart::Failure(const Node& node) const {
  return Done(node) ? "" : courses_.at(node.name())->failure;
}

asio::awaitable<void> AfterStart::Follow(std::shared_ptr<Course> course, const Node& node,
                                         std::vector<Step> steps) {
  constexpr std::chrono::milliseconds kPause{200};
  asio::steady_timer pause(co_await asio::this_coro::executor);
  size_t next = 0;
  while (next < steps.size() && !course->over && node.Running()) {
    try {
      std::string failure = co_await steps[next]();
      course->failure = std::move(failure);
    } catch (const std::exception& error) {
      course->failure = error.what();
    }
    if (course->failure.empty()) {
      ++next;
    } else {
      pause.expires_after(kPause);
      co_await pause.async_wait(asio::use_awaitable);
    }
  }
  course->done = next == steps.size() && !course->over;
  course->over = true;
}

}  // namespace cleave
