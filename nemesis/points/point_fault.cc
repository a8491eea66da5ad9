// crash-point, error-point and stall-point: see point_fault.h. The evidence names the place, and
// the last calls before it.
#include "nemesis/points/point_fault.h"

#include <csignal>

#include "harness/base/format.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/spawn.h"
#include "nemesis/exit_signs.h"
#include "nemesis/points/hunt.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

class HuntingFault : public PointFault {
 public:
  explicit HuntingFault(const char* fault) : fault_(fault) {}
  ~HuntingFault() override {
    if (hunt_) hunt_->Abandon();
  }

  void Attach(PointBook* book, std::string name, Amend amend) override {
    book_ = book;
    name_ = std::move(name);
    amend_ = std::move(amend);
  }

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    return ChoosePointAction(fault_, context, std::move(parameters));
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const PointAction* strike = &FindPointAction(fault_, parameters["how"]);
    Node* const recovering = hunt_ ? hunt_->victim() : nullptr;
    PointHunt::Setup setup = {context, *book_, name_, strike, parameters, amend_, recovering};
    hunt_ = std::make_shared<PointHunt>(std::move(setup));
    healed_ = false;
    const auto executor = co_await asio::this_coro::executor;
    Spawn(executor, "a fault at a system call", PointHunt::Run(hunt_));
    co_await hunt_->AwaitTrap();
  }

  asio::awaitable<void> Heal(FaultContext&) override {
    if (hunt_) co_await hunt_->End();
    healed_ = true;
  }

  /// A hunt has nothing to show until it has ended.
  asio::awaitable<Evidence> Observe(FaultContext&) override {
    Evidence evidence = healed_ && hunt_ ? hunt_->evidence() : Evidence::object();
    if (healed_) evidence["healed"] = true;
    co_return evidence;
  }

 private:
  const char* const fault_;
  PointBook* book_ = nullptr;
  std::string name_;
  Amend amend_;
  std::shared_ptr<PointHunt> hunt_;
  bool healed_ = true;
};

FaultInfo RowOfPointFault(const char* name, const char* summary, unsigned traits) {
  FaultInfo row = {
      name, "points", summary, {}, [name] { return std::make_unique<HuntingFault>(name); }};
  for (const PointAction& strike : PointActions()) {
    if (strike.fault != row.name) continue;
    row.shapes.emplace_back(strike.how);
    if (!strike.usual) row.only_named.emplace_back(strike.how);
  }
  row.shapes.emplace_back("leader");
  row.only_named.emplace_back("leader");
  row.needs = kCallsMechanism;
  row.one_by_one = true;
  row.traits = traits;
  return row;
}

}  // namespace

FaultInfo CrashPointRow() {
  FaultInfo row = RowOfPointFault(
      kCrashPoint, "a node is killed or loses power between two system calls", kEndsServers);
  row.also_needs = "FUSE";
  for (const PointAction& strike : PointActions()) {
    if (strike.fault != row.name) continue;
    FaultInfo& selected = AddSelectorRow(&row, strike.how);
    if (strike.effect == PointAction::kKill) selected.also_needs.clear();
  }
  row.traits |= kHasFallback;  // Without a disk of its own, it still kills.
  return row;
}

FaultInfo ErrorPointRow() {
  FaultInfo row =
      RowOfPointFault(kErrorPoint, "one system call on a file or a socket fails", kHealsByRestart);
  row.excuses = Excuses::kGivingUp;
  row.exit_signs = {Format("{}|{}|{}", kWordsOfFullDisk, kWordsOfDiskError, kWordsOfSocketError),
                    SIGBUS};
  return row;
}

FaultInfo StallPointRow() {
  FaultInfo row =
      RowOfPointFault(kStallPoint, "one thread waits in a system call while the others go on", 0);
  FaultInfo& logs = AddSelectorRow(&row, kLogShape);
  logs.implied_by = "lines";
  logs.make = MakeLogStallFault;
  logs.separate = true;
  logs.strikes = Strikes::kNothing;
  logs.one_by_one = false;
  logs.traits |= kInBackground | kOnlySharpens;  // Other faults also test a silent server.
  return row;
}

}  // namespace cleave
