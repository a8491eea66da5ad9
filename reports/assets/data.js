// Loads the page's data: decodes and unpacks the columns into typed arrays. Strings are created only on demand,
// so that a million values need little memory.
//
// The JSON in #page-data has the number of operations, the clock (`time` in nanoseconds, or `position`), names, faults
// and anomalies. Each script.column has one column in invocation order: zigzag LEB128 varints, zlib, base64. Its
// data-coding is plain, delta or bytes. The columns are:
//
//   call, duration             invocation time; time to completion, or -1
//   process, function, node    a number; indexes into the names
//   outcome                    0 ok, 1 fail, 2 info
//   position, completion       event number; events until completion, or 0
//   key, input, output, error  number of a text, or 0
//   text-size, text            lengths and UTF-8 of the texts, from number 1. Each is cut at 200 bytes, or at 24 bytes
//                              once the page has 32 MiB of texts.
//   log-time, log-source       a line's microsecond; an index into `sources`
//   log-kind, log-text         its LineKind, plus 16 if it mentions a leader; the texts, one on each line
//   index, gaps                long runs: which operations are kept, and where others are missing
//   histogram, completions, latency-cell, latency-count    long runs: all operations, counted for the charts
const page = JSON.parse(document.getElementById('page-data').textContent);
const outcomes = ['ok', 'fail', 'info'];

const fromBase64 = text => {
  if (Uint8Array.fromBase64) return Uint8Array.fromBase64(text);
  const binary = atob(text), bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; ++i) bytes[i] = binary.charCodeAt(i);
  return bytes;
};

const inflate = async bytes => {
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
};

// Decodes LEB128 varints of zigzag codes. Sums are exact below 2^53, which is 104 days in nanoseconds.
const decode = (bytes, delta) => {
  let count = 0;
  for (let i = 0; i < bytes.length; ++i) if (bytes[i] < 128) ++count;
  const out = new Float64Array(count);
  let at = 0, last = 0;
  for (let i = 0; i < count; ++i) {
    let code = 0, scale = 1, byte;
    do {
      byte = bytes[at++];
      code += (byte & 127) * scale;
      scale *= 128;
    } while (byte > 127);
    const value = code % 2 ? -(code + 1) / 2 : code / 2;
    last = delta ? last + value : value;
    out[i] = last;
  }
  return out;
};

const run = {count: 0, end: Math.max(page.end, 1), gaps: []};

const loadColumns = async () => {
  const raw = {}, coding = {};
  await Promise.all([...document.querySelectorAll('script.column')].map(async element => {
    const {name, coding: how} = element.dataset;
    const text = element.textContent;
    element.remove();
    coding[name] = how;
    raw[name] = await inflate(fromBase64(text));
  }));
  const column = name => decode(raw[name], coding[name] === 'delta');
  run.call = column('call');
  run.count = run.call.length;
  run.duration = column('duration');
  run.logDuration = Float32Array.from(run.duration, d => Math.log10(Math.max(d, 1)));
  run.position = Uint32Array.from(column('position'));
  run.completion = Uint32Array.from(column('completion'));
  run.process = Int32Array.from(column('process'));
  for (const name of ['key', 'input', 'output', 'error']) run[name] = Uint32Array.from(column(name));
  for (const name of ['function', 'node']) run[name] = Uint16Array.from(column(name));
  run.outcome = Uint8Array.from(column('outcome'));
  loadTexts(raw['text-size'], raw.text);
  // A cas that met another value has got a normal response, so the chart of latency draws it as ok.
  const mismatches =
      new Set([...new Set(run.error)].filter(id => /^\[?"?mismatch\b/.test(run.text(id))));
  run.drawnAs =
      run.outcome.map((outcome, i) => outcome === 1 && mismatches.has(run.error[i]) ? 0 : outcome);
  if (raw.index) loadSelection(column);
  if (raw['log-text']) loadLogs(column, raw['log-text']);
};

// The process of an operation, as the history's file has it.
const processNames = new Map(page.processes);
const processOf = i => processNames.get(run.process[i]) ?? String(run.process[i]);

const loadTexts = (sizes, bytes) => {
  const size = decode(sizes, false), count = size.length, start = new Uint32Array(count + 1);
  for (let i = 0; i < count; ++i) start[i + 1] = start[i] + size[i];
  const utf8 = new TextDecoder();
  // Number 0 is "no value".
  run.text = id => id === 0 ? '' : utf8.decode(bytes.subarray(start[id - 1], start[id]));
  run.findText = (wanted, ids) => {
    for (const id of ids) if (run.text(id) === wanted) return id;
    return 0;
  };
};

// The end of an operation: its completion, or the end of the run if no completion was recorded.
const endOf = i => run.duration[i] < 0 ? run.end : run.call[i] + run.duration[i];

// See reports/short_keys.h. The details of an operation have the whole key.
const withShortKeys = text => text.replace(/k1200(\d{6})\b/g, (_, digits) => 'k\u2026' + +digits);

const describe = i => {
  const key = run.text(run.key[i]), input = run.text(run.input[i]), output = run.text(run.output[i]);
  let text = page.functions[run.function[i]];
  if (key) text += ' ' + withShortKeys(key);
  if (input && input !== 'null') text += ' ' + input;
  const reads = ['read', 'get'].includes(page.functions[run.function[i]]);
  if (run.outcome[i] === 0 && output && (reads || output !== input)) text += ' = ' + output;
  return text;
};

// The first place from `low` up to `high` that is not `before`, by binary search; `high` if there is none.
const firstPlace = (low, high, before) => {
  while (low < high) {
    const middle = (low + high) >> 1;
    if (before(middle)) low = middle + 1; else high = middle;
  }
  return low;
};

// The first operation whose invocation is at or after an event; run.count if there is none.
const operationAtEvent = event => firstPlace(0, run.count, i => run.position[i] < event);
