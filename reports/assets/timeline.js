// Draws the timeline. Each node has a strip (nodes.js), and below it one row for its clients, in which each
// client thread has a lane, which grows as the reader zooms in. A process keeps its lane. When an unknown outcome
// ends the process, the next process of the thread takes over the lane. Lanes store their operations in order,
// with running counts of fails and infos. So two binary searches find the content of any pixel, exactly and at
// any zoom level, without precomputed levels of detail.
const timeline = {lanes: [], lane: null, top: 0, selected: -1, anomaly: -1, hovered: -1, cursor: 0,
                  shown: [true, true, true], key: 0, ink: null, pointers: new Map()};
const laneLeft = 58, clientsHeight = 24, labelledHeight = 19, mostRoom = 560, mostDetail = 6000;

// A storm has hundreds of processes with a few requests each, so an operation takes the first free lane of its node.
const packLanes = () => {
  const lane = new Uint32Array(run.count), endsOfNode = page.nodes.map(() => []);
  for (let i = 0; i < run.count; ++i) {
    const ends = endsOfNode[run.node[i]], free = ends.findIndex(end => end < run.call[i]);
    lane[i] = free < 0 ? ends.length : free;
    ends[lane[i]] = endOf(i);
  }
  groupByNode(lane, [...Array(Math.max(...endsOfNode.map(ends => ends.length))).keys()]);
};

const assignLanes = () => {
  if (stormRounds.length > 0) return packLanes();
  const lane = new Uint32Array(run.count), laneOf = new Map(), lanes = [], retired = [];
  // A selection may lack the operation that ended a process. Its last one in the page ends it then.
  const lastOf = new Map();
  if (run.index) run.process.forEach((process, i) => lastOf.set(process, i));
  for (let i = 0; i < run.count; ++i) {
    const process = run.process[i];
    let at = laneOf.get(process);
    if (at === undefined) {
      const wanted = page.concurrency > 0 ? process % page.concurrency : -1;
      const place = retired.findIndex(old => old.end <= run.call[i] && (wanted < 0 || old.wanted === wanted));
      if (place >= 0 && place < 256) {
        at = retired[place].lane;
        retired.splice(place, 1);
      } else {
        at = lanes.length;
        lanes.push({wanted, count: 0, end: -1, first: process});
      }
      laneOf.set(process, at);
    }
    lane[i] = at;
    ++lanes[at].count;
    if (run.outcome[i] === 2 || lastOf.get(process) === i) {
      const end = run.duration[i] < 0 ? Infinity : endOf(i);
      retired.push({lane: at, end, wanted: lanes[at].wanted});
    }
  }
  groupByNode(lane, lanes.map(({first}) => first));
};

// Splits the threads' lanes by node, and sorts them by node and by the number of their first process. A node's
// strip is a lane without operations.
const groupByNode = (lane, firstProcess) => {
  const names = namesOfNodes(), placeOfNode = page.nodes.map(name => names.indexOf(name)), threads = firstProcess.length;
  const rows = names.map((name, node) => ({name, node, first: -Infinity})), rowOf = new Map();
  const keyOf = i => run.node[i] * threads + lane[i];
  for (let i = 0; i < run.count; ++i) {
    if (rowOf.has(keyOf(i))) continue;
    rows.push({node: placeOfNode[run.node[i]], first: firstProcess[lane[i]]});
    rowOf.set(keyOf(i), rows.at(-1));
  }
  rows.sort((a, b) => a.node - b.node || a.first - b.first).forEach((row, place) => { row.place = place; });
  for (let i = 0; i < run.count; ++i) lane[i] = rowOf.get(keyOf(i)).place;
  Object.assign(timeline, {
    lane,
    laneCount: rows.length,
    nodeCount: names.length,
    nodeOf: rows.map(row => row.name),
    groupOf: rows.map(row => row.node)
  });
};

// Fills the lanes with the operations that pass the filters.
const fillLanes = () => {
  const {lane, laneCount, shown, key} = timeline, size = new Uint32Array(laneCount);
  const keep = i => shown[run.outcome[i]] && (key === 0 || run.key[i] === key);
  for (let i = 0; i < run.count; ++i) if (keep(i)) ++size[lane[i]];
  timeline.lanes = Array.from(size, n => ({
    operations: new Uint32Array(n), fails: new Uint32Array(n + 1), infos: new Uint32Array(n + 1), used: 0}));
  for (let i = 0; i < run.count; ++i) {
    if (!keep(i)) continue;
    const to = timeline.lanes[lane[i]], at = to.used++;
    to.operations[at] = i;
    to.fails[at + 1] = to.fails[at] + (run.outcome[i] === 1);
    to.infos[at + 1] = to.infos[at] + (run.outcome[i] === 2);
  }
};

// The first index in a lane, starting at `low`, whose operation was called at or after a time.
const placeAt = (lane, time, low = 0) =>
  firstPlace(low, lane.used, place => run.call[lane.operations[place]] < time);

// The places of a lane's operations in the view, from the first up to the last.
const placesInView = lane => {
  const first = placeAt(lane, view.from), running = first > 0 && endOf(lane.operations[first - 1]) >= view.from;
  return [first - running, placeAt(lane, view.to)];
};

// The height that lanes need at this zoom. It grows with the room between two operations of a lane.
const zoomedHeight = (counts, width) => {
  const roomOfLabel = 50, busy = counts.filter(count => count > 0);
  const room = (width - laneLeft) * busy.length / busy.reduce((sum, count) => sum + count, 0);
  return room < roomOfLabel / 2 ? 0 : Math.floor(labelledHeight * Math.min(room / roomOfLabel || 1, 1));
};

// The visible rows begin with timeline.top. `tops` has the y of each, and of the end of the last one.
const geometry = () => {
  const {canvas, laneCount, nodeCount, nodeOf, groupOf} = timeline,
                                               width = canvas.clientWidth || 600;
  const counts = timeline.lanes.map(placesInView).map(([from, to]) => to - from);
  const zoomed = zoomedHeight(counts, width);
  // The logs must fit on the screen too, unless the reader has zoomed in on the operations.
  const least = Math.max(innerHeight * (logs.count > 0 ? 0.38 : 0.6), 240, nodeCount * (nodeHeight + clientsHeight));
  const packed = stormRounds.length > 0, busy = new Array(nodeCount).fill(0);
  counts.forEach((count, row) => { busy[groupOf[row]] += count > 0; });
  const room = zoomed > 0 || packed ? mostRoom : Math.min(least, mostRoom);
  const sharers = new Array(nodeCount).fill(-1),
        ownRow = Math.min(Math.max(Math.floor(Math.min(least, mostRoom) / laneCount), 14), 28);
  for (const node of groupOf)
    if (node >= 0) ++sharers[node];  // all rows of a node but its strip
  // Idle lanes stay thin only if room is short, because a lane that moves is hard to follow.
  const crowded = nodeCount * nodeHeight + (laneCount - nodeCount) * zoomed > room;
  const heightOf = row => {
    if (nodeOf[row] !== undefined) return nodeHeight;
    if (packed && groupOf[row] >= 0) {  // A round makes sense only with all nodes in sight.
      const share = Math.max(Math.min(3 * labelledHeight, room / nodeCount - nodeHeight - 1), labelledHeight);
      return counts[row] === 0 ? 0 : Math.min(labelledHeight, share / busy[groupOf[row]]);
    }
    const thin = groupOf[row] < 0 ? ownRow : Math.max(Math.floor(clientsHeight / sharers[groupOf[row]]), 1);
    return crowded && counts[row] === 0 ? thin : Math.max(thin, zoomed);
  };
  let lastTop = laneCount - 1;
  for (let used = heightOf(lastTop); lastTop > 0 && (used += heightOf(lastTop - 1)) <= room;)
    --lastTop;
  timeline.top = Math.min(Math.max(timeline.top, 0), lastTop);
  const head = packed ? 32 : nodeCount > 0 ? 16 : faultSpace, tops = [head];
  for (let row = timeline.top; row < laneCount && tops.at(-1) + heightOf(row) <= head + room; ++row) {
    tops.push(tops.at(-1) + heightOf(row));
  }
  return {width, rows: tops.length - 1, head, tops, height: tops.at(-1) + 22};
};
const xOf = (time, width) => laneLeft + (time - view.from) / (view.to - view.from) * (width - laneLeft);
const timeAt = (x, width) => view.from + (x - laneLeft) / (width - laneLeft) * (view.to - view.from);

// `until` is the x up to which its label may reach.
const drawOperation = (context, i, y, height, width, until = 0) => {
  if (height < 8) [y, height] = [y - 2, height + 4];  // a thin lane has no room for margins
  const outcome = run.outcome[i], from = xOf(run.call[i], width);
  const to = Math.max(xOf(endOf(i), width), from + 1.5), left = Math.max(from, laneLeft - 2);
  const wide = Math.min(to, width + 2) - left;
  context.fillStyle = context.strokeStyle = outcomeColour(outcome);
  if (outcome === 0) {
    context.fillRect(left, y + 2, wide, height - 4);
  } else {
    context.globalAlpha = 0.22;
    context.fillRect(left, y + 2, wide, height - 4);
    context.globalAlpha = 1;
    if (outcome === 1) {
      context.strokeRect(left + 0.5, y + 2.5, Math.max(wide - 1, 0.5), height - 5);
    } else {  // open to the right: it may still take effect
      context.beginPath();
      context.moveTo(left + wide, y + 2.5);
      context.lineTo(left + 0.5, y + 2.5);
      context.lineTo(left + 0.5, y + height - 2.5);
      context.lineTo(left + wide, y + height - 2.5);
      context.stroke();
    }
  }
  if (height >= 14 && to >= laneLeft) drawLabel(context, i, y + height / 2 + 0.5, left, left + wide, until);
};

// Writes into the bar from `left` to `right`, or behind it if more of the text fits there. Most operations are far
// shorter than the pause after them.
const drawLabel = (context, i, y, left, right, until) => {
  const outcome = run.outcome[i], margin = 4, inside = right - left - 2 * margin, behind = until - right - 2 * margin;
  if (Math.max(inside, behind) < 26 || (outcome === 1 && stormRounds.length > 0)) return;
  let text = ['', '\u2715 ', '? '][outcome] + describe(i);
  const needed = context.measureText(text).width, within = needed <= inside || inside >= behind;
  const room = Math.min(within ? inside : behind, needed);
  if (needed > room) text = text.slice(0, Math.max(Math.floor(text.length * room / needed) - 2, 1)) + '\u2026';
  context.fillStyle = within && outcome === 0 ? palette.surface : palette.ink;
  context.fillText(text, (within ? left : right) + margin, y, room);
};

// Draws many operations per pixel: stacked colours show the share of each outcome. Fails and infos are always
// visible.
const drawDense = (context, lane, y, height, width) => {
  const cell = 2, margin = height < 8 ? 0 : 1.5, inner = height - 2 * margin;
  let place = placeAt(lane, view.from);
  if (place > 0 && endOf(lane.operations[place - 1]) > view.from) --place;
  const perPixel = (view.to - view.from) / (width - laneLeft);
  for (let x = laneLeft; x < width && place < lane.used; x += cell) {
    const next = placeAt(lane, timeAt(x + cell, width), place);
    if (next === place) continue;
    const fails = lane.fails[next] - lane.fails[place], infos = lane.infos[next] - lane.infos[place];
    const count = next - place, ok = count - fails - infos;
    let bottom = y + height - margin;
    for (const [n, colour] of [[ok, palette.ok], [fails, palette.fail], [infos, palette.info]]) {
      if (n === 0) continue;
      const share = Math.max(inner * n / count, Math.min(3, inner / 3));
      context.fillStyle = colour;
      context.fillRect(
          x, Math.max(bottom - share, y + margin), cell, Math.min(share, bottom - y - margin));
      bottom -= share;
    }
    // An operation that is longer than its pixels is drawn in full length.
    const last = lane.operations[next - 1];
    if (endOf(last) - run.call[last] > 2 * cell * perPixel)
      drawOperation(context, last, y, height, width);
    place = next;
  }
};

const outline = (context, i, width, shape, colour) => {
  const row = timeline.lane[i] - timeline.top;
  if (row < 0 || row >= shape.rows) return;
  const from = xOf(run.call[i], width), to = Math.max(xOf(endOf(i), width), from + 6);
  if (to < laneLeft || from > width) return;
  const y = shape.tops[row];
  context.strokeStyle = colour;
  context.lineWidth = 2;
  context.strokeRect(from - 2, y - 1, to - from + 4, shape.tops[row + 1] - y + 2);
  context.lineWidth = 1;
  if (stormRounds.length === 0 || colour !== palette.warn) return;
  // Among the requests of a storm, it has no room for its usual label.
  const text = describe(i), wide = context.measureText(text).width + 8;
  const left = to + 4 + wide < width ? to + 4 : from - 4 - wide, top = Math.min(y, shape.tops.at(-1) - 15);
  context.fillStyle = colour;
  context.fillRect(left, top, wide, 15);
  context.fillStyle = palette.surface;
  context.fillText(text, left + 4, top + 8);
};

// Names the process whose operations a lane shows. One lane may have several, one after the other.
const processAt = lane => {
  if (lane.used === 0) return '';
  const last = Math.max(placeAt(lane, view.to) - 1, 0), begun = placeAt(lane, view.from);
  const first = begun > 0 && endOf(lane.operations[begun - 1]) >= view.from ? begun - 1 :
                                                                              Math.min(begun, last);
  const [one, other] = [first, last].map(place => processOf(lane.operations[place]));
  return one === other ? 'p ' + one : `p ${one}\u2026`;
};

const drawNodeName = (context, name, y, width) => {
  context.fillStyle = palette.quiet;
  context.fillRect(0, y, width, 0.5);
  context.save();
  context.fillStyle = palette.ink;
  context.font = '650 13px ' + palette.font;
  context.fillText(name, 4, y + 11, laneLeft - 8);
  context.font = '11px ' + palette.font;
  if (Object.hasOwn(page.roles, name)) context.fillText(page.roles[name], 4, y + 25, laneLeft - 8);
  context.restore();
};

// Draws a line at the first violation, and one at the selected time.
const drawMoments = (context, width, shape) => {
  const marks = [[page.first?.moment, palette.warn, 'violation']];
  if (logs.count > 0 && timeline.cursor !== page.first?.moment)
    marks.push([timeline.cursor, palette.accent, '']);
  for (const [time, colour, label] of marks) {
    if (!(time >= view.from && time <= view.to)) continue;
    const x = xOf(time, width), room = context.measureText(label).width;
    context.fillStyle = colour;
    const top = timeline.nodeCount > 0 ? 4 : shape.head - 12;
    context.fillRect(x - 0.75, top, 1.5, shape.tops.at(-1) - top);
    if (timeline.nodeCount > 0)
      context.fillText(label, x - room > laneLeft ? x - room - 4 : x + 4, 8);
  }
};

const drawTimeline = () => {
  const shape = geometry(), {context, width} = prepare(timeline.canvas, shape.height);
  const bottom = shape.tops.at(-1), nodes = timeline.nodeOf.slice(timeline.top, timeline.top + shape.rows);
  if (timeline.nodeCount === 0) drawFaultBands(context, laneLeft, width, shape.head, bottom - shape.head);
  drawTimeAxis(context, laneLeft, width, bottom, shape.head);
  const rows = timeline.lanes.slice(timeline.top, timeline.top + shape.rows);
  const ranges = rows.map(placesInView);
  const detailed = ranges.reduce((sum, [from, to]) => sum + to - from, 0) <= mostDetail;
  context.save();
  context.beginPath();
  context.rect(laneLeft, shape.head, width - laneLeft, bottom - shape.head);
  context.clip();
  rows.forEach((lane, row) => {
    const y = shape.tops[row], height = shape.tops[row + 1] - y;
    if (nodes[row] !== undefined) {
      const next = nodes.findIndex((name, later) => later > row && name !== undefined);
      return drawNode(context, nodes[row], y, shape.tops.at(next), width);
    }
    if (!detailed) return drawDense(context, lane, y, height, width);
    for (let place = ranges[row][0]; place < ranges[row][1]; ++place) {
      const next = place + 1 < lane.used ? xOf(run.call[lane.operations[place + 1]], width) : Infinity;
      drawOperation(context, lane.operations[place], y, height, width, next);
    }
  });
  drawGaps(context, laneLeft, width, shape.head, bottom - shape.head);
  if (timeline.hovered >= 0) outline(context, timeline.hovered, width, shape, palette.quiet);
  if (timeline.selected >= 0) outline(context, timeline.selected, width, shape, palette.accent);
  // These come last, so that a wrong operation stays red when it is selected.
  for (const i of page.anomalies[timeline.anomaly]?.operations ?? []) outline(context, i, width, shape, palette.warn);
  context.restore();
  drawRounds(context, shape.head - 16, bottom, width);
  drawMoments(context, width, shape);
  rows.forEach((lane, row) => {
    if (nodes[row] !== undefined) return drawNodeName(context, nodes[row], shape.tops[row], width);
    context.fillStyle = palette.quiet;
    const middle = (shape.tops[row] + shape.tops[row + 1]) / 2;
    if (shape.tops[row + 1] - shape.tops[row] >= 14 && stormRounds.length === 0)
      context.fillText(processAt(lane), 4, middle, laneLeft - 8);
  });
  context.fillStyle = palette.quiet;
  for (const [row, name] of ['partition', 'kill', 'pause'].entries()) {
    if (timeline.nodeCount === 0 && page.faults.some(fault => fault.fault === name)) {
      context.fillText(name, 4, shape.head - 14 * (3 - row) + 9);
    }
  }
  const more = timeline.laneCount - timeline.top - shape.rows;
  for (const button of document.querySelectorAll('[data-timeline^="rows-"]')) {
    button.hidden = timeline.laneCount <= shape.rows;
  }
  if (more > 0 || timeline.top > 0) {
    context.textAlign = 'right';
    context.fillText(`rows ${timeline.top + 1} to ${timeline.top + shape.rows} of ${timeline.laneCount}`,
                     width - 4, 7);
    context.textAlign = 'left';
  }
};

// Draws the overview of the whole run: its load, faults and anomalies, and the visible time range.
const drawOverview = () => {
  const {context, width, height} = prepare(timeline.overview, 30), x = t => t / run.end * width;
  if (!timeline.busy || timeline.busy.length !== Math.ceil(width / 2)) {
    timeline.busy = new Float64Array(Math.ceil(width / 2));
    const source = run.histogram ?? run, last = timeline.busy.length - 1;
    const barOf = time => Math.min(Math.floor(time / run.end * timeline.busy.length), last);
    for (let i = 0; i < source.count; ++i)
      timeline.busy[barOf(source.call[i])] += weightOf(source, i);
    if (run.histogram) {  // some bars hold one bin more than others
      const bins = new Uint32Array(last + 1);
      for (let time = source.width / 2; time < run.end; time += source.width) ++bins[barOf(time)];
      timeline.busy = timeline.busy.map((count, bar) => count / Math.max(bins[bar], 1));
    }
  }
  const most = timeline.busy.reduce((a, b) => Math.max(a, b), 1), least = page.faults.length > width / 4 ? 0 : 1;
  for (const fault of page.faults) {
    context.globalAlpha = 0.25;
    context.fillStyle = faultColour(fault);
    context.fillRect(x(fault.start), 0, Math.max(x(fault.end) - x(fault.start), least), height);
  }
  context.globalAlpha = 0.7;
  context.fillStyle = palette.ok;
  timeline.busy.forEach((n, i) => context.fillRect(i * 2, height - n / most * (height - 12), 2, n / most * (height - 12)));
  context.globalAlpha = 1;
  context.fillStyle = palette.warn;
  for (const anomaly of page.anomalies) {
    for (const i of anomaly.operations.slice(0, 1)) {
      const at = x(run.call[i]);
      context.beginPath();
      context.moveTo(at - 5, 0);
      context.lineTo(at + 5, 0);
      context.lineTo(at, 9);
      context.fill();
    }
  }
  context.strokeStyle = palette.accent;
  context.lineWidth = 2;
  const from = Math.max(x(view.from), 1), to = Math.min(x(view.to), width - 1);
  context.strokeRect(from, 1, Math.max(to - from, 3), height - 2);
};

const select = (i, reveal) => {
  timeline.selected = i;
  showDetails(i);
  if (i >= 0) selectTime(run.call[i], describe(i));
  if (i >= 0 && reveal) {
    const rows = geometry().rows, row = timeline.lane[i];
    if (row < timeline.top || row >= timeline.top + rows) timeline.top = row - (rows >> 1);
    const span = view.to - view.from;
    if (endOf(i) < view.from || run.call[i] > view.to) show(run.call[i] - span / 2, run.call[i] + span / 2);
  }
  redraw();
};

const zoomTo = operations => {
  let from = Infinity, to = 0;
  for (const i of operations) {
    from = Math.min(from, run.call[i]);
    // An operation with an unknown outcome has no reliable end, so only its start counts.
    to = Math.max(to, run.outcome[i] === 2 ? run.call[i] : endOf(i));
  }
  const margin = Math.max((to - from) * 0.25, page.clock === 'time' ? 1e5 : 2);
  show(from - margin, to + margin);
};

const showAnomaly = (number, operation) => {
  const anomaly = page.anomalies[number];
  if (!anomaly) return;
  timeline.anomaly = number;  // even if it cites no operation, so that the next step continues from here
  document.getElementById('search-result').textContent = `Anomaly ${number + 1} of ${page.anomalies.length}`;
  if (anomaly.operations.length === 0) return redraw();
  if (anomaly.operations.some(i => run.key[i] !== timeline.key)) setKeyFilter(0);
  zoomTo(anomaly.operations);
  select(operation ?? anomaly.wrong.at(-1) ?? anomaly.operations[0], true);
};

// Shows the details of an operation. They consist of text nodes, so text from clients and servers is never
// parsed as HTML.
const showDetails = i => {
  const box = document.getElementById('details'), add = (parent, tag, text) => {
    const element = document.createElement(tag);
    element.textContent = text;
    parent.append(element);
    return element;
  };
  box.replaceChildren();
  if (i < 0) return;
  const outcome = outcomes[run.outcome[i]], head = add(box, 'p', '');
  add(head, 'span', outcome).className = 'outcome ' + outcome;
  add(head, 'code', ' ' + describe(i));
  const terms = add(box, 'dl', '');
  terms.className = 'terms';
  const term = (name, text) => {
    if (text === '') return;
    const pair = add(terms, 'div', '');
    add(pair, 'dt', name);
    add(pair, 'dd', text);
  };
  const cited = page.anomalies.filter(anomaly => anomaly.operations.includes(i));
  const wrong = cited.find(anomaly => anomaly.wrong.includes(i));
  if (cited.length > 0) {
    const words = wrong ? `the wrong result of ${wrong.name}` : `a part of the proof of ${cited[0].name}`;
    add(head, 'span', ` is ${words}.`).className = wrong ? 'differs' : 'quiet';
  }
  term('Event', grouped(run.position[i]) +
       (run.completion[i] ? ' to ' + grouped(run.position[i] + run.completion[i]) : ''));
  term('Process', processOf(i));
  term('Node', page.nodes[run.node[i]]);
  term('Key', run.text(run.key[i]));
  term('Input', run.text(run.input[i]));
  term('Result', run.text(run.output[i]));
  term('Error', run.text(run.error[i]));
  if (page.clock === 'time') {
    term('Called', moment(run.call[i], 1e3));
    term('Duration', duration(run.duration[i]));
  }
  const active = page.faults.filter(fault => fault.start <= endOf(i) && fault.end >= run.call[i]);
  term('Active faults', active.map(fault => fault.text).join('; '));
};
