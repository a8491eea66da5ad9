// See trap_aim.h.
#include "harness/cluster/points/trap_aim.h"

#include <algorithm>

#include "harness/base/random.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {

TrapAim::TrapAim(const Json& trap)
    : file_(trap.value("file", "")),
      following_(trap.value("following", "")),
      lines_(trap.value("lines", std::vector<std::string>())),
      left_(trap.value("count", int64_t{1})),
      since_(std::chrono::nanoseconds(trap.at("since").get<int64_t>())),
      searches_(trap.contains("new")) {
  for (const Json& call : trap.at("calls")) calls_.insert(call.get<std::string>());
  for (const Json& file : trap.value("skip", Json())) skipped_.insert(file.get<std::string>());
  if (!searches_) return;
  for (const Json& pair : trap.at("delays")) delays_[pair.at(0).get<std::string>()] = pair.at(1);
  if (trap.contains("passes")) trap["passes"].get_to(passes_);
  const Json& others = trap.at("new");
  for (const Json& call : others.at("common")) common_.insert(call.get<std::string>());
  new_share_ = others.at("share");
  new_delay_ = others.at("ms");
  seed_ = others.at("seed");
}

SeenCall TrapAim::LineOf(const SeenCall& write) const {
  SeenCall line = write;
  line.path = MainLineOf(write.path, lines_);
  line.file = KindOfLine(line.path);
  return line;
}

bool TrapAim::Springs(const SeenCall& call, const RecentCalls* before, const std::string& point) {
  if (!calls_.contains(call.kind) || skipped_.contains(call.file)) return false;
  if (!following_.empty() && (before == nullptr || before->following() != following_)) return false;
  const auto in_line = [&call](const std::string& part) { return LineHas(call.path, part); };
  if (!lines_.empty() && std::ranges::none_of(lines_, in_line)) return false;
  if (const auto left = passes_.find(point); left != passes_.end() && left->second-- > 0)
    return false;
  const bool named = file_.empty() || PathMatches(file_, call.file) ||
                     PathMatches(file_, call.path) ||
                     (!call.to.empty() &&
                      (PathMatches(file_, call.to) || PathMatches(file_, MaskNumbers(call.to))));
  return named && (!searches_ || IsRipe(call, before, point)) && --left_ <= 0;
}

bool TrapAim::IsRipe(const SeenCall& call, const RecentCalls* before,
                     const std::string& point) const {
  const auto age = TrueSteadyTime() - since_;
  if (const auto known = delays_.find(point); known != delays_.end()) {
    return known->second >= 0 && age >= std::chrono::milliseconds(known->second);
  }
  if (age >= std::chrono::milliseconds(new_delay_)) return true;
  // Threads mix their usual calls in ever new orders, and those are no news.
  std::vector<std::string> named = before != nullptr ? before->Named() : std::vector<std::string>();
  named.push_back(call.Masked());
  if (std::ranges::all_of(named, [this](const auto& one) { return common_.contains(one); })) {
    return false;
  }
  // Otherwise only the first point of a new procedure would ever be struck.
  return Random::For(seed_, point).Chance(new_share_);
}

}  // namespace cleave
