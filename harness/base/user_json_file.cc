// ReadUserJson of user_json.h. It stands alone, because the static agent parses JSON without ICU.
#include "harness/base/user_json.h"
#include "harness/base/user_text.h"

namespace cleave {

Json ReadUserJson(const std::filesystem::path& path) {
  Json json = ParseUserJson(ReadUserText(path), path.string());
  if (json.is_object()) json.erase("$schema");
  return json;
}

}  // namespace cleave
