// Finds out which files of their folder a user's commands use, so that a suite can tell a mended
// program from a weakened test.
//
// Several runs share that folder, and a watch cannot tell who has opened a file. So a file belongs
// to a command only if its line also leads there: it names the file, or a file that does.
#pragma once

#include <mutex>

#include "harness/project/build/checkout.h"
#include "harness/project/build/code_files.h"
#include "harness/project/build/folder_watch.h"
#include "harness/record/recorded_command.h"

namespace cleave {

class CommandFiles {
 public:
  /// Make it before the first command starts.
  explicit CommandFiles(const TestOptions& options);

  /// Any thread may call it when a command has ended.
  void After(RecordedCommand::Role role);

  /// For the target `directory`, whose build is what the first start of --run has used. `test` is
  /// test.json, and gets the other files as "test_files".
  void RecordBuild(const Checkout& checkout, Json* test);
  /// Beside a server, records and returns the files that the commands use, unless the store does
  /// too. `store` are its programs and scripts. `opened` may add files that another watch has seen.
  CodeFiles RecordTest(const CodeFiles& store, CodeFiles opened, Json* test);

 private:
  /// Only of code, and of files that nobody has written since the beginning.
  std::map<std::string, std::string> HashesOf(const CodeFiles& files) const;
  void AddTestFiles(const CodeFiles& files, Json* test) const;

  const TestOptions& options_;
  const int64_t began_;  // nanoseconds since 1970
  std::mutex mutex_;
  FolderWatch watch_;
  bool has_run_ = false;
  CodeFiles opened_, during_run_;
};

}  // namespace cleave
