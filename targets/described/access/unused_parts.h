// Finds the parts of a URL that a target file would drop.
#pragma once

#include "targets/connect/url_parts.h"

namespace cleave {

struct UserDescription;

/// Judges by the file's placeholders and requests. `file` comes from ForRunningStore. `own_client`:
/// the workload has a client, which gets the whole URL.
UnusedParts PartsThatNothingGets(const UserDescription& file, const StoreUrl& url, bool own_client);

}  // namespace cleave
