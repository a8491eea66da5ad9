// See unserved_files.h.
#include "harness/project/build/unserved_files.h"

#include "harness/base/folders.h"
#include "harness/base/json_at.h"
#include "harness/base/system_files.h"
#include "harness/project/build/file_hash.h"
#include "harness/project/build/kept_files.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/test_record.h"

namespace cleave {

void RecordUnservedFiles(const ServedFiles& served, Json* test) {
  // A whole hash would confirm the guess of a password.
  constexpr size_t kDigits = 8;
  std::set<std::string> of_servers;
  for (const std::filesystem::path& file : served.of_servers) of_servers.insert(Redact(file));
  of_servers.erase(Redact(served.target_file));
  std::map<std::string, std::string> unserved;
  for (const char* list : {"files", "inputs", kReadFilesKey}) {
    for (const auto& file : At(At(At(*test, "target"), "build"), list).items()) {
      if (!of_servers.contains(file.key())) unserved[file.key()] = file.value();
    }
  }
  for (const auto& [path, hash] : unserved) {
    (*test)["target"]["build"]["unserved"].push_back(path);
    const bool of_bin = !served.bin.empty() && LiesIn(path, served.bin.native());
    if (!of_bin && path != served.target_file && IsCodeFile(path) && !IsFileOfSystem(path)) {
      (*test)["test_files"][kClientFiles][path] = hash.substr(0, kDigits);
    }
  }
  (*test)["target"]["build"]["store-keys"] =
      Sha256OfText(DumpJson(served.keys.store)).substr(0, kDigits);
}

}  // namespace cleave
