// See proto_files.h. The well-known types come from the library, so no system needs their files.
#include "targets/described/requests/grpc/proto_files.h"

#include <google/protobuf/compiler/importer.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/descriptor_database.h>
#include <re2/re2.h>

#include <set>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

namespace pb = google::protobuf;

class ProtoFiles : public pb::compiler::MultiFileErrorCollector {
 public:
  ProtoFiles() {
    parsed_.RecordErrorsTo(this);
    // Build tools supply the imports for options, so a repository often lacks them.
    pool_.AllowUnknownDependencies();
  }

  void AddError(const std::string& file, int line, int, const std::string& message) override {
    const std::string place = file + (line < 0 ? "" : Format(":{}", line + 1));
    std::string path;
    std::string& first = tree_.VirtualFileToDiskFile(file, &path) || line >= 0 ? error_ : missing_;
    if (!first.empty()) return;
    first = Format("{}: {}", place, message);
    if (!path.empty() && RE2::PartialMatch(ContentOfFile(path), R"((?m)^\s*edition\s*=)")) {
      first = file +
              R"(: Cleave cannot read editions of protobuf. Name a copy with syntax = "proto3", )"
              "in which the fields whose presence matters are optional.";
    }
  }

  /// Throws unless all parts of the message are defined.
  void RequireType(const JsonReader& grpc, const pb::Descriptor& type) {
    const auto require = [&](const std::string& name) {
      if (pool_.FindFileContainingSymbol(name) != nullptr) return;
      grpc.Fail(Format("\"{}\" is not defined. {}{}{}", name, error_, missing_,
                       missing_.empty() ? "" : R"( "imports" names further folders.)"));
    };
    if (!required_.insert(&type).second) return;
    require(type.full_name());
    for (int i = 0; i < type.field_count(); ++i) {
      if (const auto* part = type.field(i)->message_type()) RequireType(grpc, *part);
      if (const auto* part = type.field(i)->enum_type()) require(part->full_name());
    }
  }

  /// All methods of these files and of those that they import, by their names.
  std::map<std::string, const pb::MethodDescriptor*> Load(const JsonReader& grpc,
                                                          const std::filesystem::path& folder) {
    for (const std::string& root : grpc.Texts("imports"))
      tree_.MapPath("", (folder / root).lexically_normal());
    std::vector<std::string> names;
    for (const char* key : {"proto", "descriptor_set"}) {
      for (const std::string& text : grpc.Texts(key)) {
        const std::filesystem::path path = (folder / text).lexically_normal();
        if (!is_regular_file(path)) grpc.Fail(Format("there is no file {}", path.string()));
        if (path.extension() == ".proto") names.push_back(NameOfSource(path, folder));
        if (path.extension() != ".proto") AddDescriptorSet(grpc, path, &names);
      }
    }
    if (names.empty()) grpc.Fail(R"(it must name the store's files, e.g. {"proto": ["kv.proto"]})");

    std::map<std::string, const pb::MethodDescriptor*> methods;
    for (const std::string& name : names) {
      const pb::FileDescriptor* const file = pool_.FindFileByName(name);
      if (file == nullptr || !error_.empty()) grpc.Fail(error_.empty() ? missing_ : error_);
      AddMethods(*file, &methods);
    }
    return methods;
  }

 private:
  static void AddMethods(const pb::FileDescriptor& file,
                         std::map<std::string, const pb::MethodDescriptor*>* methods) {
    for (int i = 0; i < file.dependency_count(); ++i) AddMethods(*file.dependency(i), methods);
    for (int i = 0; i < file.service_count(); ++i) {
      const pb::ServiceDescriptor& service = *file.service(i);
      for (int j = 0; j < service.method_count(); ++j) {
        (*methods)[Format("{}/{}", service.full_name(), service.method(j)->name())] =
            service.method(j);
      }
    }
  }

  /// An import may begin at the file's own folder, or at any above it up to the target file's.
  std::string NameOfSource(const std::filesystem::path& path, const std::filesystem::path& folder) {
    for (std::filesystem::path root = path.parent_path();; root = root.parent_path()) {
      tree_.MapPath("", root);
      if (root == folder || root == root.parent_path() ||
          !root.string().starts_with(folder.string()))
        break;
    }
    std::string name, shadow;
    tree_.DiskFileToVirtualFile(path, &name, &shadow);
    return name;
  }

  void AddDescriptorSet(const JsonReader& grpc, const std::filesystem::path& path,
                        std::vector<std::string>* names) {
    pb::FileDescriptorSet set;
    if (!set.ParseFromString(ContentOfFile(path)) || set.file().empty()) {
      grpc.Fail(Format("{} is neither a .proto file nor a descriptor set", path.string()));
    }
    for (const pb::FileDescriptorProto& file : set.file()) {
      sets_.Add(file);
      names->push_back(file.name());
    }
  }

  std::string error_;    // the first one, from which the others mostly follow
  std::string missing_;  // the first error about a file that is not there
  std::set<const pb::Descriptor*> required_;
  pb::compiler::DiskSourceTree tree_;
  pb::compiler::SourceTreeDescriptorDatabase parsed_{&tree_};
  pb::SimpleDescriptorDatabase sets_;
  pb::DescriptorPoolDatabase well_known_{*pb::DescriptorPool::generated_pool()};
  pb::MergedDescriptorDatabase all_{
      std::vector<pb::DescriptorDatabase*>{&well_known_, &sets_, &parsed_}};
  pb::DescriptorPool pool_{&all_, parsed_.GetValidationErrorCollector()};
};

}  // namespace

std::shared_ptr<const pb::MethodDescriptor> FindProtoMethod(const JsonReader& request,
                                                            const JsonReader& grpc,
                                                            const std::filesystem::path& folder,
                                                            const std::string& name) {
  const pb::LogSilencer quiet;
  const auto files = std::make_shared<ProtoFiles>();
  const auto methods = files->Load(grpc, folder);
  if (!methods.contains(name)) {
    std::vector<std::string> known;
    known.reserve(methods.size());
    for (const auto& method : methods) known.push_back(method.first);
    request.Fail(UnknownWord("method", name, known));
  }
  const pb::MethodDescriptor* const method = methods.at(name);
  if (method->client_streaming()) {
    request.Fail(Format("{} takes a stream of requests, and Cleave sends only one", name));
  }
  files->RequireType(grpc, *method->input_type());
  files->RequireType(grpc, *method->output_type());
  return {files, method};
}

}  // namespace cleave
