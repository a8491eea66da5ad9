// Runs a program outside the nodes on a clock of Cleave's: see harness/run/clients/client_clocks.h.
#pragma once

namespace cleave {

bool IsWithClock(int argc, char** argv);
/// Exits as the program does, or as a shell would after a signal.
[[noreturn]] void WithClockMain(char** argv);

}  // namespace cleave
