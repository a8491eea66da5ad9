// Handles the reader's input (keys, pointers, search), and starts the page.
const hit = event => {
  const box = timeline.canvas.getBoundingClientRect(), shape = geometry();
  const x = event.clientX - box.left, row = shape.tops.findIndex(top => top > event.clientY - box.top) - 1;
  if (row < 0 || row >= shape.rows || x < laneLeft) return -1;
  const slack = (view.to - view.from) / box.width * 4, time = timeAt(x, box.width),
        pointed = row + timeline.top;
  const inLane = lane => {
    const i = lane.operations[placeAt(lane, time + slack) - 1];
    return i !== undefined && endOf(i) + slack >= time ? i : -1;
  };
  if (timeline.nodeOf[pointed] !== undefined) return -1;
  // The lanes of a node may be too thin to aim at, so the others count too.
  const node = timeline.groupOf[pointed],
        others = timeline.lanes.filter((_, n) => node >= 0 && timeline.groupOf[n] === node);
  return [timeline.lanes[pointed], ...others].map(inLane).find(i => i >= 0) ?? -1;
};

const neighbour = (i, by) => {
  const lane = timeline.lanes[timeline.lane[i]], place = placeAt(lane, run.call[i]) + by;
  return place >= 0 && place < lane.used ? lane.operations[place] : i;
};
// Steps up and down keep the time at which they began, so that they undo each other.
const otherLane = (i, by) => {
  const time = timeline.column?.reached === i ? timeline.column.time : run.call[i];
  for (let row = timeline.lane[i] + by; row >= 0 && row < timeline.laneCount; row += by) {
    const lane = timeline.lanes[row], [first, end] = placesInView(lane);
    if (first >= end) continue;
    const reached = lane.operations[Math.min(Math.max(placeAt(lane, time + 1) - 1, first), end - 1)];
    timeline.column = {time, reached};
    return reached;
  }
  return i;
};
// Or the first after the selected time, if that is in view.
const firstInView = () => {
  let best = -1;
  for (const lane of timeline.lanes) {
    const place = placeAt(lane, timeline.cursor > view.from && timeline.cursor < view.to ? timeline.cursor : view.from);
    if (place < lane.used && (best < 0 || run.call[lane.operations[place]] < run.call[best])) {
      best = lane.operations[place];
    }
  }
  return best;
};

const stepAnomaly = by => {
  const count = page.anomalies.length;
  if (count > 0) showAnomaly(((timeline.anomaly < 0 && by < 0 ? 0 : timeline.anomaly) + by + count) % count);
};

const moveRows = by => {
  timeline.top += by * geometry().rows;
  redraw();
};

const onKey = event => {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const i = timeline.selected, move = next => select(i < 0 ? firstInView() : next(), true);
  const actions = {
    ArrowLeft: () => event.shiftKey ? pan(-0.25) : move(() => neighbour(i, -1)),
    ArrowRight: () => event.shiftKey ? pan(0.25) : move(() => neighbour(i, 1)),
    ArrowUp: () => move(() => otherLane(i, -1)), ArrowDown: () => move(() => otherLane(i, 1)),
    '+': () => zoom(0.5), '=': () => zoom(0.5), '-': () => zoom(2), Home: showAll,
    PageUp: () => moveRows(-1), PageDown: () => moveRows(1),
    Enter: () => { if (i >= 0) zoomTo([i]); },
    n: () => stepAnomaly(1), p: () => stepAnomaly(-1),
    Escape: () => { timeline.anomaly = -1; select(-1, false); },
  };
  const action = actions[event.key.length === 1 ? event.key.toLowerCase() : event.key];
  if (!action) return;
  event.preventDefault();
  action();
};

// One pointer drags, and two pointers pinch. A press without a movement selects an operation or a time.
const startPointers = canvas => {
  const pointers = timeline.pointers;
  let moved = 0;
  canvas.addEventListener('pointerdown', event => {
    if (event.isTrusted) canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, event);
    moved = 0;
  });
  canvas.addEventListener('pointermove', event => {
    const before = pointers.get(event.pointerId), width = canvas.clientWidth - laneLeft;
    if (!before) {
      const over = hit(event);
      if (over !== timeline.hovered) {
        timeline.hovered = over;
        canvas.title = over < 0 ? '' : `${describe(over)} (${outcomes[run.outcome[over]]}, ` +
          `process ${processOf(over)}, ${duration(run.duration[over])})`;
        redraw();
      }
      return;
    }
    moved += Math.abs(event.clientX - before.clientX);
    if (pointers.size === 1) {
      pan((before.clientX - event.clientX) / width);
    } else {
      const other = [...pointers.values()].find(p => p.pointerId !== event.pointerId);
      const was = Math.abs(before.clientX - other.clientX), is = Math.abs(event.clientX - other.clientX);
      const centre = (event.clientX + other.clientX) / 2 - canvas.getBoundingClientRect().left;
      if (was > 8 && is > 8) zoom(was / is, timeAt(centre, canvas.clientWidth));
    }
    pointers.set(event.pointerId, event);
  });
  const end = event => {
    if (!pointers.delete(event.pointerId) || event.type !== 'pointerup' || moved >= 4) return;
    const i = hit(event), time = timeAt(event.clientX - canvas.getBoundingClientRect().left, canvas.clientWidth);
    select(i, false);
    if (i < 0) selectTime(Math.min(Math.max(time, 0), run.end));
  };
  for (const type of ['pointerup', 'pointercancel']) canvas.addEventListener(type, end);
  canvas.addEventListener('pointerleave', () => { timeline.hovered = -1; redraw(); });
  canvas.addEventListener('dblclick', event => zoom(0.4, timeAt(event.offsetX, canvas.clientWidth)));
  canvas.addEventListener('wheel', event => {
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
      event.preventDefault();
      return pan((event.deltaX || event.deltaY) / canvas.clientWidth);
    }
    if (!event.ctrlKey && document.activeElement !== canvas) return;  // the page scrolls
    event.preventDefault();
    zoom(Math.exp(Math.min(Math.max(event.deltaY, -200), 200) * 0.004), timeAt(event.offsetX, canvas.clientWidth));
  }, {passive: false});
};

const startOverview = canvas => {
  const go = event => {
    if (event.type !== 'pointerdown' && !(event.buttons & 1)) return;
    const box = canvas.getBoundingClientRect(), centre = (event.clientX - box.left) / box.width * run.end;
    const span = Math.min(view.to - view.from, run.end * 0.2);
    show(centre - span / 2, centre + span / 2);
  };
  canvas.addEventListener('pointerdown', event => { canvas.setPointerCapture(event.pointerId); go(event); });
  canvas.addEventListener('pointermove', go);
};

const setKeyFilter = key => {
  timeline.key = key;
  const button = document.getElementById('key-filter');
  button.hidden = key === 0;
  button.textContent = `Only key ${run.text(key)} \u2715`;
  fillLanes();
  redraw();
};

// Searches for "120" or "event 120", "process 3" or "p3", "key x" or "job 15". Starts after the selected operation
// and wraps around at the end.
const search = text => {
  const where = run.index ? ' in this page. The history file has the operations that were left out.' : '.';
  const process = /^p(?:rocess)?\s*(-?\d+)$/i.exec(text), event = /^(?:e(?:vent)?\s*)?(\d[\d,]*)$/i.exec(text);
  const key = /^k(?:ey)?\s+"?(.+?)"?$/i.exec(text) ?? /^"?(k(?:\u2026|\.\.\.)?\d+|(?<=").+(?="))"?$/.exec(text);
  if (event) {
    const wanted = +event[1].replaceAll(',', ''), i = operationAtEvent(wanted);
    if (i < run.count && run.position[i] === wanted) return found(i);
    // The event may be a completion. Then find the earlier operation that it completes.
    for (let j = i - 1, least = Math.max(i - 100000, 0); j >= least; --j) {
      if (run.completion[j] && run.position[j] + run.completion[j] === wanted) return found(j);
    }
    return 'No operation begins or ends with this event' + where;
  }
  let matches = null;
  if (process) matches = i => processOf(i) === process[1];
  const job = /^job\s+(\S+)$/i.exec(text);
  if (job) {
    const columns = {enqueue: run.input, dequeue: run.output};
    matches = i => {
      const column = columns[page.functions[run.function[i]]];
      return column !== undefined && run.text(column[i]) === job[1];
    };
  }
  if (key) {
    const name = key[1].replace(/^k(?:\u2026|\.\.\.)(\d+)$/, (_, digits) => 'k1200' + digits.padStart(6, '0'));
    const wanted = [name, JSON.stringify(name)], ids = new Set(run.key);
    const id = wanted.map(word => run.findText(word, ids)).find(id => id > 0);
    if (!id) return `No operation has the key ${key[1]}${where}`;
    setKeyFilter(id);
    matches = i => run.key[i] === id;
  }
  if (!matches) return 'Try an event number, "process 3", "key x" or "job 15".';
  for (let step = 1; step <= run.count; ++step) {
    const i = (Math.max(timeline.selected, -1) + step) % run.count;
    if (matches(i)) return found(i);
  }
  return 'Nothing found' + where;
};
const found = i => {
  // No filter may hide what the reader has asked for.
  if (timeline.key !== run.key[i]) setKeyFilter(0);
  if (!timeline.shown[run.outcome[i]]) document.querySelector(`[data-outcome="${outcomes[run.outcome[i]]}"]`).click();
  const span = run.end / page.operations * 60 * timeline.laneCount;
  if (view.to - view.from > span * 20) show(run.call[i] - span / 2, run.call[i] + span / 2);
  select(i, true);
  return `Event ${grouped(run.position[i])}: ${describe(i)}`;
};

const startControls = () => {
  const actions = {in: () => zoom(0.5), out: () => zoom(2), all: showAll,
                   'rows-up': () => moveRows(-1), 'rows-down': () => moveRows(1),
                   'next-anomaly': () => stepAnomaly(1), 'previous-anomaly': () => stepAnomaly(-1)};
  for (const button of document.querySelectorAll('[data-timeline]')) {
    button.addEventListener('click', actions[button.dataset.timeline]);
  }
  for (const box of document.querySelectorAll('input[data-outcome]')) {
    box.addEventListener('change', () => {
      timeline.shown[outcomes.indexOf(box.dataset.outcome)] = box.checked;
      fillLanes();
      redraw();
    });
  }
  document.getElementById('search').addEventListener('submit', event => {
    event.preventDefault();
    const text = document.getElementById('search-text').value.trim();
    document.getElementById('search-result').textContent = text ? search(text) : '';
  });
  document.getElementById('key-filter').addEventListener('click', () => setKeyFilter(0));
  for (const link of document.querySelectorAll('[data-anomaly], [data-operation], [data-time]')) {
    link.addEventListener('click', event => {
      event.preventDefault();  // the link's own address would replace the selected time
      changeAddress('pushState', location.href);  // Back then returns to this link.
      timeline.canvas.focus({preventScroll: true});
      document.getElementById('timeline').scrollIntoView();
      const {anomaly, operation, time} = link.dataset;
      if (time !== undefined) return showMoment(+time);
      if (anomaly !== undefined) return showAnomaly(+anomaly);
      const i = placeInPage(+operation);
      if (i < 0) return;
      zoomTo([i]);
      select(i, true);
    });
  }
};

const showTime = time => {
  const span = view.to - view.from;
  if (time < view.from || time > view.to) show(time - span / 2, time + span / 2);
  selectTime(time);
};

// A moment of a story may be the call or the answer of an operation that an anomaly cites.
const showMoment = time => {
  for (const number of [timeline.anomaly, ...page.anomalies.keys()]) {
    const cited = page.anomalies[number]?.operations.find(i => run.call[i] === time || endOf(i) === time);
    if (cited !== undefined) return showAnomaly(number, cited);
  }
  select(-1, false);
  showTime(time);
};

// The state marks an address as the page's own. The browser remembers where the reader was then.
const changeAddress = (method, address) => {
  try {
    history[method]('own', '', address);
  } catch {  // A sandbox forbids it, and some browsers limit its rate.
  }
};

// The address keeps the selected time and the search, so that a reader can share a moment.
const writeAddress = () => {
  if (!document.documentElement.dataset.ready) return;
  const search = document.getElementById('log-search').value;
  const fields = new URLSearchParams({
    time: timeline.cursor / (page.clock === 'time' ? 1e9 : 1),
    ...search &&
        {
          search
        }
  });
  changeAddress('replaceState', '#' + fields);
};

const readAddress = () => {
  const fields = new URLSearchParams(location.hash.slice(1)), time = parseFloat(fields.get('time'));
  if (!timeline.canvas || !Number.isFinite(time)) return;
  const returns = history.state !== null;
  const search = document.getElementById('log-search');
  search.value = fields.get('search') ?? '';
  search.dispatchEvent(new Event('input'));
  showTime(Math.min(Math.max(Math.round(time * (page.clock === 'time' ? 1e9 : 1)), 0), run.end));
  if (!returns) document.getElementById('timeline').scrollIntoView({behavior: 'instant'});
};

// Shows the time from the faults before the first violation to that violation.
const showFirstViolation = () => {
  const {from, focus, moment: end} = page.first, margin = Math.max((end - from) * 0.15, 1e9);
  const rounds = roundsAround(from, end, focus);
  if (rounds) show(rounds[0], rounds[1] + (rounds[1] - rounds[0]) * 0.2);
  else show(from - margin, end + margin);
  selectTime(focus);
};

const startTimeline = () => {
  timeline.canvas = document.getElementById('timeline-canvas');
  if (!timeline.canvas) return;
  timeline.overview = document.getElementById('overview-canvas');
  assignLanes();
  fillLanes();
  timeline.canvas.addEventListener('keydown', onKey);
  startPointers(timeline.canvas);
  startOverview(timeline.overview);
  startControls();
  startLogs();
  fillLegend();
  addPainter(timeline.canvas, drawTimeline);
  addPainter(timeline.overview, drawOverview);
};

const paintEverything = () => {
  readPalette();
  for (const painter of view.painters) painter.paint();
};

const startTheme = () => {
  const root = document.documentElement, system = matchMedia('(prefers-color-scheme: dark)');
  const refresh = () => { readPalette(); redraw(); };
  document.getElementById('theme').addEventListener(
      'click', refresh);  // after frame.js has switched it
  system.addEventListener('change', refresh);
  addEventListener('beforeprint', () => { root.classList.add('printing'); paintEverything(); });
  addEventListener('afterprint', () => { root.classList.remove('printing'); paintEverything(); });
};

// The first screen has room for a few lines of a crash: the top of its backtrace, or else its last words.
const showCrash = () => {
  const quote = document.querySelector('#first pre');
  if (!quote || /From \S+:$/.test(quote.previousSibling.textContent)) return;
  const lines = quote.textContent.split('\n'), at = lines.lastIndexOf('Backtrace:');
  quote.scrollTop = quote.scrollHeight * (at < 0 ? 1 : at / lines.length);
};

const start = async () => {
  const began = performance.now(), root = document.documentElement;
  readPalette();
  startTheme();
  showCrash();
  try {
    await loadColumns();
    startTimeline();
    startCharts();
    startCommands();
    showAll();
    timeline.anomaly = page.first?.anomaly ?? -1;
    if (page.first && logs.count > 0) showFirstViolation();
    paintEverything();
    if (logs.list) listAroundCursor();  // only now has the list its height
    // The timeline has moved what lies below it.
    document.querySelector('summary:target')?.scrollIntoView({behavior: 'instant'});
    readAddress();
    addEventListener('hashchange', readAddress);
    addEventListener('resize', redraw);
    addEventListener('scroll', schedulePaint, {passive: true});
    root.dataset.milliseconds = Math.round(performance.now() - began);
    root.dataset.ready = 'true';
  } catch (error) {
    root.dataset.error = String(error && error.stack || error);
    const note = document.createElement('p');
    note.className = 'note';
    note.textContent = 'The timeline and the charts could not be drawn: ' + error;
    document.getElementById('main').prepend(note);
  }
};
start();
