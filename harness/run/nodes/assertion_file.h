// Where the SDKs of Antithesis write their assertions: see harness/controller/assertions.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace cleave {

inline constexpr char kAssertionVariable[] = "ANTITHESIS_SDK_LOCAL_OUTPUT";
/// In a node's folder of logs, which no fault strikes. It exists only while somebody reads it.
inline constexpr char kAssertionFolder[] = ".assertions";
/// In that folder. Programs without an SDK, and Go's without cgo, know only the folder.
inline constexpr char kAssertionFile[] = "sdk.jsonl";

inline std::map<std::string, std::string> AssertionVariables(const std::filesystem::path& folder) {
  return {{kAssertionVariable, folder / kAssertionFile}, {"ANTITHESIS_OUTPUT_DIR", folder}};
}

}  // namespace cleave
