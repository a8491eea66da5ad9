// See leader_notes.h.
#include "nemesis/leader_notes.h"

namespace cleave {

asio::awaitable<void> LeaderNotes::Ask(const FaultContext& context, size_t entry,
                                       std::chrono::nanoseconds patience) {
  constexpr std::chrono::milliseconds kBeforeAnElection{200};
  const auto executor = co_await asio::this_coro::executor;
  const auto timer = std::make_shared<asio::steady_timer>(executor, patience);
  const auto stale = timer->expiry() + kBeforeAnElection;
  asio::co_spawn(executor, context.Leader(),
                 [answers = answers_, entry, timer, stale](
                     const std::exception_ptr&, const std::optional<std::string>& leader) {
                   if (leader && std::chrono::steady_clock::now() < stale)
                     (*answers)[entry] = *leader;
                   timer->expires_after({});  // unlike cancel, this also ends a later wait
                 });
  boost::system::error_code answered;
  co_await timer->async_wait(asio::redirect_error(asio::use_awaitable, answered));
}

void LeaderNotes::MoveInto(Schedule* schedule) {
  for (const auto& [entry, leader] : *answers_) schedule->faults.at(entry).leader = leader;
  answers_->clear();
}

}  // namespace cleave
