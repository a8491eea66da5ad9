// The part of RunningStore that knows which server leads, and which ones follow it.
#include <algorithm>

#include "harness/run/nodes/nodes.h"
#include "targets/connect/running_store.h"
#include "targets/connect/time_limits.h"

namespace cleave {

asio::awaitable<void> RunningStore::PrepareDirect() {
  if (!direct_) co_return;
  direct_->cluster_ = cluster_;
  direct_->not_ready_.resize(urls_.size());
  direct_->probe_time_ = probe_time_;
  direct_->tells_identities_ = true;
  direct_->ReadUrls();
  direct_->FollowNodes();
  FollowNodes();  // A node tells only one of the two that it has moved.
  co_await direct_->Leader();
}

/// The term stays -1 if the server is down or paused.
asio::awaitable<void> RunningStore::AskForTerm(size_t server,
                                               std::shared_ptr<std::vector<int64_t>> terms) {
  int64_t* term = &terms->at(server);
  try {
    RequirePresent(server);
    co_await FinishWithin(probe_time_, KeepResult(LeadingTerm(server), term));
  } catch (const std::exception&) {
    *term = -1;
  }
}

/// Most stores have no terms. Of two servers that take writes, the one that began later leads.
asio::awaitable<std::optional<std::string>> RunningStore::Leader() {
  if (direct_) co_return co_await direct_->Leader();
  if (HasOneUrlForAll()) co_return std::nullopt;
  // Shared, because the questions go on if this coroutine is cancelled.
  const auto terms = std::make_shared<std::vector<int64_t>>(urls_.size());
  const std::function<asio::awaitable<void>(Node&)> ask = [&](Node& node) {
    return AskForTerm(IndexOf(node), terms);
  };
  co_await ForEachNode(*cluster_, ask);
  leads_since_.resize(urls_.size());
  ++questions_;
  std::vector<std::pair<int64_t, int64_t>> claims;
  for (size_t server = 0; server < urls_.size(); ++server) {
    const int64_t term = (*terms)[server];
    if (term == 0) leads_since_[server] = 0;
    if (term > 0 && leads_since_[server] == 0) leads_since_[server] = questions_;
    claims.emplace_back(term, leads_since_[server]);
  }
  const auto highest = std::ranges::max_element(claims);
  if (highest->first <= 0) co_return std::nullopt;
  if (questions_ == 1) leaderless_ = std::ranges::count(claims, *highest) > 1;
  co_return cluster_->nodes()[highest - claims.begin()]->name();
}

asio::awaitable<bool> RunningStore::Replicates(size_t server) {
  const int64_t term = co_await LeadingTerm(server);
  co_return term == 0;
}

asio::awaitable<bool> RunningStore::Follows(Node& node) {
  if (direct_) co_return co_await direct_->Follows(node);
  bool follows = co_await Ready(node);
  if (follows) co_await FinishWithin(probe_time_, KeepResult(Replicates(IndexOf(node)), &follows));
  co_return follows;
}

void RunningStore::NoteIdentity(size_t server, const std::string& identity) {
  identities_[identity] = server;
}

std::string RunningStore::NodeBehind(size_t server, const std::string& identity) const {
  if (cluster_ == nullptr) return "";
  if (!HasOneUrlForAll()) return cluster_->nodes()[server]->name();
  if (!direct_ || !direct_->identities_.contains(identity)) return "";
  return cluster_->nodes()[direct_->identities_.at(identity)]->name();
}

}  // namespace cleave
