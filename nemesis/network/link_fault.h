// A fault that may be in force several times at once, each time on links of its own.
#pragma once

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/network/links.h"

namespace cleave {

class LinkFault : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    co_return co_await ChooseLinks(context, name_, std::move(parameters));
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    asked_ = LinksFromJson(context.cluster, parameters["links"]);
    injected_ = true;
    Network& network = context.cluster.network();
    const std::vector<Link> others = Struck(network);
    std::vector<Link> all;
    std::set_union(others.begin(), others.end(), asked_.begin(), asked_.end(),
                   std::back_inserter(all));
    Strike(network, all);
    co_return;
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    Network& network = context.cluster.network();
    const std::vector<Link> all = Struck(network);
    std::vector<Link> others;
    std::set_difference(all.begin(), all.end(), asked_.begin(), asked_.end(),
                        std::back_inserter(others));
    Strike(network, others);
    co_return;
  }

 protected:
  explicit LinkFault(std::string name) : name_(std::move(name)) {}

  /// The links that all faults of this kind strike now, ascending.
  virtual std::vector<Link> Struck(const Network& network) const = 0;
  /// From now on, these links are struck, and no others.
  virtual void Strike(Network& network, const std::vector<Link>& links) const = 0;

  bool injected() const { return injected_; }
  /// The links of this fault, ascending.
  const std::vector<Link>& asked() const { return asked_; }
  /// Those of them that are struck now.
  std::vector<Link> StruckOfAsked(const Network& network) const {
    const std::vector<Link> all = Struck(network);
    std::vector<Link> links;
    std::set_intersection(all.begin(), all.end(), asked_.begin(), asked_.end(),
                          std::back_inserter(links));
    return links;
  }

 private:
  const std::string name_;
  std::vector<Link> asked_;
  bool injected_ = false;
};

}  // namespace cleave
