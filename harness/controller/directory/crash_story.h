// Tells a crash in sentences, and in the rows of a picture.
#pragma once

#include "harness/controller/directory/crash.h"
#include "harness/record/directory_record.h"

namespace cleave {

std::string AsCode(const std::string& text);
std::string FolderInWords(const std::string& path);
/// At most three of them.
std::string SomeInWords(std::vector<std::string> parts);

class CrashStory {
 public:
  /// The crash must outlive this, and must follow a call.
  explicit CrashStory(const Crash& crash);

  const LoggedCall& last() const { return calls_[crash_.point - 1]; }
  std::string FileInWords(const LoggedCall& call) const;
  std::string CallInWords(const LoggedCall& call) const;
  /// What follows "before" in a headline.
  std::string LastInWords() const;
  /// "a sync of `log` failed with EIO"
  std::string FailureInWords(size_t call) const;

  std::string Sentences() const;
  /// `fix` stands before the last call.
  std::vector<CrashStep> Steps(const std::string& fix = "") const;

 private:
  /// "write log", and for a write its bytes.
  CrashStep StepOf(const LoggedCall& call) const;
  CrashStep StepAtCrash(size_t place) const;
  bool IsFolder(FileId file) const;
  /// Whether it matters that the cache is gone.
  bool LosesPower() const;
  std::string LostBytes(const LostPart& part) const;

  const Crash& crash_;
  const Recording& recording_;
  const std::vector<LoggedCall>& calls_;
  Loss all_lost_;
};

}  // namespace cleave
