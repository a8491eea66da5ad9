// clock: sets the wall clocks of chosen nodes wrong; healing sets them right. The servers'
// monotonic clock stays as it is, like that of a machine whose wall clock somebody sets. The
// evidence is the clock as a program on the node reads it, which was started like the server.
#include <algorithm>
#include <cmath>

#include "harness/base/json_at.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"
#include "nemesis/clock/clock_change.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

// A reading that differs less than this from what was asked agrees with it.
constexpr int64_t kPrecision = 100'000;

/// With microseconds.
double Milliseconds(int64_t nanoseconds) {
  return std::round(static_cast<double>(nanoseconds) / 1e3) / 1e3 + 0.0;  // never -0.0
}

class Clock : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    Json clients = TakeMember(kWithClients, &parameters);
    if (!clients.is_null() && !clients.is_boolean()) {
      throw FaultError(R"("clients" must be true or false)");
    }
    if (At(parameters, "shape") == kWithClients) {
      clients = true;
      parameters["shape"] = "one";
    }
    Json change = TakeClockChange(&parameters);
    // A timer on the wall clock must stand still for longer than a storm waits for a majority.
    if (context.leader_storm != nullptr && At(change, "change") == "backwards") {
      constexpr int64_t kMinute = 60'000;
      change.emplace("ms", context.random.Between(3 * kMinute, 10 * kMinute));
    }
    if (parameters.empty()) {
      parameters["shape"] = NodeShapes()[context.random.Below(NodeShapes().size())];
    }
    parameters = co_await ChooseNodes(context, std::move(parameters));
    parameters.update(CompleteClockChange(std::move(change), context.random));
    if (clients == true && context.client_clocks != nullptr) parameters[kWithClients] = true;
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    shift_ = ClockShiftOf(parameters);
    shifts_.clear();
    injected_ = true;
    clients_ = parameters.contains(kWithClients) ? context.client_clocks : nullptr;
    nodes_.clear();
    for (int index : NodesFromJson(context.cluster, parameters["nodes"], "nodes")) {
      nodes_.push_back(context.cluster.nodes()[index]->name());
      shifts_[nodes_.back()] = shift_;
    }
    const std::function<asio::awaitable<void>(Node&)> shift = [this](Node& node) {
      return Shift(node);
    };
    co_await ForNamedNodes(context.cluster, nodes_, shift);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    for (const std::string& name : nodes_) {
      FindNode(context.cluster, name).SetClock({});
      if (clients_ != nullptr) clients_->Set(name, {});
    }
    co_return;
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    std::map<std::string, ClockReport> reports;
    std::function<asio::awaitable<void>(Node&)> read = [&](Node& node) {
      return Read(node, &reports);
    };
    co_await ForEachNode(context.cluster, read);
    co_return injected_ ? Wrong(context.cluster, reports) : Right(reports);
  }

 private:
  asio::awaitable<void> Shift(Node& node) {
    const ClockShift shift = co_await ShiftClockOn(node, shift_);
    shifts_[node.name()] = shift;
    if (clients_ != nullptr) clients_->Set(node.name(), shift);
  }

  /// Reads the clock if the fault has struck this node.
  asio::awaitable<void> Read(Node& node, std::map<std::string, ClockReport>* reports) const {
    if (std::count(nodes_.begin(), nodes_.end(), node.name()) == 0) co_return;
    // Long enough to see both times of a strobing clock.
    const std::chrono::nanoseconds span(2 * shift_.period);
    ClockReport report = co_await node.ReadClock(span);
    (*reports)[node.name()] = std::move(report);
  }

  /// The reading at which the clock should be the most wrong.
  static ClockReading Farthest(const ClockShift& shift, const ClockReport& report) {
    const auto asked = [&](const ClockReading& reading) {
      return std::abs(OffsetAt(shift, reading.true_time));
    };
    if (report.readings.empty()) throw FaultError("the clock could not be read");
    return *std::max_element(report.readings.begin(), report.readings.end(),
                             [&](const auto& a, const auto& b) { return asked(a) < asked(b); });
  }

  Evidence Wrong(const Cluster& cluster, const std::map<std::string, ClockReport>& reports) const {
    Evidence evidence;
    Json unaffected = Json::object(), already_down = Json::array();
    bool agree = true;
    for (const auto& [name, report] : reports) {
      const ClockReading reading = Farthest(shifts_.at(name), report);
      const int64_t asked = OffsetAt(shifts_.at(name), reading.true_time);
      evidence["asked-ms"][name] = Milliseconds(asked);
      evidence["measured-ms"][name] = Milliseconds(reading.offset);
      agree =
          agree && std::abs(asked) > kPrecision && std::abs(asked - reading.offset) <= kPrecision;
      if (!report.unaffected.empty()) unaffected[name] = report.unaffected;
      if (LiveProcesses(FindNode(cluster, name)).empty()) already_down.push_back(name);
    }
    evidence["effective"] = agree && unaffected.empty() && already_down.size() < reports.size();
    if (!unaffected.empty()) {
      evidence["unaffected"] = unaffected;
      evidence["why"] =
          "some processes kept the true time, as 32-bit programs do, and those that Cleave may not "
          "trace";
    }
    if (!already_down.empty()) evidence["already-down"] = already_down;
    if (clients_ != nullptr) AddClients(&evidence);
    return evidence;
  }

  void AddClients(Evidence* evidence) const {
    int readers = 0;
    for (const std::string& name : nodes_) readers += clients_->Readers(name);
    (*evidence)["client-processes"] = readers;
    if (readers > 0) return;
    (*evidence)["effective"] = false;
    (*evidence)["why"] = "no client program of these nodes had their clock";
  }

  static Evidence Right(const std::map<std::string, ClockReport>& reports) {
    Evidence evidence;
    bool healed = true;
    for (const auto& [name, report] : reports) {
      int64_t left = 0;
      for (const ClockReading& reading : report.readings) {
        if (std::abs(reading.offset) > std::abs(left)) left = reading.offset;
      }
      evidence["left-ms"][name] = Milliseconds(left);
      healed = healed && !report.readings.empty() && std::abs(left) <= kPrecision;
    }
    evidence["healed"] = healed;
    return evidence;
  }

  std::vector<std::string> nodes_;  // of the last Inject
  ClockShift shift_;
  ClientClocks* clients_ = nullptr;           // if the last Inject included them
  std::map<std::string, ClockShift> shifts_;  // by node: each begins by its own machine's clock
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeClock() { return std::make_unique<Clock>(); }

std::vector<std::string> ClockShapes() {
  std::vector<std::string> shapes = ClockChanges();
  shapes.insert(shapes.end(), NodeShapes().begin(), NodeShapes().end());
  shapes.emplace_back(kWithClients);
  return shapes;
}

}  // namespace cleave
