// See heal_faults.h.
#include "harness/run/faults/heal_faults.h"

#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr int kHealAttempts = 2;

asio::awaitable<void> HealRecorded(NemesisDriver& nemesis, Runner& runner) {
  std::vector<GeneratorPtr> ops;
  for (const Op& op : nemesis.HealOps()) ops.push_back(gen::Once(op));
  GeneratorPtr heal = gen::Nemesis(gen::Sequence(ops));
  co_await runner.Run(heal);
}

asio::awaitable<void> HealUnrecorded(NemesisDriver& nemesis, const Runner& runner,
                                     std::function<void(const std::string&)> log) {
  for (const Op& op : nemesis.HealOps()) {
    Invocation invocation;
    invocation.f = op.f;
    invocation.value = op.value;
    invocation.thread = invocation.process = kNemesis;
    invocation.time = runner.Now();
    invocation.deadline = invocation.time + 60 * kSecond;
    Completion done = co_await nemesis.Invoke(invocation);
    log(Format("unrecorded: {} {} {}", op.f, DumpJson(done.value), done.error));
  }
}

}  // namespace

asio::awaitable<std::exception_ptr> HealFaults(NemesisDriver& nemesis, Runner& runner,
                                               std::function<void(const std::string&)> log) {
  std::exception_ptr error;
  for (int i = 0; i < kHealAttempts && !nemesis.HealOps().empty(); ++i) {
    if (!error) {
      try {
        co_await HealRecorded(nemesis, runner);
      } catch (...) {
        error = std::current_exception();
      }
    }
    if (error) co_await HealUnrecorded(nemesis, runner, log);
  }
  co_return error;
}

}  // namespace cleave
