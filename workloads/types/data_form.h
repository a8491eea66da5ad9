// How the operations of a workload change and show the store's data. accesses.h decodes them.
#pragma once

#include <cstdint>

namespace cleave {

enum class DataForm : uint8_t {
  kNone,         // No operation reads what another has stored.
  kOpaque,       // A user has named the functions, so answers can only be compared.
  kKeys,         // registers, sets and lists, also in transactions
  kComments,     // A write adds an element.
  kSequence,     // A write fills all parts of a key, and a read lists them.
  kStampedRows,  // An add returns the row that it has added.
  kCounter,
  kBank,
  kTable,  // of SQL, of which only the dumps are decoded
  // The final reads of these belong to their workloads. Only their last writes are decoded.
  kLog,
  kVersions,
  kQueue,
};

inline bool HasOwnFinalReads(DataForm form) { return form >= DataForm::kLog; }

}  // namespace cleave
