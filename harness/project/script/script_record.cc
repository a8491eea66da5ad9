// The account is CBOR, because arguments and variables need not be UTF-8.
#include "harness/project/script/script_record.h"

#include "harness/base/json.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr const char* kAccountFile = "/account";

auto FieldsOfProgram(auto& program) {
  return std::tie(program.folder, program.file, program.input, program.words, program.variables,
                  program.ports, program.detaches, program.pause, program.failed);
}

auto FieldsOfAccount(auto& account) {
  return std::tie(account.hidden, account.secrets, account.temporary, account.error,
                  account.warning, account.read, account.emptied, account.build_failed);
}

Json ListOfFields(const auto& fields) {
  return std::apply([](const auto&... field) { return Json::array({Json(field)...}); }, fields);
}

void ReadListOfFields(const Json& list, const auto& fields) {
  size_t next = 0;
  std::apply([&](auto&... field) { (list.at(next++).get_to(field), ...); }, fields);
}

}  // namespace

void ScriptRecord::AddAccount(const ScriptAccount& account, FileArchive* archive) {
  Json json = {{"rest", ListOfFields(FieldsOfAccount(account))}};
  for (const auto& one : account.servers) json["servers"] += ListOfFields(FieldsOfProgram(one));
  for (const auto& one : account.calls) json["calls"] += ListOfFields(FieldsOfProgram(one));
  std::string bytes;
  Json::to_cbor(json, bytes);
  archive->Add(kAccountFile, FileArchive::File::kPlain, {}, bytes);
}

ScriptRecord::ScriptRecord(std::unique_ptr<FileArchive> archive) : archive_(std::move(archive)) {
  archive_->Index();
  Json json = Json::from_cbor(archive_->files().at(kAccountFile).content);
  ReadListOfFields(json["rest"], FieldsOfAccount(account_));
  for (const Json& one : json["servers"])
    ReadListOfFields(one, FieldsOfProgram(account_.servers.emplace_back()));
  for (const Json& one : json["calls"])
    ReadListOfFields(one, FieldsOfProgram(account_.calls.emplace_back()));
  for (const std::string& secret : account_.secrets) AddSecret(secret);
  const std::string_view shared = kShared;
  for (const auto& [name, file] : archive_->files()) {
    if (file.kind != FileArchive::File::kCode || !name.starts_with(shared)) continue;
    code_[NameOf(std::string(name.substr(shared.size())))] = &file;
  }
  // Servers share a program if it comes from a cache, and each has its own if they build at once.
  for (const auto& [name, path] : account_.temporary) code_[name] = archive_->Copy(kShared + path);
}

std::string ScriptRecord::NameOf(const std::string& path) const {
  for (const auto& [name, its_path] : account_.temporary) {
    if (its_path == path) return name;
  }
  return path;
}

const FileArchive::File* ScriptRecord::Code(const std::string& path_or_name) const {
  const auto found = code_.find(NameOf(path_or_name));
  return found == code_.end() ? nullptr : found->second;
}

}  // namespace cleave
