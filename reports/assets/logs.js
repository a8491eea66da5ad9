// Lists the merged logs around the selected time. Only a window of the rows is in the document, and it moves as
// the reader scrolls. Rows consist of text nodes, so a log's text is never parsed as HTML.
/* global withShortKeys, page, view, timeline, firstPlace, grouped, moment, redraw, show, writeAddress */
/* exported loadLogs, startLogs, selectTime */
const lineKinds = ['debug', 'info', 'warning', 'error', 'phase', 'fault', 'heal', 'leader', 'accused'];
const logs = {count: 0, ofNode: new Map(), warningsOfNode: new Map(), hidden: new Set(), opened: new Set(),
              words: [], level: 'fold', rows: [], begin: 0, end: 0, label: ''};
const logWindow = 200, shortestFold = 8, leadershipBit = 16;
const kindOf = i => logs.kind[i] & (leadershipBit - 1);
const sourceOf = i => page.sources[logs.source[i]];

const shownText = i => {
  const {node, file} = sourceOf(i), text = logs.text[i];
  return !file ? withShortKeys(text) : text.startsWith(node + ' ') ? text.slice(node.length + 1) : text;
};

const loadLogs = (column, bytes) => {
  logs.time = column('log-time').map(microseconds => microseconds * 1e3);
  logs.source = Uint32Array.from(column('log-source'));
  logs.kind = Uint8Array.from(column('log-kind'));
  logs.text = new TextDecoder().decode(bytes).split('\n');
  logs.count = logs.time.length;
  const add = (lines, node, i) => (lines.get(node) ?? lines.set(node, []).get(node)).push(i);
  for (let i = 0; i < logs.count; ++i) {
    const {node, file} = sourceOf(i);
    if (file) add(logs.ofNode, node, i);
    if (file && kindOf(i) >= 2) add(logs.warningsOfNode, node, i);
  }
};

// Finds the lines that are never folded: events, warnings, lines about leaders, and near the first violation the
// first few lines of each pattern on each node. A line whose pattern no log had before is also marked as new.
const findNotable = () => {
  const margin = 1e9, firstFew = 3, known = new Set(), near = new Map();
  const from = page.first?.from ?? Infinity, to = (page.first?.moment ?? -Infinity) + margin;
  logs.notable = logs.kind.map(kind => kind >= 2);
  logs.fresh = new Set();
  for (let i = 0; i < logs.count && logs.time[i] <= to; ++i) {
    if (!sourceOf(i).file) continue;
    const pattern = logs.text[i].slice(0, 80).replace(/\w*\d\w*/g, '#').slice(0, 48);
    if (logs.time[i] >= from - margin) {
      const key = logs.source[i] + pattern, times = (near.get(key) ?? 0) + 1;
      near.set(key, times);
      if (times <= firstFew) logs.notable[i] = 1;
      if (logs.time[i] >= from && !known.has(pattern)) logs.fresh.add(i);
    }
    known.add(pattern);
  }
};

// A row is a line, or a fold of the `folded` lines that begin with it. Cleave's events pass every level.
const filterLogs = () => {
  const folds = logs.level === 'fold' && logs.words.length === 0, least = +logs.level || 0;
  // A reader types what a row shows, or what the file has.
  const searched = (text, i) => [`${sourceOf(i).node} ${shownText(i)}`, text].join('\n').toLowerCase();
  if (logs.words.length > 0) logs.lower ??= logs.text.slice(0, logs.count).map(searched);
  const shown = page.sources.map(({node, file}) => !logs.hidden.has(file ? node : ''));
  const rows = logs.rows = [];
  let routine = [], count = 0;
  const flush = () => {
    if (routine.length >= shortestFold && !logs.opened.has(routine[0])) {
      rows.push({line: routine[0], folded: routine.length, last: routine.at(-1)});
    } else {
      for (const line of routine) rows.push({line});
    }
    routine = [];
  };
  for (let i = 0; i < logs.count; ++i) {
    if (!shown[logs.source[i]] || kindOf(i) < least) continue;
    if (!logs.words.every(({text, wanted}) => logs.lower[i].includes(text) === wanted)) continue;
    ++count;
    if (folds && !logs.notable[i]) {
      routine.push(i);
    } else {
      if (routine.length > 0) flush();
      rows.push({line: i});
    }
  }
  flush();
  document.getElementById('log-count').textContent =
    (count < logs.count ? grouped(count) + ' of ' : '') + grouped(logs.count) + ' lines' +
    (page['logs-cut'] ? '; the files have more' : '');
};

const logElement = (style, time, node, text) => {
  const row = document.createElement('p');
  row.className = style;
  for (const [tag, content] of [['time', moment(time)], ['b', node], ['span', text]]) {
    row.appendChild(document.createElement(tag)).textContent = content;
  }
  return row;
};

const rowElement = place => {
  const {line, folded, last} = logs.rows[place], {node, file} = sourceOf(line), kind = lineKinds[kindOf(line)];
  const text = shownText(line), [head, ...traceback] = text.split(' ⏎ ');
  const row = folded
    ? logElement('fold', logs.time[line], '', `${grouped(folded)} routine lines, until ${moment(logs.time[last])}`)
    : logElement(kind + (file ? '' : ' event'), logs.time[line], node, head);
  row.dataset.place = place;
  row.tabIndex = -1;
  if (folded) return row;
  if (traceback.length > 0) {
    row.lastChild.appendChild(document.createElement('samp')).textContent = '\n' + traceback.join('\n');
  }
  const ofCommand = node.startsWith('--');
  if (file) row.title = ofCommand ? file : `nodes/${node}/${file}`;
  const tags = [
    file && !ofCommand && logs.severalFiles && file.slice(0, -4),
    file && kind !== 'info' && !text.toLowerCase().includes(kind) && kind,
    traceback.length > 0 && `\u25B8 ${traceback.length + 1} lines`, logs.fresh.has(line) && 'new'
  ];
  for (const tag of tags.filter(word => word).reverse()) {
    const label = document.createElement('i');
    label.textContent = tag;
    row.lastChild.prepend(label);
  }
  return row;
};

const placeOfCursor = () => firstPlace(0, logs.rows.length, place => logs.time[logs.rows[place].line] <= timeline.cursor);

const rowAt = place => logs.list.querySelector(`[data-place="${place}"]`);

// Puts the rows around `place` into the list, and scrolls so that this row is `offset` pixels below its top.
const listRows = (place, offset) => {
  const list = logs.list, cursor = placeOfCursor(), rows = [];
  logs.begin = Math.max(0, place - logWindow / 2);
  logs.end = Math.min(logs.rows.length, logs.begin + logWindow);
  for (let i = logs.begin; i < logs.end; ++i) rows.push(rowElement(i));
  const mark = logElement('cursor', timeline.cursor, '', logs.label), anchor = rows[place - logs.begin] ?? mark;
  if (cursor >= logs.begin && cursor <= logs.end) rows.splice(cursor - logs.begin, 0, mark);
  const focused = list.contains(document.activeElement) && document.activeElement.dataset.place;
  list.replaceChildren(...rows);
  list.scrollTop = anchor.offsetTop - offset;
  if (focused) (rowAt(focused) ?? list).focus({preventScroll: true});
};
const listAroundCursor = () => listRows(placeOfCursor(), logs.list.clientHeight / 2);

// Moves the cursor. The lines around it are unfolded.
const selectTime = (time, label = '') => {
  timeline.cursor = time;
  logs.label = label;
  writeAddress();
  redraw();
  if (!logs.list) return;
  const before = logs.rows[placeOfCursor() - 1];
  if (before?.folded && logs.time[before.last] > time) {
    logs.opened.add(before.line);
    filterLogs();
  }
  listAroundCursor();
};

const offsetInList = row => row.offsetTop - logs.list.scrollTop;

const onLogScroll = () => {
  const {list} = logs, near = list.clientHeight;
  const above = logs.begin > 0 && list.scrollTop < near;
  const below = logs.end < logs.rows.length && list.scrollHeight - list.scrollTop < 2 * near;
  const top = (above || below) && [...list.children].find(row => row.dataset.place && offsetInList(row) >= 0);
  if (top) listRows(+top.dataset.place, offsetInList(top));
};

// A click opens a fold. On a line it shows the whole text, and moves the cursor there.
const onLogClick = event => {
  const row = event.target.closest('[data-place]');
  if (!row || !getSelection().isCollapsed) return;
  const place = +row.dataset.place, {line, folded} = logs.rows[place], offset = offsetInList(row);
  const whole = !folded && !row.classList.contains('whole'), time = logs.time[line], span = view.to - view.from;
  if (folded) {
    logs.opened.add(line);
    filterLogs();
  } else {
    timeline.cursor = time;
    logs.label = '';
    writeAddress();
    if (time < view.from || time > view.to) show(time - span / 2, time + span / 2);
    redraw();
  }
  listRows(place, offset);
  rowAt(place).classList.toggle('whole', whole);
};

const onLogKey = event => {
  const by = {ArrowUp: -1, ArrowDown: 1}[event.key], {place} = event.target.dataset;
  if (event.key === 'Enter') return onLogClick(event);
  if (!by) return;
  event.preventDefault();
  const inView = [...logs.list.children].find(row => row.dataset.place && offsetInList(row) >= 0);
  (place === undefined ? inView : rowAt(+place + by))?.focus();
};

const startLogs = () => {
  const panel = document.getElementById('log-panel');
  if (!panel || logs.count === 0) return;
  panel.hidden = false;
  logs.list = document.getElementById('log-lines');
  logs.severalFiles = new Set(page.sources.filter(({node, file}) => file && !node.startsWith('--'))
                                  .map(({file}) => file))
                          .size > 1;
  const refresh = () => { filterLogs(); listAroundCursor(); };
  for (const node of [...[...logs.ofNode.keys()].sort((a, b) => a.localeCompare(b, 'en', {numeric: true})), '']) {
    const label = document.createElement('label'), box = document.createElement('input');
    Object.assign(box, {type: 'checkbox', checked: true, value: node});
    box.addEventListener('change', () => { logs.hidden[box.checked ? 'delete' : 'add'](node); refresh(); });
    label.append(box, ' ' + (node || 'events'));
    document.getElementById('log-nodes').append(label);
  }
  const level = document.getElementById('log-level'), search = document.getElementById('log-search');
  level.addEventListener('change', () => { logs.level = level.value; refresh(); });
  // A line must have every word and "quoted phrase", but none that follows a minus.
  search.addEventListener('input', () => {
    logs.words = [...search.value.toLowerCase().matchAll(/(-?)(?:"([^"]+)"?|(\S+))/g)]
      .map(([, minus, phrase, word]) => ({text: phrase ?? word, wanted: !minus}));
    writeAddress();
    refresh();
  });
  logs.list.addEventListener('scroll', onLogScroll, {passive: true});
  logs.list.addEventListener('click', onLogClick);
  logs.list.addEventListener('keydown', onLogKey);
  findNotable();
  refresh();
};
