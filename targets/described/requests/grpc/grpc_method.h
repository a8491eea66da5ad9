// A unary method of gRPC, whose messages a target file writes and reads as protobuf's JSON.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "targets/described/requests/request_filler.h"

namespace cleave {

/// By their numbers: "OK", "CANCELLED", ….
const std::vector<std::string>& GrpcStatusNames();

class GrpcMethod {
 public:
  virtual ~GrpcMethod() = default;

  /// Throws UsageError for a field that the request's body or one of its paths names wrongly.
  /// Spells the paths as the response will, and lets a value that is bytes be decoded.
  virtual void Fit(const JsonReader& in, RequestForm* form) const = 0;

  /// How Decode spells this field of the .proto file. Any other name stays as it is.
  virtual std::string NameInResponse(const std::string& field) const = 0;

  /// The message with its length before it. Throws the definite StoreError "malformed-request".
  virtual std::string Encode(const RequestForm& form, const RequestFiller& filler) const = 0;
  /// The JSON of the response's data, which has whole messages with their lengths. It also has
  /// the fields that proto3 leaves out. The messages of a stream are merged, or else listed. Throws
  /// the StoreError "nonsense".
  virtual std::string Decode(std::string_view data, bool as_list) const = 0;
};

/// See FindProtoMethod.
std::shared_ptr<const GrpcMethod> ReadGrpcMethod(const JsonReader& request, const JsonReader& grpc,
                                                 const std::filesystem::path& folder,
                                                 const std::string& name);

}  // namespace cleave
