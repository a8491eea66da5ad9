// A shim, such as those of pyenv, is a program in PATH that runs another one of the same name with
// the same arguments. Its variables and its choice of a release belong to this machine, so a target
// file calls the shim, as the user did.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

/// Gives each program that a shim has run the words and variables with which the shim was called.
void FoldShims(SeenStart* seen);

}  // namespace cleave
