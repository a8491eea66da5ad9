// Finds the passwords that the usual clients take in options whose names do not say so.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// `words` are those of one command. The client may follow a wrapper, as in `env A=1 mysql -pX`.
std::vector<std::string> PasswordsOfClients(const std::vector<std::string>& words);
/// The same for each command of a shell line, also in quotes. Any text may be given.
std::vector<std::string> PasswordsOfClients(const std::string& line);

}  // namespace cleave
