// See two_configurations.h.
#include "harness/run/nodes/two_configurations.h"

#include <set>

#include "harness/run/forwarding_target.h"

namespace cleave {
namespace {

class TwoConfigurations : public ForwardingTarget {
 public:
  TwoConfigurations(std::unique_ptr<Target> first, std::unique_ptr<Target> second)
      : ForwardingTarget(std::move(first)), second_(std::move(second)) {}

  std::string Version() const override {
    const std::string version = inner().Version(), other = second_->Version();
    return version == other ? version : version + " and " + other;
  }
  asio::awaitable<void> Prepare(Cluster& cluster) override {
    co_await inner().Prepare(cluster);
    co_await second_->Prepare(cluster);
  }
  void SetUpgraded(const Node& node, bool upgraded) override {
    if (upgraded) upgraded_.insert(&node);
    if (!upgraded) upgraded_.erase(&node);
  }
  asio::awaitable<void> Start(Node& node) override { return Of(node).Start(node); }
  asio::awaitable<void> Replace(Node& node) override { return Of(node).Replace(node); }
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    return Of(node).Act(action, node, undo);
  }
  void PrepareToJoin(const Node& node, const std::vector<std::string>& members) override {
    inner().PrepareToJoin(node, members);
    second_->PrepareToJoin(node, members);
  }
  void ReportTermsTo(const std::shared_ptr<TermRecorder>& recorder) override {
    inner().ReportTermsTo(recorder);
    second_->ReportTermsTo(recorder);
  }

 private:
  Target& Of(const Node& node) const { return upgraded_.contains(&node) ? *second_ : inner(); }

  const std::unique_ptr<Target> second_;
  std::set<const Node*> upgraded_;
};

}  // namespace

std::unique_ptr<Target> WithTwoConfigurations(std::unique_ptr<Target> first,
                                              std::unique_ptr<Target> second) {
  return std::make_unique<TwoConfigurations>(std::move(first), std::move(second));
}

}  // namespace cleave
