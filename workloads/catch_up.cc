// See catch_up.h.
#include "workloads/catch_up.h"

#include <map>
#include <set>

#include "harness/history/convergence.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// Each read returns the whole set, so the pauses double.
constexpr int64_t kFirstCatchUpPause = kConvergenceTime / 64;

struct FinalSets {
  bool begun = false;
  std::set<Json> elements;          // of all final reads
  std::map<int32_t, size_t> sizes;  // of each thread's last one
  std::set<Json> unseen;            // acknowledged elements that no final read has shown
};

/// The reads of one thread: `wait` after `begin`, then after twice as long, and so on.
class CatchUp : public Generator {
 public:
  CatchUp(std::shared_ptr<FinalSets> sets, Op read, int64_t begin, int64_t wait)
      : sets_(std::move(sets)), read_(std::move(read)), begin_(begin), wait_(wait) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    const auto size = sets_->sizes.find(context.free.front());
    if (size == sets_->sizes.end()) return gen::Done();
    const bool behind_others = size->second < sets_->elements.size() && wait_ <= kConvergenceTime;
    const bool behind_adds = !sets_->unseen.empty() && wait_ <= kLongestLag;
    if (!behind_others && !behind_adds) return gen::Done();
    const int64_t begin = begin_ < 0 ? context.time : begin_;
    return gen::Emit(context, read_, std::make_shared<CatchUp>(sets_, read_, begin, 2 * wait_),
                     begin + wait_);
  }

 private:
  std::shared_ptr<FinalSets> sets_;
  Op read_;
  int64_t begin_, wait_;
};

/// Waits for kLongestLag from when it is first asked. Later rounds of final reads do not wait.
class AfterLag : public Generator {
 public:
  explicit AfterLag(GeneratorPtr reads) : reads_(std::move(reads)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (until_ < 0) until_ = context.time + kLongestLag;
    return context.time < until_ ? gen::Pending(self, until_) : gen::Ask(reads_, context);
  }

 private:
  GeneratorPtr reads_;
  mutable int64_t until_ = -1;
};

}  // namespace

void AwaitLag(const WorkloadOptions& options, const Op& read, Workload* workload) {
  if (!options.reads_may_lag) return;
  const GeneratorPtr first = gen::EachThread(gen::UntilOk(gen::Limit(3, gen::Repeat(read))));
  workload->final_generator =
      gen::Then(first, std::make_shared<AfterLag>(workload->final_generator));
  workload->final_time += kLongestLag;
}

void AddCatchUp(const Op& read, Workload* workload) {
  const auto sets = std::make_shared<FinalSets>();
  workload->on_result = [sets](int32_t thread, const std::string& f, const Json&,
                               const Json& result) {
    if (f == "add" && !sets->begun) sets->unseen.insert(result);
    if (f == "add" || !sets->begun) return;
    sets->elements.insert(result.begin(), result.end());
    for (const Json& element : result) sets->unseen.erase(element);
    sets->sizes[thread] = result.size();
  };
  const GeneratorPtr again =
      gen::EachThread(std::make_shared<CatchUp>(sets, read, -1, kFirstCatchUpPause));
  workload->final_generator = Late([sets, reads = gen::Then(workload->final_generator, again)] {
    sets->begun = true;
    return reads;
  });
  workload->final_time += 2 * kConvergenceTime;
}

}  // namespace cleave
