// See two_configurations.h.
#include "harness/run/nodes/two_configurations.h"

#include <set>

namespace cleave {
namespace {

class TwoConfigurations : public Target {
 public:
  TwoConfigurations(std::unique_ptr<Target> first, std::unique_ptr<Target> second)
      : first_(std::move(first)), second_(std::move(second)) {}

  std::string Version() const override {
    const std::string version = first_->Version(), other = second_->Version();
    return version == other ? version : version + " and " + other;
  }
  asio::awaitable<void> Prepare(Cluster& cluster) override {
    co_await first_->Prepare(cluster);
    co_await second_->Prepare(cluster);
  }
  void SetUpgraded(const Node& node, bool upgraded) override {
    if (upgraded) upgraded_.insert(&node);
    if (!upgraded) upgraded_.erase(&node);
  }
  asio::awaitable<void> Start(Node& node) override { return Of(node).Start(node); }
  asio::awaitable<void> Replace(Node& node) override { return Of(node).Replace(node); }

  Json Description() const override { return first_->Description(); }
  std::vector<std::string> Warnings() const override { return first_->Warnings(); }
  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    return first_->Stop(node, grace);
  }
  asio::awaitable<bool> Ready(Node& node) override { return first_->Ready(node); }
  std::string WhyNotReady(const Node& node) const override { return first_->WhyNotReady(node); }
  bool MustRecover(const Node& node) const override { return first_->MustRecover(node); }
  bool ClientsFollowLeader() const override { return first_->ClientsFollowLeader(); }
  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    return first_->BeforeClients(std::move(notes));
  }
  std::string Step() const override { return first_->Step(); }
  asio::awaitable<std::optional<std::string>> Leader() override { return first_->Leader(); }
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    return Of(node).Act(action, node, undo);
  }
  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    return first_->Open(node, process);
  }
  std::map<std::string, std::string> Access(const Node& node) const override {
    return first_->Access(node);
  }
  const Target& first() const { return *first_; }

 private:
  Target& Of(const Node& node) const { return upgraded_.contains(&node) ? *second_ : *first_; }

  const std::unique_ptr<Target> first_, second_;
  std::set<const Node*> upgraded_;
};

}  // namespace

std::unique_ptr<Target> WithTwoConfigurations(std::unique_ptr<Target> first,
                                              std::unique_ptr<Target> second) {
  return std::make_unique<TwoConfigurations>(std::move(first), std::move(second));
}

const Target& FirstConfiguration(const Target& target) {
  const auto* both = dynamic_cast<const TwoConfigurations*>(&target);
  return both != nullptr ? both->first() : target;
}

}  // namespace cleave
