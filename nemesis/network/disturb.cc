// delay, loss, duplicate, reorder, corrupt, rate, reset, flap: disturb packets on chosen links
// between nodes. The controller's own packets are left alone. The evidence is which links the
// kernel hands over, and how many packets were disturbed.
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/network/links.h"

namespace cleave {
namespace {

struct Kind {
  const char* fault;
  const char* counted;  // what the evidence calls the packets
  std::vector<Number> numbers;
};

const Kind& KindOf(Disturbance::Kind kind) {
  static const Kind kKinds[] = {
      {"delay", "delayed", {{"ms", 5, 100, 60'000}, {"jitter-ms", 0, 50, 60'000}, kSeedNumber}},
      {"loss", "lost", {{"percent", 5, 30, 100}, kSeedNumber}},
      {"duplicate", "duplicated", {{"percent", 10, 50, 100}, kSeedNumber}},
      {"reorder", "overtaken", {{"percent", 10, 50, 100}, {"ms", 1, 20, 60'000}, kSeedNumber}},
      {"corrupt", "corrupted", {{"percent", 1, 10, 100}, kSeedNumber}},
      {"rate", "slowed", {{"kbit", 100, 10'000, 100'000'000}, kSeedNumber}},
      {"reset", "resets", {{"percent", 1, 5, 100}, kSeedNumber}},
      {"flap", "dropped", {{"ms", 50, 1000, 60'000}, kSeedNumber}},
  };
  return kKinds[kind];
}

class Disturber : public Fault {
 public:
  explicit Disturber(Disturbance::Kind kind) : kind_(kind), names_(KindOf(kind)) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    std::vector<std::string_view> own;
    for (const Number& number : names_.numbers) own.push_back(number.name);
    if (kind_ == Disturbance::kCorrupt) own.push_back("checksum-fits");
    const auto has = [&](const char* member) { return parameters.contains(member); };
    if (kind_ == Disturbance::kCorrupt && has("shape") && parameters["shape"] == kUndetected) {
      parameters["shape"] = kAllLinks;
      parameters["checksum-fits"] = true;
    }
    if (parameters.is_object() && !has("shape") && !has("groups") && !has("links")) {
      parameters["shape"] = kAllLinks;
    }
    parameters = co_await ChooseLinks(context, names_.fault, std::move(parameters), own);
    for (const Number& number : names_.numbers) CompleteNumber(number, context.random, &parameters);
    if (kind_ == Disturbance::kCorrupt) {
      Json& fits = parameters["checksum-fits"];
      if (fits.is_null()) fits = false;
      if (!fits.is_boolean()) throw FaultError("\"checksum-fits\" must be true or false");
    }
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    Network& network = context.cluster.network();
    const auto number = [&](const char* name) { return parameters.value(name, int64_t{0}); };
    Disturbance disturbance;
    disturbance.kind = kind_;
    if (parameters.contains("percent")) disturbance.share = number("percent") / 100.0;
    disturbance.delay = std::chrono::milliseconds(number("ms"));
    disturbance.jitter = std::chrono::milliseconds(number("jitter-ms"));
    disturbance.kilobits = number("kbit");
    disturbance.checksum_fits = parameters.value("checksum-fits", false);
    disturbance.seed = number("seed");
    asked_ = LinksFromJson(context.cluster, parameters["links"]);
    before_ = network.DisturbedPackets(kind_);
    injected_ = true;
    network.Disturb(disturbance, asked_);
    co_return;
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    Disturbance nothing;
    nothing.kind = kind_;
    context.cluster.network().Disturb(nothing, {});
    injected_ = false;
    co_return;
  }

  /// "effective" is as in a partition.
  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    const Network& network = context.cluster.network();
    const std::vector<Link> links = network.DisturbedLinks(kind_);
    const uint64_t packets = network.DisturbedPackets(kind_) - before_;
    Evidence evidence;
    evidence["disturbed"] = LinksToJson(context.cluster, links);
    evidence[names_.counted] = packets;
    if (!injected_) {
      evidence["healed"] = links.empty();
    } else if (links != asked_) {
      evidence["asked"] = LinksToJson(context.cluster, asked_);
      evidence["effective"] = false;
    } else if (packets > 0) {
      evidence["effective"] = true;
    }
    co_return evidence;
  }

 private:
  const Disturbance::Kind kind_;
  const Kind& names_;
  std::vector<Link> asked_;
  uint64_t before_ = 0;  // packets that were disturbed before this fault
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeDisturber(Disturbance::Kind kind) {
  return std::make_unique<Disturber>(kind);
}

const std::vector<std::string>& DisturbanceShapes() {
  static const std::vector<std::string> kShapes = {std::string(kAllLinks), "one", "leader",
                                                   "single-link"};
  return kShapes;
}

}  // namespace cleave
