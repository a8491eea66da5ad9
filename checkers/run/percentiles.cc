// See percentiles.h.
#include "checkers/run/percentiles.h"

#include "harness/base/percentile.h"

namespace cleave {

Json Percentiles(std::vector<int64_t>* nanoseconds) {
  if (nanoseconds->empty()) return nullptr;
  const auto at = [&](uint32_t per_mille) {
    return static_cast<double>(Percentile(nanoseconds, per_mille)) / 1e6;
  };
  return {{"count", nanoseconds->size()},
          {"p50", at(500)},
          {"p95", at(950)},
          {"p99", at(990)},
          {"p999", at(999)},
          {"max", at(1000)}};
}

}  // namespace cleave
