// Draws what a storm did: its rounds above the timeline, and its cuts, leaders and crashes on the nodes' strips.
/* global page, view, palette, laneLeft, xOf */
/* exported stormRounds, statesInStorm, drawRounds, drawCrashes, roundsAround */
const stormRounds = page.storm.filter(({step}) => step === 'round' || step === 'end').flatMap((one, i, all) =>
  one.step === 'end' ? [] : [{number: one.round, start: one.time, end: (all[i + 1] ?? page.storm.at(-1)).time}]);

// A node has one state at a time. Its lead ends with a cut, until the storm sees it lead again.
const statesInStorm = node => {
  const states = [];
  let role = '', cut = '', paused = '';
  const struck = new Map(); // by round, because holds may overlap
  for (const {step, nodes, time, round} of page.storm) {
    const own = nodes.includes(node);
    if (step.endsWith('leader')) role = !own ? '' : step === 'leader' ? step : 'leader (a guess)';
    if (step === 'links') [cut, role] = own ? ['cut off', ''] : ['', role];
    if (own && (step === 'pause' || step === 'resume')) paused = step === 'pause' ? 'paused' : '';
    if (step === 'end') role = cut = paused = '';
    if (own && (step === 'hold' || step === 'absence')) struck.set(round, step === 'hold' ? 'links held' : 'down');
    if (step === 'release') struck.delete(round);
    if (step === 'end') struck.clear();
    const name = paused || [...struck.values()].at(-1) || cut || role, last = states.at(-1);
    if (last) last.end = time;
    if (name !== last?.name) states.push({name, start: time, end: time, ofStorm: true});
  }
  return states.filter(({name}) => name);
};

// The rounds from `from` to `to`, with one before them. Of many, only those around `focus`.
const roundsAround = (from, to, focus) => {
  const mostRounds = 5, placeOf = time => stormRounds.findLastIndex(({start}) => start <= time);
  if (placeOf(to) < 0 || from > stormRounds.at(-1).end) return null;
  let first = placeOf(from) - 1, end = to;
  if (placeOf(to) - first >= mostRounds || to > stormRounds.at(-1).end + 3e9) {
    first = placeOf(focus) - (focus < to ? 1 : 3);
    if (focus < to) end = Math.max(focus, (stormRounds[first + 3] ?? stormRounds.at(-1)).end);
  }
  return [Math.min(stormRounds[Math.max(first, 0)].start, focus), end];
};

const drawRounds = (context, y, bottom, width) => {
  const shown = stormRounds.filter(({start, end}) => end >= view.from && start <= view.to);
  if (shown.length > width / 12) return;
  context.fillStyle = palette.ink;
  for (const {number, start, end} of shown) {
    const from = Math.max(xOf(start, width), laneLeft), room = Math.min(xOf(end, width), width) - from;
    if (start >= view.from) context.fillRect(from, y, 0.75, bottom - y);
    const label = ['round ' + number, String(number)].find(text => context.measureText(text).width < room - 6);
    if (label) context.fillText(label, from + 4, y + 8);
  }
};

// The server restarts at once, so a crash has no length.
const drawCrashes = (context, node, y, width) => {
  const labels = {kill: '\u2715 killed', 'power-loss': '\u2715 power loss'};
  const crashes = page.storm.filter(({step, nodes, time}) =>
    step in labels && nodes.includes(node) && time >= view.from && time <= view.to);
  for (const {step, time} of crashes) {
    const x = xOf(time, width), label = crashes.length <= 4 ? labels[step] : '';
    context.fillStyle = palette.ink;
    context.fillRect(x, y + 16, 2, 13);
    if (!label) continue;
    context.fillRect(x, y + 16, context.measureText(label).width + 8, 13);
    context.fillStyle = palette.surface;
    context.fillText(label, x + 4, y + 23);
  }
};
