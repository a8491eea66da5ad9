// Keeps secrets out of Cleave's command lines, which every user of the machine can read.
#pragma once

#include <string>
#include <vector>

#include "harness/base/child_process.h"

namespace cleave {

/// The same words with *** for each secret. A connection string becomes its public form.
std::vector<std::string> PublicArguments(std::vector<std::string> words);

/// For a child that is Cleave itself: arguments with secrets travel in its environment.
ChildOptions WithPublicArguments(ChildOptions child);

/// The first step of main. Returns the arguments in full, also those that WithPublicArguments has
/// moved, and overwrites the secrets in `argv`, which is what `ps` shows.
std::vector<std::string> TakeSecretArguments(int argc, char** argv);

}  // namespace cleave
