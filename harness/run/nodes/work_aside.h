// Work that may take long, such as on large files, beside the event loop.
#pragma once

#include <functional>

#include "harness/base/json.h"
#include "harness/run/asio.h"

namespace cleave {

/// Calls `work` in a thread of its own, and returns its result or throws its exception. Even a
/// cancelled call waits for the end of the work.
asio::awaitable<Json> WorkAside(std::function<Json()> work);

}  // namespace cleave
