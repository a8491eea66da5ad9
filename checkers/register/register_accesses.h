// Decodes the operations of the model multi-register into reads and writes of single registers.
#pragma once

#include <cstddef>

#include "checkers/object/model.h"

namespace cleave {

class RegisterAccesses {
 public:
  explicit RegisterAccesses(const ValueTable& values)
      : values_(values), read_(values.FindString("r")), read_long_(values.FindString("read")) {}

  /// Calls visit(writes, key, value) for each access, in order. Reads without an answer are left
  /// out, and so are the writes in the answer of a plain read.
  template <class Visit>
  void ForEach(const ModelOp& op, Visit visit) const {
    // An answer of null or true only says that the operation happened.
    const bool answered = op.output != kNoValue && values_.kind(op.output) >= ValueKind::kList;
    const bool only_reads = op.function == kRead;
    if (only_reads && !answered) return;
    const ValueId value = answered ? op.output : op.input;
    if (values_.kind(value) == ValueKind::kMap) {  // {"x": 1, "y": 2}
      const auto pairs = values_.Elements(value);
      for (size_t i = 0; i + 1 < pairs.size(); i += 2) visit(!only_reads, pairs[i], pairs[i + 1]);
    }
    if (!values_.IsList(value)) return;
    for (const ValueId micro : values_.Elements(value)) {  // [["r", "x", 1], ["w", "y", 2]]
      if (!values_.IsList(micro)) continue;
      const auto parts = values_.Elements(micro);
      if (parts.size() < 2) continue;
      const bool reads = parts[0] == read_ || parts[0] == read_long_;
      if (reads ? answered : !only_reads)
        visit(!reads, parts[1], parts.size() > 2 ? parts[2] : kNull);
    }
  }

 private:
  const ValueTable& values_;
  const ValueId read_, read_long_;
};

}  // namespace cleave
