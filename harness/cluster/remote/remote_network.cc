// See remote_network.h, and agent/serve_network.cc for the messages.
#include "harness/cluster/remote/remote_network.h"

#include <algorithm>
#include <array>

namespace cleave {
namespace {

class RemoteNetwork : public Network {
 public:
  explicit RemoteNetwork(Machines& machines) : machines_(machines) {
    for (const auto& agent : machines.links) {
      agent->OnEvent("reconnected", [this, link = agent.get()](const Json&) { Restore(*link); });
    }
  }

  asio::awaitable<void> Settle() override {
    return ForEachLink(machines_, [](AgentLink& agent) { return agent.Settle(); });
  }

  void Cut(std::span<const Link> links) override { Ask(kCut, Json::object(), links); }
  std::vector<Link> CutLinks() const override { return Struck(kCut); }
  uint64_t DroppedPackets() const override { return Packets(kCut); }

  void Disturb(const Disturbance& how, std::span<const Link> links) override {
    Json request = {{"kind", static_cast<int>(how.kind)},
                    {"share", how.share},
                    {"delay", how.delay.count()},
                    {"jitter", how.jitter.count()},
                    {"kilobits", how.kilobits},
                    {"checksum_fits", how.checksum_fits},
                    {"seed", how.seed}};
    Ask(how.kind, std::move(request), links);
  }
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override { return Struck(kind); }
  uint64_t DisturbedPackets(Disturbance::Kind kind) const override { return Packets(kind); }

  uint64_t HeldPackets(std::span<const Link> links) const override {
    uint64_t sum = 0;
    for (const auto& agent : machines_.links) {
      if (agent->absent()) continue;
      for (const Json& held : Said(*agent, "held")) {
        if (!std::ranges::contains(links, held.at("link").get<Link>())) continue;
        sum += held.at("packets").get<uint64_t>();
      }
    }
    return sum;
  }

 private:
  static constexpr int kCut = Disturbance::kHold + 1;  // Agents know no gate.

  /// Null if the agent has said nothing.
  static Json Said(const AgentLink& agent, const char* member) {
    return agent.state().contains("network") ? agent.state().at("network").at(member) : Json();
  }

  void Tell(AgentLink& agent, int kind) {
    agent.Send(kind == kCut ? "cut" : "disturb", requests_[kind]);
  }

  void Ask(int kind, Json request, std::span<const Link> links) {
    if (links.empty() && requests_[kind].is_null()) return;
    asked_[kind].assign(links.begin(), links.end());
    request["links"] = asked_[kind];
    requests_[kind] = std::move(request);
    for (const auto& agent : machines_.links) Tell(*agent, kind);
  }

  /// The state is still that of the agent before, whose counts must not get lost.
  void Restore(AgentLink& agent) {
    const Json packets = Said(agent, "packets");
    agent.ForgetState("network");
    for (int kind = 0; kind <= kCut; ++kind) {
      if (!packets.is_null()) earlier_[kind] += packets.at(kind).get<uint64_t>();
      if (!asked_[kind].empty()) Tell(agent, kind);
    }
  }

  /// A container that is down or frozen reads no packets, and gets its rules when it is back. So
  /// its links count as they were asked for.
  std::vector<Link> Struck(int kind) const {
    std::vector<Link> links;
    for (int node = 0; node < std::ssize(machines_.links); ++node) {
      const AgentLink& agent = *machines_.links[node];
      const Json said = Said(agent, "links");
      if (agent.absent()) {
        std::ranges::copy_if(asked_[kind], std::back_inserter(links),
                             [node](const Link& link) { return link.second == node; });
      } else if (!said.is_null()) {
        for (const Json& link : said.at(kind)) links.push_back(link.get<Link>());
      }
    }
    // What goes to a peer is dropped by its sender, whose agent has got the same request.
    std::ranges::copy_if(asked_[kind], std::back_inserter(links), [&](const Link& link) {
      return kind == kCut && link.second >= std::ssize(machines_.links);
    });
    std::ranges::sort(links);
    return links;
  }

  uint64_t Packets(int kind) const {
    uint64_t sum = earlier_[kind];
    for (const auto& agent : machines_.links) {
      const Json said = Said(*agent, "packets");
      if (!said.is_null()) sum += said.at(kind).get<uint64_t>();
    }
    return sum;
  }

  Machines& machines_;
  std::array<Json, kCut + 1> requests_;
  std::array<std::vector<Link>, kCut + 1> asked_;
  std::array<uint64_t, kCut + 1> earlier_ = {};
};

}  // namespace

std::unique_ptr<Network> MakeRemoteNetwork(Machines& machines) {
  return std::make_unique<RemoteNetwork>(machines);
}

}  // namespace cleave
