// Puts a draft into the user's folder. Until then it exists only in memory.
#pragma once

#include "harness/commands/init/draft.h"

namespace cleave {

/// Throws UsageError if the file exists, unless it is a failed draft that nobody has edited.
void RequireFreeName(const std::string& file);

/// A draft that does not fit gets a last line by which RequireFreeName knows it.
void SaveDraft(const std::string& file, const std::string& text, bool fits);

/// Replaces the paths of the user's folder and home, so that the file can be committed.
void MakePortable(Draft* draft);

}  // namespace cleave
