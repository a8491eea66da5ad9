// What the workload "bank" and the targets that offer it agree on: the accounts 0 … kBankAccounts-1
// and their opening balance. So no client has to fill the accounts first. A crash in the middle of
// that would be the first anomaly of every run.
#pragma once

#include <cstdint>

namespace cleave {

inline constexpr int64_t kBankAccounts = 8;
/// The balance of an account that the store does not know yet.
inline constexpr int64_t kOpeningBalance = 10;

}  // namespace cleave
