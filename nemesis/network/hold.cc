// hold: packets on chosen links between nodes wait until the fault ends, and then arrive in their
// order. The evidence is which links are held, and how many packets wait.
#include "nemesis/faults.h"
#include "nemesis/network/link_fault.h"

namespace cleave {
namespace {

class Hold : public LinkFault {
 public:
  Hold() : LinkFault("hold") {}

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    const Network& network = context.cluster.network();
    const std::vector<Link> links = StruckOfAsked(network);
    const uint64_t packets = network.HeldPackets(asked());
    Evidence evidence;
    evidence["disturbed"] = LinksToJson(context.cluster, links);
    evidence[injected() ? "held" : "waiting"] = packets;
    if (injected()) {
      evidence["effective"] = links == asked() && packets > 0;
    } else {
      evidence["healed"] = links.empty() && packets == 0;
    }
    co_return evidence;
  }

 private:
  std::vector<Link> Struck(const Network& network) const override {
    return network.DisturbedLinks(Disturbance::kHold);
  }
  void Strike(Network& network, const std::vector<Link>& links) const override {
    network.Disturb({.kind = Disturbance::kHold}, links);
  }
};

}  // namespace

std::unique_ptr<Fault> MakeHold() { return std::make_unique<Hold>(); }

}  // namespace cleave
