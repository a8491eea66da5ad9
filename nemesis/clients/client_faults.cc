// answer-lost, request-delayed, client-reset and client-cut: faults between the clients of chosen
// nodes and the store. The evidence is what the relay has counted.
#include <algorithm>

#include "nemesis/choice.h"
#include "nemesis/clients/client_relay.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

/// An operation may need many round trips, and some should reach their commit.
constexpr Number kClientPercent = {"percent", 10, 30, 100};
constexpr Number kSilenceBeforeReset = {"ms", 0, 100, 600'000};
/// Often longer than --op-timeout, so that a request arrives after its client has given up.
constexpr Number kRequestDelay = {"ms", 100, 4000, 600'000};

class ClientFault : public Fault {
 public:
  ClientFault(ClientTrouble::Kind kind, const char* counted, std::vector<Number> numbers)
      : kind_(kind), counted_(counted), numbers_(std::move(numbers)) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    Json numbers = TakeNumbers(&parameters);
    const bool named = parameters.contains("nodes");
    parameters = co_await ChooseNodes(context, std::move(parameters));
    if (!named && context.clients != nullptr) MeetAClient(context, &parameters);
    for (const Number& number : numbers_) CompleteNumber(number, context.random, &numbers);
    parameters.update(numbers);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    if (context.clients == nullptr) throw FaultError("the clients of this run have no relay");
    ClientTrouble trouble;
    for (const Json& node : parameters["nodes"]) trouble.nodes.insert(node.get<std::string>());
    trouble.share = parameters.value("percent", 100.0) / 100;
    trouble.time = std::chrono::milliseconds(parameters.value("ms", 0));
    trouble.random = Random(parameters.value("seed", uint64_t{0}));
    context.clients->Disturb(kind_, std::move(trouble));
    injected_ = true;
    co_return;
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    if (std::exchange(injected_, false)) context.clients->Disturb(kind_, ClientTrouble());
    co_return;
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    Evidence evidence;
    if (injected_) {
      const uint64_t struck = context.clients->Struck(kind_);
      evidence[counted_] = struck;
      evidence["effective"] = struck > 0;
      if (context.clients->Nodes().empty()) evidence["why"] = "no client has connected over TCP";
    } else {
      const int64_t waiting = context.clients == nullptr ? 0 : context.clients->Suffering(kind_);
      evidence["waiting"] = waiting;
      evidence["healed"] = waiting == 0;
    }
    co_return evidence;
  }

 private:
  Json TakeNumbers(Json* parameters) const {
    std::vector<std::string_view> known = {"shape", "nodes", "instead-of"};
    for (const Number& number : numbers_) known.emplace_back(number.name);
    RequireMembers(*parameters, known);
    Json numbers = Json::object();
    for (const Number& number : numbers_)
      numbers[number.name] = TakeMember(number.name, parameters);
    return numbers;
  }

  /// Not every node has clients. If none of the chosen ones has, another takes the first's place.
  static void MeetAClient(FaultContext& context, Json* parameters) {
    const std::set<std::string> served = context.clients->Nodes();
    Json& nodes = (*parameters)["nodes"];
    const auto has_clients = [&](const Json& n) { return served.contains(n.get<std::string>()); };
    if (served.empty() || std::any_of(nodes.begin(), nodes.end(), has_clients)) return;
    nodes[0] = *served.begin();
    if ((*parameters)["shape"] != "leader") return;
    (*parameters)["shape"] = "one";
    (*parameters)["instead-of"] = "leader";
  }

  const ClientTrouble::Kind kind_;
  const char* const counted_;
  const std::vector<Number> numbers_;
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeAnswerLost() {
  return std::make_unique<ClientFault>(
      ClientTrouble::kAnswerLost, "lost",
      std::vector{kClientPercent, kSilenceBeforeReset, kSeedNumber});
}

std::unique_ptr<Fault> MakeRequestDelayed() {
  return std::make_unique<ClientFault>(ClientTrouble::kRequestDelayed, "delayed",
                                       std::vector{kClientPercent, kRequestDelay, kSeedNumber});
}

std::unique_ptr<Fault> MakeClientReset() {
  return std::make_unique<ClientFault>(ClientTrouble::kReset, "resets",
                                       std::vector{kClientPercent, kSeedNumber});
}

std::unique_ptr<Fault> MakeClientCut() {
  return std::make_unique<ClientFault>(ClientTrouble::kCut, "blocked", std::vector<Number>());
}

}  // namespace cleave
