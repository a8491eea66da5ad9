// See role_address.h.
#include "targets/stack/role_address.h"

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/run/sleep.h"
#include "targets/stack/stack_file.h"

namespace cleave {

RoleAddress::RoleAddress(const StackRole& role, const TargetPart& part)
    : name_(role.name), part_(part) {
  const auto inner =
      role.store ? RolesOfNodes(role.store->roles, role.nodes) : std::vector<NodeRole>();
  for (size_t i = 0; i < part.nodes().size(); ++i) {
    if (inner.empty() || inner[i].clients) serving_.push_back(part.nodes()[i].get());
  }
  part.cluster().GiveName(name_, Hosts());
}

std::vector<std::string> RoleAddress::Hosts() const {
  std::vector<std::string> hosts(serving_.size());
  std::ranges::transform(serving_, hosts.begin(), &Node::address);
  return hosts;
}

Placeholders RoleAddress::Values() const {
  const Node& first = *serving_.front();
  std::map<std::string, std::string> access = part_.target().Access(first);
  // An address works also for a program that ignores /etc/hosts.
  access["HOST"] = serving_.size() == 1 ? first.address() : name_;
  std::string& url = access["URL"];
  if (const size_t at = url.find(first.address()); at != std::string::npos) {
    url.replace(at, first.address().size(), access["HOST"]);
  }
  access["HOSTS"] = Join(Hosts(), ",");
  std::vector<std::string> addresses;
  for (const Node* node : serving_) {
    const std::string port = part_.target().Access(*node)["PORT"];
    if (!port.empty()) addresses.push_back(Format("{}:{}", node->address(), port));
  }
  access["ADDRESSES"] = Join(addresses, ",");
  Placeholders values = {{name_, access["HOSTS"]}};
  for (const char* fact : kFactsOfRole) {
    values[PlaceholderOfRole(name_, fact)] = access[Uppercase(fact)];
  }
  return values;
}

asio::awaitable<void> RoleAddress::FollowLeader(RoleAddress self, std::weak_ptr<void> alive) {
  constexpr std::chrono::milliseconds kShortestRest{100};
  constexpr int kRestPerQuestion = 4;  // A question may start a program for each node.
  if (self.serving_.size() == 1) co_return;
  for (std::string named; !alive.expired();) {
    const auto began = std::chrono::steady_clock::now();
    std::string leader;
    try {
      const std::optional<std::string> answer = co_await self.part_.target().Leader();
      leader = answer.value_or("");
    } catch (const std::exception&) {
      leader.clear();  // Nobody answers, so the name stays where it is.
    }
    if (alive.expired()) break;
    const auto node = std::ranges::find(self.serving_, leader, &Node::name);
    if (node != self.serving_.end() && std::exchange(named, leader) != leader) {
      self.part_.cluster().GiveName(self.name_, {(*node)->address()});
    }
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::steady_clock::now() - began);
    co_await Sleep(std::clamp(kRestPerQuestion * took, kShortestRest, 10 * kShortestRest));
  }
}

}  // namespace cleave
