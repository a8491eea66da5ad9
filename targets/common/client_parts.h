// Helpers that the clients of several stores share.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

#include "harness/base/json.h"
#include "harness/run/client.h"

namespace cleave {

/// A key as text: a string stays as it is, any other value is written as JSON.
inline std::string KeyText(const Json& key) {
  return key.is_string() ? key.get<std::string>() : DumpJson(key);
}

/// The name of a key in the store. It starts with the data type, so that data types do not collide:
/// "<interface>/<key>".
inline std::string StoreKey(const std::string& interface, const Json& key) {
  return interface + "/" + KeyText(key);
}

/// The completion of a cas that found another value.
inline Completion Mismatch(Json seen) {
  Completion completion = Refused("mismatch");
  completion.observed = std::move(seen);
  return completion;
}

/// Awaits requests that change nothing. So every error in them is definite.
template <class T>
asio::awaitable<T> WithoutEffect(asio::awaitable<T> requests) {
  try {
    co_return co_await std::move(requests);
  } catch (const StoreError& error) {
    throw StoreError(error.symbol, error.what(), true);
  }
}

/// Throws the error of a caller who invokes a function that the client's data type does not have.
[[noreturn]] inline void ThrowUnknownFunction(const std::string& interface, const std::string& f) {
  throw std::invalid_argument("clients of " + interface + " have no function \"" + f + "\"");
}

}  // namespace cleave
