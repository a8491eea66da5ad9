// Splits a target file into the store and its test. A change of the store can fix a bug, and a
// change of the test can only hide one.
#pragma once

#include <map>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// Each key has its value, and the values of the settings that it uses.
struct KeySides {
  Json store = Json::object();  // what the servers run with
  Json test = Json::object();   // the client, and the keys that judge
};

/// `flags` are the settings that the run was given. A key that is not known to start the store or
/// to be harmless belongs to the test, so a new key cannot cause a wrong "fixed".
KeySides SidesOfKeys(const Json& description, std::map<std::string, std::string> flags);

}  // namespace cleave
