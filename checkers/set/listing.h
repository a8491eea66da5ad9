// Listing after write: each key is a folder, to which clients add objects, and from which they
// remove them. A read lists the folder.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// A listing that comes in pages need not be a snapshot. So each object is a register that is
/// present or absent, and the listing is a read of each, which must keep read after write
/// (register/after_write.h). No object may be listed twice. A client ends its list with
/// {"endless": WHY} if the store's pages lead to no last one. The verdict is exact.
/// O(listings × objects of their folder).
CheckResult CheckListing(const History& history, const CheckOptions& options);

}  // namespace cleave
