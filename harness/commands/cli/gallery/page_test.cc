// The page over all findings says what was seen, and trusts no text.
#include "harness/commands/cli/gallery/page.h"

#include <gmock/gmock.h>

#include "harness/commands/cli/gallery/run_directory_test.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

Finding StaleReads() {
  Finding finding;
  finding.name = "stale";
  finding.title = "Reads are <stale>";
  finding.kind = "stale read";
  finding.target = "etcd";
  finding.breaks = "--serializable";
  finding.holds = "--nodes 3";
  finding.why = "because";
  finding.source = "somebody";
  finding.link = "https://example.org/?a&b";
  return finding;
}

NightRun PassedRunIn(const TemporaryDirectory& directory) {
  NightRun run;
  run.status = RunStatus::kPassed;
  run.first = ReadAttempt(directory.path());
  run.first.directory = directory.path().filename();
  return run;
}

TEST(GalleryPage, ShowsTheEvidenceOfAFindingBesideItsControl) {
  const TemporaryDirectory directory;
  WriteStaleRead(directory);
  const Finding finding = StaleReads();
  GalleryEntry entry;
  entry.finding = &finding;
  NightRun run = PassedRunIn(directory);
  run.seed = 7;
  entry.broken = {run};
  const std::string page = RenderGallery({entry}, directory.path().parent_path());
  EXPECT_THAT(page, HasSubstr("Every finding is as expected."));
  EXPECT_THAT(page, HasSubstr("✓ 1 of 1"));
  EXPECT_THAT(page, HasSubstr("not run"));  // the control
  EXPECT_THAT(page, HasSubstr("cleave test etcd --serializable"));
  EXPECT_THAT(page, HasSubstr("cleave test etcd --nodes 3"));
  EXPECT_THAT(page, HasSubstr("Reads are &lt;stale&gt;"));
  EXPECT_THAT(page, HasSubstr("https://example.org/?a&amp;b"));
  EXPECT_THAT(page, HasSubstr("&lt;b&gt;1&lt;/b&gt; was gone"));
  EXPECT_THAT(page, HasSubstr("<svg"));
  EXPECT_THAT(page, HasSubstr("href=\"" + directory.path().filename().string() + "/report.html"));
  EXPECT_THAT(page, Not(HasSubstr("id=\"page-data\"")));
}

TEST(GalleryPage, SaysWhyThereIsNoControl) {
  const TemporaryDirectory directory;
  WriteStaleRead(directory);
  Finding finding = StaleReads();
  finding.no_control = "no <setting> prevents it";
  GalleryEntry entry;
  entry.finding = &finding;
  NightRun run = PassedRunIn(directory);
  entry.broken = entry.clean = {run, run};
  const std::string page = RenderGallery({entry}, directory.path().parent_path());
  EXPECT_THAT(page, HasSubstr("no &lt;setting&gt; prevents it"));
  EXPECT_THAT(page, HasSubstr("found in 2 of 2 to compare"));
  EXPECT_THAT(page, HasSubstr("Found in 2 of 2 runs of the first command, and in 2 of 2 of the "));
  EXPECT_THAT(page, Not(HasSubstr("controls valid")));
}

TEST(GalleryPage, SaysWhatIsNotAsExpected) {
  const Finding finding = StaleReads();
  GalleryEntry entry;
  entry.finding = &finding;
  NightRun failed;
  failed.first.error = "environment";
  failed.first.reason = "etcd is not installed";
  entry.broken = {failed};
  const std::string page = RenderGallery({entry}, "/");
  EXPECT_THAT(page, HasSubstr("0 of 1 findings are as expected."));
  EXPECT_THAT(page, HasSubstr("etcd is not installed"));
  EXPECT_THAT(page, HasSubstr("✗ not as expected"));
}

}  // namespace
}  // namespace cleave
