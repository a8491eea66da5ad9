// The generator of the main phase: the clients' operations, bounded and paced, and the nemesis's
// for as long as the clients go on.
#include "harness/run/clients/spare_clients.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/generators/warm_up.h"
#include "harness/run/load/uneven_load.h"
#include "harness/run/test.h"

namespace cleave {
namespace {

using OvertimeSource = std::shared_ptr<const std::function<GeneratorPtr(int64_t)>>;

// Like Any of two parts, but exhausted as soon as the first part is. With `both`, the second
// part ends it, too. At that end, `overtime` may lift the first part's time limit and replace the
// second part.
class WhileFirst : public Generator {
 public:
  WhileFirst(GeneratorPtr first, GeneratorPtr second, bool both, OvertimeSource overtime)
      : first_(std::move(first)),
        second_(std::move(second)),
        both_(both),
        overtime_(std::move(overtime)) {}
  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = gen::Ask(first_, context);
    if (step.kind == Step::Kind::kDone) return End(context);
    gen::Soonest soonest;
    Step other = gen::Ask(second_, context);
    if (both_ && other.kind == Step::Kind::kDone) return End(context);
    // If both could go now, the fault goes first, because faults are rare.
    soonest.Offer(1, std::move(other));
    soonest.Offer(0, std::move(step));
    Step best = soonest.Take(self);
    if (best.kind == Step::Kind::kPending) return best;
    best.next = soonest.index() == 0 ? With(std::move(best.next), second_)
                                     : With(first_, std::move(best.next));
    return best;
  }
  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    GeneratorPtr first = gen::Tell(first_, context, event);
    GeneratorPtr second = gen::Tell(second_, context, event);
    if (first == first_ && second == second_) return self;
    return With(std::move(first), std::move(second));
  }

 private:
  GeneratorPtr With(GeneratorPtr first, GeneratorPtr second) const {
    if (first == nullptr) return nullptr;
    return std::make_shared<WhileFirst>(std::move(first), std::move(second), both_, overtime_);
  }
  Step End(const Context& context) const {
    GeneratorPtr nemesis = overtime_ ? (*overtime_)(context.time) : nullptr;
    if (nemesis == nullptr) return gen::Done();
    return gen::Pending(std::make_shared<WhileFirst>(gen::WithoutTimeLimit(first_),
                                                     gen::Nemesis(nemesis), true, nullptr),
                        context.time);
  }

  GeneratorPtr first_, second_;
  bool both_;
  OvertimeSource overtime_;
};

GeneratorPtr PacedClients(const TestOptions& options, GeneratorPtr clients, SpareClients* spare) {
  if (options.rate > 0) {
    uint64_t seed = Random::For(options.seed, "rate").Next();
    auto mean = static_cast<int64_t>(static_cast<double>(kSecond) / options.rate);
    clients = options.burst > 0 ? WithBursts(seed, mean, options.burst, std::move(clients))
                                : gen::Stagger(seed, mean, std::move(clients));
  }
  if (options.ops > 0) clients = gen::Limit(options.ops, std::move(clients));
  if (spare != nullptr) clients = spare->Around(std::move(clients));
  return gen::Clients(std::move(clients));
}

GeneratorPtr OnTheClock(const TestOptions& options, GeneratorPtr clients, GeneratorPtr nemesis,
                        std::function<GeneratorPtr(int64_t)> overtime) {
  // The clients alone have the limit. A fault that would stop after it must not end the run while
  // all clients wait for answers.
  if (options.time_limit > 0) clients = gen::TimeLimit(options.time_limit, std::move(clients));
  if (!nemesis) return clients;
  OvertimeSource source;
  if (overtime) source = std::make_shared<OvertimeSource::element_type>(std::move(overtime));
  return std::make_shared<WhileFirst>(std::move(clients), gen::Nemesis(std::move(nemesis)),
                                      options.rounds > 0 || options.failovers > 0,
                                      std::move(source));
}

// The clients alone, until an operation is ok. No client waits for another at the change.
class WarmingUp : public Generator {
 public:
  struct Then {
    WarmUp warm_up;
    TestOptions options;
    GeneratorPtr nemesis;
    std::function<GeneratorPtr(int64_t)> overtime;
  };

  WarmingUp(GeneratorPtr clients, std::shared_ptr<const Then> then)
      : clients_(std::move(clients)), then_(std::move(then)) {}
  Step Next(const Context& context, const GeneratorPtr&) const override {
    const int64_t until = then_->warm_up.until;
    if (context.time >= until) return gen::Pending(Begin(context.time, true), context.time);
    Step step = gen::Ask(clients_, context);
    if (step.kind == Step::Kind::kDone) return step;
    if (step.kind == Step::Kind::kOp && step.time > until) step = gen::Pending(clients_);
    step.time = std::min(step.time, until);
    step.next = std::make_shared<WarmingUp>(std::move(step.next), then_);
    return step;
  }
  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr&) const override {
    if (clients_ && event.type == EventType::kOk && event.op->kind == Op::Kind::kInvoke) {
      return gen::Tell(Begin(event.time, false), context, event);
    }
    return std::make_shared<WarmingUp>(gen::Tell(clients_, context, event), then_);
  }

 private:
  GeneratorPtr Begin(int64_t now, bool in_vain) const {
    then_->warm_up.ended(now, in_vain);
    return OnTheClock(then_->options, clients_, then_->nemesis, then_->overtime);
  }

  GeneratorPtr clients_;
  std::shared_ptr<const Then> then_;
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
                           SpareClients* spare, std::function<GeneratorPtr(int64_t)> overtime) {
  return OnTheClock(options, PacedClients(options, std::move(clients), spare), std::move(nemesis),
                    std::move(overtime));
}

GeneratorPtr MainGeneratorAfter(WarmUp warm_up, const TestOptions& options, GeneratorPtr clients,
                                GeneratorPtr nemesis, SpareClients* spare,
                                std::function<GeneratorPtr(int64_t)> overtime) {
  auto plan = std::make_shared<WarmingUp::Then>(
      WarmingUp::Then{std::move(warm_up), options, std::move(nemesis), std::move(overtime)});
  return std::make_shared<WarmingUp>(PacedClients(options, std::move(clients), spare),
                                     std::move(plan));
}

}  // namespace cleave
