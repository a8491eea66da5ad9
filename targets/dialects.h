// Drivers and frameworks each have their own words for the same URL. This translates them into the
// words of Cleave's clients. A described store gets its URL untranslated.
#pragma once

#include "harness/record/logins/store_url.h"

namespace cleave {

/// "jdbc:postgresql://db/shop?ssl=true&prepareThreshold=0" becomes
/// "postgresql://db/shop?sslmode=verify-full". Parameters that are known to only tune another
/// driver are dropped. Throws UsageError for empty or contradicting ones, and unknown ones of JDBC.
StoreUrl InOwnDialect(StoreUrl url);

/// The port of the built-in target whose first scheme this is; 0 if there is none.
uint16_t UsualPortOf(const std::string& scheme);

/// Whether the clients of this translated URL are known to use a Unix socket.
bool LeadsToUnixSocket(StoreUrl url);

}  // namespace cleave
