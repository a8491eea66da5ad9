// See session_guarantees.h.
#include "checkers/sessions/session_guarantees.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <ranges>

namespace cleave {

using Guarantee = ConsistencyLevel;

SessionGuarantee::SessionGuarantee(const IsolationHistory& history, Guarantee guarantee)
    : history_(history),
      guarantee_(guarantee),
      sessions_(history.sessions),
      for_all_(history.keys) {
  for (uint32_t t = 1; t < history.transactions.size(); ++t) {
    sessions_[history.transactions[t].session].push_back(t);
  }
  std::vector<AssumedOrder> orders;
  for (uint32_t session = 0; session < sessions_.size(); ++session) Walk(session, false, &orders);
  for (const AssumedOrder& order : orders) for_all_[order.key].push_back(order);
}

std::vector<AssumedOrder> SessionGuarantee::SeenBy(uint32_t session) const {
  std::vector<AssumedOrder> orders = OwnOrders(session);
  std::vector<uint32_t> keys;
  for (const uint32_t t : sessions_[session]) {
    for (const ExternalRead& read : history_.ReadsOf(t)) keys.push_back(read.key);
    // The order that a list shows is the same for all, whichever session read it.
    for (const uint32_t key : history_.WritesOf(t)) {
      if (!history_.known_order[key].empty()) keys.push_back(key);
    }
  }
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  for (const uint32_t key : keys) {
    orders.insert(orders.end(), for_all_[key].begin(), for_all_[key].end());
  }
  return orders;
}

std::vector<AssumedOrder> SessionGuarantee::OwnOrders(uint32_t session) const {
  std::vector<AssumedOrder> orders;
  Walk(session, true, &orders);
  return orders;
}

std::vector<AssumedOrder> SessionGuarantee::SharedOrders() const {
  return for_all_ | std::views::join | std::ranges::to<std::vector>();
}

std::vector<AssumedOrder> SessionGuarantee::SeenByAny() const {
  std::vector<AssumedOrder> orders;
  for (uint32_t session = 0; session < sessions_.size(); ++session) Walk(session, true, &orders);
  for (const auto& of_key : for_all_) orders.insert(orders.end(), of_key.begin(), of_key.end());
  return orders;
}

std::vector<AssumedOrder> SessionGuarantee::WithoutHelpers(std::vector<AssumedOrder> cycle) const {
  const auto from_version = [&](const AssumedOrder& order) {
    return order.before < history_.transactions.size();
  };
  std::rotate(cycle.begin(), std::find_if(cycle.begin(), cycle.end(), from_version), cycle.end());
  std::vector<AssumedOrder> joined;
  for (const AssumedOrder& order : cycle) {
    if (from_version(order)) {
      joined.push_back(order);
      continue;
    }
    joined.back().after = order.after;
    joined.back().to = order.to;
    if (joined.back().from != order.to) joined.back().source = AssumedOrder::Source::kProcess;
  }
  return joined;
}

/// Adds the demands that follow from what a session did: those on its own view if `own`, otherwise
/// those on the view of every session.
void SessionGuarantee::Walk(uint32_t session, bool own, std::vector<AssumedOrder>* orders) const {
  struct Last {
    uint32_t writer = 0, reader = 0, read = 0;  // `read`: the writer of what `reader` read
    uint32_t helper = 0;                        // follows all versions that were read
  };
  boost::unordered_flat_map<uint32_t, Last> last;  // by key
  const auto add = [&](uint32_t key, uint32_t before, uint32_t after, uint32_t from, uint32_t to) {
    if (before == after || before == IsolationHistory::kInitial) return;
    using Source = AssumedOrder::Source;
    orders->push_back(
        {key, before, after, from, to, from == to ? Source::kTransaction : Source::kProcess});
  };
  const bool own_writes = guarantee_ == Guarantee::kReadYourWrites;
  for (const uint32_t t : sessions_[session]) {
    uint32_t helper =
        static_cast<uint32_t>(history_.transactions.size()) + history_.transactions[t].reads_begin;
    for (const auto& [key, writer] : history_.ReadsOf(t)) {
      Last& before = last[key];
      if (!own && guarantee_ == Guarantee::kWritesFollowReads && writer != before.read) {
        add(key, writer, helper, t, t);
        add(key, before.helper, helper, t, t);
        before.helper = helper++;
      }
      if (own && own_writes) add(key, before.writer, writer, before.writer, t);
      if (own && !own_writes) add(key, before.read, writer, before.reader, t);
      before.reader = t;
      before.read = writer;
    }
    for (const uint32_t key : history_.WritesOf(t)) {
      Last& before = last[key];
      if (own ? own_writes : guarantee_ == Guarantee::kMonotonicWrites)
        add(key, before.writer, t, before.writer, t);
      if (!own && guarantee_ == Guarantee::kWritesFollowReads) add(key, before.helper, t, t, t);
      before.writer = t;
    }
  }
}

}  // namespace cleave
