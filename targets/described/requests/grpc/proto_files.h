// Reads the .proto files and descriptor sets that the key "grpc" of a target file names.
#pragma once

#include <google/protobuf/descriptor.h>

#include <filesystem>
#include <memory>
#include <string>

#include "harness/base/json_reader.h"

namespace cleave {

/// `name` is "kv.Store/Put". The pointer keeps its whole pool alive. Relative paths begin at
/// `folder`. Throws UsageError, which names `request` for a wrong method, and otherwise `grpc`.
std::shared_ptr<const google::protobuf::MethodDescriptor> FindProtoMethod(
    const JsonReader& request, const JsonReader& grpc, const std::filesystem::path& folder,
    const std::string& name);

}  // namespace cleave
