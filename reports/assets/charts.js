// Draws the charts of latency and throughput for the visible time range. Each frame sorts all visible
// operations into pixels, even a million of them, so the charts are exact at every zoom level. Where the
// page lacks operations, the cells of a histogram take their place (gaps.js).
const chartLeft = 58, faultSpace = 46;

// The first operation whose call is visible, and the first after it that is not: operations are sorted by call.
const visibleRange = source =>
  [view.from, view.to].map(time => firstPlace(0, source.count, i => source.call[i] < time));
const weightOf = (source, i) => source.weight ? source.weight[i] : 1;

// Draws a horizontal line across a chart, with its value on the left.
const drawLevel = (context, plotWidth, y, value) => {
  context.fillStyle = palette.line;
  context.fillRect(chartLeft, Math.round(y), plotWidth, 1);
  context.fillStyle = palette.quiet;
  context.textAlign = 'right';
  context.fillText(value, chartLeft - 6, y);
  context.textAlign = 'left';
};

const drawMarker = (context, outcome, x, y) => {
  if (outcome === 0) {
    context.fillRect(x - 1, y - 1, 2, 2);
  } else if (outcome === 1) {
    context.beginPath();
    context.moveTo(x - 3, y - 3);
    context.lineTo(x + 3, y + 3);
    context.moveTo(x + 3, y - 3);
    context.lineTo(x - 3, y + 3);
    context.stroke();
  } else {
    context.beginPath();
    context.moveTo(x, y - 4);
    context.lineTo(x + 4, y + 3);
    context.lineTo(x - 4, y + 3);
    context.closePath();
    context.stroke();
  }
};

const drawLatency = canvas => {
  const {context, width, height} = prepare(canvas, 300);
  const top = faultSpace, bottom = height - 22, plotWidth = Math.max(width - chartLeft, 1);
  const source = usesHistogram() ? run.histogram : run, [first, last] = visibleRange(source);
  let low = Infinity, high = 0;
  for (let i = first; i < last; ++i) {
    const d = source.duration[i];
    if (d > high) high = d;
    if (d > 0 && d < low) low = d;
  }
  if (!(high > 0)) {
    low = 1e3;
    high = 1e9;
  }
  const lowest = Math.floor(Math.log10(Math.max(low, 1))), highest = Math.max(Math.ceil(Math.log10(high)), lowest + 1);
  const y = d => bottom - (Math.log10(Math.max(d, 1)) - lowest) / (highest - lowest) * (bottom - top);
  drawFaultBands(context, chartLeft, width, top, bottom - top);
  drawTimeAxis(context, chartLeft, width, bottom, top);
  for (let power = lowest; power <= highest; ++power) {
    drawLevel(context, plotWidth, y(10 ** power), duration(10 ** power));
  }
  const scale = plotWidth / (view.to - view.from), cell = 2, rows = Math.ceil((bottom - top) / cell) + 2;
  const columns = Math.ceil(plotWidth / cell) + 1, seen = new Uint32Array(columns * rows);
  const perDecade = (bottom - top) / (highest - lowest);
  const yOf = i => bottom - (source.logDuration[i] - lowest) * perDecade;
  for (const outcome of [1, 0, 2]) {
    seen.fill(0);
    context.fillStyle = context.strokeStyle = outcomeColour(outcome);
    const step = outcome === 0 ? 1 : 3;  // room for the larger markers
    for (let i = first; i < last; ++i) {
      if (source.drawnAs[i] !== outcome || source.duration[i] < 0) continue;
      const px = (source.call[i] - view.from) * scale, py = yOf(i) - top;
      const place = Math.floor(px / cell / step) * rows + Math.max(0, Math.floor(py / cell / step));
      seen[place] += weightOf(source, i);
    }
    for (let place = 0; place < seen.length; ++place) {
      if (!seen[place]) continue;
      context.globalAlpha = outcome ? 0.85 : Math.min(0.45 + 0.12 * Math.log2(seen[place]), 0.9);
      drawMarker(context, outcome, chartLeft + (Math.floor(place / rows) + 0.5) * cell * step,
                 top + (place % rows + 0.5) * cell * step);
    }
  }
  context.globalAlpha = 1;
  drawQuantiles(context, source, scale, yOf, height);
  if (source === run) drawGaps(context, chartLeft, width, top, bottom - top);
};

// Draws the median (solid) and the 99th percentile (dashed) of ok operations, for columns of 12 pixels. They are
// defined as in harness/history/percentile.h. The histogram has steps of half a pixel, which is as exact as a line
// can be drawn.
const drawQuantiles = (context, source, scale, yOf, height) => {
  const [first, last] = visibleRange(source), wide = Math.max(12, (source.width ?? 0) * scale * 1.001);
  const lines = [[500, []], [990, [5, 3]]].map(([perMille, dash]) => ({perMille, dash, points: []}));
  const histogram = new Uint32Array(height * 2);
  let count = 0, column = -1;
  const close = () => {
    for (const line of lines) {
      let left = Math.ceil(count * line.perMille / 1000), row = histogram.length;
      while (left > 0 && row > 0) left -= histogram[--row];  // the fastest are at the bottom
      line.points.push(count >= 3 ? [chartLeft + (column + 0.5) * wide, row / 2] : null);
    }
    histogram.fill(0);
    count = 0;
  };
  for (let i = first; i < last; ++i) {
    // The operations that the page has of a gap are the slow ones, and would bias the lines.
    if (source.drawnAs[i] !== 0 || (source === run && meetsGap(run.call[i], run.call[i]))) continue;
    const place = Math.floor((source.call[i] - view.from) * scale / wide);
    if (place !== column) {
      if (column >= 0) close();
      if (place > column + 1) for (const line of lines) line.points.push(null);
      column = place;
    }
    histogram[Math.min(Math.max(Math.round(yOf(i) * 2), 0), histogram.length - 1)] += weightOf(source, i);
    count += weightOf(source, i);
  }
  if (column >= 0) close();
  context.strokeStyle = palette.ink;
  context.lineWidth = 1.6;
  for (const line of lines) {
    context.setLineDash(line.dash);
    context.beginPath();
    let drawing = false, label = null;
    for (const point of line.points) {
      if (point) {
        if (drawing) context.lineTo(...point); else context.moveTo(...point);
        label = point;
      }
      drawing = point !== null;
    }
    context.stroke();
    if (label) {
      const text = line.perMille === 500 ? 'median' : 'p99', width = context.measureText(text).width;
      const top = label[1] + (line.perMille === 500 ? 4 : -17);  // the median is never the upper line
      context.fillStyle = palette.surface;
      context.globalAlpha = 0.8;
      context.fillRect(label[0] - width - 6, top, width + 6, 13);
      context.globalAlpha = 1;
      context.fillStyle = palette.ink;
      context.fillText(text, label[0] - width - 3, top + 7);
    }
  }
  context.setLineDash([]);
  context.lineWidth = 1;
};

// The completions of each outcome in each bin. If they are `coarse`, `step` is a multiple of the histogram's width.
// With `answers`, an operation counts as often as its result says.
const countCompletions = (coarse, answers, start, step, bins) => {
  const counts = outcomes.map(() => new Float64Array(bins));
  const add = (time, outcome, count) => {
    const bin = Math.floor((time - start) / step);
    if (bin >= 0 && bin < bins) counts[outcome][bin] += count;
  };
  if (coarse) {
    run.histogram.completions.forEach((count, i) => add(Math.floor(i / 3) * run.histogram.width, i % 3, count));
  } else if (answers) {
    for (let i = 0; i < run.count; ++i)
      if (run.outcome[i] === 0) add(endOf(i), 0, +run.text(run.output[i]) || 0);
  } else {
    for (let i = 0; i < run.count; ++i)
      if (run.duration[i] >= 0) add(endOf(i), run.outcome[i], 1);
  }
  return counts;
};

const drawThroughput = canvas => {
  const {context, width, height} = prepare(canvas, 200);
  const top = faultSpace, bottom = height - 22, plotWidth = Math.max(width - chartLeft, 1);
  // Answers are counted every 20 ms, so a shorter step would show only that rhythm.
  const answers = 'answers' in canvas.dataset, coarse = !answers && usesHistogram();
  const unit = answers ? 2e8 : coarse ? run.histogram.width : 1;
  const step = Math.ceil(tickStep(view.to - view.from, plotWidth / 6) / unit) * unit;
  const start = Math.floor(view.from / step) * step, bins = Math.ceil((view.to - start) / step) + 1;
  const counts = countCompletions(coarse, answers, start, step, bins);
  let most = 0;
  for (const bin of counts)
    for (const count of bin) most = Math.max(most, count);
  const perSecond = 1e9 / step, tick = tickStep(Math.max(most * perSecond, 1), 4);
  const highest = Math.max(Math.ceil(most * perSecond / tick) * tick, tick);
  const y = rate => bottom - rate / highest * (bottom - top);
  drawFaultBands(context, chartLeft, width, top, bottom - top);
  drawTimeAxis(context, chartLeft, width, bottom, top);
  for (let rate = 0; rate <= highest; rate += tick) {
    drawLevel(context, plotWidth, y(rate), grouped(rate) + '/s');
  }
  if (!coarse) drawGaps(context, chartLeft, width, top, bottom - top);
  const dashes = [[], [2, 2], [6, 3]];
  context.save();
  context.beginPath();
  context.rect(chartLeft, 0, plotWidth, height);
  context.clip();
  context.lineWidth = 1.6;
  for (const outcome of answers ? [0] : [0, 1, 2]) {
    context.strokeStyle = outcomeColour(outcome);
    context.setLineDash(dashes[outcome]);
    context.beginPath();
    for (let bin = 0; bin < bins; ++bin) {
      const left = start + bin * step;
      if (left >= run.end || left + step <= 0) continue;
      if (!coarse && meetsGap(left, left + step)) {  // the count would be too low
        context.stroke();
        context.beginPath();
        continue;
      }
      const x = chartLeft + (left + step / 2 - view.from) / (view.to - view.from) * plotWidth;
      context.lineTo(x, y(counts[outcome][bin] * perSecond));
    }
    context.stroke();
  }
  context.restore();
};

// Each point of the series is [when, age, missed], in milliseconds: see checkers/run/lag.cc.
const drawLag = canvas => {
  const {context, width, height} = prepare(canvas, 240), series = JSON.parse(canvas.dataset.series);
  const top = faultSpace, bottom = height - 22, plotWidth = Math.max(width - chartLeft, 1);
  const powers = series.map(([, age]) => Math.log10(Math.max(age * 1e6, 1e5)));
  const lowest = Math.floor(Math.min(...powers)), highest = Math.floor(Math.max(...powers)) + 1;
  const y = power => bottom - (power - lowest) / (highest - lowest) * (bottom - top);
  drawFaultBands(context, chartLeft, width, top, bottom - top);
  drawTimeAxis(context, chartLeft, width, bottom, top);
  for (let power = lowest; power <= highest; ++power) drawLevel(context, plotWidth, y(power), duration(10 ** power));
  series.forEach(([when, , missed], i) => {
    const x = chartLeft + (when * 1e6 - view.from) / (view.to - view.from) * plotWidth;
    context.fillStyle = context.strokeStyle = outcomeColour(Number(missed));
    if (x >= chartLeft) drawMarker(context, Number(missed), x, y(powers[i]));
  });
};

const startCharts = () => {
  const charts = [['latency-canvas', drawLatency], ['throughput-canvas', drawThroughput], ['lag-canvas', drawLag]];
  for (const [id, draw] of charts) {
    const canvas = document.getElementById(id);
    if (canvas) addPainter(canvas, () => draw(canvas));
  }
};
