// Handles a page that has only a selection of the run's operations. Gaps are the times in which
// operations are missing. The charts bridge them with a histogram of the whole run.
/* global run, page, view, palette, firstPlace */
/* exported loadSelection, usesHistogram, drawGaps */

const loadSelection = column => {
  run.index = Uint32Array.from(column('index'));
  run.gaps = column('gaps');
  for (const anomaly of page.anomalies) {
    for (const list of ['operations', 'wrong'])
      anomaly[list] = anomaly[list].map(placeInPage).filter(i => i >= 0);
  }
  // A cell has the columns of an operation, and a weight. So the charts draw both alike.
  const [width, buckets, perDecade] = column('histogram'), cells = column('latency-cell');
  const logDuration = cells.map(cell => cell % buckets / perDecade);
  run.histogram = {
    width,
    logDuration,
    count: cells.length,
    completions: column('completions'),
    weight: column('latency-count'),
    call: cells.map(cell => (Math.floor(cell / buckets / 3) + 0.5) * width),
    drawnAs: cells.map(cell => Math.floor(cell / buckets) % 3),
    duration: logDuration.map(power => 10 ** power),
  };
};

// Where the page's columns have this operation of the history; -1 if it was left out.
const placeInPage = operation => {
  if (!run.index) return operation;
  const place = firstPlace(0, run.count, i => run.index[i] < operation);
  return run.index[place] === operation ? place : -1;
};

// The place in run.gaps at which the first gap that ends after a time begins.
const gapAfter = time => 2 * firstPlace(0, run.gaps.length / 2, i => run.gaps[2 * i + 1] <= time);
const meetsGap = (from, to) => run.gaps[gapAfter(from)] < to;

// A view of only a few bins shows single operations again, and its gaps are grey.
const usesHistogram = () =>
  meetsGap(view.from, view.to) && view.to - view.from >= 10 * run.histogram.width;

// Shades the gaps, so that nobody takes one for an outage.
const drawGaps = (context, left, width, top, height) => {
  const x = time => left + (time - view.from) / (view.to - view.from) * (width - left);
  const label = 'left out of this page', room = context.measureText(label).width;
  for (let i = gapAfter(view.from); run.gaps[i] < view.to; i += 2) {
    const from = Math.max(x(run.gaps[i]), left), to = Math.min(x(run.gaps[i + 1]), width);
    context.fillStyle = palette.quiet;
    context.globalAlpha = 0.25;
    context.fillRect(from, top, to - from, height);
    context.globalAlpha = 1;
    context.fillStyle = palette.ink;
    if (to - from > room + 8) context.fillText(label, (from + to - room) / 2, top + height / 2);
  }
};
