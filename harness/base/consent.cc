// See consent.h.
#include "harness/base/consent.h"

#include <strings.h>
#include <unistd.h>

#include <iostream>
#include <sstream>

#include "harness/base/suggest.h"

namespace cleave {

bool UserAgrees() {
  if (isatty(STDIN_FILENO) == 0) return false;
  std::cerr << "Go on? [y/N] " << std::flush;
  std::string line, answer;
  std::getline(std::cin, line);
  std::istringstream(line) >> answer;
  return strcasecmp(answer.c_str(), "y") == 0 || strcasecmp(answer.c_str(), "yes") == 0;
}

void RequireConsent(const std::vector<std::string>& actions, bool yes) {
  std::cerr << "Cleave will\n";
  for (const std::string& action : actions) std::cerr << "  - " << action << "\n";
  if (yes) return;
  if (isatty(STDIN_FILENO) == 0) {
    throw UsageError("nothing was done, because there is no terminal to ask on: agree with --yes");
  }
  if (!UserAgrees()) throw UsageError("nothing was done, because the answer was not yes");
}

}  // namespace cleave
