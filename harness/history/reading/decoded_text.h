// Sources that decode another source. Each recognises its encoding by the first bytes, and returns
// any other source as it is. The result has its first block loaded.
#pragma once

#include <string>

#include "harness/history/reading/text_source.h"

namespace cleave {

/// Unpacks zstd. Loading throws a HistoryError with `name` if the data is damaged or cut off.
TextSource WithoutZstd(TextSource source, const std::string& name);

/// Decodes by the byte order mark, and skips it. Loading throws a HistoryError with `name` at a
/// damaged character.
TextSource AsUtf8(TextSource source, const std::string& name);

}  // namespace cleave
