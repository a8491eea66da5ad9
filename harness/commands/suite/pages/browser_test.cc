// Loads the pages of nights, searches, trends and runs into Chromium, wide and narrow. They lie
// unchanged in frames, so their own content security policy holds while a script outside looks.
#include <gmock/gmock.h>

#include <regex>

#include "harness/base/temporary_directory_test.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/trend.h"
#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/history/notation.h"
#include "reports/html.h"
#include "reports/report.h"

namespace cleave {
namespace {

constexpr char kNightProbe[] = R"(<script>onload = () => {
  const lines = [];
  for (const frame of document.querySelectorAll('iframe')) {
    const page = frame.contentDocument, all = selector => [...page.querySelectorAll(selector)];
    const root = page.documentElement, folded = root.scrollHeight, fold = all('#tests summary')[0];
    fold.click();
    const filter = page.getElementById('filter'), counts = [];
    for (const text of ['T1', 'T1 absent', '']) {
      filter.value = text;
      filter.dispatchEvent(new Event('input'));
      counts.push(all(':is(#tests, #grid) tbody tr').filter(row => row.checkVisibility()).length);
    }
    lines.push([frame.id, 'filtered', ...counts].join(' '));
    filter.value = 'failed';
    filter.dispatchEvent(new Event('input'));
    lines.push([frame.id, 'failures hidden', all('.status-failed .failing[hidden]').length,
      page.getElementById('filtered').textContent].join(' '));
    filter.value = '';
    filter.dispatchEvent(new Event('input'));
    fold.parentElement.open = true;
    for (const width of [1280, 360]) {
      frame.width = width;
      const drawn = all('#tests details[open] circle').filter(dot => {
        const box = dot.getBoundingClientRect(), chart = dot.closest('svg').getBoundingClientRect();
        return box.width > 0 && box.top >= chart.top && box.right <= chart.right;
      });
      lines.push([frame.id, width, 'overflow', root.scrollWidth - root.clientWidth,
        'styled', getComputedStyle(all('main')[0]).display === 'grid',
        'short', folded < 12000, 'unfolds', root.scrollHeight > folded,
        'dead', all('nav a').filter(link => !page.querySelector(link.getAttribute('href'))).length,
        'reports', all('#tests a').length, 'points', drawn.length].join(' '));
    }
  }
  document.body.textContent = lines.join('\n');
};</script>)";

/// Finds the verdicts, wrong operations and links to reports, and names those that are cut off.
constexpr char kPhoneProbe[] = R"(<script>onload = () => {
  const wanted = {
    verdict: 'h1, h1 .badge, #findings .badge',
    wrong: '#first .accused > text, #first tr.of-loss td:last-child, p.why, ' +
        '.findings td:nth-child(2)',
    link: ':is(.banner, .night, #findings) a[href*="report.html"]', cell: '.strip li, .commits li'};
  const lines = [];
  for (const frame of document.querySelectorAll('iframe')) {
    const page = frame.contentDocument, root = page.documentElement;
    const isCut = element => {
      const own = element.getBoundingClientRect();
      const boxes = [root, element.closest('.scroll') ?? root];
      return boxes.map(box => box.getBoundingClientRect())
          .some(box => own.left < box.left - 1 || own.right > box.right + 1);
    };
    const words = [frame.id, 'overflow', root.scrollWidth - root.clientWidth], cut = [];
    for (const [name, selector] of Object.entries(wanted)) {
      const all = [...page.querySelectorAll(selector)].filter(one => one.checkVisibility());
      if (all.length > 0) words.push(name);
      cut.push(...all.filter(isCut).map(one => one.textContent));
    }
    const heads = [...page.querySelectorAll('#grid thead th')]
        .map(one => one.getBoundingClientRect());
    const edge = heads[0]?.right;
    if (heads.some(head => head.left < edge - 2 && head.right > edge + 2)) cut.push('a night');
    lines.push([...words, 'cut:', ...cut].join(' ') + ';');
  }
  document.body.textContent = lines.join('\n');
};</script>)";

class NightBrowser : public testing::Test {
 protected:
  void SetUp() override {
    if (std::system("command -v chromium >/dev/null") != 0) {
      GTEST_SKIP() << "Chromium is not installed (apt-get install chromium)";
    }
  }

  /// What the probe writes about these pages, which it finds by their names.
  static std::string SeenInFrames(const std::map<std::string, std::string>& pages, int width,
                                  const char* probe) {
    std::string frames = "<meta charset=utf-8>";
    for (const auto& [id, page] : pages) {
      frames += "<iframe width=" + std::to_string(width) + " id=" + id + " srcdoc=\"" +
                Escape(page) + "\"></iframe>";
    }
    return Seen(frames + probe, 2000);
  }

  /// The first bytes of the document, after its scripts have run.
  static std::string Seen(const std::string& page, size_t most) {
    const TemporaryDirectory directory;
    directory.Write("frames.html", page);
    // As on a phone, the bars for scrolling take no room.
    const std::string command =
        "cd '" + directory.path().string() +
        "' && timeout -k 5 600 chromium --headless --no-sandbox --disable-gpu --no-proxy-server"
        " --host-resolver-rules='MAP * ~NOTFOUND' --disable-background-networking --hide-scrollbars"
        " --disable-component-update --disable-sync --no-first-run"
        " --user-data-dir=profile --dump-dom \"file://$PWD/frames.html\" >seen 2>/dev/null";
    EXPECT_EQ(std::system(command.c_str()), 0);
    std::ostringstream seen;
    seen << std::ifstream(directory / "seen").rdbuf();
    return Shorten(seen.str(), most);
  }
};

/// A write is lost among so many nodes. The keys of real runs are that long.
std::string ReportOfLoss(int nodes, const std::string& value) {
  std::string notation;
  for (int node = 1; node <= nodes; ++node)
    notation += "p" + std::to_string(node) + "@n" + std::to_string(node) + ": other.r=nil | ";
  const History history = ParseNotation(
      notation + "p1@n1: k1200000024.w1 ok | +6000ms | p2@n2: k1200000024.r=" + value);
  Json results = ParseJson(R"({"verdict": "invalid", "checkers": [{"checker": "read-back",
    "verdict": "invalid", "anomaly-count": 1, "anomalies": [{"name": "lost",
    "explanation": "The store lost a write.", "detail": {"story": {"steps": [{"time": 5,
    "nodes": ["n2"], "kind": "loss",
    "text": "A read missed it in `data/n2/segments/000017.wal`."}]}}
    }]}]})");
  results["checkers"][0]["anomalies"][0]["operations"] = {{{"index", 2 * nodes}},
                                                          {{"index", 2 * nodes + 2}}};
  Json& steps = results["checkers"][0]["anomalies"][0]["detail"]["story"]["steps"];
  for (const char* kind : {"client", "disk", "fault", "leader"})  // the whole legend
    steps.push_back({{"time", 6}, {"kind", kind}, {"text", "A step."}});
  return RenderReport({"", history, {}, nullptr, JudgementFromJson(results, history)});
}

TEST_F(NightBrowser, APhoneShowsTheVerdictTheWrongOperationAndTheLinksWithoutScrolling) {
  Night night = SampleNight({"pfff", "ff-p"});
  night.tests[1].expect = {"an-anomaly-with-a-long-name", "another-anomaly"};
  for (NightRun& run : night.runs) {
    if (run.status != RunStatus::kFailed) continue;
    run.causes = {"lost"};
    run.first.anomalies = {
        {"lost", "lost write", "The store lost key " + std::string(70, 'k') + "."}};
    run.first.anomalies[0].needs = {{"faults", {"power-loss:all", "partition:majority-minority"}}};
  }
  Night search = night;
  search.tests.resize(1);
  search.runs.resize(4);
  search.tests[0].explore = {.budget = 60, .finished = true};
  const Night before = SampleNight({"pppp", "pppp"});
  const std::string seen =
      SeenInFrames({{"night", NightPage(DigestNight(night, &before))},
                    {"search", NightPage(DigestNight(search))},
                    {"trend", TrendPage(std::vector(30, TrendOf(night, "night/index.html")))},
                    {"report", ReportOfLoss(2, "nil")},
                    {"wide-report", ReportOfLoss(9, std::string(60, 'v'))}},
                   390, kPhoneProbe);
  for (const char* line :
       {"night overflow 0 verdict wrong link cut:;", "search overflow 0 verdict wrong link cut:;",
        "trend overflow 0 verdict link cell cut:;", "\nreport overflow 0 verdict wrong cut:;",
        "wide-report overflow 0 verdict wrong cut:;"}) {
    EXPECT_THAT(seen, testing::HasSubstr(line));
  }
}

TEST_F(NightBrowser, TheCommandOfAShrunkFailureFollowsItsFolder) {
  Night night = SampleNight({"f"});
  night.tests[0].explore = {.budget = 60, .finished = true};
  night.runs[0].first.directory = "runs/t/1";
  night.runs[0].explored.shrunk = {
      {"command",
       "/ci/cleave test kv --schedule '/ci/a night/runs/t/1-shrunk/schedule.json' --seed 1"}};
  constexpr char kProbe[] = R"(<script>document.body.textContent =
      document.querySelector('[data-schedule]').textContent</script>)";
  EXPECT_THAT(Seen(std::regex_replace(NightPage(DigestNight(night)),
                                      std::regex("<meta http-equiv=[^>]*>"), "") +
                       kProbe,
                   SIZE_MAX),
              testing::ContainsRegex(
                  ">cleave test kv --schedule /[^ ]*/runs/t/1-shrunk/schedule.json --seed 1<"));
}

TEST_F(NightBrowser, TenThousandResultsAndTheirTrendFitWideAndNarrowWindows) {
  std::vector<std::string> tests(2000, "ppppp");
  std::fill_n(tests.begin(), 100, "fgkue");
  Night night = SampleNight(tests);
  night.tests[0].command = night.runs[0].sentence = std::string(300, 'x');
  const Night small = SampleNight({"pf", "pp"});
  const std::string seen =
      SeenInFrames({{"night", NightPage(DigestNight(night, &small))},
                    {"trend", TrendPage(std::vector<TrendNight>(30, TrendOf(small, "")))}},
                   1280, kNightProbe);
  EXPECT_THAT(seen, testing::HasSubstr("night filtered 1111 0 50"));
  EXPECT_THAT(seen, testing::HasSubstr("night failures hidden 0 The filter hides"));
  EXPECT_THAT(seen, testing::HasSubstr("trend filtered 1 0 2"));
  for (const std::string width : {"1280", "360"}) {
    const std::string good = width + " overflow 0 styled true short true unfolds true dead 0";
    EXPECT_THAT(seen, testing::HasSubstr("night " + good + " reports 10000 points 0"));
    EXPECT_THAT(seen, testing::HasSubstr("trend " + good + " reports 0 points 120"));
  }
}

}  // namespace
}  // namespace cleave
