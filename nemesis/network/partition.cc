// partition: the kernel drops packets on chosen links between nodes. The controller still reaches
// every node. The evidence is what the kernel reports: the cut links, and the number of dropped
// packets.
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/network/link_fault.h"
#include "nemesis/shapes.h"

namespace cleave {
namespace {

class Partition : public LinkFault {
 public:
  Partition() : LinkFault("partition") {}

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    dropped_before_ = context.cluster.network().DroppedPackets();
    return LinkFault::Inject(context, parameters);
  }

  /// "effective" is true once packets were dropped, and false if the kernel does not report all
  /// requested links as cut. Until then it is absent.
  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    const Network& network = context.cluster.network();
    const std::vector<Link> cut = StruckOfAsked(network);
    const uint64_t dropped = network.DroppedPackets() - dropped_before_;
    Evidence evidence;
    evidence["cut"] = LinksToJson(context.cluster, cut);
    evidence["dropped"] = dropped;
    if (!injected()) {
      evidence["healed"] = cut.empty();
    } else if (cut != asked()) {
      evidence["asked"] = LinksToJson(context.cluster, asked());
      evidence["effective"] = false;
    } else if (dropped > 0) {
      evidence["effective"] = true;
    }
    co_return evidence;
  }

 private:
  std::vector<Link> Struck(const Network& network) const override { return network.CutLinks(); }
  void Strike(Network& network, const std::vector<Link>& links) const override {
    network.Cut(links);
  }

  uint64_t dropped_before_ = 0;
};

}  // namespace

std::unique_ptr<Fault> MakePartition() { return std::make_unique<Partition>(); }

std::vector<std::string> PartitionShapes() {
  std::vector<std::string> shapes;
  for (const ShapeName& name : ShapeNames()) {
    shapes.push_back(name.name);
    shapes.push_back(name.name + std::string(kOneWay));
  }
  return shapes;
}

}  // namespace cleave
