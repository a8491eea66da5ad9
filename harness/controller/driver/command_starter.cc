// See command_starter.h.
#include "harness/controller/driver/command_starter.h"

#include <fcntl.h>

#include "harness/controller/assertions/assertion_watch.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/live/store_view.h"
#include "harness/run/nodes/assertion_file.h"
#include "harness/run/sleep.h"
#include "targets/common/store_socket.h"

namespace cleave {
namespace {

constexpr int64_t kTimeToTerminate = 2 * kSecond;
constexpr size_t kLongestRecordedLine = 100;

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
asio::awaitable<void> CommandStarter::FindPlaces(const Node& chosen) {
  std::vector<StoreTraffic::Place> places;
  std::optional<StoreTraffic::Place> on_loopback;
  for (const Node* node : NodesWithClients(setup_)) {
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
                                                     std::function<bool(int64_t age)> enough) {
  const std::string& line = LineOf(role, setup_.options);
  RecordedCommand end = {.role = role, .moment = moment};
  end.line = Shorten(WithoutSecrets(Redact(line)), kLongestRecordedLine);
  const Node* const node = co_await ChooseNode();
  co_await FindPlaces(*node);
  end.stopped = closed_;
  if (closed_) co_return end;

  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  ScopedFd output(ends[0]);
  const uint64_t answers = traffic_.answers();
  end.began = Now();
  option_ = end.Option();
  output_.Begin(option_.substr(2), end.began, WithoutSecrets(line));
  {
    const ScopedFd written(ends[1]),
        input(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "open"));
    ChildOptions child = {{"/bin/sh", "-c", line}, variables_(*node),
                          setup_.options.folder,   input.get(),
                          written.get(),           written.get()};
    child.environment[kAssertionVariable] = assertions_.CommandStarts(option_);
    traffic_.Start([&] { process_.emplace(child); });
  }
  end.stopped = co_await Follow(std::move(output), enough);
  const KeptProcess::Ending ending = process_->Kill();
  process_.reset();
  assertions_.CommandEnded();
  end.code = ending.code;
  end.signal = ending.signal;
  if (ending.left > 0 && !end.stopped) left_[option_] += ending.left;
  const std::string said = output_.End(Now(), end.Ending(), !end.Succeeded());
  if (!end.Succeeded() || traffic_.answers() == 0) end.said = said;
  // The kernel tells of closed connections a moment later.
  co_await Sleep(StoreTraffic::kTick);
  traffic_.Look();
  end.answers = traffic_.answers() - answers;
  setup_.mark(kCommandMark, end.ToJson());
  co_return end;
}

/// Returns whether Cleave has stopped the command. The output ends when all processes are gone,
/// unless they close it themselves.
asio::awaitable<bool> CommandStarter::Follow(ScopedFd output,
                                             std::function<bool(int64_t age)> enough) {
  Checked(fcntl(output.get(), F_SETFL, O_NONBLOCK), "fcntl");
  const int64_t began = Now();
  std::optional<int64_t> terminated;
  std::string bytes(size_t{64} << 10, '\0');
  for (;;) {
    const bool running = process_->Running();
    const ssize_t size = read(output.get(), bytes.data(), bytes.size());
    if (size > 0) output_.Take(Now(), {bytes.data(), static_cast<size_t>(size)});
    if (!running) co_return terminated.has_value() || closed_;
    traffic_.Look();
    if (!terminated && enough(Now() - began)) {
      terminated = Now();
      process_->Terminate();
    }
    if (terminated && Now() - *terminated > kTimeToTerminate) process_->Kill();
    // A command that floods its output waits, and leaves the processor to the store.
    co_await Sleep(size > 0 ? std::chrono::milliseconds(1) : StoreTraffic::kTick / 2);
  }
}

void CommandStarter::Close() {
  closed_ = true;
  if (process_) process_->Kill();
}

std::vector<std::string> CommandStarter::Warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [option, count] : left_) {
    warnings.push_back(option + " left " + Grouped(count) +
                       (count == 1 ? " process" : " processes") +
                       " in the background, which Cleave has killed; let it wait for its children");
  }
  if (output_.dropped() > 0) {
    warnings.push_back(std::string("your commands printed more than ") + kCommandsLog +
                       " takes, so it lacks " + CountOf(output_.dropped(), "byte"));
  }
  return warnings;
}

}  // namespace cleave
