// See grpc_method.h.
#include "targets/described/requests/grpc/grpc_method.h"

#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>
#include <re2/re2.h>
#include <zlib.h>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "targets/described/requests/channel.h"
#include "targets/described/requests/grpc/proto_files.h"

namespace cleave {
namespace {

namespace pb = google::protobuf;
using ProtoField = pb::FieldDescriptor;

constexpr char kPrefixOfTypes[] = "type.googleapis.com";
constexpr size_t kBytesBeforeMessage = 5;  // whether it is compressed, and its length

/// These have a JSON of their own, which only the library checks.
bool IsWellKnown(const pb::Descriptor& type) { return type.file()->package() == "google.protobuf"; }

/// What stands in the JSON for one element of the field: a map's value, or what a wrapper wraps.
const ProtoField& ElementOf(const ProtoField& field) {
  const ProtoField& element = field.is_map() ? *field.message_type()->map_value() : field;
  const pb::Descriptor* const type = element.message_type();
  const bool wraps = type != nullptr && type->file()->name() == "google/protobuf/wrappers.proto";
  return wraps ? *type->field(0) : element;
}

const ProtoField& FieldNamed(const pb::Descriptor& type, const std::string& name) {
  std::vector<std::string> known;
  for (int i = 0; i < type.field_count(); ++i) {
    if (type.field(i)->name() == name || type.field(i)->json_name() == name) return *type.field(i);
    known.push_back(type.field(i)->name());
  }
  throw UsageError(UnknownWord(Format("field of {}", type.full_name()), name, known));
}

/// Calls `leaf` for each value of a body that is no message, and returns the body of its results.
using ProtoLeaf = std::function<Json(const ProtoField& field, const Json& value)>;
Json MapProtoBody(const pb::Descriptor& type, const Json& body, const ProtoLeaf& leaf) {
  if (type.file()->name() == "google/protobuf/wrappers.proto") return leaf(*type.field(0), body);
  if (IsWellKnown(type)) return body;
  if (!body.is_object()) throw UsageError(Format("a {} must be an object", type.full_name()));
  Json mapped = body;
  for (const auto& member : mapped.items()) {
    const ProtoField& field = FieldNamed(type, member.key());
    const ProtoField& element = ElementOf(field);
    const auto map_one = [&](Json& value) {
      const pb::Descriptor* const inner = value.is_object() ? element.message_type() : nullptr;
      value = inner != nullptr ? MapProtoBody(*inner, value, leaf) : leaf(element, value);
    };
    if (field.is_repeated()) std::for_each(member.value().begin(), member.value().end(), map_one);
    if (!field.is_repeated()) map_one(member.value());
  }
  return mapped;
}

/// Returns the field at the end of the path; nullptr if the schema cannot tell it.
const ProtoField* FollowProtoPath(const pb::Descriptor* type, std::span<Json> steps) {
  const ProtoField* field = nullptr;
  bool several = false;
  for (Json& step : steps) {
    if (std::exchange(several, false)) {
      if (step.is_string() && !field->is_map())
        throw UsageError(Format("{} is a list: add [0] or [*]", field->name()));
      continue;
    }
    if (type != nullptr && IsWellKnown(*type)) return nullptr;
    if (type == nullptr || !step.is_string()) {
      throw UsageError(Format("{} has no part {}",
                              field != nullptr ? field->name() : "the response", DumpJson(step)));
    }
    field = &FieldNamed(*type, step);
    step = field->json_name();
    several = field->is_repeated();
    type = ElementOf(*field).message_type();
  }
  return field == nullptr ? nullptr : &ElementOf(*field);
}

/// The library keeps a field with a wrong wire type as an unknown one, and its value would vanish.
bool HasMisreadField(const pb::Message& message) {
  const pb::Reflection& parts = *message.GetReflection();
  const pb::UnknownFieldSet& unknown = parts.GetUnknownFields(message);
  for (int i = 0; i < unknown.field_count(); ++i) {
    if (message.GetDescriptor()->FindFieldByNumber(unknown.field(i).number()) != nullptr)
      return true;
  }
  std::vector<const ProtoField*> fields;
  parts.ListFields(message, &fields);
  for (const ProtoField* field : fields) {
    if (field->message_type() == nullptr) continue;
    if (!field->is_repeated() && HasMisreadField(parts.GetMessage(message, field))) return true;
    for (int i = 0; field->is_repeated() && i < parts.FieldSize(message, field); ++i) {
      if (HasMisreadField(parts.GetRepeatedMessage(message, field, i))) return true;
    }
  }
  return false;
}

/// Takes the first message out of `data`. Some servers compress whatever the client accepts.
std::string TakeMessage(std::string_view* data) {
  uint32_t length = 0;  // The first byte is shifted out.
  for (const char byte : data->substr(0, kBytesBeforeMessage))
    length = length << 8 | static_cast<uint8_t>(byte);
  if (data->size() < kBytesBeforeMessage + length) {
    throw StoreError("nonsense", "the response has no whole message");
  }
  const std::string_view frame = data->substr(0, kBytesBeforeMessage + length);
  data->remove_prefix(frame.size());
  std::string bytes(frame.substr(kBytesBeforeMessage)), message, part(size_t{16} << 10, '\0');
  if (frame.front() == 0) return bytes;
  constexpr int kGzipOrDeflate = MAX_WBITS + 32;
  z_stream stream = {};
  stream.next_in = reinterpret_cast<Bytef*>(bytes.data());
  stream.avail_in = length;
  int status = inflateInit2(&stream, kGzipOrDeflate);
  while (status == Z_OK && message.size() <= kMostBytesOfText) {
    stream.next_out = reinterpret_cast<Bytef*>(part.data());
    stream.avail_out = part.size();
    status = inflate(&stream, Z_NO_FLUSH);
    message.append(part, 0, part.size() - stream.avail_out);
  }
  inflateEnd(&stream);
  if (status == Z_STREAM_END) return message;
  throw StoreError("nonsense", "the response is compressed, but is no whole gzip or deflate");
}

class DynamicMethod : public GrpcMethod {
 public:
  explicit DynamicMethod(std::shared_ptr<const pb::MethodDescriptor> method)
      : method_(std::move(method)),
        types_(pb::util::NewTypeResolverForDescriptorPool(kPrefixOfTypes, method_->file()->pool())),
        response_(factory_.GetPrototype(method_->output_type())) {}

  void Fit(const JsonReader& in, RequestForm* form) const override {
    try {
      FitBody(form);
      FitPaths(form);
    } catch (const std::runtime_error& error) {
      in.Fail(error.what());
    }
  }

  std::string NameInResponse(const std::string& field) const override {
    const ProtoField* const found = method_->output_type()->FindFieldByName(field);
    return found != nullptr ? found->json_name() : field;
  }

  std::string Encode(const RequestForm& form, const RequestFiller& filler) const override {
    const auto in_base64 = [&](const ProtoField& field, const Json& value) -> Json {
      if (field.type() != ProtoField::TYPE_BYTES || !IsPlainText(form, value)) return value;
      return filler.InBase64(value);
    };
    const std::string message =
        Binary(filler.Typed(MapProtoBody(*method_->input_type(), form.body, in_base64)));
    std::string data(1, '\0');
    for (const int shift : {24, 16, 8, 0}) data += static_cast<char>(message.size() >> shift);
    return data + message;
  }

  std::string Decode(std::string_view data, bool as_list) const override {
    std::vector<std::string> messages;
    if (!method_->server_streaming()) messages.push_back(TakeMessage(&data));
    while (method_->server_streaming() && !data.empty()) messages.push_back(TakeMessage(&data));
    if (!data.empty()) throw StoreError("nonsense", "the response is more than one message");
    // The parser merges messages that follow each other.
    if (!as_list) return JsonOfMessage(Join(messages, ""));
    for (std::string& message : messages) message = JsonOfMessage(message);
    return Format("[{}]", Join(messages, ","));
  }

 private:
  std::string JsonOfMessage(const std::string& bytes) const {
    const pb::LogSilencer quiet;
    const std::unique_ptr<pb::Message> message(response_->New());
    pb::util::JsonPrintOptions options;
    options.always_print_primitive_fields = true;
    std::string json;
    // The printer reads damaged bytes without complaint, so it gets only what the parser has taken.
    if (!message->ParseFromString(bytes) || HasMisreadField(*message) ||
        !pb::util::BinaryToJsonString(types_.get(), UrlOf(*method_->output_type()),
                                      message->SerializeAsString(), &json, options)
             .ok()) {
      throw StoreError("nonsense", Format("the response is no {} as the .proto file has it",
                                          method_->output_type()->full_name()));
    }
    return json;
  }

  static std::string UrlOf(const pb::Descriptor& type) {
    return kPrefixOfTypes + ("/" + type.full_name());
  }

  /// Whether the text for a field of bytes has a placeholder whose value is not in base64. That of
  /// an earlier response is.
  static bool IsPlainText(const RequestForm& form, const Json& value) {
    static const RE2 kOfOperation("key|value|old|new");
    return std::ranges::any_of(PlaceholdersIn(PlainText(value)), [&](const std::string& name) {
      if (SplitConversion(name).second == "base64") return false;
      return !form.given.contains(name) || RE2::FullMatch(name, kOfOperation);
    });
  }

  std::string Binary(const Json& body) const {
    std::string message;
    const auto status = pb::util::JsonToBinaryString(types_.get(), UrlOf(*method_->input_type()),
                                                     DumpJson(body), &message);
    if (status.ok()) return message;
    throw StoreError("malformed-request",
                     Format("the body does not fit {}: {}", method_->input_type()->full_name(),
                            status.message()),
                     true);
  }

  void FitBody(RequestForm* form) const {
    if (form->body.is_null()) form->body = Json::object();
    // A text field takes no number, and a key such as "k7" is no number.
    const auto converted = [](const ProtoField& field, const Json& value) -> Json {
      std::string name;
      if (!RE2::FullMatch(PlainText(value), R"(\{(\w+)\})", &name) ||
          !SplitConversion(name).second.empty())
        return value;
      if (name == "key" && field.cpp_type() <= ProtoField::CPPTYPE_UINT64) return "{key__digits}";
      return field.type() == ProtoField::TYPE_STRING ? Json("{" + name + "__text}") : value;
    };
    const pb::Descriptor& type = *method_->input_type();
    form->body = MapProtoBody(type, form->body, converted);
    const auto any_value = [](const ProtoField& field, const Json& value) -> Json {
      if (PlaceholdersIn(PlainText(value)).empty()) return value;
      return field.cpp_type() == ProtoField::CPPTYPE_STRING ? Json("") : Json();
    };
    Binary(MapProtoBody(type, form->body, any_value));
  }

  /// `above` leads to the object within which the path begins.
  const ProtoField* FitPath(const RequestForm& form, ResponseValue* place,
                            std::vector<Json> above = {}) const {
    if (!place->header.empty() || place->of_errors) return nullptr;
    const auto skipped = std::ssize(above);
    above.append_range(place->steps);
    std::span<Json> in_message = above;
    if (form.lists_messages && !above.empty()) {
      if (above[0].is_string())
        throw UsageError("the response is a list of messages: begin with $[0] or $[*]");
      in_message = in_message.subspan(1);
    }
    const ProtoField* const field = FollowProtoPath(method_->output_type(), in_message);
    place->steps.assign(above.begin() + skipped, above.end());
    return field;
  }

  void FitConditions(const RequestForm& form, std::vector<FieldCondition>* conditions) const {
    for (FieldCondition& condition : *conditions) {
      FitPath(form, &condition.field);
      if (condition.other) FitPath(form, &*condition.other);
    }
  }

  void FitPaths(RequestForm* form) const {
    const auto picks_message = [](const auto& one) {
      return !one.second.steps.empty() && !one.second.steps[0].is_string();
    };
    form->lists_messages =
        method_->server_streaming() && (std::ranges::any_of(form->taken, picks_message) ||
                                        std::ranges::any_of(form->values, picks_message));
    FitConditions(*form, &form->expect);
    for (auto& [name, place] : form->values) FitPath(*form, &place);
    std::vector<Json> each;
    if (form->taken.contains("each")) each = form->taken["each"].steps;
    if (!each.empty() && !each.back().is_null()) each.emplace_back();
    for (auto& [key, place] : form->taken) {
      const bool within = key == "name" || key == "value";
      const ProtoField* const field = FitPath(*form, &place, within ? each : std::vector<Json>());
      if (field == nullptr || field->type() != ProtoField::TYPE_BYTES) continue;
      // The values of a dump may be any bytes, and are only compared.
      if (each.empty() || key == "name") place.base64 = true;
      if (field->is_repeated() && place.steps.back().is_string()) place.steps.emplace_back();
    }
    // A rule that all requests share may be about the fields of other methods.
    std::erase_if(form->answers, [&](AnswerRule& rule) {
      try {
        FitConditions(*form, &rule.where);
        return false;
      } catch (const UsageError&) {
        if (!rule.shared) throw;
        return true;
      }
    });
  }

  const std::shared_ptr<const pb::MethodDescriptor> method_;
  const std::unique_ptr<pb::util::TypeResolver> types_;
  pb::DynamicMessageFactory factory_;
  const pb::Message* const response_;
};

}  // namespace

const std::vector<std::string>& GrpcStatusNames() {
  // clang-format off
  static const std::vector<std::string> kNames = {
      "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND",
      "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED",
      "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED"};
  // clang-format on
  return kNames;
}

std::shared_ptr<const GrpcMethod> ReadGrpcMethod(const JsonReader& request, const JsonReader& grpc,
                                                 const std::filesystem::path& folder,
                                                 const std::string& name) {
  return std::make_shared<DynamicMethod>(FindProtoMethod(request, grpc, folder, name));
}

}  // namespace cleave
