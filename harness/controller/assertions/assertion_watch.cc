// See assertion_watch.h.
#include "harness/controller/assertions/assertion_watch.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/controller/assertions/python_catalog.h"
#include "harness/record/data_folder.h"
#include "harness/record/request/run_place.h"
#include "harness/run/nodes/assertion_file.h"

namespace cleave {

AssertionWatch& AssertionWatch::Of(const TestSetup& setup) {
  for (const auto& part : setup.parts) {
    if (auto* const watch = dynamic_cast<AssertionWatch*>(part.get())) return *watch;
  }
  throw std::logic_error("nobody reads the assertions of this run");
}

void AssertionWatch::Open() {
  const TestSetup& setup = run_.setup;
  std::vector<std::filesystem::path> paths;
  // This cluster also has the coordinators and proxies.
  for (const auto& node : run_.nemesis.context().cluster.nodes()) {
    if (!IsLocal(setup.options)) break;
    nodes_.push_back(node->name());
    paths.push_back(node->log_directory() / kAssertionFolder);
  }
  if (!setup.options.run.empty()) {
    folder_of_commands_ = absolute(DataOfRun(setup.directory.path()) / kAssertionFolder);
    paths.push_back(folder_of_commands_);
  }
  files_.emplace(paths, [&io = run_.io, weak = weak_from_this()] {
    asio::post(io, [weak] {
      if (const auto self = weak.lock()) self->Record();
    });
  });
}

std::vector<RecordedAssertion> AssertionWatch::CommandEnded() {
  if (files_) files_->CatchUp(nodes_.size());
  Record();
  return std::exchange(of_command_, {});
}

/// The judge must know whether the assertions of a load have also held after the faults.
asio::awaitable<void> AssertionWatch::AfterFaults() {
  if (!files_ || folder_of_commands_.empty() || std::exchange(healed_, true)) co_return;
  files_->ForgetHeld(nodes_.size());
  Record();
  known_["--run"].ForgetHeld();
}

/// A fault excuses only the server that it has struck, and not the one that its healing starts.
void AssertionWatch::ServerStarts(const Node& node, const Program&) {
  const auto place = std::ranges::find(nodes_, node.name());
  if (place == nodes_.end() || !files_) return;
  files_->CatchUp(place - nodes_.begin());
  Record();
  excuses_[node.name()] = {};
  excuses_[node.name()].Note(run_.nemesis, node.name());
}

void AssertionWatch::Take(const Event& event, RunPhase) {
  if (event.process != kNemesis) return;
  for (const std::string& node : nodes_) excuses_[node].Note(run_.nemesis, node);
}

/// A violation can end the main phase only once that has begun.
void AssertionWatch::TakeMark(const Event& event) {
  if (event.f != "phase" || TextAt(event.value, "phase") != PhaseName(RunPhase::kMain)) return;
  asio::post(run_.io, [self = shared_from_this()] {
    self->began_ = true;
    self->ReportViolation();
  });
}

/// What a user does to a held store is no fault of the store.
bool AssertionWatch::AtViolation(const std::string&) {
  held_ = run_.setup.options.on_failure == "hold";
  return false;
}

asio::awaitable<void> AssertionWatch::Release(std::vector<std::string>* warnings) {
  began_ = false;
  for (size_t i = 0; i < nodes_.size(); ++i) files_->CatchUp(i);
  if (!folder_of_commands_.empty()) files_->CatchUp(nodes_.size());
  Record();
  if (python_ && !has_catalog_ && !hurried_) {
    try {
      co_await WritePythonCatalog(run_.setup.options, sources_,
                                  folder_of_commands_ / kAssertionFile);
    } catch (const std::system_error& error) {
      warnings->push_back(Format("cannot list the assertions of Python: {}", error.what()));
    }
    CommandEnded();
  }
  files_.reset();
}

void AssertionWatch::Record() {
  if (!files_) return;
  std::vector<SdkNews> news = files_->TakeNews();
  for (size_t i = 0; i < news.size(); ++i) {
    const bool of_server = i < nodes_.size();
    python_ = python_ || (news[i].python && !of_server);
    for (RecordedAssertion& one : news[i].assertions) {
      (of_server ? one.node : one.command) = of_server ? nodes_[i] : command_;
      if (!of_server) of_command_.push_back(one);
      Record(std::move(one));
    }
  }
  ReportViolation();
}

void AssertionWatch::Record(RecordedAssertion assertion) {
  const bool failed = assertion.news == RecordedAssertion::kFailed;
  const std::string node = assertion.node;
  if (held_ && !node.empty()) return;
  // Without the SDK, the server would have aborted here. So the same faults excuse the failure.
  if (failed && !node.empty())
    assertion.excuse = excuses_[node].FaultBehind(run_.nemesis, node, ExitKind::kAborted);
  // All servers have the same catalog, and it does not matter on which of them an assertion held.
  const std::string who =
      assertion.command + (failed ? Format("{} {}", node, assertion.excuse) : "");
  if (!known_[who].Admit(&assertion)) return;
  run_.setup.mark(kAssertionMark, assertion.ToJson());
  if (!assertion.command.empty()) {
    sources_.insert(assertion.file);
    has_catalog_ = has_catalog_ || assertion.news == RecordedAssertion::kDeclared;
  }
  const bool violates = assertion.news == RecordedAssertion::kFailed && assertion.excuse.empty();
  if (violates && !std::exchange(failed_, true)) violation_ = assertion.Failure();
}

void AssertionWatch::ReportViolation() {
  if (!began_ || violation_.empty()) return;
  // The mark names no anomaly, so it does not trigger TestSetup::ends_at. A shrink may be waiting
  // for another assertion.
  run_.setup.mark(kViolationMark, {{"what", std::exchange(violation_, "")}});
}

void SetUpAssertions(const LiveRun& run) {
  if (!IsLocal(run.plan.options) && run.plan.options.run.empty()) return;
  const auto watch = std::make_shared<AssertionWatch>(run);
  watch->Open();
  run.setup.parts.push_back(watch);
}

}  // namespace cleave
