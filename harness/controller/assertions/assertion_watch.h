// Turns the assertions of the local servers and of a user's commands into marks of the history. The
// SDKs note no time, so that of the mark stands for it. harness/verdict/judge_assertions.cc judges.
#pragma once

#include <map>
#include <optional>

#include "harness/controller/own_command/assertion_files.h"
#include "harness/controller/parts/parts.h"
#include "harness/run/nodes/server_excuses.h"

namespace cleave {

class AssertionWatch : public RunPart, public std::enable_shared_from_this<AssertionWatch> {
 public:
  explicit AssertionWatch(const LiveRun& run) : run_(run) {}
  /// The one among the parts of this run.
  static AssertionWatch& Of(const TestSetup& setup);

  /// Makes the files.
  void Open();

  const std::filesystem::path& folder_of_commands() const { return folder_of_commands_; }
  /// One command runs at a time.
  void CommandStarts(std::string option) { command_ = std::move(option); }
  /// Returns what it has reported.
  std::vector<RecordedAssertion> CommandEnded();

  void ServerStarts(const Node& node, const Program& program) override;
  void Take(const Event& event, RunPhase phase) override;
  void TakeMark(const Event& event) override;
  asio::awaitable<void> AfterFaults() override;
  bool AtViolation(const std::string& what) override;
  void Hurry() override { hurried_ = true; }
  asio::awaitable<void> Release(std::vector<std::string>* warnings) override;

 private:
  void Record();
  void Record(RecordedAssertion assertion);
  void ReportViolation();

  const LiveRun& run_;
  std::vector<std::string> nodes_;  // Their folders come first, and then that of the commands.
  std::filesystem::path folder_of_commands_;
  std::string command_;
  std::vector<RecordedAssertion> of_command_;
  std::map<std::string, ServerExcuses> excuses_;  // by node
  std::map<std::string, KnownAssertions> known_;
  std::set<std::string> sources_;  // the files in which the commands have assertions
  std::string violation_;          // the first one, until it is reported
  bool began_ = false, failed_ = false, held_ = false, hurried_ = false;
  bool healed_ = false, python_ = false, has_catalog_ = false;
  std::optional<AssertionFiles> files_;
};

}  // namespace cleave
