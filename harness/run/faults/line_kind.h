// What makes log lines the same kind, in any store: the first words of their messages. One kind
// stands for one place in the server's code.
#pragma once

#include <string>
#include <string_view>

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

}  // namespace cleave
