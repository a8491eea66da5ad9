// Explains the colours and symbols of the timeline. It lists only those that the run has.
/* global run, page, logs, namesOfNodes, statesOf, stormRounds */
/* exported fillLegend */
const fillLegend = () => {
  const states = new Set(namesOfNodes().flatMap(node => statesOf(node).states.map(({name}) => name)));
  const faults = new Map();
  for (const {kind, fault} of page.faults) {
    if (fault !== 'storm' || stormRounds.length === 0) faults.set(kind, (faults.get(kind) ?? new Set()).add(fault));
  }
  const entries = [
    ['of-ok', 'ok', true],
    ['of-fail', 'fail: it did not happen', run.outcome.includes(1)],
    ['of-info', 'info: the outcome is unknown', run.outcome.includes(2)],
    ['of-leader', 'leader', states.has('leader') || states.has('leader (a guess)')],
    ['of-minority', 'cut off from the majority', ['isolated', 'in a minority', 'cut off'].some(name => states.has(name))],
    ['of-minority', 'some of its links are held', states.has('links held')],
    ['of-paused', 'paused', states.has('paused')],
    ['of-down', 'down', states.has('down')],
    ...[...faults].map(([kind, names]) => ['of-fault ' + kind, 'during ' + [...names].join(', '), true]),
    ['of-line', 'log line', logs.count > 0],
    ['of-line of-warning', 'warning or error in a log', logs.warningsOfNode.size > 0],
    ['of-anomaly', 'anomaly', page.anomalies.length > 0],
  ];
  for (const [style, text] of entries.filter(([, , present]) => present)) {
    const entry = document.createElement('span'), swatch = document.createElement('i');
    swatch.className = style;
    entry.append(swatch, text);
    document.getElementById('timeline-legend').append(entry);
  }
};
