// What makes log lines the same kind, in any store: the first words of their messages. One kind
// stands for one place in the server's code.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// The kind of call under which a trap sees a write to a log: see call_traps.h.
inline constexpr char kLogCall[] = "log";

/// The beginning of the message, with # for each word that has a digit. It leaves out the time,
/// the level and the fields: `12:00:01 [INFO] n2 became leader: term=3` gives "became leader".
/// Returns "" if the line has no word without digits.
std::string KindOfLine(std::string_view line);

/// Whether the line has the words of `part` in a row. Punctuation and words with digits do not
/// count. Every line has its own kind.
bool LineHas(std::string_view line, std::string_view part);

/// The line that stands for all that a server writes in one call: the first that has one of the
/// `named` parts, or else the one with the message.
std::string_view MainLineOf(std::string_view text, const std::vector<std::string>& named = {});

}  // namespace cleave
