// See command_starter.h.
#include "harness/controller/driver/command_starter.h"

#include <fcntl.h>

#include "harness/base/format.h"
#include "harness/controller/assertions/assertion_watch.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/live/store_view.h"
#include "harness/run/sleep.h"
#include "targets/common/store_socket.h"

namespace cleave {
namespace {

constexpr int64_t kTimeToTerminate = 2 * kSecond;

uint16_t PortAmong(const std::map<std::string, std::string>& access) {
  const auto port = access.find("PORT");
  return port == access.end() ? 0 : static_cast<uint16_t>(std::stoi(port->second));
}

}  // namespace

CommandStarter::CommandStarter(const TestSetup& setup, StoreTraffic* traffic,
                               AssertionWatch* assertions, Variables variables)
    : setup_(setup),
      traffic_(*traffic),
      assertions_(*assertions),
      variables_(std::move(variables)),
      output_(setup.directory.path() / kCommandsLog) {}

void CommandStarter::SetTime(int64_t now) {
  epoch_ = std::chrono::steady_clock::now() - std::chrono::nanoseconds(now);
}

int64_t CommandStarter::Now() const { return (std::chrono::steady_clock::now() - epoch_).count(); }

/// A follower may refuse writes, and most commands know only one address.
asio::awaitable<const Node*> CommandStarter::ChooseNode() {
  const std::vector<Node*> nodes = NodesWithClients(setup_);
  if (nodes.size() == 1) co_return nodes.front();
  const std::optional<std::string> leader = co_await setup_.target.Leader();
  const auto leads = std::ranges::find(nodes, leader.value_or(""), &Node::name);
  co_return leads == nodes.end() ? nodes.front() : *leads;
}

/// A name may lead elsewhere after a failover, and a container may have a new address.
asio::awaitable<void> CommandStarter::FindPlaces(const Node& chosen, RecordedCommand::Role role) {
  std::vector<StoreTraffic::Place> places;
  std::optional<StoreTraffic::Place> on_loopback;
  const std::vector<Node*> nodes = NodesWithClients(setup_);
  // The check of a stack may ask any role, such as the database behind the service.
  if (role == RecordedCommand::kCheck && IsLocal(setup_.options) &&
      !setup_.target.parts().empty()) {
    for (const auto& node : setup_.cluster.nodes()) {
      if (std::ranges::contains(nodes, node.get())) continue;
      places.push_back({node->name(), asio::ip::make_address(node->address())});
    }
  }
  for (const Node* node : nodes) {
    const std::map<std::string, std::string> access = setup_.target.Access(*node);
    std::vector<asio::ip::address> found;
    try {
      found = co_await LookUpHost(access.at("HOST"));
    } catch (const StoreError&) {  // The command meets this error too, and shows it.
    }
    for (const asio::ip::address& address : found) {
      // A local node has its address to itself. Elsewhere, other services may share it.
      const bool local = IsLocal(setup_.options);
      places.push_back({node->name(), address, local ? uint16_t{0} : PortAmong(access)});
      if (local && node == &chosen) on_loopback = {node->name(), address, PortAmong(access)};
    }
  }
  traffic_.SetPlaces(std::move(places), on_loopback);
}

asio::awaitable<RecordedCommand> CommandStarter::Run(RecordedCommand::Role role,
                                                     RecordedCommand::Moment moment,
                                                     Enough enough) {
  OwnCommand command(role, setup_.options, LineOf(role, setup_.options),
                     assertions_.folder_of_commands());
  const Node* const node = co_await ChooseNode();
  co_await FindPlaces(*node, role);
  if (closed_) co_return command.End({}, /*stopped=*/true, {});

  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  ScopedFd output(ends[0]);
  const uint64_t answers = traffic_.answers();
  const int64_t began = Now();
  option_ = RecordedCommand{.role = role}.Option();
  output_.Begin(option_.substr(2), began, WithoutSecrets(command.line()));
  assertions_.CommandStarts(option_);
  {
    const ScopedFd written(ends[1]);
    const ChildOptions child = command.Begin(variables_(*node), written.get(), written.get());
    traffic_.Start([&] { return process_.emplace(child).keeper(); });
  }
  const MayStop stop = co_await Follow(&command, std::move(output), enough);
  const KeptProcess::Ending ending = process_->Kill();
  process_.reset();
  if (ending.left > 0 && !stop) left_[option_] += ending.left;
  RecordedCommand end = command.End(ending, stop.has_value(), assertions_.CommandEnded());
  end.stop = stop.value_or(RecordedCommand::kPlanned);
  end.moment = moment;
  end.began = began;
  output_.End(Now(), end);
  // The kernel tells of closed connections a moment later.
  co_await Sleep(StoreTraffic::kTick);
  traffic_.Look();
  end.answers = traffic_.answers() - answers;
  if (end.answers > 0) end.connected = (traffic_.newest_answered() - epoch_).count();
  if (traffic_.answers() == 0 && end.Succeeded()) end.said = command.LastLines();
  NoteMetRequests(&end);
  setup_.mark(kCommandMark, end.ToJson());
  co_return end;
}

void CommandStarter::NoteMetRequests(RecordedCommand* end) {
  constexpr size_t kMostRecorded = 50;
  std::deque<MetRequest> met = traffic_.TakeMet();
  for (MetRequest& one : met) one.time -= epoch_.time_since_epoch().count();
  std::erase_if(met, [end](const MetRequest& one) { return one.time < end->began; });
  end->met = met.size();
  while (met.size() > kMostRecorded) met.pop_front();
  for (MetRequest& one : met) one.text = end->Failed() ? ReadableRequest(one.text) : "";
  end->requests.assign_range(met);
}

/// The output ends when all processes are gone, unless they close it themselves.
asio::awaitable<CommandStarter::MayStop> CommandStarter::Follow(OwnCommand* command,
                                                                ScopedFd output, Enough enough) {
  Checked(fcntl(output.get(), F_SETFL, O_NONBLOCK), "fcntl");
  const int64_t began = Now();
  MayStop stop;
  int64_t terminated = 0;
  std::string bytes(size_t{64} << 10, '\0');
  for (;;) {
    const bool running = process_->Running();
    const ssize_t size = read(output.get(), bytes.data(), bytes.size());
    if (size > 0) {
      const std::string_view printed(bytes.data(), size);
      command->Take(printed);
      output_.Take(Now(), printed);
    }
    if (!running) co_return killed_ ? RecordedCommand::kCutShort : stop;
    traffic_.Look();
    if (!stop) {
      stop = enough(Now() - began);
      terminated = Now();
      if (stop) process_->Terminate();
    }
    if (Now() - terminated > kTimeToTerminate) process_->Kill();
    // A command that floods its output waits, and leaves the processor to the store.
    co_await Sleep(size > 0 ? std::chrono::milliseconds(1) : StoreTraffic::kTick / 2);
  }
}

void CommandStarter::Close() {
  closed_ = true;
  // One that has just ended by itself keeps its result.
  if (!process_ || !process_->Running()) return;
  killed_ = true;
  process_->Kill();
}

std::vector<std::string> CommandStarter::Warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [option, count] : left_) {
    warnings.push_back(Format(
        "{} left {} {} in the background, which Cleave has killed; let it wait for its children",
        option, Grouped(count), count == 1 ? "process" : "processes"));
  }
  if (output_.dropped() > 0) {
    warnings.push_back(Format("your commands printed more than {} takes, so it lacks {}",
                              kCommandsLog, CountOf(output_.dropped(), "byte")));
  }
  return warnings;
}

}  // namespace cleave
