// A target that passes every call on to another one. A wrapper derives from it, and overrides only
// what it changes.
#pragma once

#include "harness/run/target.h"

namespace cleave {

class ForwardingTarget : public Target {
 public:
  explicit ForwardingTarget(std::unique_ptr<Target> inner) : inner_(std::move(inner)) {}

  std::string Version() const override { return inner_->Version(); }
  Json Description() const override { return inner_->Description(); }
  std::vector<std::string> Warnings() const override { return inner_->Warnings(); }
  asio::awaitable<void> Prepare(Cluster& cluster) override { return inner_->Prepare(cluster); }
  asio::awaitable<void> BeforeFirstStart() override { return inner_->BeforeFirstStart(); }
  asio::awaitable<void> Start(Node& node) override { return inner_->Start(node); }
  asio::awaitable<void> Replace(Node& node) override { return inner_->Replace(node); }
  void SetUpgraded(const Node& node, bool upgraded) override {
    inner_->SetUpgraded(node, upgraded);
  }
  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    return inner_->Stop(node, grace);
  }
  asio::awaitable<void> CleanUp() override { return inner_->CleanUp(); }
  asio::awaitable<bool> Ready(Node& node) override { return inner_->Ready(node); }
  std::string WhyNotReady(const Node& node) const override { return inner_->WhyNotReady(node); }
  bool MustRecover(const Node& node) const override { return inner_->MustRecover(node); }
  bool ClientsFollowLeader() const override { return inner_->ClientsFollowLeader(); }
  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    return inner_->BeforeClients(std::move(notes));
  }
  bool AfterClients() override { return inner_->AfterClients(); }
  std::string Step() const override { return inner_->Step(); }
  asio::awaitable<std::optional<std::string>> Leader() override { return inner_->Leader(); }
  asio::awaitable<std::optional<std::string>> LeaderSeenFrom(const Node& node) override {
    return inner_->LeaderSeenFrom(node);
  }
  asio::awaitable<std::vector<std::string>> NeedSnapshot() override {
    return inner_->NeedSnapshot();
  }
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    return inner_->Act(action, node, undo);
  }
  asio::awaitable<bool> Leads(Node& node) override { return inner_->Leads(node); }
  asio::awaitable<std::string> ChangeMembers(MemberChange change) override {
    return inner_->ChangeMembers(change);
  }
  void PrepareToJoin(const Node& node, const std::vector<std::string>& members) override {
    inner_->PrepareToJoin(node, members);
  }
  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    return inner_->Open(node, process);
  }
  std::map<std::string, std::string> Access(const Node& node) const override {
    return inner_->Access(node);
  }
  TargetTraits Traits() const override { return inner_->Traits(); }
  void ReportTermsTo(const std::shared_ptr<TermRecorder>& recorder) override {
    inner_->ReportTermsTo(recorder);
  }
  const MembershipRules* membership_rules() const override { return inner_->membership_rules(); }
  ReplicaProbe* replica_probe() override { return inner_->replica_probe(); }
  GroupTeller* group_teller() override { return inner_->group_teller(); }
  const FactTeller* fact_teller() const override { return inner_->fact_teller(); }
  const ResponseKeeper* response_keeper() const override { return inner_->response_keeper(); }
  const DescribedStore* described_store() const override { return inner_->described_store(); }
  std::vector<const TargetPart*> parts() const override { return inner_->parts(); }

 protected:
  Target& inner() const { return *inner_; }

 private:
  const std::unique_ptr<Target> inner_;
};

}  // namespace cleave
