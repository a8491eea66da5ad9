// See spare_clients.h. Only the reads of spare clients have Op::patience.
#include "harness/run/clients/spare_clients.h"

#include <map>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"

namespace cleave {

class SpareClients::Asking : public gen::Wrapper {
 public:
  Asking(SpareClients* clients, GeneratorPtr g) : Wrapper(std::move(g)), clients_(*clients) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (!clients_.read_ || (!clients_.striking_ && !clients_.watch_.Silence())) {
      return OfWorkload(context);
    }
    Context rest = context;
    const Spare* first = nullptr;
    for (const Spare& spare : clients_.spares_) {
      if (!clients_.Holds(spare) || std::erase(rest.free, spare.thread) == 0) continue;
      // A workload whose reads are large makes few of them.
      if (spare.answered == clients_.reads_) continue;
      if (first == nullptr || spare.due < first->due) first = &spare;
    }
    Step step = OfWorkload(rest);
    if (first == nullptr || step.kind == Step::Kind::kDone || step.time < first->due) return step;
    step = gen::Emit(context, *clients_.read_, self, first->due);
    step.thread = first->thread;
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    clients_.Note(event);
    return event.op->patience > 0 ? self : Wrapper::Update(context, event, self);
  }

 private:
  Step OfWorkload(const Context& context) const {
    Step step = gen::Ask(g_, context);
    step.next = With(std::move(step.next));
    return step;
  }
  GeneratorPtr With(GeneratorPtr g) const override { return clients_.Around(std::move(g)); }

  SpareClients& clients_;
};

SpareClients::SpareClients(const TestOptions& options, const std::vector<std::string>& nodes,
                           std::span<const FaultInfo> faults)
    : gap_(20 * kMillisecond),
      patience_(std::max(options.op_timeout / 4, 250 * kMillisecond)),
      watch_(faults) {
  if (options.rate > 0) {
    const double share = std::min(3600.0, options.concurrency / options.rate);
    gap_ = std::max(gap_, static_cast<int64_t>(share * kSecond));
  }
  std::map<std::string, std::vector<int32_t>> threads;
  for (int32_t thread = 0; thread < std::ssize(nodes); ++thread) {
    threads[nodes[thread]].push_back(thread);
  }
  for (const auto& [node, own] : threads) {
    if (own.size() > 1) spares_.push_back({own.back(), node});
  }
}

GeneratorPtr SpareClients::Around(GeneratorPtr clients) {
  return clients ? std::make_shared<Asking>(this, std::move(clients)) : nullptr;
}

void SpareClients::Take(const Event& event) {
  watch_.Take(event);
  if (event.process != kNemesis) return;
  const auto operation = FaultOperation::Parse(event.f);
  if (!operation || !operation->starts || !watch_.Has(operation->fault, kSilencesNodes)) return;
  striking_ = event.type == EventType::kInvoke;
  struck_ = event.time;
  for (Spare& spare : spares_) spare.answered = -1;
}

bool SpareClients::Holds(const Spare& spare) const {
  const auto node = watch_.nodes().find(spare.node);
  if (striking_ || node == watch_.nodes().end()) return true;
  // A node that is cut off and answers reads is the one to keep asking.
  return (watch_.Away(spare.node) ? node->second.wrote : node->second.answered) < struck_;
}

void SpareClients::Note(const GeneratorEvent& event) {
  if (event.op->patience == 0) {
    if (event.type != EventType::kInvoke || !IsRead(event.op->f, event.op->value)) return;
    read_ = *event.op;
    read_->patience = patience_;
    ++reads_;
    return;
  }
  Spare& spare = *std::ranges::find(spares_, event.thread, &Spare::thread);
  if (event.type == EventType::kInvoke) spare.due = event.time + gap_;
  if (event.type == EventType::kOk && !striking_ && watch_.Away(spare.node))
    spare.answered = reads_;
}

}  // namespace cleave
