// Chooses the fault that goes with the shape of a storm.
#include "nemesis/storm/extras.h"

#include "nemesis/storm/background_extras.h"
#include "nemesis/storm/storm.h"

namespace cleave {

std::shared_ptr<StormExtras> MakeStormExtras(const std::string& shape, FaultContext& context,
                                             const asio::any_io_executor& executor, uint64_t seed) {
  if (shape == kKillStorm || shape == kPowerStorm) {
    return MakeStormCrashes(context, executor, seed, shape == kPowerStorm);
  }
  if (shape == kMembersStorm) return MakeStormMembers(context, executor, seed);
  if (shape != kChaseStorm || !context.spare_keys) return nullptr;
  return MakeStormBursts(context, executor, seed);
}

}  // namespace cleave
