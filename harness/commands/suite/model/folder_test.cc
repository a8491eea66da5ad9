// Plays the nights of a model project in a real folder, which CI copies and commands abandon.
#include <gmock/gmock.h>

#include "harness/base/environment.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/history_folder.h"
#include "harness/commands/suite/model/project_test.h"
#include "harness/commands/suite/pages/trend_findings.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct ModelFolder {
  fs::path history;
  ModelProject project = {};
  bool killed = false, green = true;  // the last command
  size_t nights = 0;

  void PlayNight(bool kill) {
    HistoryEntry entry(history, "model");
    const bool resumed = entry.Resume([this](const fs::path& folder) {
      const Night old = ReadNight(folder);
      return DigestNight(old).not_run > 0 &&
             old.runs.at(0).first.build.commit == ModelProject::HashOf(project.commit);
    });
    EXPECT_EQ(resumed, killed) << history;
    Night night = resumed ? ReadNight(entry.path()) : project.Plan();
    if (!resumed) night.started = ReadNight(entry.path()).started;
    if (entry.earlier()) {
      EXPECT_LT(entry.earlier()->started, night.started) << history;
      night.past = PastAfter(*entry.earlier());
    }
    project.Run(&night, {}, kill ? 1 : SIZE_MAX);
    const NightDirectory directory(entry.path());
    directory.Save(night);
    directory.WritePages(DigestNight(night));
    nights += resumed ? 0 : 1;
    killed = kill;
    green = !kill && project.loss.since == 0;
  }

  /// A whole night, a killed one, a bug that comes or goes, and a command that cannot start.
  void Play(char event) {
    if (event == 'b') project.Toggle(&project.loss);
    if (event == 'b' || event == 'n') killed = green = false;
    if (event != 'n') return PlayNight(event == 'k');
    HistoryEntry(history, "model").Refuse("The suite has a mistake.");
    ++nights;
  }

  void Check() const {
    const std::string junit = ReadFileEnd(history / "latest/junit.xml");
    EXPECT_THAT(junit, testing::HasSubstr("<testsuites")) << history;
    EXPECT_EQ(junit.contains(R"(failures="0" errors="0")"), green) << history;
    std::vector<TrendNight> trend;
    for (const std::string& night : NightsIn(history))
      trend.insert(trend.begin(), TrendOf(ReadNight(night), ""));
    EXPECT_EQ(trend.size(), nights) << history;
    const std::vector<NightFinding> findings = FindingsOfTrend(trend);
    EXPECT_TRUE(project.loss.since == 0 || !findings.at(0).news.closed()) << history;
  }

  /// The event 'c' is a copy that makes a folder of the link.
  void PlayAll(int depth) const {
    for (const char event : std::string_view("wkbnc")) {
      ModelFolder next = *this;
      next.history += event;
      const auto links = event == 'c' ? fs::copy_options::none : fs::copy_options::copy_symlinks;
      fs::copy(history, next.history, fs::copy_options::recursive | links);
      if (event != 'c') {
        next.Play(event);
        next.Check();
      }
      if (depth > 1 && !testing::Test::HasFailure()) next.PlayAll(depth - 1);
      fs::remove_all(next.history);
    }
  }
};

class ProjectModelFolder : public testing::Test {
 protected:
  ProjectModelFolder() { EXPECT_NE(mkdtemp(top_.data()), nullptr); }
  ~ProjectModelFolder() override { fs::remove_all(top_); }
  std::string top_ = testing::TempDir() + "model-XXXXXX";
};

TEST_F(ProjectModelFolder, LatestDescribesTheLastCommand) {
  ModelFolder folder = {top_ + "/w"};
  folder.Play('w');
  folder.PlayAll(EnvironmentVariable("CLEAVE_NIGHTLY") == "1" ? 4 : 2);
}

TEST_F(ProjectModelFolder, AFileThatTheUserHasPutIntoLatestIsKept) {
  ModelFolder{top_ + "/old"}.Play('w');
  fs::copy(top_ + "/old", top_ + "/new", fs::copy_options::recursive);
  WriteFile(top_ + "/new/latest/notes", "mine");
  ModelFolder{top_ + "/new"}.Play('w');
  EXPECT_EQ(ReadFileEnd(NightsIn(top_ + "/new").at(1) + "/notes"), "mine");
}

}  // namespace
}  // namespace cleave
