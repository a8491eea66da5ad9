// See workload.h.
#include "harness/run/workload.h"

#include "workloads/types/data_types.h"

namespace cleave {

DataForm DataFormOf(const Workload& workload) {
  return workload.form.value_or(DataTypeNamed(workload.interface).form);
}

}  // namespace cleave
