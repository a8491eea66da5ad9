// See running_store.h.
#include "targets/running_store.h"

#include <algorithm>

#include "harness/run/nodes.h"
#include "targets/store_socket.h"

namespace cleave {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds kRetryTime{8};
constexpr std::chrono::minutes kFurnishTime{2};  // the workload "rows" begins with 20 MB

/// Cancels `work` after `limit`, and then throws the StoreError "timeout".
asio::awaitable<void> FinishWithin(std::chrono::nanoseconds limit, asio::awaitable<void> work) {
  const auto executor = co_await asio::this_coro::executor;
  const auto signal = std::make_shared<asio::cancellation_signal>();
  asio::steady_timer timer(executor, limit);
  timer.async_wait([weak = std::weak_ptr(signal)](boost::system::error_code error) {
    const auto waiting = weak.lock();
    if (!error && waiting) waiting->emit(asio::cancellation_type::terminal);
  });
  try {
    auto token = asio::bind_cancellation_slot(signal->slot(), asio::use_awaitable);
    co_await asio::co_spawn(executor, std::move(work), token);
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::operation_aborted) throw;
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(limit).count();
    throw StoreError("timeout", "no answer within " + std::to_string(seconds) + " s");
  }
}

template <class T>
asio::awaitable<void> KeepResult(asio::awaitable<T> work, T* result) {
  *result = co_await std::move(work);
}

/// Somebody else's server must not be flooded with logins.
asio::awaitable<void> SpareTheStore() {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, std::chrono::milliseconds(100));
  co_await timer.async_wait(asio::use_awaitable);
}

std::runtime_error CannotConnect(const StoreUrl& url, const std::string& why) {
  return std::runtime_error("cannot connect to " + url.PublicText() + ": " + why);
}

}  // namespace

size_t RunningStore::IndexOf(const Node& node) const {
  const auto nodes = cluster_->nodes();
  return std::ranges::find(nodes, &node, &std::unique_ptr<Node>::get) - nodes.begin();
}

bool RunningStore::HasOneUrlForAll() const {
  const auto same = [this](const StoreUrl& url) { return url.Text() == urls_[0].Text(); };
  return urls_.size() > 1 && std::ranges::all_of(urls_, same);
}

void RunningStore::ReadUrls() {
  for (size_t i = 0; i < cluster_->nodes().size(); ++i) {
    StoreUrl& url = urls_.emplace_back();
    if (!options_.urls.empty()) url = ParseStoreUrls(options_.urls.at(i)).front();
    if (url.host.empty()) url.host = cluster_->nodes()[i]->address();
    if (url.password.empty()) url.password = url.Parameter("password", "CLEAVE_PASSWORD");
    try {
      Configure(url);
    } catch (const std::runtime_error& error) {
      throw CannotConnect(url, error.what());
    }
    AddSecretsOfUrl(url);
    primaries_.push_back(i);
  }
}

asio::awaitable<void> RunningStore::Prepare(Cluster& cluster) {
  cluster_ = &cluster;
  not_ready_.resize(cluster.nodes().size());
  ReadUrls();
  using Work = std::function<asio::awaitable<void>(Node&)>;
  const Work reach = [this](Node& node) { return Reach(IndexOf(node)); };
  const Work await = [this](Node& node) { return AwaitScope(IndexOf(node)); };
  co_await ForEachNode(cluster, reach);
  co_await MakeScope();
  co_await ForEachNode(cluster, await);
  prepared_ = true;
}

asio::awaitable<void> RunningStore::Reach(size_t server) {
  const auto begin = steady_clock::now();
  const std::string& host = urls_[server].host;
  try {
    // The drivers of databases would wait for a name server without a limit. A path is a socket.
    std::vector<asio::ip::address> addresses;
    if (!host.empty() && !host.starts_with("/")) {
      co_await FinishWithin(kRetryTime, KeepResult(LookUpHost(host), &addresses));
    }
    co_await FinishWithin(patience_, Greet(server));
  } catch (const std::exception& error) {
    throw CannotConnect(urls_[server], error.what());
  }
  // A login on another continent takes longer than probes usually may.
  probe_time_ = std::max(probe_time_, 2 * (steady_clock::now() - begin));
}

asio::awaitable<void> RunningStore::MakeScope() {
  try {
    co_await FinishWithin(patience_, Claim());
    claimed_ = true;
    co_await FinishWithin(kFurnishTime, Furnish());
  } catch (const StoreError& error) {
    claimed_ = claimed_ || !error.definite;
    throw std::runtime_error("cannot create " + ScopeWords() + ": " + error.what());
  }
}

/// Two stores that know nothing of each other would look like one that loses writes.
asio::awaitable<void> RunningStore::AwaitScope(size_t server) {
  std::string why;
  for (const auto end = steady_clock::now() + kRetryTime; steady_clock::now() < end;) {
    try {
      bool sees = false;
      co_await FinishWithin(patience_, KeepResult(SeesScope(server), &sees));
      if (sees) co_return;
      why = "it does not show what was written to another node; all must belong to one store";
    } catch (const StoreError& error) {
      why = error.what();
    }
    co_await SpareTheStore();
  }
  throw std::runtime_error("cannot test " + urls_[server].PublicText() + ": " + why);
}

asio::awaitable<void> RunningStore::Start(Node& node) {
  const Program as_before;
  co_await node.Start(as_before);
}

asio::awaitable<bool> RunningStore::Ready(Node& node) {
  const size_t server = IndexOf(node);
  try {
    bool sees = false;  // Lost data is a matter for the checkers.
    co_await FinishWithin(probe_time_, KeepResult(SeesScope(server), &sees));
    not_ready_[server].clear();
    co_return true;
  } catch (const std::exception& error) {
    not_ready_[server] = error.what();
  }
  co_await SpareTheStore();
  co_return false;
}

asio::awaitable<void> RunningStore::AskForTerm(size_t server,
                                               std::shared_ptr<std::vector<int64_t>> terms) {
  int64_t* term = &terms->at(server);
  try {
    co_await FinishWithin(probe_time_, KeepResult(LeadingTerm(server), term));
  } catch (const std::exception&) {
    *term = 0;  // It is down or paused.
  }
}

asio::awaitable<std::optional<std::string>> RunningStore::Leader() {
  if (HasOneUrlForAll()) co_return std::nullopt;
  // Shared, because the questions go on if this coroutine is cancelled.
  const auto terms = std::make_shared<std::vector<int64_t>>(urls_.size());
  const std::function<asio::awaitable<void>(Node&)> ask = [&](Node& node) {
    return AskForTerm(IndexOf(node), terms);
  };
  co_await ForEachNode(*cluster_, ask);
  const auto highest = std::ranges::max_element(*terms);
  if (*highest == 0) co_return std::nullopt;
  co_return cluster_->nodes()[highest - terms->begin()]->name();
}

asio::awaitable<void> RunningStore::FindPrimary(
    size_t own, std::function<asio::awaitable<bool>(size_t)> is_primary) {
  std::string symbol = "no-primary", text = "every server is a replica or read-only";
  for (size_t first = primaries_[own], i = 0; i < urls_.size(); ++i) {
    const size_t server = (first + i) % urls_.size();
    try {
      const bool found = co_await is_primary(server);
      if (!found) continue;
      primaries_[own] = server;
      co_return;
    } catch (const StoreError& error) {
      symbol = error.symbol;
      text = error.what();
    } catch (const boost::system::system_error&) {
      primaries_[own] = server + 1;  // A silent server must not use up the next deadline, too.
      throw;
    }
  }
  throw StoreError(symbol, text, true);
}

asio::awaitable<void> RunningStore::CleanUp() {
  if (!claimed_) co_return;
  std::string why;
  size_t failures = 0;
  for (auto end = steady_clock::now() + kRetryTime;
       failures < urls_.size() || (prepared_ && steady_clock::now() < end);) {
    try {
      bool done = false;
      co_await FinishWithin(patience_, KeepResult(Remove(failures % urls_.size()), &done));
      if (done) co_return;
      end = steady_clock::now() + kRetryTime;
      continue;
    } catch (const std::exception& error) {
      why = error.what();
      ++failures;
    }
    co_await SpareTheStore();
  }
  throw std::runtime_error("please remove " + ScopeWords() + " from " + urls_[0].PublicText() +
                           ", because Cleave could not: " + why);
}

}  // namespace cleave
