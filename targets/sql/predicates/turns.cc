// See turns.h.
#include "targets/sql/predicates/turns.h"

#include <algorithm>
#include <map>

namespace cleave::predicates {
namespace {

/// A member may never come: its client cannot connect, or the run has ended.
constexpr int kPatiencesForArrival = 25;

/// Follows the median time of a statement, in seconds.
thread_local double usual_statement = 0.001;

/// On a distant or busy server, every statement would pass for a blocked one. The limit is well
/// below the second after which InnoDB gives up a wait.
std::chrono::milliseconds PatienceOf(const Batch& batch) {
  constexpr double kUsualStatements = 6, kMostSeconds = 0.4;
  const double seconds = std::min(kUsualStatements * usual_statement, kMostSeconds);
  return std::chrono::milliseconds(std::max(batch.patience, static_cast<int>(1000 * seconds)));
}

}  // namespace

struct Seat::Round {
  std::vector<Seat*> seats;
  int arrived = 0;
  Clock::time_point last_arrival, last_end;
};

Seat::Seat(const asio::any_io_executor& executor, const Transaction& transaction)
    : batch_(transaction.batch),
      never_blocks_(transaction.statements[0].verb == Verb::kCrowd),
      timer_(executor) {
  thread_local std::map<std::pair<int, int>, std::weak_ptr<Round>> rounds;
  std::erase_if(rounds, [](const auto& round) { return round.second.expired(); });
  std::weak_ptr<Round>& known = rounds[{transaction.table, batch_.number}];
  round_ = known.expired() ? std::make_shared<Round>() : known.lock();
  known = round_;
  round_->seats.push_back(this);
  ++round_->arrived;
  round_->last_arrival = Clock::now();
}

Seat::~Seat() {
  std::erase(round_->seats, this);
  round_->last_end = Clock::now();
  WakeOthers();
}

void Seat::WakeOthers() {
  for (Seat* other : round_->seats) {
    if (other != this) other->timer_.cancel();
  }
}

Seat::Clock::time_point Seat::Earliest() const {
  const std::chrono::milliseconds patience = PatienceOf(batch_);
  Clock::time_point earliest;
  if (round_->arrived < batch_.members)
    earliest =
        round_->last_arrival + kPatiencesForArrival * std::chrono::milliseconds(batch_.patience);
  for (const Seat* other : round_->seats) {
    if (other == this || other->turn_ >= turn_) continue;
    if (other->running_since_ == Clock::time_point::max()) return Clock::time_point::max();
    // The end of a transaction frees its locks, so a blocked statement gets new time.
    earliest = std::max(earliest, std::max(other->running_since_, round_->last_end) + patience);
  }
  return earliest;
}

asio::awaitable<void> Seat::Await(int turn) {
  if (turn_ >= 0) {
    const std::chrono::duration<double> took = Clock::now() - running_since_;
    usual_statement *= took.count() > usual_statement ? 1.05 : 1 / 1.05;
  }
  turn_ = turn;
  running_since_ = Clock::time_point::max();
  WakeOthers();
  while (Clock::now() < Earliest()) {
    timer_.expires_at(Earliest());
    // If it is the runner that cancels, the next co_await throws.
    boost::system::error_code woken;
    co_await timer_.async_wait(asio::redirect_error(asio::use_awaitable, woken));
  }
  if (!never_blocks_) running_since_ = Clock::now();
  WakeOthers();
}

void Seat::Hold() {
  held_since_ = Clock::now();
  running_since_ = Clock::time_point::max();
}

void Seat::Release() {
  running_since_ = Clock::now();
  // BEGIN takes at most two round trips, so a distant server is known from the first statement on.
  const std::chrono::duration<double> took = running_since_ - held_since_;
  usual_statement = std::max(usual_statement, took.count() / 2);
  WakeOthers();
}

}  // namespace cleave::predicates
