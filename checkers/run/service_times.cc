// See service_times.h.
#include "checkers/run/service_times.h"

#include <algorithm>
#include <set>

#include "harness/history/exchanges.h"

namespace cleave {
namespace {

constexpr int64_t kNoticeableSilence = 100'000'000;

}  // namespace

ServiceTimes::ServiceTimes(const History& history, uint16_t node, size_t block)
    : history_(&history),
      asked_(history),
      exchanges_(HasExchanges(history)),
      node_(node),
      block_(block) {}

int64_t ServiceTimes::CallOf(size_t operation) const {
  const Times& times = history_->times()[operation];
  return exchanges_ ? times.ret : times.call;
}

void ServiceTimes::Add(size_t operation) {
  const Times& times = history_->times()[operation];
  if (!WasServed(*history_, operation)) {
    errors_.push_back(times.ret);
    return;
  }
  if (answers_.size() % block_ == 0) {
    blocks_.push_back({operation, 0, blocks_.empty() ? INT64_MIN : blocks_.back().latest_call});
  }
  answers_.push_back(times.ret);
  Block& block = blocks_.back();
  block.end = operation + 1;
  block.latest_call = std::max(block.latest_call, CallOf(operation));
  block.earliest_answer = std::min(block.earliest_answer, times.ret);
}

void ServiceTimes::Sort() {
  std::sort(answers_.begin(), answers_.end());
  std::sort(errors_.begin(), errors_.end());
  longest_.assign(blocks_.size(), 0);
  int64_t earliest = kNotInTheRun;
  for (size_t b = blocks_.size(); b-- > 0;) {
    earliest = blocks_[b].earliest_answer = std::min(earliest, blocks_[b].earliest_answer);
    for (size_t i = b * block_ + 1; i < std::min((b + 1) * block_, answers_.size()); ++i) {
      longest_[b] = std::max(longest_[b], answers_[i] - answers_[i - 1]);
    }
  }
}

int64_t ServiceTimes::FirstAnswerSince(int64_t from) const {
  int64_t first = kNotInTheRun;
  auto block = std::partition_point(blocks_.begin(), blocks_.end(),
                                    [from](const Block& b) { return b.latest_call < from; });
  for (; block != blocks_.end() && block->earliest_answer < first; ++block) {
    for (size_t i = block->begin; i < block->end; ++i) {
      if (node_ != 0 && history_->nodes()[i] != node_) continue;
      const auto [call, ret] = history_->times()[i];
      if (call == kNoTime || ret == kNoTime || CallOf(i) < from || ret >= first) continue;
      if (WasServed(*history_, i)) first = ret;
    }
  }
  return first;
}

Silence ServiceTimes::LongestSilence(int64_t from, int64_t until) const {
  Silence longest;
  size_t i = std::lower_bound(answers_.begin(), answers_.end(), from) - answers_.begin();
  const size_t end = std::lower_bound(answers_.begin(), answers_.end(), until) - answers_.begin();
  for (; i < end; ++i) {
    const int64_t length = asked_.Between(from, answers_[i]);
    if (length > longest.length) longest = {from, length};
    // After a node has died, each of thousands of faults asks about the whole rest of the run.
    if (longest_[i / block_] <= longest.length) i = std::min((i / block_ + 1) * block_, end) - 1;
    from = answers_[i];
  }
  const int64_t last = asked_.Between(from, until);
  return last > longest.length ? Silence{from, last} : longest;
}

int64_t ServiceTimes::FirstErrorSince(int64_t from) const {
  const auto it = std::lower_bound(errors_.begin(), errors_.end(), from);
  return it == errors_.end() ? kNotInTheRun : *it;
}

double ServiceTimes::ServedShare(int64_t from, int64_t until) const {
  if (until <= from) return 0;
  std::vector<Silence> silences;
  int64_t last = from, answers = 0;
  auto it = std::lower_bound(answers_.begin(), answers_.end(), from);
  for (; it != answers_.end() && *it < until; last = *it++, ++answers) {
    if (*it - last > kNoticeableSilence) silences.push_back({last, *it - last});
  }
  if (until - last > kNoticeableSilence) silences.push_back({last, until - last});
  std::set<uint16_t> asked;
  std::vector<std::set<uint16_t>> away(silences.size());  // the nodes of each silence
  for (size_t i = 0; i < history_->operations().size() && !silences.empty(); ++i) {
    const auto [call, ret] = history_->times()[i];
    const uint16_t node = history_->nodes()[i];
    if (call < from || call > until || (node_ != 0 && node != node_)) continue;
    asked.insert(node);
    if (ServiceOf(*history_, i) != Service::kAway) continue;
    for (const int64_t time : {call, ret == kNoTime ? until : std::min(ret, until)}) {
      const auto next = std::ranges::upper_bound(silences, time, {}, &Silence::begin);
      if (next == silences.begin() || time > (next - 1)->begin + (next - 1)->length) continue;
      away[next - 1 - silences.begin()].insert(node);
    }
  }
  const auto whole = static_cast<double>(until - from);
  double down = 0;
  for (size_t i = 0; i < silences.size(); ++i) {
    const auto length = static_cast<double>(
        asked_.Between(silences[i].begin, silences[i].begin + silences[i].length));
    const bool unusual = length * static_cast<double>(answers) >= 10 * (whole - length);
    if (unusual || (!asked.empty() && away[i] == asked)) down += length;
  }
  return 1 - down / whole;
}

}  // namespace cleave
