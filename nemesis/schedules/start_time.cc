// See start_time.h.
#include "nemesis/schedules/start_time.h"

#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

class StartTime : public Generator {
 public:
  explicit StartTime(std::function<GeneratorPtr(int64_t)> make) : make_(std::move(make)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    Op sleep;
    sleep.kind = Op::Kind::kSleep;
    return gen::Emit(context, std::move(sleep), make_(context.time));
  }

 private:
  std::function<GeneratorPtr(int64_t)> make_;
};

}  // namespace

GeneratorPtr FromStart(std::function<GeneratorPtr(int64_t now)> make) {
  return std::make_shared<StartTime>(std::move(make));
}

}  // namespace cleave
