// What one execution of a start script has left for all runs of a command. It lies in one archive.
#pragma once

#include <memory>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/project/build/file_archive.h"
#include "harness/project/script/seen_program.h"

namespace cleave {

/// The script has not started the store that the target file describes.
class ScriptFailure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// A server or a call, as the script has started it.
struct ScriptProgram {
  std::string folder = {}, file = {}, input = {};
  std::vector<std::string> words = {}, variables = {};  // NAME=VALUE
  std::vector<int> ports = {};                          // of a server
  bool detaches = false;  // the program ends, and leaves the server behind
  int64_t pause = 0;      // see ScriptCall
  bool failed = false;    // the script went on after this call had failed
};

struct ScriptAccount {
  std::vector<ScriptProgram> servers = {}, calls = {};
  std::vector<std::string> hidden = {}, secrets = {};
  std::set<std::string> read = {};  // the files of the project that it has opened, and not written
  std::set<std::string> emptied = {};  // see ScriptFile
  /// The paths of programs that may lie elsewhere after the next build, by names that stay.
  std::map<std::string, std::string> temporary = {};
  std::string error = {}, warning = {};  // with an error, no run can begin
  bool build_failed = false;             // the error comes from the project's own files
};

class ScriptRecord {
 public:
  /// The parts of the archive. Each has files under their whole paths.
  static constexpr const char* kShared = "/shared";
  static std::string PartOf(size_t server) { return Format("/{}", server); }
  static void AddAccount(const ScriptAccount& account, FileArchive* archive);

  /// The archive must have an account. Its secrets are hidden from now on.
  explicit ScriptRecord(std::unique_ptr<FileArchive> archive);

  const ScriptAccount& account() const { return account_; }
  const FileArchive& archive() const { return *archive_; }
  /// What test.json calls a file: its path, unless it is temporary.
  std::string NameOf(const std::string& path) const;
  /// The code that the script has made, by those names.
  const std::map<std::string, const FileArchive::File*>& code() const { return code_; }
  /// nullptr if it has made no such code.
  const FileArchive::File* Code(const std::string& path_or_name) const;

 private:
  std::unique_ptr<FileArchive> archive_;
  ScriptAccount account_;
  std::map<std::string, const FileArchive::File*> code_;
};

}  // namespace cleave
