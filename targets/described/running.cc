// See running.h.
#include "targets/described/running.h"

#include <algorithm>
#include <memory>
#include <string>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/words.h"
#include "harness/record/left_data.h"
#include "harness/run/sleep.h"
#include "targets/common/http_client.h"
#include "targets/common/store_socket.h"
#include "targets/connect/running_store.h"
#include "targets/described/access/data_program.h"
#include "targets/described/access/run_access.h"
#include "targets/described/connected_file.h"
#include "targets/described/connected_url.h"
#include "targets/described/described_commands.h"
#include "targets/described/described_traits.h"
#include "targets/described/prefixed_client.h"
#include "targets/described/start_fields.h"

namespace cleave {
namespace {

/// Whether the same request may fare better a moment later. A running store that refuses it, or
/// takes it without the expected answer, would only do so again.
bool MayPassLater(const ProbeAnswer& answer) {
  return answer.kind == ProbeAnswer::kNotReady || answer.kind == ProbeAnswer::kNo ||
         answer.kind == ProbeAnswer::kFailed;
}

class RunningDescribed : public RunningStore, public FactTeller, public ResponseKeeper {
 public:
  RunningDescribed(const UserDescription& description, const TargetOptions& options)
      : RunningStore(options),
        description_(ForRunningStore(description, options.interface)),
        access_(description_, options),
        prefix_(access_.PrefixOf(options.scope)),
        opened_(options.empty) {
    patience_ = kDataTime + kCheckTime;  // Each command has a shorter limit of its own.
    if (HasData()) probe_time_ = patience_;
  }

  bool ListsLeftovers() const override { return HasData(); }
  std::string SearchedWords() const override {
    return NamesWords(access_.value().prefix + "cleave_");
  }
  std::optional<Leftover> LeftoverNamed(const std::string& scope) const override {
    const NodeProbe& cleanup = description_.cleanup;
    Command needs = cleanup.needs;
    for (const auto& [name, value] : description_.environment) needs.push_back(value);
    const bool needs_run = !SetupValueIn(description_, needs).empty() ||
                           UsesPlaceholder(needs, "data") || UsesPlaceholder(needs, "logs");
    if (cleanup.empty() || needs_run) return std::nullopt;
    return Leftover{scope, Format("the {}", NamesWords(access_.PrefixOf(scope)))};
  }
  TargetTraits Traits() const override { return DescribedTraits(description_); }
  Json Description() const override { return description_.json; }
  std::vector<std::string> Warnings() const override {
    if (!store_) return {};
    std::vector<std::string> warnings = store_->Warnings();
    warnings.append_range(left_out_);
    if (!access_.ignored().empty())
      warnings.push_back(Format("the run has ignored {}", access_.ignored()));
    if (const std::string shown = PasswordAsArgument(description_, urls_[0]); !shown.empty()) {
      warnings.push_back(
          Format("{} as an argument, so `ps` shows the password to every user of this machine: "
                 "pass it in \"environment\"",
                 shown));
    }
    if (opened_ && description_.cleanup.empty() && !HasData()) {
      warnings.push_back(ScopeWords() + kStayWithoutCleanup);
    }
    return warnings;
  }
  asio::awaitable<bool> Ready(Node& node) override {
    return HasData() ? RunningStore::Ready(node) : store_->Ready(node);
  }
  std::string WhyNotReady(const Node& node) const override {
    return HasData() ? RunningStore::WhyNotReady(node) : store_->WhyNotReady(node);
  }
  asio::awaitable<std::optional<std::string>> Leader() override { return store_->Leader(); }
  asio::awaitable<bool> Follows(Node& node) override {
    const bool member = co_await RunningStore::Follows(node);
    if (!member) co_return false;
    co_return co_await store_->Follows(node);
  }
  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    co_await store_->BeforeClients(notes);
    co_await RunningStore::BeforeClients(std::move(notes));
  }
  void ReportTermsTo(const std::shared_ptr<TermRecorder>& recorder) override {
    store_->ReportTermsTo(recorder);
  }
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    return store_->Act(action, node, undo);
  }

  std::vector<std::string> OtherAddresses(bool facts) const override {
    std::map<std::string, std::set<std::string>> fields;  // by origin
    for (const PlannedRequest& request : PlanRequests(description_, options_)) {
      const std::string& field = request.probe->field;
      if (request.origin.empty() || !request.refusal.empty()) continue;
      if (facts || !field.starts_with("facts")) fields[request.origin].insert('"' + field + '"');
    }
    std::vector<std::string> actions;
    if (!access_.ignored().empty()) actions.push_back(Format("ignore {}", access_.ignored()));
    for (const auto& [origin, names] : fields) {
      actions.push_back(Format("send {} to {}", Join({names.begin(), names.end()}), origin));
    }
    return actions;
  }

  GroupTeller* group_teller() override { return store_ ? store_->group_teller() : nullptr; }
  const FactTeller* fact_teller() const override { return this; }
  const ResponseKeeper* response_keeper() const override { return this; }
  ResponseAccount* responses() const override { return store_ ? store_->responses() : nullptr; }
  FactLeaders* leaders() const override { return store_ ? store_->leaders() : nullptr; }
  const std::vector<FactSource>& fact_sources() const override { return description_.facts; }
  asio::awaitable<ProbeAnswer> AskForFacts(const Node& node,
                                           const FactSource& source) const override {
    return store_->AskForFacts(node, source);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    opened_ = true;
    std::unique_ptr<Client> client = UntilMoved(IndexOf(node), store_->Open(node, process));
    if (ClientGetsPrefix(description_, options_.interface)) return client;
    return WithPrefixedKeys(prefix_, std::move(client));
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningStore::Access(node);
    access["PREFIX"] = prefix_;
    if (description_.connect.declared()) access.merge(access_.value().Variables());
    if (store_) access.merge(store_->Access(node));
    return access;
  }

 private:
  bool HasData() const { return !description_.connect.data.empty(); }

  /// The file, with the access in the environment of its commands.
  UserDescription WithAccess() const {
    UserDescription file = description_;
    for (const auto& [name, value] : access_.Variables(urls_, 0)) {
      file.environment[name] = "{" + name + "}";
    }
    return file;
  }

  std::vector<Placeholders> ValuesWithAccess() const {
    std::vector<Placeholders> all = values_;
    for (size_t server = 0; server < all.size(); ++server) {
      if (all[server].contains("prefix")) all[server]["prefix"] = prefix_;
      all[server].merge(access_.Variables(urls_, server));
    }
    return all;
  }

  const DataProgram& Data() {
    if (!data_) data_ = std::make_unique<DataProgram>(WithAccess(), options_);
    return *data_;
  }

  Placeholders ValuesForData(size_t server) const {
    Placeholders values =
        ForeseenValues(WithAccess(), options_, server, ValuesWithAccess()[server]);
    values["data"] = values["logs"] = "/nonexistent";
    return values;
  }

  void Configure(StoreUrl& url) override {
    if (description_.connect.declared()) url = access_.value().AppliedTo(url, description_.connect);
    values_.push_back(ValuesOfUrl(description_, options_, values_.size(), &url));
    if (values_.size() == 1) RequireEncryptedSecrets();
  }

  /// Actions and facts are refused when they are asked for, because a run can do without them.
  void RequireEncryptedSecrets() {
    for (const PlannedRequest& request : PlanRequests(description_, options_)) {
      const NodeProbe& probe = *request.probe;
      if (request.refusal.empty() || probe.empty()) continue;
      if (probe.field.starts_with("actions") || probe.field.starts_with("facts")) continue;
      if (!probe.requests().front().bare) throw std::runtime_error(request.refusal);
      left_out_.push_back(Format("a probe was left out: {}", request.refusal));
      (&probe == &description_.ready ? description_.ready : description_.leader) = {};
    }
  }

  /// A host name stays, and only its port moves.
  void Moved(size_t server) override {
    StoreUrl url = urls_[server];
    Placeholders moved = ValuesOfUrl(description_, options_, server, &url);
    boost::system::error_code is_name;
    asio::ip::make_address(url.host, is_name);
    if (is_name) moved["ip"] = values_[server]["ip"];
    values_[server] = std::move(moved);
    if (store_) store_->Connect(ValuesWithAccess());
  }

  asio::awaitable<void> Greet(size_t server) override {
    if (server == 0 && !options_.looked && HasData() && !description_.connect.files.empty()) {
      co_await Data().Read(ValuesForData(0));
    }
    const StoreUrl& url = urls_[server];
    const std::vector<asio::ip::address> addresses = co_await LookUpHost(url.host);
    std::string& ip = values_[server]["ip"] = addresses.at(0).to_string();
    if (url.port == 0) co_return;
    StoreSocket socket(co_await asio::this_coro::executor);
    ip = co_await socket.Connect(url.host, url.port, nullptr, 2 * kConnectTimeout);
  }

  /// One login stands for all servers, because a store may lock an account after a few bad ones.
  asio::awaitable<void> Inspect(size_t server) override {
    if (!HasData()) co_return co_await RunningStore::Inspect(server);
    if (server > 0 || options_.looked) co_return;
    const std::vector<std::string> actions = co_await Data().Check(ValuesForData(0));
    for (const std::string& action : actions) findings_.Notice(action);
    findings_.Notice("check nothing of the store's limits or neighbours");
  }

  asio::awaitable<bool> ListLeftovers(std::vector<Leftover>* found) override {
    std::vector<Leftover> some =
        co_await Data().List(ValuesForData(0), access_.value().prefix, &rounds_);
    for (Leftover& each : some) {
      each.words = Format("the {}", NamesWords(access_.PrefixOf(each.scope)));
      if (!std::ranges::contains(*found, each.scope, &Leftover::scope)) found->push_back(each);
    }
    co_return rounds_.done;
  }

  asio::awaitable<void> Claim() override {
    store_ = MakeDescribedStore(WithAccess(), options_, ValuesWithAccess());
    co_await store_->Prepare(*cluster_);
    version_ = store_->Version();
    const Command& cleanup = description_.cleanup.command;
    if (!cleanup.empty())
      store_->CommandAbout(*cluster_->nodes()[0], "cleanup", cleanup);  // it must exist
  }

  asio::awaitable<void> Furnish() override {
    if (!HasData()) return RunField(description_.setup, 0);
    return Data().Create(ValuesForData(0), OwnerRecord(options_.time_limit));
  }

  asio::awaitable<bool> SeesScope(size_t server) override {
    if (HasData()) co_return co_await Data().Shows(ValuesForData(server));
    Node& node = *cluster_->nodes()[server];
    const bool ready = co_await Ready(node);
    if (store_->RefusesProbe(node)) throw StoreRefused(WhyNotReady(node));
    if (!ready) throw StoreError("not-ready", WhyNotReady(node));
    co_return true;
  }

  asio::awaitable<bool> Remove(size_t server) override {
    if (HasData() || !store_) co_return co_await Data().Drop(ValuesForData(server), &rounds_);
    if (opened_ || !description_.setup.empty()) {
      co_await RunField(description_.cleanup, server);
    }
    co_return true;
  }

  std::string ScopeWords() const override { return Format("the {}", NamesWords(prefix_)); }

  std::string NamesWords(const std::string& start) const {
    const std::string& place = access_.value().place;
    return Format("{} that begin with {}{}", HasData() ? description_.connect.creates : "keys",
                  start,
                  place.empty() ? "" : Format(" in the {} {}", description_.connect.path, place));
  }

  /// Runs a command about the first node with clients, from `server` on.
  asio::awaitable<void> RunField(const NodeProbe& probe, size_t server) {
    if (probe.empty()) co_return;
    const auto roles = RolesOfNodes(description_.roles, urls_.size());
    while (server + 1 < roles.size() && !roles[server].clients) ++server;
    const Node& node = *cluster_->nodes()[server];
    const auto end = std::chrono::steady_clock::now() + kCheckTime;
    const bool setup = &probe == &description_.setup;
    std::chrono::milliseconds pause(200);
    ProbeAnswer answer;
    for (;; pause *= 2) {
      answer = co_await store_->Ask(probe, node, kCheckTime, &answer);
      SetupValuesIn(description_, answer);  // The message may show secrets.
      const bool repeats = setup && probe.forms && MayPassLater(answer);
      if (!repeats || std::chrono::steady_clock::now() + pause > end) break;
      co_await Sleep(pause);
    }
    if (!answer.yes())
      throw StoreError(probe.field, Format("\"{}\" {}", probe.field, answer.Words()));
    if (setup) store_->TakeSetupAnswer(answer);
  }

  UserDescription description_;
  const RunAccess access_;
  const std::string prefix_;
  std::unique_ptr<DataProgram> data_;
  DataRounds rounds_;
  std::vector<Placeholders> values_;
  std::unique_ptr<DescribedStore> store_;
  std::vector<std::string> left_out_;  // a warning for each probe that is not sent
  bool opened_;                        // a client may have written, if only that of a workload
};

}  // namespace

std::vector<std::string> ConnectPlaceholders(const UserDescription& description) {
  std::vector<std::string> names = {"url", "host", "user", "password", "prefix"};
  if (description.start.empty()) names.emplace_back("port");
  for (const auto& [name, port] : description.ports) std::erase(names, name);
  for (const TargetFlag& setting : description.settings) std::erase(names, setting.name);
  for (const NodeRole& role : description.roles) std::erase(names, role.name);
  for (const FileTemplate& file : description.files) std::erase(names, file.placeholder);
  for (const auto& [name, secret] : description.from_setup) std::erase(names, name);
  return names;
}

ConnectInfo DescribedConnect(const UserDescription& description) {
  ConnectInfo info;
  info.make = [description](const TargetOptions& options) {
    return std::make_unique<RunningDescribed>(description, options);
  };
  info.why_not = [description](const TargetOptions& options) {
    const Status safe = CheckSparesUserData(description, options.interface);
    if (safe) std::ignore = RunAccess(ForRunningStore(description, options.interface), options);
    return safe.error_or("");
  };
  const UserDescription running = ForRunningStore(description, "");
  Command used = running.client;
  used.append_range(running.connect.data);
  used.push_back(running.peer);
  for (const NodeProbe* probe : running.Probes()) {
    used.append_range(probe->needs);
  }
  for (const auto& [name, value] : running.environment) used.push_back(value);
  for (const FileTemplate& file : running.files) {
    if (!UsesPlaceholder(used, file.placeholder)) continue;
    used.append_range(file.lines);
  }
  info.only = description.start.empty();
  info.flags = {"bin"};
  for (const TargetFlag& setting : description.settings) {
    if (info.only || UsesPlaceholder(used, setting.name)) info.flags.push_back(setting.name);
  }
  info.writes = std::string("write keys that begin with {scope}_, and ") +
                (description.cleanup.empty() ? "LEAVE them: the target file has no \"cleanup\""
                                             : "run \"cleanup\" at the end");
  if (!description.connect.data.empty()) {
    info.writes = "create " + WithoutPlaceholders(description.connect.creates) +
                  " that begin with {prefix}{scope}_, and remove them at the end";
  }
  return info;
}

}  // namespace cleave
