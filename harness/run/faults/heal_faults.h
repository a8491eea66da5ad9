// Ends every fault that is active when the main phase is over.
#pragma once

#include <exception>
#include <functional>
#include <string>

#include "harness/run/runner.h"

namespace cleave {

/// Tries each fault twice. If the history cannot be written, it heals all the same, tells `log`
/// instead, and returns that error.
asio::awaitable<std::exception_ptr> HealFaults(NemesisDriver& nemesis, Runner& runner,
                                               std::function<void(const std::string&)> log);

}  // namespace cleave
