// Loads the pages of a night and of a trend into Chromium, wide and narrow. They lie unchanged in
// frames, so their own content security policy holds while a script outside looks at them.
#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/suite/pages/night_pages.h"
#include "harness/suite/pages/trend.h"
#include "harness/suite/results/sample_night_test.h"
#include "reports/html.h"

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

TEST(NightBrowser, TenThousandResultsAndTheirTrendFitWideAndNarrowWindows) {
  if (std::system("command -v chromium >/dev/null") != 0) {
    GTEST_SKIP() << "Chromium is not installed (apt-get install chromium)";
  }
  std::vector<std::string> tests(2000, "ppppp");
  std::fill_n(tests.begin(), 100, "fgkue");
  Night night = SampleNight(tests);
  night.tests[0].command = night.runs[0].sentence = std::string(300, 'x');
  const Night small = SampleNight({"pf", "pp"});
  const auto frame = [](const std::string& id, const std::string& page) {
    return "<iframe width=1280 id=" + id + " srcdoc=\"" + Escape(page) + "\"></iframe>";
  };
  const TemporaryDirectory directory;
  directory.Write("frames.html",
                  "<meta charset=utf-8>" + frame("night", NightPage(DigestNight(night, &small))) +
                      frame("trend", TrendPage(std::vector<TrendNight>(30, TrendOf(small, "")))) +
                      kNightProbe);
  const std::string command =
      "cd '" + directory.path().string() +
      "' && timeout -k 5 200 chromium --headless --no-sandbox --disable-gpu --no-proxy-server"
      " --host-resolver-rules='MAP * ~NOTFOUND' --disable-background-networking"
      " --user-data-dir=profile --dump-dom \"file://$PWD/frames.html\" >seen 2>/dev/null";
  ASSERT_EQ(std::system(command.c_str()), 0);
  std::ostringstream seen;
  seen << std::ifstream(directory / "seen").rdbuf();
  EXPECT_THAT(Shorten(seen.str(), 2000), testing::HasSubstr("night filtered 1111 0 50"));
  EXPECT_THAT(Shorten(seen.str(), 2000), testing::HasSubstr("trend filtered 1 0 2"));
  for (const std::string width : {"1280", "360"}) {
    const std::string good = width + " overflow 0 styled true short true unfolds true dead 0";
    EXPECT_THAT(Shorten(seen.str(), 2000),
                testing::HasSubstr("night " + good + " reports 10000 points 0"));
    EXPECT_THAT(Shorten(seen.str(), 2000),
                testing::HasSubstr("trend " + good + " reports 0 points 120"));
  }
}

}  // namespace
}  // namespace cleave
