// Draws the strip of a user's commands above the timeline: a bar for each start, with its ending, and a mark for each
// failed assertion and each request that a fault has met. One command runs at a time, so they share a row.
/* global view, palette, prepare, addPainter, laneLeft, xOf, timeAt, drawBar, selectTime */
/* exported startCommands */
const drawCommands = (canvas, bars, failures) => {
  const barHeight = 18,
        {context, width} = prepare(canvas, failures.length > 0 ? 2 * barHeight + 4 : barHeight + 4);
  context.fillStyle = palette.ink;
  context.fillText('command', 0, 2 + barHeight / 2, laneLeft - 4);
  for (const bar of bars) {
    if (bar.end < view.from || bar.start > view.to) continue;
    const [from] = drawBar(
        context, bar, 2, barHeight, width, palette[bar.look], palette.surface,
        [`${bar.option} ${bar.ending}`, bar.option]);
    context.clearRect(from - 1, 2, 1, barHeight);
  }
  context.fillStyle = palette.warn;
  if (failures.some(({text}) => !text)) context.fillText('requests hit', 0, 1.5 * barHeight + 4, laneLeft - 4);
  let free = laneLeft;  // Labels must not cover each other.
  for (const {time, text} of failures) {
    if (time < view.from || time > view.to) continue;
    const x = xOf(time, width), room = context.measureText(text ?? '').width + 4;
    context.fillRect(x - 1, barHeight + 4, 2, barHeight);
    const left = x + room < width ? x + 4 : Math.max(x - room, laneLeft);
    if (left < free || !text) continue;
    context.fillText(text, left, 1.5 * barHeight + 4, left > x ? undefined : x - left - 4);
    free = left + room;
  }
};

const startCommands = () => {
  const canvas = document.getElementById('commands-canvas');
  if (!canvas) return;
  const bars = JSON.parse(canvas.dataset.bars), failures = JSON.parse(canvas.dataset.failures);
  addPainter(canvas, () => drawCommands(canvas, bars, failures));
  canvas.addEventListener('click', event => selectTime(timeAt(event.offsetX, canvas.clientWidth)));
};
