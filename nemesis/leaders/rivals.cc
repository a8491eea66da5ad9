// The step of a round that aims at a second vote in one term. Two sides have a majority only with
// the old leader, which gets their requests for votes at the same moment.
#include "harness/base/format.h"
#include "nemesis/leaders/script.h"

namespace cleave {

asio::awaitable<void> LeaderScript::LetRivalsAskForVotes() {
  constexpr int kWritesOfEach = 4;
  const std::vector<int> followers = Followers();
  if (followers.size() < 2) co_return;
  const auto middle = followers.begin() + std::ssize(followers) / 2;
  const NodeGroup left(followers.begin(), middle), right(middle, followers.end());
  ResumeAll();

  // A follower that writes to another one has probably become a candidate.
  const auto campaigns = [this](const NodeGroup& side, int other) {
    return std::ranges::any_of(side, [&](int node) { return links_->Holds({node, other}); });
  };
  const std::function<bool()> both_campaign = [&] {
    return campaigns(left, *right.begin()) && campaigns(right, *left.begin());
  };
  co_await work_.Wait(3 * timeout_, both_campaign);
  if (work_.over()) co_return;

  std::set<Link> open;
  for (const int from : members()) {
    for (const int to : members()) {
      if (from == leader_ || to == leader_ || left.contains(from) == left.contains(to)) {
        open.emplace(from, to);
      }
    }
  }
  links_->Connect({}, open);
  const std::string text = Format("{} reached all, while {} could not reach {}",
                                  NodeAt(leader_).name(), Names(left), Names(right));
  Tell(text);
  marked_links_ = text + ".";
  Mark(StormStep::kLinks, {followers.begin(), followers.end()}, marked_links_);

  for (int write = 0; write < kWritesOfEach; ++write) {
    co_await work_.Wait(timeout_ / kWritesOfEach);
    for (const int node : followers) load_.Send(node, load_.Writes(1));
  }
  co_await work_.Wait(timeout_ / kWritesOfEach);
  Connect({});
}

}  // namespace cleave
