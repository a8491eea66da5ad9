// The generator of the main phase: the clients' operations, bounded and paced, and the nemesis's
// for as long as the clients go on.
#include "harness/run/clients/spare_clients.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/load/uneven_load.h"
#include "harness/run/test.h"

namespace cleave {
namespace {

// Like Any of two parts, but exhausted as soon as the first part is. With `both`, the second
// part ends it, too.
class WhileFirst : public Generator {
 public:
  WhileFirst(GeneratorPtr first, GeneratorPtr second, bool both)
      : first_(std::move(first)), second_(std::move(second)), both_(both) {}
  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = gen::Ask(first_, context);
    if (step.kind == Step::Kind::kDone) return step;
    gen::Soonest soonest;
    Step other = gen::Ask(second_, context);
    if (both_ && other.kind == Step::Kind::kDone) return other;
    // If both could go now, the fault goes first, because faults are rare.
    soonest.Offer(1, std::move(other));
    soonest.Offer(0, std::move(step));
    Step best = soonest.Take(self);
    if (best.kind == Step::Kind::kPending) return best;
    if (soonest.index() == 0) {
      best.next =
          best.next ? std::make_shared<WhileFirst>(std::move(best.next), second_, both_) : nullptr;
    } else {
      best.next = std::make_shared<WhileFirst>(first_, std::move(best.next), both_);
    }
    return best;
  }
  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    GeneratorPtr first = gen::Tell(first_, context, event);
    GeneratorPtr second = gen::Tell(second_, context, event);
    if (first == first_ && second == second_) return self;
    return first ? std::make_shared<WhileFirst>(std::move(first), std::move(second), both_)
                 : nullptr;
  }

 private:
  GeneratorPtr first_, second_;
  bool both_;
};

}  // namespace

std::vector<Node*> NodesWithClients(const TestSetup& setup) {
  std::vector<Node*> nodes;
  for (size_t i = 0; i < setup.cluster.nodes().size(); ++i) {
    if (setup.roles.empty() || setup.roles[i].clients)
      nodes.push_back(setup.cluster.nodes()[i].get());
  }
  return nodes;
}

GeneratorPtr MainGenerator(const TestOptions& options, GeneratorPtr clients, GeneratorPtr nemesis,
                           SpareClients* spare) {
  if (options.rate > 0) {
    uint64_t seed = Random::For(options.seed, "rate").Next();
    auto mean = static_cast<int64_t>(static_cast<double>(kSecond) / options.rate);
    clients = options.burst > 0 ? WithBursts(seed, mean, options.burst, std::move(clients))
                                : gen::Stagger(seed, mean, std::move(clients));
  }
  if (options.ops > 0) clients = gen::Limit(options.ops, std::move(clients));
  if (spare != nullptr) clients = spare->Around(std::move(clients));
  clients = gen::Clients(std::move(clients));
  // The clients alone have the limit. A fault that would stop after it must not end the run while
  // all clients wait for answers.
  if (options.time_limit > 0) clients = gen::TimeLimit(options.time_limit, std::move(clients));
  if (!nemesis) return clients;
  return std::make_shared<WhileFirst>(std::move(clients), gen::Nemesis(std::move(nemesis)),
                                      options.rounds > 0);
}

}  // namespace cleave
