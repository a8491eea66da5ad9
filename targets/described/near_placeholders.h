// Finds misspelt placeholders that do not have the form of one, such as {others.ip}. They would
// reach the server as text, and only its log would show why it does not start.
#pragma once

#include <string>
#include <vector>

#include "targets/described/description_reader.h"

namespace cleave {

/// Throws DescriptionError if `text` has a {word.word} or a {word-word} that is one edit away from
/// one of the `known` names. If the text is `repeated` for each peer, these include peer.NAME and
/// other.NAME. `where` is the place in the file, such as "start" in quotes.
void RefuseNearPlaceholders(const DescriptionReader& in, const std::string& where,
                            const std::string& text, const std::vector<std::string>& known,
                            bool repeated);

}  // namespace cleave
