// See connect_key.h.
#include "targets/described/access/connect_key.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "targets/described/access/store_access.h"
#include "targets/described/description_reader.h"

namespace cleave {

bool ConnectKey::HasScheme(const std::string& scheme) const {
  return std::ranges::count(schemes, scheme) + std::ranges::count(tls_schemes, scheme) > 0;
}

bool ConnectKey::LeavesOut(const std::string& name) const {
  return std::ranges::contains(without, name);
}

ConnectKey ReadConnectKey(const JsonReader& file) {
  ConnectKey key;
  const Json* json = file.Find("connect");
  if (json == nullptr) return key;
  if (json->is_string()) {
    key.refusal = file.Text("connect");
    return key;
  }
  const JsonReader in = file.Part("connect", file.Object("connect", "an object, or a refusal"));
  in.RequireKeys({"schemes", "tls_schemes", "tls_port", "takes", "path", "options", "ignores",
                  "files", "data", "creates", "without"});
  key.schemes = in.Texts("schemes");
  key.tls_schemes = in.Texts("tls_schemes");
  if (!key.declared()) in.Fail(R"(it needs "schemes" or "tls_schemes", e.g. ["mystore"])");
  if (const Json* port = in.Find("tls_port")) key.tls_port = in.Number("tls_port", *port, 65535);
  const JsonReader takes =
      in.Part("takes", in.Object("takes", R"(sources by field, e.g. {"token": ["$MY_TOKEN"]})"));
  takes.RequireKeys(AccessFieldNames());
  for (const auto& [field, sources] : takes.json().items()) {
    key.takes[field] = sources == Json::array() ? std::vector<std::string>() : takes.Texts(field);
  }
  key.path = in.Text("path");
  key.options = in.Texts("options");
  key.ignores = in.Texts("ignores");
  const JsonReader files =
      in.Part("files", in.Object("files", R"(sources by name, e.g. {"keys": ["~/.my-keys"]})"));
  for (const auto& [name, sources] : files.json().items()) {
    key.files[name] = sources == Json::array() ? std::vector<std::string>() : files.Texts(name);
  }
  if (const Json* data = in.Find("data")) key.data = in.Words("data", kCommandExpected, *data);
  key.creates = in.Text("creates", "keys");
  key.without = in.Texts("without");
  for (const std::string& name : key.without) {
    if (name == "leader" || name == "groups" || At(file.json(), "actions").contains(name)) continue;
    in.Expect("without", R"(a list with "leader", "groups" or names of actions)", name);
  }
  return key;
}

}  // namespace cleave
