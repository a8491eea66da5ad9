// Runs a real workload on the simulated broker, up to its drain. In each tick, each call may take
// one step. So transactions interleave, and a fault can end a call between any two steps.
#pragma once

#include <list>
#include <numeric>
#include <stdexcept>

#include "harness/controller/conformance/broker_test.h"
#include "harness/history/journal.h"
#include "harness/history/reader.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/workload.h"

namespace cleave::simulated {

class BrokerRun {
 public:
  static constexpr int kThreads = 3;

  /// With `tells_progress`, clients also record what a transaction did before it failed or timed
  /// out, as those of Jepsen do.
  BrokerRun(Workload workload, Bug bug, uint64_t seed, bool tells_progress)
      : broker(bug, seed),
        workload_(std::move(workload)),
        random_(Random::For(seed, "clients")),
        tells_progress_(tells_progress) {
    std::iota(processes_.begin(), processes_.end(), 0);
    context_.threads = context_.free = processes_;
    context_.processes = &processes_;
  }

  /// Returns what has not drained. Calls keep failing to the end, although less often.
  Backlog Play(int64_t operations) {
    Run(gen::Limit(operations, workload_.generator));
    broker.Heal();
    faults_ /= 4;
    Event mark;
    mark.process = kNemesis;
    mark.type = EventType::kInfo;
    mark.f = "phase";
    mark.value["phase"] = "final";
    Write(&mark);
    Run(workload_.final_generator);
    Run(workload_.drain(20 * kSecond));
    return workload_.backlog();
  }
  History Recorded() const { return ReadHistoryText(lines_, "history.jsonl"); }

  Broker broker;

 private:
  static constexpr int64_t kTick = 200 * kMillisecond;

  struct Call {
    Op op;
    int32_t thread = 0;
    Transaction* txn = nullptr;
    Json steps = {};  // Their results replace them.
    size_t next = 0;
    bool commits = false;  // the client has asked for the commit
    bool answered = false, over = false;
  };

  void Run(GeneratorPtr generator) {
    generator_ = std::move(generator);
    for (;; context_.time += kTick) {
      context_.chance = random_.Next();
      Step step = gen::Ask(generator_, context_);
      if (step.kind == Step::Kind::kDone && context_.free.size() == kThreads) return;
      if (context_.time > 3600 * kSecond) throw std::runtime_error("the workload does not end");
      if (step.kind == Step::Kind::kOp && step.time <= context_.time) Invoke(std::move(step));
      for (Call& call : calls_) {
        if (random_.Chance(call.answered ? 0.2 : 0.8)) Advance(&call);
      }
      calls_.remove_if([](const Call& call) { return call.over; });
    }
  }

  void Invoke(Step step) {
    generator_ = std::move(step.next);
    std::erase(context_.free, step.thread);
    Transaction& txn =
        broker.transactions.emplace_back(Transaction{processes_[step.thread], context_.time});
    Call& call = calls_.emplace_back(Call{std::move(step.op), step.thread, &txn});
    const Op& op = call.op;
    if (op.f == "txn") {
      call.steps = op.value;
      txn.plans_abort = op.value.back()[0] == "abort";
    } else if (op.f == "send") {
      call.steps.push_back(Json::array({"send", op.key, op.value}));
    } else if (op.f != "poll" && op.f != "subscribe") {
      throw std::invalid_argument("the simulated broker lacks the function " + op.f);
    }
    for (const Json& one : call.steps) {
      const bool known =
          one.size() == 3 ? one[0] == "send"
                          : one.size() == 1 && (one[0] == "poll" ||
                                                (one[0] == "abort" && &one == &call.steps.back()));
      if (!known)
        throw std::invalid_argument("the simulated broker lacks the step " + DumpJson(one));
    }
    Tell(call, nullptr);
  }

  void Advance(Call* call) {
    const Op& op = call->op;
    if (call->answered) {  // Either the commit arrives late, or the transaction expires.
      broker.End(call->txn, call->commits && random_.Chance(0.7), false);
      call->over = true;
    } else if (random_.Chance(call->commits ? 3 * faults_ : faults_)) {
      Answer(call, Decide(op.f, op.value, Unanswered("timeout", "")));
    } else if (!call->commits && random_.Chance(faults_)) {
      Finish(call, Refused("temporarily-unavailable"));
    } else if (op.f == "subscribe") {
      broker.SetMember(call->txn->process, !op.value.empty());
      Finish(call, Succeeded(nullptr));
    } else if (op.f == "poll") {
      const auto records = broker.Poll(call->txn, op.key, op.value);
      Finish(call, records ? Succeeded(*records) : Refused("temporarily-unavailable", "hidden"));
    } else if (call->next < call->steps.size()) {
      TakeStep(call);
    } else if (call->commits) {
      Finish(call, Succeeded(op.f == "send" ? call->steps[0][2] : call->steps));
    } else if (!broker.AddOffsets(call->txn)) {
      Finish(call, Refused("conflict"));
    } else if (call->txn->plans_abort) {
      Finish(call, Refused("rolled-back"));
    } else {
      call->commits = true;
    }
  }

  void TakeStep(Call* call) {
    Json& step = call->steps[call->next];
    if (step[0] == "poll") step.push_back(broker.Consume(call->txn));
    if (step[0] == "send") {
      const size_t offset = broker.Send(call->txn, step[1], step[2]);
      if (random_.Chance(3 * faults_)) return;  // The answer is lost, and the producer retries.
      step[2] = Json::array({offset, step[2]});
    }
    ++call->next;
  }

  void Finish(Call* call, Completion done) {
    broker.End(call->txn, done.outcome == Outcome::kOk, true);
    call->over = true;
    Answer(call, std::move(done));
  }

  void Answer(Call* call, Completion done) {
    Transaction* const txn = call->txn;
    const bool ok = done.outcome == Outcome::kOk, tells = tells_progress_ && call->op.f == "txn";
    if (tells) done.value = call->steps;
    if (ok || tells) broker.Report(txn);
    if (ok) txn->acknowledged = context_.time;
    if (ok && txn->struck && broker.bug == Bug::kPollsAgain) {
      Json logs = Json::array();
      for (const auto& [name, offset] : txn->offsets) logs.push_back(name);
      done.value.push_back(Json::array({"rebalance", logs}));
    }
    txn->told = done.outcome;
    call->answered = true;
    context_.free.insert(std::ranges::lower_bound(context_.free, call->thread), call->thread);
    Tell(*call, &done);
    if (done.outcome != Outcome::kInfo) return;
    broker.SetMember(txn->process, false);
    processes_[call->thread] += kThreads;
  }

  void Tell(const Call& call, const Completion* done) {
    Event event = EventOf(call.op, done);
    event.process = call.txn->process;
    Write(&event);
    workload_.on_event(event);
    if (event.type == EventType::kOk)
      workload_.on_result(call.thread, event.f, event.key, event.value);
    generator_ = gen::Tell(generator_, context_,
                           {event.type, &call.op, call.thread, event.process, event.time});
  }

  void Write(Event* event) {
    event->index = events_++;
    event->time = context_.time;
    AppendJsonLine(*event, &lines_);
  }

  const Workload workload_;
  Random random_;
  const bool tells_progress_;
  double faults_ = 0.03;  // the chance of each kind at each step
  std::vector<int32_t> processes_ = std::vector<int32_t>(kThreads);
  Context context_;
  GeneratorPtr generator_;
  std::list<Call> calls_;
  std::string lines_;
  int64_t events_ = 0;
};

}  // namespace cleave::simulated
