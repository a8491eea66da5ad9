// See leaders.h. The leaders of declared groups replace those of the whole store.
#include "harness/history/leaders.h"

#include <algorithm>
#include <set>
#include <utility>

namespace cleave {

Leaders::Leaders(std::vector<Report> reports, std::vector<Change> rejoined,
                 const RecordedShape& shapes)
    : reports_(std::move(reports)), rejoined_(std::move(rejoined)) {
  std::set<std::string> groups;
  for (const RecordedShape::Change& change : shapes.changes()) {
    if (change.source == StoreShape::kDeclared) groups.insert(change.group.name);
  }
  several_groups_ = groups.size() > 1;
  recorded_ = !groups.empty() || !rejoined_.empty();
  if (groups.empty()) groups.insert("");
  for (const Report& report : reports_) {
    if (report.guessed || report.time == kNoTime || !groups.contains(report.group)) continue;
    recorded_ = true;
    if (report.node.empty()) continue;
    std::vector<Change>& own = groups_[report.group];
    if (!own.empty() && own.back().node == report.node) continue;
    own.push_back({report.time, report.node, report.group});
    named_.push_back(own.back());
  }
}

bool Leaders::MayHaveLed(const std::string& node, int64_t until) const {
  return std::ranges::any_of(
      reports_, [&](const Report& one) { return one.time <= until && one.node == node; });
}

std::string Leaders::LastNamedOrGuessed() const {
  const auto last = std::find_if(reports_.rbegin(), reports_.rend(),
                                 [](const Report& one) { return !one.node.empty(); });
  return last == reports_.rend() ? "" : last->node;
}

Leaders::ChangeCount Leaders::ChangesWithGuesses() const {
  ChangeCount count;
  std::map<std::string, const Report*> leaders;  // by group
  for (const Report& report : reports_) {
    if (report.node.empty()) continue;
    const Report* const before = std::exchange(leaders[report.group], &report);
    if (before == nullptr || before->node == report.node) continue;
    ++count.all;
    count.guessed += before->guessed || report.guessed;
  }
  return count;
}

std::string Leaders::At(int64_t time, const std::string& group) const {
  const auto own = grouped() ? groups_.find(group) : groups_.begin();
  if (own == groups_.end()) return "";
  const auto next = std::ranges::upper_bound(own->second, time, {}, &Change::time);
  return next == own->second.begin() ? "" : (next - 1)->node;
}

bool Leaders::Led(const std::string& node, int64_t time) const {
  return std::ranges::any_of(groups_, [&](const auto& one) { return At(time, one.first) == node; });
}

std::optional<int64_t> Leaders::Rejoined(const std::string& node, int64_t from,
                                         int64_t until) const {
  auto each = std::ranges::lower_bound(rejoined_, from, {}, &Change::time);
  for (; each != rejoined_.end() && each->time < until; ++each) {
    if (each->node == node) return each->time;
  }
  return std::nullopt;
}

}  // namespace cleave
