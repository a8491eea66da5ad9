// See server_start.h.
#include "targets/described/server_start.h"

#include <fstream>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/nodes/localhost_network.h"
#include "targets/common/upload.h"
#include "targets/described/loopback_advice.h"
#include "targets/described/node_files.h"
#include "targets/described/start_fields.h"
#include "targets/described/start_order.h"

namespace cleave {

/// The fault `upgrade` makes two targets for one cluster, and only the first is asked whether nodes
/// are ready. So they share what has happened.
struct ServerStart::Progress {
  std::optional<Placeholders> from_setup;  // nothing until "setup" has succeeded
  AfterStart after_start;
  StartOrder order;
  std::set<std::string> started;  // the nodes whose server has run

  static std::shared_ptr<Progress> Of(const Cluster& cluster) {
    thread_local std::map<const Cluster*, std::weak_ptr<Progress>> all;
    std::shared_ptr<Progress> progress = all[&cluster].lock();
    if (!progress) all[&cluster] = progress = std::make_shared<Progress>();
    return progress;
  }
};

ServerStart::ServerStart(const UserDescription& description, const DescribedCommands& commands,
                         std::map<std::string, Placeholders>& values, Readiness& readiness)
    : description_(description),
      commands_(commands),
      values_(values),
      readiness_(readiness),
      progress_(std::make_shared<Progress>()) {}

asio::awaitable<void> ServerStart::Prepare(Cluster& cluster, const Node& first) {
  cluster_ = &cluster;
  progress_ = Progress::Of(cluster);
  for (const auto& node : cluster.nodes()) co_await WriteFiles(*node);
  if (description_.start.empty() || !SetupComesFirst(description_) || IsSetUp()) co_return;
  co_await readiness_.SetUpFirst(first);
  ShareSetupValues();
}

void ServerStart::PrepareNetwork(Cluster& cluster) const {
  const std::string only_here = " is only for nodes on this machine: remove it to use --cluster";
  if (description_.localhost) {
    auto* const network = dynamic_cast<LocalhostNetwork*>(&cluster.network());
    if (network == nullptr) commands_.Fail("\"localhost\"" + only_here);
    network->ShareLocalhost();
  }
  if (description_.private_files && cluster.nodes().front()->site().remote) {
    commands_.Fail("\"private_files\"" + only_here);
  }
  if (description_.start_in_order && cluster.nodes().front()->site().remote) {
    commands_.Fail("\"start_in_order\"" + only_here);
  }
}

void ServerStart::NoteEarlierStarts(const Cluster& cluster) {
  for (const auto& node : cluster.nodes()) Progress::Of(cluster)->started.insert(node->name());
}

asio::awaitable<void> ServerStart::Start(Node& node) {
  const size_t index = IndexOf(node);
  const StartCommand& command = description_.StartOf(index);
  if (progress_->started.contains(node.name())) {
    co_return co_await Run(node, "start", command.later);
  }
  if (!description_.start_in_order) co_return co_await Run(node, "start", command.first);
  const bool has_turn = co_await progress_->order.AwaitTurn(index);
  if (!has_turn) co_return;
  try {
    co_await Run(node, "start", command.first);
    if (index + 1 < values_.size()) co_await progress_->order.PassTurn(description_, node);
  } catch (...) {
    progress_->order.GiveUp();
    throw;
  }
}

asio::awaitable<void> ServerStart::Run(Node& node, const char* field, const Command& command) {
  Stops(node);
  ShareSetupValues();
  co_await WriteFiles(node);
  const bool first = progress_->started.insert(node.name()).second;
  try {
    auto complete = CompleteDataOn(node, description_.files, AllValues(true), IndexOf(node));
    co_await std::move(complete);
    auto copy = CompleteDataOn(node, description_.copies, AllValues(true), IndexOf(node));
    co_await std::move(copy);
  } catch (const std::runtime_error&) {
    if (first) throw;  // Later a fault may fail the disk, and the server has to cope with that.
  }
  const Program program = ProgramOf(node, field, command);
  co_await node.Start(program);
  if (description_.after_start.empty() && description_.from_setup.empty()) co_return;
  const auto executor = co_await asio::this_coro::executor;
  progress_->after_start.Begin(executor, node, StepsAfterStart(node));
}

void ServerStart::Stops(const Node& node) { progress_->after_start.End(node); }

asio::awaitable<bool> ServerStart::Ready(const Node& node) {
  const bool ready = co_await readiness_.Ready(node);
  ShareSetupValues();
  co_return ready && progress_->after_start.Done(node);
}

std::string ServerStart::WhyNotReady(const Node& node) const {
  const std::string failure = IsSetUp() ? progress_->after_start.Failure(node) : "";
  std::string why = failure.empty() ? readiness_.WhyNot(node) : failure;
  const bool runs = IsSetUp() && node.Running() && !progress_->after_start.Done(node);
  if (why.empty()) return runs ? "\"after_start\" is running." : "";
  if (node.address().starts_with("127.")) return why;
  const std::string advice = LoopbackAdvice(description_, IndexOf(node), ListenersOf(node));
  return advice.empty() ? why : Format("{} {}", advice, why);
}

void ServerStart::ShareSetupValues() {
  if (!progress_->from_setup) progress_->from_setup = readiness_.setup_values();
  if (!progress_->from_setup || std::exchange(has_setup_values_, true)) return;
  for (auto& [node, values] : values_) {
    for (const auto& [name, value] : *progress_->from_setup) values[name] = value;
  }
  const std::vector<Placeholders> all = AllValues(false);
  for (size_t i = 0; i < all.size(); ++i) WriteFilesHere(description_.files, all, i);
}

size_t ServerStart::IndexOf(const Node& node) const {
  const auto values = values_.find(node.name());
  return values == values_.end() ? 0 : std::stoul(values->second.at("id")) - 1;
}

bool ServerStart::IsSetUp() const {
  return description_.setup.empty() || progress_->from_setup.has_value();
}

std::vector<AfterStart::Step> ServerStart::StepsAfterStart(Node& node) {
  std::vector<AfterStart::Step> steps;
  if (!has_setup_values_) steps.emplace_back([this, &node] { return AwaitSetup(node); });
  if (description_.after_start.empty()) return steps;
  steps.emplace_back([this, &node] { return readiness_.WhyNotUp(node); });
  steps.emplace_back([this, &node] { return RunAfterStart(node); });
  return steps;
}

/// The files were written without the values of "setup".
asio::awaitable<std::string> ServerStart::AwaitSetup(Node& node) {
  if (!IsSetUp()) co_return "\"after_start\" waits for \"setup\".";
  ShareSetupValues();
  if (!description_.from_setup.empty()) co_await WriteFiles(node);
  co_return "";
}

asio::awaitable<std::string> ServerStart::RunAfterStart(const Node& node) const {
  const std::filesystem::path log = node.log_directory() / "after_start.log";
  const ProbeAnswer result =
      co_await commands_.Ask(node, description_.after_start, values_.at(node.name()), kCheckTime);
  if (!result.output.empty()) std::ofstream(log, std::ios::app) << Redact(result.output);
  if (result.yes()) co_return "";
  co_return "\"after_start\" " + result.Words();
}

asio::awaitable<void> ServerStart::WriteFiles(Node& node) const {
  if (description_.files.empty()) co_return;
  WriteFilesHere(description_.files, AllValues(false), IndexOf(node));
  if (!TakesUploads(node)) co_return;
  auto there = WriteFilesOn(node, description_.files, AllValues(true), IndexOf(node));
  co_await std::move(there);
}

std::vector<Placeholders> ServerStart::AllValues(bool there) const {
  std::vector<Placeholders> all;
  for (const auto& node : cluster_->nodes()) {
    const Placeholders& values = values_.at(node->name());
    all.push_back(there ? commands_.ValuesOn(*node, values) : values);
  }
  return all;
}

Program ServerStart::ProgramOf(const Node& node, const char* field, const Command& command) const {
  const size_t self = IndexOf(node);
  const std::vector<Placeholders> all = AllValues(true);
  Placeholders values = values_.at(node.name());
  values.merge(commands_.WithVariables(values));
  const ChildOptions child = commands_.OnNode(node, field, ForEachPeer(command, all, self), values);
  Program program;
  program.argv = child.argv;
  program.environment = child.environment;
  for (const auto& [name, first] : description_.ports) {
    program.ports.push_back(description_.PortOf(name, self));
  }
  program.log = description_.log;
  program.not_root = description_.not_root;
  program.stop_signal = description_.stop_signal;
  program.exits = description_.exits;
  program.failures = description_.failures;
  if (At(description_.json, "logs_to_output") == true) program.environment[kLogsToOutput] = "1";
  program.terminal = !description_.effects.empty();
  program.private_tmp = description_.private_tmp;
  if (!program.private_tmp) return program;
  program.visible = {all[self].at("dir")};
  for (const std::string& word : command) {
    if (word.starts_with("{dir}/")) program.visible.push_back(Fill(word, all[self]));
  }
  for (const TargetFlag& setting : description_.settings) {
    if (setting.any == "PATH") program.visible.push_back(all[self].at(setting.name));
  }
  for (const auto& [name, value] : child.environment) {
    program.visible.append_range(SplitAt(name.ends_with("PATH") ? value : "", ':'));
  }
  return program;
}

void RequirePrograms(const UserDescription& file, const DescribedCommands& commands,
                     const Placeholders& any) {
  Deployment::Commands all = {{"start", file.start}, {"replace", file.replace}};
  all["client"] = file.client;
  for (const NodeProbe* probe : {&file.setup, &file.after_start, &file.up, &file.ready,
                                 &file.leader, &file.stop, &file.groups.ask}) {
    all[probe->field] = probe->command;
  }
  for (const TableFunction& function : file.table) {
    for (const RequestForm& form : function.probe.requests()) {
      if (!form.command.empty()) all[form.field] = {form.command.front()};
    }
  }
  for (const auto& [field, command] : all) {
    if (!command.empty()) commands.Argv(field, command, commands.WithVariables(any));
  }
  for (size_t i = 1; i < file.starts.size() && !file.start.empty(); ++i) {
    commands.Argv("start", file.starts[i].first, commands.WithVariables(any));
  }
}

}  // namespace cleave
