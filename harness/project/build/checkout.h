// The commit that a folder of the user's had when the command began.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/json.h"

namespace cleave {

struct Checkout {
  std::filesystem::path top = {};         // of the repository
  std::string commit = {}, subject = {};  // "": there is none
  bool edited = false;                    // tracked files differ from the commit
  std::string problem = {};               // why a folder in a repository has no commit
  int64_t time = 0;                       // of the commit, in seconds since 1970
};

/// As test.json has it, without secrets.
Json ToJson(const Checkout& checkout);

/// Only a command's first call for a folder asks git, and its children get the same answer.
Checkout CheckoutOf(const std::filesystem::path& folder);

}  // namespace cleave
