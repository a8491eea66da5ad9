// Tests the page in a real browser. Headless Chromium loads a report, the script draws it, and the
// controls work: links to anomalies, search, keys and theme. Skipped if Chromium is not installed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>
#include <regex>

#include "harness/base/temporary_directory_test.h"
#include "reports/report.h"
#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string Chromium() {
  for (const char* path :
       {"/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"}) {
    if (access(path, X_OK) == 0) return path;
  }
  return "";
}

/// Tries the page's controls and writes the results into attributes of the root element. It is
/// injected into a copy of the page without the content security policy.
constexpr char kProbe[] = R"(<script>
const probe = async () => {
  const root = document.documentElement, frame = () => new Promise(done => setTimeout(done, 60));
  while (!root.dataset.ready && !root.dataset.error) await frame();
  const details = document.getElementById('details');
  const canvas = document.getElementById('timeline-canvas');
  addEventListener('error', event => { root.dataset.error = event.message; });
  root.dataset.next = document.querySelector('.next li:last-child code')?.textContent;
  const nav = document.querySelector('nav');
  root.dataset.navigation = nav.scrollWidth <= nav.clientWidth;
  root.dataset.overflow = Math.max(0, root.scrollWidth - innerWidth);
  const accused = document.querySelector('.accused')?.getBoundingClientRect();
  const pane = document.querySelector('.scroll:has(.accused)')?.getBoundingClientRect();
  root.dataset.accused = accused?.left >= pane?.left && accused?.left < pane?.right - 40;
  document.querySelector('[data-anomaly="1"]')?.click();
  await frame();
  root.dataset.jump = details.querySelector('dd')?.textContent;
  canvas.dispatchEvent(new KeyboardEvent('keydown', {key: 'ArrowRight'}));
  await frame();
  root.dataset.neighbour = details.querySelector('dd')?.textContent;
  for (const key of ['+', '-', 'ArrowUp', 'ArrowDown', 'PageDown', 'n', 'p', 'Enter', 'Escape',
                     'Home']) {
    canvas.dispatchEvent(new KeyboardEvent('keydown', {key}));
    await frame();
  }
  const [call, completion] = root.dataset.jump.split(' to ');  // "1,234", as they are shown
  const search = document.getElementById('search-text'), form = document.getElementById('search');
  for (const [name, text] of [['process', 'process 3'], ['key', 'key k4'], ['event', '40'],
                             ['completion', completion]]) {
    search.value = text;
    form.requestSubmit();
    await frame();
    root.dataset[name] = document.getElementById('search-result').textContent;
  }
  root.dataset.completes = root.dataset.completion.startsWith('Event ' + call + ':');
  const before = getComputedStyle(document.body).backgroundColor;
  document.getElementById('theme').click();
  await frame();
  root.dataset.themed = before !== getComputedStyle(document.body).backgroundColor;
  root.dataset.requests = performance.getEntriesByType('resource')
      .filter(request => !request.name.startsWith('data:')).length;
  document.querySelector('[data-operation]')?.click();
  root.dataset.linked = details.querySelector('dd')?.textContent.replaceAll(',', '').split(' ')[0]
      === document.querySelector('[data-operation]')?.textContent;
  // Records what is drawn of the whole run. Printing paints everything.
  document.getElementById('key-filter').click();
  canvas.dispatchEvent(new KeyboardEvent('keydown', {key: 'Home'}));
  const line = [], pen = id => document.getElementById(id).getContext('2d');
  pen('throughput-canvas').lineTo = (x, y) => line.push(Math.round(y));
  dispatchEvent(new Event('beforeprint'));
  root.dataset.height = canvas.height;
  root.dataset.throughput = line.join();
  root.dataset.probed = 'true';
};
probe();
</script>)";

/// Selects, searches and filters the logs. A sample's line begins with its millisecond.
constexpr char kLogProbe[] = R"(<script>
const probe = async () => {
  const root = document.documentElement, frame = () => new Promise(done => setTimeout(done, 60));
  while (!root.dataset.ready && !root.dataset.error) await frame();
  addEventListener('error', event => { root.dataset.error = event.message; });
  const one = selector => document.querySelector(selector), list = one('#log-lines');
  const all = selector => [...list.querySelectorAll(selector)];
  const count = () => one('#log-count').textContent.split(' ')[0];
  const set = (id, value, type) => {
    one(id).value = value;
    one(id).dispatchEvent(new Event(type));
  };
  const seconds = row => parseFloat(row.querySelector('time').textContent);
  const atCursor = () => {
    const cursor = one('.cursor'), top = cursor.offsetTop - list.scrollTop, time = seconds(cursor);
    return top >= 0 && top < list.clientHeight && seconds(cursor.previousSibling) <= time &&
        seconds(cursor.nextSibling) >= time && seconds(cursor.nextSibling) < time + 0.002;
  };
  root.dataset.folds = all('.fold').length > 0 && all('.warning').length > 0;
  const fold = one('.fold'), place = fold.dataset.place;
  fold.click();
  root.dataset.unfolds = one(`[data-place="${place}"]`).className;
  set('#log-level', '0', 'change');
  const canvas = one('#timeline-canvas'), box = canvas.getBoundingClientRect();
  canvas.dispatchEvent(new KeyboardEvent('keydown', {key: 'Home'}));
  const before = seconds(one('.cursor')), at = {clientX: box.left + 99, clientY: box.top + 20};
  for (const type of ['pointerdown', 'pointerup']) canvas.dispatchEvent(new PointerEvent(type, at));
  root.dataset.time = atCursor() && seconds(one('.cursor')) < before;
  one('[data-operation]').click();
  root.dataset.operation = atCursor() &&
      one('#details code').textContent.trim() === one('.cursor span').textContent;
  const first = +list.firstChild.dataset.place;
  list.scrollTop = list.scrollHeight;
  list.dispatchEvent(new Event('scroll'));
  root.dataset.scrolls = list.firstChild.dataset.place > first && list.children.length < 300;
  one('#log-nodes [value=""]').click();
  root.dataset.all = count();
  set('#log-level', '2', 'change');
  root.dataset.warnings = count();
  one('#log-nodes [value="n2"]').click();
  root.dataset.others = count() + ' ' + all('b').some(node => node.textContent === 'n2');
  set('#log-level', 'fold', 'change');
  set('#log-search', '"TERM 7 " -leader', 'input');
  root.dataset.found = count();
  set('#log-search', 'onerror', 'input');
  root.dataset.hostile = all('[data-place]').filter(row => row.innerText.includes('<img ')).length;
  root.dataset.elements = all('img').length;
  root.dataset.address = /^#time=[\d.]+&search=onerror$/.test(location.hash);
  location.hash = 'time=1.5&search=term';
  await frame();
  root.dataset.shared = seconds(one('.cursor')) + ' ' + one('#log-search').value;
  // Lanes take more room while the reader has zoomed in on operations. Printing paints them.
  canvas.dispatchEvent(new KeyboardEvent('keydown', {key: 'Home'}));
  dispatchEvent(new Event('beforeprint'));
  dispatchEvent(new Event('afterprint'));
  root.removeAttribute('class');
  const section = one('#timeline').getBoundingClientRect();
  root.dataset.fits = list.clientHeight > 100 && section.height + one('.top').offsetHeight <= 900;
};
probe();
</script>)";

/// Follows a time of the story, and goes on with the keyboard.
constexpr char kJumpProbe[] = R"(<script>
const probe = async () => {
  const root = document.documentElement, frame = () => new Promise(done => setTimeout(done, 60));
  while (!root.dataset.ready && !root.dataset.error) await frame();
  addEventListener('error', event => { root.dataset.error = event.message; });
  const one = selector => document.querySelector(selector);
  const press = key =>
      document.activeElement.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true}));
  const find = text => {
    one('#search-text').value = text;
    one('#search').requestSubmit();
    return one('#search-result').textContent.split(' ')[0];
  };
  root.dataset.quoted = find('key "k3"') + find('"k3"');
  [...document.querySelectorAll('#first [data-time]')].at(-1).click();
  const seconds = parseFloat(/Called([\d.]+) s/.exec(one('#details').textContent)?.[1]);
  root.dataset.focus = document.activeElement.id;
  root.dataset.selected = seconds > 0;
  root.dataset.unfiltered = one('#key-filter').hidden;
  root.dataset.counted = /^Anomaly \d+ of \d+$/.test(one('#search-result').textContent);
  for (const key of ['Home', ...'++++++++']) press(key);
  const ticks = [];
  one('#timeline-canvas').getContext('2d').fillText = text => {
    if (/^[\d.]+ s$/.test(text)) ticks.push(parseFloat(text));
  };
  dispatchEvent(new Event('beforeprint'));
  dispatchEvent(new Event('afterprint'));
  root.removeAttribute('class');
  const step = ticks[1] - ticks[0];
  root.dataset.kept = ticks[0] - step < seconds && seconds < ticks.at(-1) + step;
  one('#log-lines').focus();
  for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) press(key);
  root.dataset.opened = document.activeElement.matches('#log-lines p:not(.fold)');
  const row = one('#log-lines .event[data-place]') ?? one('#log-lines [data-place]:not(.fold)');
  const shown = row.querySelector('b').textContent + ' ' + row.lastChild.lastChild.textContent;
  one('#log-search').value = `"${shown.split('"')[0].trim()}"`;
  one('#log-search').dispatchEvent(new Event('input'));
  root.dataset.searched = one('#log-lines [data-place]') !== null;
  root.dataset.restored = [...document.querySelectorAll('[data-outcome], #log-level, #log-search')]
      .some(control => control.getAttribute('autocomplete') !== 'off');
};
probe();
</script>)";

/// Follows a link to an anomaly, walks between the lanes, searches past a filter, and goes back.
constexpr char kPlaceProbe[] = R"(<script>
const probe = async () => {
  const root = document.documentElement, frame = () => new Promise(done => setTimeout(done, 200));
  while (!root.dataset.ready && !root.dataset.error) await frame();
  addEventListener('error', event => { root.dataset.error = event.message; });
  const one = selector => document.querySelector(selector);
  const press = key => one('#timeline-canvas').dispatchEvent(new KeyboardEvent('keydown', {key}));
  const selected = () => one('#details dd').textContent;
  const find = text => {
    one('#search-text').value = text;
    one('#search').requestSubmit();
  };
  const entries = history.length, wrong = new Set();
  for (let step = 0; step < 3; ++step) {
    one('[data-timeline="next-anomaly"]').click();
    wrong.add(/is the wrong result of stale-read/.test(one('#details p').textContent));
  }
  root.dataset.wrong = wrong.has(true);
  press('Home');
  let moved = 0, undone = 0;
  for (let event = 1000; event < 1040; ++event) {
    find(String(event));
    press('Home');
    const before = selected();
    press('ArrowDown');
    if (selected() === before) continue;
    press('ArrowUp');
    ++moved;
    undone += selected() === before;
  }
  root.dataset.undone = moved > 0 && undone === moved;
  find('key k3');
  const keys = new Set();
  for (let event = 2000; event < 2010; ++event) {
    find(String(event));
    keys.add(one('#key-filter').hidden);
  }
  root.dataset.unfiltered = keys.has(true);
  one('#first [data-time]').click();
  root.dataset.back = history.length === entries + 1;
  const option = [...document.querySelectorAll('.next code span')]
      .find(word => word.textContent === '--on-failure');
  root.dataset.unbroken = option.getClientRects().length === 1;
};
probe();
</script>)";

/// Looks for pictures and tables that a phone cuts off.
constexpr char kWholeProbe[] = R"(<script>
for (const fold of document.querySelectorAll('details')) fold.open = true;
const boxes = [...document.querySelectorAll('.cycle, #faults .scroll')];
document.documentElement.dataset.whole =
    boxes.length > 1 && boxes.every(box => box.scrollWidth <= box.clientWidth + 1 &&
                                           box.scrollHeight <= box.clientHeight + 1);
</script>)";

constexpr char kNoteProbe[] = R"(<script>
document.documentElement.dataset.note = document.querySelector('.next + .quiet')?.textContent;
</script>)";

/// Serves the working directory on loopback, while its arguments run with the report's URL.
constexpr char kWhileServed[] = R"(python3 -c 'import http.server, subprocess, sys, threading
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), http.server.SimpleHTTPRequestHandler)
threading.Thread(target=server.serve_forever, daemon=True).start()
url = f"http://127.0.0.1:{server.server_port}/report.html"
sys.exit(subprocess.call([*sys.argv[1:], url]))' )";

class Browser : public ::testing::Test {
 protected:
  void SetUp() override {
    if (Chromium().empty()) GTEST_SKIP() << "Chromium is not installed (apt-get install chromium)";
  }

  /// Loads the page and returns the root element's attributes after the script ran, e.g. `
  /// lang="en" data-ready="true"`.
  std::string Load(const SampleOptions& options, const char* probe, int width = 1280) {
    const SampleRun run = MakeSampleRun(options);
    WriteSampleLogs(options, directory_);
    std::string page = RenderReport(
        {written_in_.empty() ? directory_.path() : directory_ / written_in_, run.history, run.test,
         run.schedule, JudgementFromJson(run.results, run.history)},
        limits_);
    if (probe != nullptr) {
      page = std::regex_replace(page, std::regex("<meta http-equiv=[^>]*>"), "",
                                std::regex_constants::format_first_only);
      page.insert(page.rfind("</body>"), probe);
    }
    const std::filesystem::path file = directory_ / opened_in_ / "report.html";
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file, std::ios::binary) << page;
    const std::string server = "cd \"" + file.parent_path().string() + "\" && " + kWhileServed;
    const std::string command =
        (served_ ? server : "") + "timeout -k 5 600 " + Chromium() +
        " --headless --no-sandbox --disable-gpu --disable-quic --no-first-run"
        " --disable-background-networking --disable-component-update --disable-sync"
        " --virtual-time-budget=30000 --window-size=" +
        std::to_string(width) + ",900 --user-data-dir=" + (directory_ / "profile").string() +
        " --dump-dom" + (served_ ? "" : " \"file://" + file.string() + "\"") + " 2>/dev/null";
    std::string dom;
    FILE* pipe = popen(command.c_str(), "r");
    char buffer[1 << 16];
    while (const size_t n = fread(buffer, 1, sizeof buffer, pipe)) dom.append(buffer, n);
    EXPECT_EQ(pclose(pipe), 0);
    const size_t start = dom.find("<html");
    return start == std::string::npos ? dom : dom.substr(start, dom.find('>', start) - start);
  }

  TemporaryDirectory directory_;
  ReportLimits limits_;
  std::string written_in_, opened_in_ = "it's-moved";
  bool served_ = false;  // over HTTP
};

TEST_F(Browser, DrawsUnderItsOwnPolicy) {
  const std::string root = Load({.operations = 5000, .verdict = "invalid"}, nullptr);
  EXPECT_THAT(root, HasSubstr("data-ready=\"true\""));
  EXPECT_THAT(root, Not(HasSubstr("data-error")));
}

TEST_F(Browser, EveryControlWorks) {
  const std::string root = Load({.operations = 5000, .verdict = "invalid"}, kProbe);
  EXPECT_THAT(root, HasSubstr("data-probed=\"true\""));
  EXPECT_THAT(root, Not(HasSubstr("data-error")));
  EXPECT_THAT(root, Not(HasSubstr("data-jump=\"undefined\"")));
  EXPECT_THAT(root, HasSubstr("data-process=\"Event "));
  EXPECT_THAT(root, HasSubstr("data-key=\"Event "));
  EXPECT_THAT(root, HasSubstr("data-event=\"Event "));
  EXPECT_THAT(root, HasSubstr("data-completes=\"true\""));
  EXPECT_THAT(root, HasSubstr("data-navigation=\"true\"")) << "it is cut";
  EXPECT_THAT(root, HasSubstr("/it'\\''s-moved' --on-failure hold\""));
  EXPECT_THAT(root, HasSubstr("data-themed=\"true\""));
  EXPECT_THAT(root, HasSubstr("data-requests=\"0\""));
}

TEST_F(Browser, OnlyAPageThatIsServedSaysThatItsRunMayHaveMoved) {
  const SampleOptions options = {.operations = 100, .verdict = "invalid"};
  EXPECT_THAT(Load(options, kNoteProbe), HasSubstr("data-note=\"undefined\""));
  served_ = true;
  EXPECT_THAT(Load(options, kNoteProbe), HasSubstr("data-note=\"These commands name the folder"));
}

TEST_F(Browser, CommandsNeverNameTheLinkToTheLatestRun) {
  written_in_ = "store/kv/20270102T020000.000Z";
  const SampleOptions options = {.operations = 100, .verdict = "invalid"};
  for (const std::string store : {"store", "copy"}) {
    opened_in_ = store + "/latest";
    EXPECT_THAT(Load(options, kProbe),
                HasSubstr("/" + store + "/kv/20270102T020000.000Z --on-failure hold\""));
  }
}

TEST_F(Browser, APageThatLeavesOperationsOutHasTheSameThroughputAndLinks) {
  const SampleOptions options{.operations = 20'000, .verdict = "invalid"};
  const std::string whole = Load(options, kProbe);
  limits_.operations = 5000;
  const std::string part = Load(options, kProbe);
  EXPECT_THAT(part, Not(HasSubstr("data-error")));
  EXPECT_THAT(part, HasSubstr("data-linked=\"true\""));
  for (const std::string name :
       {"data-jump=\"", "data-neighbour=\"", "data-throughput=\"", "data-height=\""}) {
    const size_t begin = whole.find(name);
    ASSERT_NE(begin, std::string::npos) << name;
    const size_t end = whole.find('"', begin + name.size());
    EXPECT_GT(end, begin + name.size()) << name;
    EXPECT_THAT(part, HasSubstr(whole.substr(begin, end + 1 - begin)));
  }
}

TEST_F(Browser, AHundredThousandLogLinesCanBeSelectedSearchedAndFiltered) {
  const std::string root = Load(
      {.operations = 5000, .verdict = "invalid", .hostile = "<img onerror=x>", .log_lines = 20'000},
      kLogProbe);
  EXPECT_THAT(root, Not(HasSubstr("data-error")));
  EXPECT_THAT(root, HasSubstr(R"(data-folds="true" data-unfolds="info" data-time="true" )"
                              R"(data-operation="true" data-scrolls="true" data-all="100,005" )"
                              R"(data-warnings="1,000" data-others="800 false" data-found="156" )"
                              R"(data-hostile="4" data-elements="0" data-address="true" )"
                              R"(data-shared="1.5 term" data-fits="true")"));
}

TEST_F(Browser, AJumpTakesTheFocusAndTheSelectionAlongAndZoomKeepsIt) {
  const std::string root =
      Load({.operations = 5000, .verdict = "invalid", .log_lines = 500}, kJumpProbe);
  EXPECT_THAT(root, Not(HasSubstr("data-error")));
  EXPECT_THAT(root, HasSubstr(R"(data-quoted="EventEvent" data-focus="timeline-canvas" )"
                              R"(data-selected="true" data-unfiltered="true" data-counted="true" )"
                              R"(data-kept="true" data-opened="true" data-searched="true" )"
                              R"(data-restored="false")"));
}

TEST_F(Browser, TheControlsLeadToTheWrongOperationAndKeepTheReadersPlace) {
  const std::string root = Load({.operations = 5000, .verdict = "invalid"}, kPlaceProbe);
  EXPECT_THAT(root, Not(HasSubstr("data-error")));
  EXPECT_THAT(root, HasSubstr(R"(data-wrong="true" data-undone="true" data-unfiltered="true" )"
                              R"(data-back="true" data-unbroken="true")"));
}

TEST_F(Browser, APhoneShowsCyclesAndTheTableOfFaultsWhole) {
  EXPECT_THAT(Load({.operations = 3000, .verdict = "invalid"}, kWholeProbe, 390),
              HasSubstr("data-whole=\"true\""));
}

TEST_F(Browser, FitsAPhone) {
  const std::string root = Load({.operations = 3000, .verdict = "invalid"}, kProbe, 360);
  EXPECT_THAT(root, HasSubstr("data-overflow=\"0\""));
  EXPECT_THAT(root, HasSubstr("data-accused=\"true\"")) << "the accused operation is out of view";
}

TEST_F(Browser, HostileTextRunsNothing) {
  const std::string root =
      Load({.operations = 300,
            .verdict = "invalid",
            .hostile = "</script><script>document.documentElement.dataset.broken=1</script>"
                       "<img src=x onerror=\"document.documentElement.dataset.broken=1\">"},
           kProbe);
  EXPECT_THAT(root, HasSubstr("data-probed=\"true\""));
  EXPECT_THAT(root, Not(HasSubstr(" data-broken")));
}

TEST_F(Browser, DrawsAMillionOperations) {
  const std::string root = Load({.operations = 1'000'000}, nullptr);
  EXPECT_THAT(root, HasSubstr("data-ready=\"true\""));
}

}  // namespace
}  // namespace cleave
