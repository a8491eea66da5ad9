// Fast path for generated identifiers. It is exact: if no two are equal, any order explains them.
#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/object_words.h"
#include "harness/base/format.h"

namespace cleave {

FastResult CheckIdsPath(const ObjectHistory& object, std::vector<uint32_t>* order) {
  std::vector<uint32_t> completed, ids;
  for (uint32_t i = 0; i < object.ops.size(); ++i) {
    const ModelOp& op = object.ops[i];
    if (op.crashed()) continue;
    if (op.mismatch || op.output == kNoValue || op.output == kNull) return NotApplicable();
    completed.push_back(i);
    ids.push_back(op.output);
  }
  const ValueRows rows(ids);
  for (uint32_t row = 0; row < ids.size(); ++row) {
    const uint32_t first = completed[rows.Find(ids[row])], again = completed[row];
    if (first == again) continue;
    const ObjectWords words(object);
    return FastViolation("non-linearizable",
                         Format("An identifier{} was given twice: {}, and {}.", words.OfKey(),
                                words.Answered(first), words.Answered(again)),
                         {first, again});
  }
  if (order != nullptr) *order = std::move(completed);
  return {};
}

}  // namespace cleave
