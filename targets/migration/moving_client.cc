// See moving_client.h.
#include "targets/migration/moving_client.h"

#include "harness/run/asio.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kGatePoll{2};

/// Counts a write for as long as it is open, also if its coroutine is destroyed.
class OpenWrite {
 public:
  explicit OpenWrite(std::shared_ptr<Traffic> traffic) : traffic_(std::move(traffic)) {
    ++traffic_->open;
  }
  ~OpenWrite() {
    --traffic_->open;
    traffic_->unanswered = traffic_->unanswered || !answered_;
  }
  OpenWrite(const OpenWrite&) = delete;
  OpenWrite& operator=(const OpenWrite&) = delete;
  void Answered() { answered_ = true; }

 private:
  std::shared_ptr<Traffic> traffic_;
  bool answered_ = false;
};

class MovingClient : public Client {
 public:
  MovingClient(std::shared_ptr<Traffic> traffic, MovingClientOptions options)
      : traffic_(std::move(traffic)), options_(std::move(options)) {}

  asio::awaitable<Completion> Invoke(const Invocation& op) override {
    if (op.f == "watch") co_return co_await AtDestination(op);
    if (op.f == "scan") {
      co_await LetApplicationRest();
      if (op.value == "destination") co_return co_await AtDestination(op);
      if (traffic_->source_gone) co_return Succeeded("gone");
      co_return co_await Connected(source_, options_.source).Invoke(op);
    }
    if (!co_await Admitted()) co_return Stopped();
    OpenWrite open(traffic_);
    if (options_.application) {
      Completion done = co_await Connected(application_, options_.application).Invoke(op);
      if (done.outcome != Outcome::kInfo) open.Answered();
      co_return done;
    }
    if (traffic_->place == Traffic::Place::kDestination) co_return co_await AtDestination(op);
    co_return co_await Connected(source_, options_.source).Invoke(op);
  }

 private:
  static Client& Connected(std::unique_ptr<Client>& client,
                           const std::function<std::unique_ptr<Client>()>& open) {
    if (!client) client = open();
    return *client;
  }

  static Completion Stopped() {
    Completion stopped =
        Refused("stopped", "clients had to wait for the cutover, and sent nothing");
    stopped.served = false;
    return stopped;
  }

  /// Waits while clients may work nowhere. Returns false if the operation's deadline has passed.
  asio::awaitable<bool> Admitted() {
    if (traffic_->place != Traffic::Place::kNowhere) co_return true;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    while (traffic_->place == Traffic::Place::kNowhere) {
      timer.expires_after(kGatePoll);
      boost::system::error_code cancelled;
      co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
      if (cancelled) co_return false;
    }
    co_return true;
  }

  /// An application goes on with a write although its client has given up, e.g. when a paused store
  /// is back. If it did so between the scans of the two stores, they would not agree.
  asio::awaitable<void> LetApplicationRest() {
    if (!options_.application || !traffic_->unanswered) co_return;
    co_await Sleep(options_.rest);
    traffic_->unanswered = false;
  }

  /// The runner believes that this client's node is the source's. So errors, too, must name the
  /// destination.
  asio::awaitable<Completion> AtDestination(const Invocation& op) {
    Completion done;
    try {
      done = co_await Connected(destination_, options_.destination).Invoke(op);
    } catch (const StoreError& error) {
      destination_ = nullptr;  // it may be in the middle of a conversation
      done.outcome = error.definite ? Outcome::kFail : Outcome::kInfo;
      done.error = error.symbol;
      done.text = error.what();
      done.served = false;
    }
    if (done.node.empty()) done.node = options_.destination_node;
    co_return done;
  }

  const std::shared_ptr<Traffic> traffic_;
  const MovingClientOptions options_;
  std::unique_ptr<Client> source_, destination_, application_;
};

}  // namespace

std::unique_ptr<Client> MakeMovingClient(std::shared_ptr<Traffic> traffic,
                                         MovingClientOptions options) {
  return std::make_unique<MovingClient>(std::move(traffic), std::move(options));
}

}  // namespace cleave
