// See recent_keys.h.
#include "workloads/recent_keys.h"

#include "workloads/read_round.h"

namespace cleave {
namespace {

constexpr int64_t kBetweenTries = 100 * kMillisecond;

class LateGenerator : public Generator {
 public:
  explicit LateGenerator(std::function<GeneratorPtr()> make) : make_(std::move(make)) {}

  Step Next(const Context& context, const GeneratorPtr&) const override {
    const GeneratorPtr g = make_();
    return g ? g->Next(context, g) : Step{};
  }

 private:
  std::function<GeneratorPtr()> make_;
};

}  // namespace

std::string KeyName(int64_t k) { return "k" + std::to_string(k); }

GeneratorPtr Late(std::function<GeneratorPtr()> make) {
  return std::make_shared<LateGenerator>(std::move(make));
}

GeneratorPtr UntilOkWithin(Op op, int64_t tries) {
  return gen::UntilOk(gen::Limit(tries, gen::Delay(kBetweenTries, gen::Repeat(std::move(op)))));
}

GeneratorPtr FinalReadOfNode(const WorkloadOptions& options, Op read, int64_t tries) {
  constexpr int64_t kTriesOfFollower = 2;  // The first may meet a connection that a fault broke.
  return UntilOkWithin(std::move(read), options.only_leader_serves ? kTriesOfFollower : tries);
}

GeneratorPtr OnFewThreadsOfEachNode(const WorkloadOptions& options, GeneratorPtr reads) {
  const auto few = [most = kMostReadersOfNode * options.nodes](int32_t one) { return one < most; };
  return gen::OnThreads(few, gen::EachThread(std::move(reads)));
}

}  // namespace cleave
