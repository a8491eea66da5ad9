// Draws a node's strip in the timeline, above the lanes of its clients: its role and state over time,
// its faults, and a tick for each line of its logs.
/* global run, page, view, palette, logs, firstPlace, hatch, faultColour, laneLeft, xOf, endOf, sourceOf,
   stormRounds, statesInStorm, drawCrashes */
/* exported nodeHeight, namesOfNodes, statesOf, drawNode */
const nodeHeight = 37, nodeStates = new Map();

// The cluster's nodes in their order, and then others that have answered or were struck.
const namesOfNodes = () => {
  const others = [...page.nodes, ...page.faults.flatMap(fault => fault.nodes)].filter(name => name);
  others.sort((a, b) => a.localeCompare(b, 'en', {numeric: true}));
  return page.cluster.length > 0 || page.nodes.length > 1 ? [...new Set([...page.cluster, ...others])] : [];
};

// What the cut links of a fault mean for a node. A link that works in one direction only counts as cut.
const sideOf = (node, fault) => {
  const cut = new Set(fault.cut), peers = page.cluster.filter(peer => peer !== node);
  const reached = peers.filter(peer => !cut.has(`${node}>${peer}`) && !cut.has(`${peer}>${node}`)).length;
  if (reached === peers.length) return '';
  return reached === 0 ? 'isolated' : 2 * (reached + 1) <= page.cluster.length ? 'in a minority' : '';
};

// When a node next wrote to a log, or to the log `file`; `end` at the latest.
const nextLine = (node, time, end, file) => {
  const lines = logs.ofNode.get(node) ?? [];
  for (let at = firstPlace(0, lines.length, i => logs.time[lines[i]] < time); logs.time?.[lines[at]] < end; ++at) {
    if (!file || sourceOf(lines[at]).file === file) return logs.time[lines[at]];
  }
  return end;
};

// The first sign of life after a server's exit: an answer, or a line in its log. Its last words may be seen
// a little after the exit, so they do not count.
const backAfter = ({node, time, file}) => {
  const lastWords = 25e7, number = page.nodes.indexOf(node), end = nextLine(node, time + lastWords, run.end, file);
  for (let i = firstPlace(0, run.count, j => run.call[j] < time); number > 0 && run.call[i] < end; ++i) {
    if (run.node[i] === number && run.outcome[i] === 0) return Math.min(endOf(i), end);
  }
  return end;
};

// A later state is drawn over an earlier one.
const statesOf = node => {
  const states = [], add = (name, start, end) => { if (name) states.push({name, start, end}); };
  // A storm knows its leaders sooner than the polls do.
  const stormBegan = stormRounds[0]?.start ?? Infinity, stormEnded = stormRounds.at(-1)?.end ?? Infinity;
  page.leaders.forEach(({node: leader, time}, i) => {
    const name = leader === node && 'leader', end = page.leaders[i + 1]?.time ?? time;
    if (time < stormBegan) add(name, time, Math.min(end, stormBegan));
    if (time > stormEnded) add(name, time, end);
  });
  for (let i = states.length - 1; i > 0; --i) {
    const [earlier, later] = [states[i - 1], states[i]];
    if (earlier.name === later.name && earlier.end === later.start) earlier.end = states.splice(i, 1)[0].end;
  }
  states.push(...statesInStorm(node));
  for (const fault of page.faults) if (fault.cut.length > 0) add(sideOf(node, fault), fault.start, fault.end);
  const own = page.faults.filter(fault => fault.nodes.includes(node));
  for (const fault of own) add(fault.fault === 'pause' && 'paused', fault.start, fault.end);
  for (const fault of own) add(fault.down && 'down', fault.start, nextLine(node, fault.stopped, fault.end));
  for (const exit of page.exits) if (exit.node === node) add('down', exit.time, backAfter(exit));
  const blocks = page.faults.filter(({fault}) => fault !== 'storm' || stormRounds.length === 0);
  return {states, faults: blocks.filter(fault => fault.nodes.length === 0 || fault.nodes.includes(node))};
};

// Draws a bar from `start` to `end`, with the first of the labels that fits. Returns its x and width.
const drawBar = (context, {start, end}, y, height, width, fill, ink, labels) => {
  const from = Math.max(xOf(start, width), laneLeft), wide = Math.max(Math.min(xOf(end, width), width) - from, 2);
  context.fillStyle = fill;
  context.fillRect(from, y, wide, height);
  context.fillStyle = ink;
  const label = wide > 20 && labels.find(text => context.measureText(text).width < wide - 6);
  if (label) context.fillText(label, from + 4, y + height / 2 + 0.5);
  return [from, wide];
};

// A tick has the colour of the gravest line in its two pixels.
const drawTicks = (context, node, y, width) => {
  for (const [lines, colour] of [[logs.ofNode, palette.quiet], [logs.warningsOfNode, palette.warn]]) {
    const own = lines.get(node) ?? [], cell = 2 * (view.to - view.from) / (width - laneLeft);
    context.fillStyle = colour;
    for (let at = 0, time = view.from; ; time = logs.time[own[at++]] + cell) {
      const from = time;
      at = firstPlace(at, own.length, i => logs.time[own[i]] < from);
      if (at === own.length || logs.time[own[at]] > view.to) break;
      context.fillRect(xOf(logs.time[own[at]], width), y, 1.5, 6);
    }
  }
};

// `bottom` is the end of the node's last lane.
const drawNode = (context, node, y, bottom, width) => {
  if (!nodeStates.has(node)) nodeStates.set(node, statesOf(node));
  const {states, faults} = nodeStates.get(node), inView = ({start, end}) => end >= view.from && start <= view.to;
  const looks = {leader: [palette.good, palette.surface], 'leader (a guess)': [palette.good, palette.surface],
                 down: [palette.ink, palette.surface], paused: [palette.pause, palette.surface]};
  const visible = states.filter(inView);
  for (const state of visible) {
    const [fill, ink] = looks[state.name] ?? [palette.partition, palette.surface];
    const led = !looks[state.name] && visible.length < 100 &&
      states.some(({name, start, end}) => name === 'leader' && start <= state.start && end > state.start);
    drawBar(context, state, y + 2, 13, width, fill, ink, [
      state.name === 'leader' && !state.ofStorm ? 'leader (sampled)' : (led ? 'was leader, ' : '') + state.name,
      state.name
    ]);
  }
  const shown = faults.filter(inView);
  for (const fault of shown) {
    const colour = faultColour(fault);
    // A fault that lies over another one is hatched, so that both can be seen.
    const covers = shown.length < 100 && shown.some(other => other.start < fault.start && other.end > fault.start);
    const [from, wide] = drawBar(context, fault, y + 16, 13, width, palette.surface, colour,
                                 [fault.text, fault.text.split(':')[0], fault.text.split(' ', 2).join(' '), fault.fault]);
    context.fillStyle = covers ? hatch(context, colour) : colour;
    context.globalAlpha = covers ? 0.25 : 0.13;
    context.fillRect(from, y + 16, wide, bottom - y - 16);
    context.globalAlpha = 1;
    context.fillStyle = colour;
    context.fillRect(from, y + 16, 2, 13);
  }
  drawCrashes(context, node, y, width);
  drawTicks(context, node, y + 30, width);
};
